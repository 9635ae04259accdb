package io.miso.crdt;

import java.util.Set;

/** Finds the writes that a purge has deleted instead of forgetting them. It is internal, and serves replication: a peer that does not purge needs that deletion. */
public final class PurgedParts {
  private PurgedParts() {}

  /** Returns the delta that deletes the expired part of each replica that has remained in a purged state. It is usually empty. */
  public static Crdt<?> of(Crdt<?> unpurged, Crdt<?> purged, long nowMs) {
    Expiration<?, ?> expiration = ((CausalCrdt<?, ?>) unpurged).expiration();
    Crdt<?> delta = unpurged.type().empty();
    for (ReplicaId replica : expiration.partlyExpiredAt(nowMs)) {
      Crdt<?> part = expiration.expiredPartsOf(Set.of(replica), nowMs);
      if (Crdt.join(purged, part).equals(purged) && !Crdt.join(unpurged, part).equals(unpurged)) {
        delta = Crdt.join(delta, part);
      }
    }
    return delta;
  }
}
