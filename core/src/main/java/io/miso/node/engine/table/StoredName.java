package io.miso.node.engine.table;

import io.miso.node.engine.table.StoredReplicas.Digest;
import io.miso.node.operation.CrdtKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The evicted replicas under one name, as a worker read them from disk.
 *
 * @param replicas empty if the name is damaged
 * @param digests of the replicas in the same order, or of the damaged ones
 * @param damage null if the name could be read
 */
public record StoredName(
    List<SavedCrdt> replicas,
    List<Digest> digests,
    @Nullable DamagedReplicaException damage) {

  public static final StoredName NONE = new StoredName(List.of(), List.of(), null);

  public List<CrdtKey> keys() {
    return digests.stream().map(Digest::key).toList();
  }

  /** Returns the other replicas of a name that is not damaged. */
  public StoredName without(List<CrdtKey> keys) {
    return new StoredName(
        replicas.stream().filter(each -> !keys.contains(each.key())).toList(),
        digests.stream().filter(each -> !keys.contains(each.key())).toList(),
        null);
  }
}
