package io.miso.crdt;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One change to one map field by one replica. The caller mutates {@link #value} as {@link #replica}, and passes the resulting delta to this class to get the
 * map's mutation.
 *
 * <p>If the field has, had or gets a deadline, the write goes to the field's own part, under a replica id that is derived from the caller's.
 */
public final class FieldChange {
  private final ORMap map;
  private final Field field;
  private final long nowMs;
  private final Dot nextDot;
  private final ReplicaId replica;
  private final @Nullable Expiring expiring;

  /** A change to a field that has, had or gets a deadline. */
  private record Expiring(ExpiringField store, TimedChange<?> change) {}

  FieldChange(
      ORMap map,
      Field field,
      ReplicaId replica,
      TimedChange.Context context,
      boolean setsDeadline) {
    this.map = map;
    this.field = field;
    this.nowMs = context.nowMs();
    this.nextDot = map.context().next(replica);
    Store<?> stored = map.store().get(field);
    if (setsDeadline || stored instanceof ExpiringField) {
      ExpiringField store = ExpiringField.of(field.type(), stored);
      this.expiring =
          new Expiring(store, TimedChange.of(store.combined(), store.visible().at(nowMs), context));
      this.replica = fieldId(replica, nextDot, expiring);
    } else {
      this.expiring = null;
      this.replica = replica;
    }
  }

  /** Returns the replica's latest id in the field if that is still usable, and otherwise a new one. */
  private static ReplicaId fieldId(ReplicaId replica, Dot nextDot, Expiring expiring) {
    // An id that only set a deadline has a write time. A purged id has none, and must not be
    // continued.
    Set<ReplicaId> known = new HashSet<>(expiring.store().combined().replicas());
    known.addAll(expiring.store().combined().writeTimes().toMap().keySet());
    return known.stream()
        .filter(replica::createdFieldId)
        .max(ReplicaId::compareTo)
        .filter(expiring.change()::mayWriteAs)
        .orElseGet(() -> replica.fieldId(nextDot.sequence()));
  }

  /** Returns the field's current value. */
  public Crdt<?> value() {
    return expiring == null ? map.sharedValue(field) : expiring.change().visible();
  }

  /** Returns the replica id under which to write the value. */
  public ReplicaId replica() {
    return replica;
  }

  /**
   * Returns true if the field has visible content that was written without knowledge of a deadline. Release 0.2 cannot apply a deadline from here to it.
   *
   * @deprecated only peers of release 0.2 needed it
   */
  @Deprecated
  public boolean hasSharedContent() {
    return expiring != null
        && value().writers().stream().anyMatch(expiring.store().mapReplicas()::contains);
  }

  /**
   * Returns the map's mutation for a delta of the value. A write expires with the rest of the field, and a removal keeps the deadline.
   *
   * @throws IllegalArgumentException if maps would be nested deeper than {@link ORMap#MAX_DEPTH}
   */
  public Mutation<ORMap> by(Crdt<?> delta) {
    boolean writes = Crdt.exceeds(delta, value(), replica);
    if (expiring == null) {
      Crdt<?> timed = writes ? ((CausalCrdt<?, ?>) delta).stamped(replica, nowMs) : delta;
      return map.changed(field, timed, ORMap.MAX_DEPTH);
    }
    if (writes) {
      expiring.change().write(mutation(delta), replica);
    } else {
      expiring.change().remove(mutation(delta));
    }
    return toMap(expiring);
  }

  /** Returns the map's mutation that deletes the value together with its deadline. */
  public Mutation<ORMap> delete() {
    Mutation<? extends Crdt<?>> deletion = value().delete();
    if (expiring == null) {
      return map.changed(field, deletion.delta(), ORMap.MAX_DEPTH);
    }
    expiring.change().delete(deletion);
    return toMap(expiring);
  }

  /**
   * Returns the map's mutation for a delta of the value, and sets the deadline of the whole field. A field that does not exist gets no deadline.
   *
   * @param deadlineMs Unix time in milliseconds; {@link Deadlines#NEVER} removes the deadline
   * @throws IllegalArgumentException if maps would be nested deeper than {@link ORMap#MAX_DEPTH}
   * @throws IllegalStateException if this change was not created for setting a deadline
   */
  public Mutation<ORMap> withDeadline(Crdt<?> delta, long deadlineMs) {
    if (expiring == null) {
      throw new IllegalStateException("the field has no expiry time");
    }
    expiring.change().write(mutation(delta), replica, deadlineMs);
    return toMap(expiring);
  }

  /**
   * The former name of {@link #withDeadline}.
   *
   * @deprecated use {@link #withDeadline}
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public Mutation<ORMap> lasting(Crdt<?> delta, long atMs) {
    return withDeadline(delta, atMs);
  }

  private Mutation<? extends Crdt<?>> mutation(Crdt<?> delta) {
    ORMap.requireFlatter(((CausalCrdt<?, ?>) delta).store(), ORMap.MAX_DEPTH);
    return ((CausalCrdt<?, ?>) value()).mutationBy(delta);
  }

  /** Splits the value's delta into the field's shared and own parts. */
  private Mutation<ORMap> toMap(Expiring changed) {
    CausalCrdt<?, ?> delta = (CausalCrdt<?, ?>) changed.change().delta();
    Set<ReplicaId> sharedReplicas = changed.store().mapReplicas();
    CausalCrdt<?, ?> shared = delta.only(sharedReplicas);
    CausalCrdt<?, ?> own = delta.without(sharedReplicas);
    CausalContext context = shared.context();
    // A new id uses up the dot that it is derived from, so it is never created again.
    if (replica.birth() == nextDot.sequence()
        && (own.deadlines().hasMember(replica) || own.replicas().contains(replica))) {
      context = context.join(CausalContext.of(nextDot));
    }
    return map.mutation(Fields.of(field, new ExpiringField(shared.store(), own)), context);
  }
}
