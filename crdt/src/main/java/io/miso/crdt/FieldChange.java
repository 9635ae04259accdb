package io.miso.crdt;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * A change of one field of a map by one replica. Where the field has an end, or gets one, what is in it stands apart from the rest of the map, and is written under an id of its own: so
 * it is the {@link #value} that is to be changed, by the {@link #replica} that is told here. The delta of that then makes a mutation of the map.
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

  /** What is in the field now. */
  public Crdt<?> value() {
    return ended == null ? map.common(field) : ended.value();
  }

  /** Under which the value is to be written. */
  public ReplicaId replica() {
    return replica;
  }

  /**
   * The mutation by a delta of the value. What is written is over with the rest of the field.
   *
   * @throws IllegalArgumentException if maps would be nested deeper than {@link ORMap#MAX_DEPTH}
   */
  public Mutation<ORMap> by(Crdt<?> delta) {
    return ended == null
        ? map.changed(field, delta, ORMap.MAX_DEPTH)
        : apart(ended, ended.changed(flat(delta), replica));
  }

  /**
   * The mutation by a delta of the value, after which all that is in the field is over at a moment; where nothing is in it, it has no end either. Only where it was said that the field
   * has an end.
   *
   * @param atMs in milliseconds since the epoch; {@link Expiries#NEVER} takes the end away
   * @throws IllegalArgumentException as above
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
