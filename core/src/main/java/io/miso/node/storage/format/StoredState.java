package io.miso.node.storage.format;

import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored part of a replica.
 *
 * @param writer the id under which the replica writes; null before its first write
 * @param sessions the results that clients may request again
 */
public record StoredState(
    Crdt<?> state, @Nullable ReplicaId writer, List<SessionRecords.Saved> sessions) {

  /** Returns the state as the engine would publish it before it checks for expired data. */
  public Published published() {
    return Published.of(state, false, 1, 0, writer, 0);
  }
}
