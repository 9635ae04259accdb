package io.miso.crdt;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a join has changed which writes have expired: a later deadline has revived them, or one that has passed hides them. It is internal, and
 * serves replication. Other nodes may have acknowledged the expired side and then dropped it, so they need the result.
 *
 * @param state what those nodes need: the joined state, or a delta with some fields of a map
 */
public record ExpiryConflict(Crdt<?> state, boolean isWhole) {
  /** No node has dropped a CRDT this soon after its expiry. A sliding TTL is often renewed that late. */
  private static final long GRACE_MS = 1_000;

  /** How many of a replica's writes have expired. */
  private enum Expired {
    NONE,
    SOME,
    ALL
  }

  /** Returns the conflict of a join, or null if it has none. The time depends on the received state and on the number of replicas. */
  public static @Nullable ExpiryConflict find(
      Crdt<?> own, Crdt<?> received, Crdt<?> joined, long nowMs) {
    if (isInValue(own, received, joined, nowMs)) {
      return new ExpiryConflict(joined, true);
    }
    if (!(joined instanceof ORMap map) || !map.store().hasExpiringFields()) {
      return null;
    }
    Set<ReplicaId> expired =
        map.deadlines().anyPassed(nowMs) ? map.expiration().expiredAt(nowMs) : Set.of();
    Map<Field, ExpiringField> affected = new HashMap<>();
    ((ORMap) received).store().forEach((field, theirs) -> {
      if (map.store().get(field) instanceof ExpiringField result
          && isInValue(
              valueOf(field, (ORMap) own, expired),
              valueOf(field, (ORMap) received, expired),
              valueOf(field, map, expired),
              nowMs)) {
        affected.put(field, result);
      }
    });
    return affected.isEmpty()
        ? null
        : new ExpiryConflict(StateParts.ofFields(map, affected), false);
  }

  /** Returns a field with its expired writes, but without those of an expired use of the map, whose deadlines do not apply to it. */
  private static Crdt<?> valueOf(Field field, ORMap map, Set<ReplicaId> expired) {
    ExpiringField value = ExpiringField.of(field.type(), map.store().get(field));
    return (expired.isEmpty() ? value : value.without(expired, map.context().without(expired)))
        .combined();
  }

  private static boolean isInValue(Crdt<?> own, Crdt<?> received, Crdt<?> joined, long nowMs) {
    return affects(own, received, joined, nowMs)
        || affects(received, own, joined, nowMs)
        || outlivesUnknownDeadline(own, received, joined, nowMs);
  }

  /** Another node may have purged writes by a deadline that is new here, because it lacked their replica's last write or a renewal. */
  private static boolean outlivesUnknownDeadline(
      Crdt<?> own, Crdt<?> received, Crdt<?> joined, long nowMs) {
    if (!hasUnknownDeadline(received.deadlines(), own.deadlines(), nowMs - GRACE_MS)) {
      return false;
    }
    Expiration<?, ?> after = ((CausalCrdt<?, ?>) joined).expiration();
    return own.replicas().stream()
        .anyMatch(
            writer -> after.deadlineOf(writer) > nowMs && Crdt.exceeds(own, received, writer));
  }

  private static boolean hasUnknownDeadline(Deadlines received, Deadlines known, long untilMs) {
    for (Lifetime theirs : received.lifetimes()) {
      if (theirs.deadlineMs() <= untilMs
          && known.latest(
                  ours -> ours.id().equals(theirs.id()) && ours.deadlineMs() == theirs.deadlineMs())
              == null) {
        return true;
      }
    }
    return false;
  }

  /** Revived writes matter only if the other side lacks them, because it sends its own along with a late renewal. */
  private static boolean affects(Crdt<?> side, Crdt<?> other, Crdt<?> joined, long nowMs) {
    long earlierMs = nowMs - GRACE_MS;
    if (!side.deadlines().anyPassed(earlierMs) && !joined.deadlines().anyPassed(earlierMs)) {
      return false;
    }
    Expiration<?, ?> before = ((CausalCrdt<?, ?>) side).expiration();
    Expiration<?, ?> after = ((CausalCrdt<?, ?>) joined).expiration();
    for (ReplicaId writer : before.state.replicaList()) {
      long oldMs = before.deadlineOf(writer);
      long oldPartMs = before.partDeadlineOf(writer);
      long newMs = after.deadlineOf(writer);
      long newPartMs = after.partDeadlineOf(writer);
      boolean isHidden =
          expired(newMs, newPartMs, earlierMs).compareTo(expired(oldMs, oldPartMs, nowMs)) > 0;
      boolean isRevived =
          expired(oldMs, oldPartMs, earlierMs).compareTo(expired(newMs, newPartMs, nowMs)) > 0;
      if (isHidden || (isRevived && Crdt.exceeds(side, other, writer))) {
        return true;
      }
    }
    return false;
  }

  private static Expired expired(long deadlineMs, long partDeadlineMs, long timeMs) {
    if (Expiration.hasPassed(deadlineMs, timeMs)) {
      return Expired.ALL;
    }
    return Expiration.hasPassed(partDeadlineMs, timeMs) ? Expired.SOME : Expired.NONE;
  }
}
