package io.miso.crdt;

import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A node's replica of a CRDT that can expire, changed in the way that a node changes it. The CRDT stands alone or is a field of a map. Immutable.
 *
 * @param field the CRDT's place in the map, or null if it stands alone
 * @param state the CRDT, or the map that contains it
 * @param delta the delta of the last change
 */
record TimedReplica(
    @Nullable Field field, ReplicaId id, boolean legacyPeers, Crdt<?> state, Crdt<?> delta) {

  /** A mutation of the visible value under a replica id. */
  interface Edit extends BiFunction<Crdt<?>, ReplicaId, Mutation<? extends Crdt<?>>> {}

  static final Edit NOTHING = (value, id) -> new Mutation<>(value, value.type().empty());

  static TimedReplica of(int node, CrdtType type, boolean inMap) {
    Crdt<?> empty = inMap ? ORMap.empty() : type.empty();
    Field field = inMap ? new Field(Value.of("key"), type) : null;
    return new TimedReplica(field, new ReplicaId(node + 1L, 7, 1), false, empty, empty);
  }

  TimedReplica withLegacyPeers(boolean legacy) {
    return new TimedReplica(field, id, legacy, state, delta);
  }

  TimedReplica join(Crdt<?> other) {
    return new TimedReplica(field, id, legacyPeers, Crdt.join(state, other), other);
  }

  TimedReplica join(TimedReplica other) {
    return join(other.state);
  }

  TimedReplica purged(long nowMs, boolean inSync) {
    return after(state.purged(nowMs, inSync));
  }

  TimedReplica cleared(long nowMs) {
    return after(state.cleared(nowMs));
  }

  /** Like a node, continues under a fresh id if a purge removed the writes of the current one. */
  private TimedReplica after(Crdt<?> left) {
    boolean keepsId = left.equals(state) || left.replicas().contains(id);
    return new TimedReplica(field, keepsId ? id : freshId(), legacyPeers, left, delta);
  }

  /** Returns the CRDT with its expired writes. */
  Crdt<?> stored() {
    return field == null
        ? state
        : ExpiringField.of(field.type(), ((ORMap) state).store().get(field)).combined();
  }

  Crdt<?> at(long nowMs) {
    return field == null ? state.at(nowMs) : ((ORMap) state.at(nowMs)).get(field);
  }

  TimedReplica change(long nowMs, Edit edit) {
    return apply(nowMs, edit, null);
  }

  TimedReplica change(long nowMs, Edit edit, long deadlineMs) {
    return apply(nowMs, edit, deadlineMs);
  }

  TimedReplica expireAt(long nowMs, long deadlineMs) {
    return apply(nowMs, NOTHING, deadlineMs);
  }

  TimedReplica delete(long nowMs) {
    TimedChange<?> change = begin(nowMs);
    if (field == null) {
      change.delete(change.visible().delete());
    } else {
      change.remove(((ORMap) change.visible()).remove(field.key()));
    }
    return new TimedReplica(field, id, legacyPeers, change.state(), change.delta());
  }

  private TimedReplica apply(long nowMs, Edit edit, @Nullable Long deadlineMs) {
    TimedChange<?> change = begin(nowMs);
    ReplicaId writer = change.mayWriteAs(id) ? id : freshId();
    if (field != null) {
      FieldChange inner =
          ((ORMap) change.visible()).change(field, writer, context(nowMs), deadlineMs != null);
      Crdt<?> edited = edit.apply(inner.value(), inner.replica()).delta();
      change.write(
          deadlineMs == null ? inner.by(edited) : inner.withDeadline(edited, deadlineMs), writer);
    } else {
      Mutation<? extends Crdt<?>> mutation = edit.apply(change.visible(), writer);
      if (deadlineMs != null) {
        change.write(mutation, writer, deadlineMs);
      } else if (Crdt.exceeds(mutation.delta(), change.visible(), writer)) {
        change.write(mutation, writer);
      } else {
        change.remove(mutation);
      }
    }
    return new TimedReplica(field, writer, legacyPeers, change.state(), change.delta());
  }

  private TimedChange<?> begin(long nowMs) {
    return TimedChange.of(state.asOf(nowMs), state.at(nowMs), context(nowMs));
  }

  private TimedChange.Context context(long nowMs) {
    return new TimedChange.Context(nowMs, true, legacyPeers);
  }

  private ReplicaId freshId() {
    return new ReplicaId(id.nodeHigh(), id.nodeLow(), id.birth() + 1);
  }
}
