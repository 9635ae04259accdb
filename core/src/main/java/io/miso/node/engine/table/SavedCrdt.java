package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A replica that an earlier process left on disk.
 *
 * @param number see {@link CrdtHandle#number}
 * @param digest see {@link StoredReplicas#digestOf}
 * @param replica the id under which it writes; null before its first write
 * @param sessions the results that clients may request again
 * @param isTombstone true if it is indexed as a tombstone
 * @param loaded receives the replica in memory, on any thread, before its first change
 */
public record SavedCrdt(
    CrdtKey key,
    long number,
    Crdt<?> state,
    long digest,
    @Nullable ReplicaId replica,
    List<SessionRecords.Saved> sessions,
    boolean isTombstone,
    Consumer<CrdtHandle> loaded) {
  /** Returns what the index has of this replica. */
  public StoredReplicas.Digest indexEntry() {
    return new StoredReplicas.Digest(key, KeyHash.of(key), digest, isTombstone);
  }
}
