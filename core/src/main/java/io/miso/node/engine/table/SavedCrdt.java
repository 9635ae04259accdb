package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.operation.CrdtKey;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A copy that an earlier process left on disk.
 *
 * @param replica under which it writes; null where it has not written
 * @param sessions what they did to it, and may ask for again
 * @param loaded told which copy it is from now on, from any thread, before that changes
 */
public record SavedCrdt(
    CrdtKey key,
    Crdt<?> state,
    @Nullable ReplicaId replica,
    List<SessionRecords.Saved> sessions,
    Consumer<CrdtHandle> loaded) {}
