package io.miso.crdt;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * A change to one map field by one replica. If the field has or gets an expiry time, its content is
 * stored separately from the rest of the map and is written under its own replica id. The caller
 * therefore mutates {@link #value} as {@link #replica}, and passes the resulting delta to this
 * class to get the map's mutation.
 */
public final class FieldChange {
  private final ORMap map;
  private final Field field;
  private final Dot next;
  private final @Nullable EndedField<?, ?> ended; // null where nothing stands apart
  private final ReplicaId replica;

  FieldChange(ORMap map, Field field, ReplicaId replica, long timeMs, boolean hasEnd) {
    Store<?> store = map.store().get(field);
    CausalCrdt<?, ?> own = Apart.own(store);
    EndedField<?, ?> held = null;
    if (hasEnd || own != null) {
      held = EndedField.of(
          Apart.common(store), own == null ? (CausalCrdt<?, ?>) field.type().empty() : own, timeMs);
    }
    this.map = map;
    this.field = field;
    this.next = map.context().next(replica);
    this.ended = held != null && (hasEnd || held.isApart()) ? held : null;
    this.replica = ended == null ? replica : ended.writer(replica, next.sequence());
  }

  /** Returns the field's current value. */
  public Crdt<?> value() {
    return ended == null ? map.common(field) : ended.value();
  }

  /** Returns the replica id under which to write the value. */
  public ReplicaId replica() {
    return replica;
  }

  /**
   * Returns the map's mutation for a delta of the value. The write expires with the rest of the
   * field.
   *
   * @throws IllegalArgumentException if maps would be nested deeper than {@link ORMap#MAX_DEPTH}
   */
  public Mutation<ORMap> by(Crdt<?> delta) {
    return ended == null
        ? map.changed(field, delta, ORMap.MAX_DEPTH)
        : apart(ended, ended.changed(flat(delta), replica));
  }

  /**
   * Returns the map's mutation for a delta of the value, and sets the expiry time of the whole
   * field. An empty field gets no expiry time. Requires a change that was created with
   * {@code hasEnd} set.
   *
   * @param atMs Unix time in milliseconds; {@link Expiries#NEVER} removes the expiry time
   * @throws IllegalArgumentException if maps would be nested deeper than {@link ORMap#MAX_DEPTH}
   */
  public Mutation<ORMap> lasting(Crdt<?> delta, long atMs) {
    if (ended == null) {
      throw new IllegalStateException("the field has no expiry time");
    }
    return apart(ended, ended.changed(flat(delta), replica, atMs));
  }

  private static CausalCrdt<?, ?> flat(Crdt<?> delta) {
    CausalCrdt<?, ?> change = (CausalCrdt<?, ?>) delta;
    ORMap.requireFlatter(change.store(), ORMap.MAX_DEPTH);
    return change;
  }

  /** The mutation by which what others wrote beside the first end is over with the rest. */
  Mutation<ORMap> gathered() {
    return ended == null
        ? map.mutation(Fields.empty(), CausalContext.empty())
        : apart(ended, ended.gathered());
  }

  private Mutation<ORMap> apart(EndedField<?, ?> from, CausalCrdt<?, ?> told) {
    if (told.isEmpty()) {
      return map.mutation(Fields.empty(), CausalContext.empty());
    }
    Collection<Dot> left = from.left();
    CausalContext heard = CausalContext.of(left);
    if (isBeginning(told)) {
      heard = heard.join(CausalContext.of(next));
    }
    return map.mutation(Fields.of(field, Apart.of(from.rest(), told, Long.MIN_VALUE)), heard);
  }

  /** Then the map has heard of the event after which the id is called: no other beginning has it. */
  private boolean isBeginning(CausalCrdt<?, ?> told) {
    return replica.birth() == next.sequence()
        && (told.expiries().isAbout(replica) || told.replicas().contains(replica));
  }
}
