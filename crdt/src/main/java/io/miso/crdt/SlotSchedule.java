package io.miso.crdt;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable index of the keys in {@link Cells} by their {@link SlotExpiry#dueMs}.
 *
 * <p>Invariant: a slot {@linkplain Slot#isExpired is expired} exactly if it is due by {@code timeMs}.
 */
record SlotSchedule(long timeMs, FieldQueue queue) {

  static final SlotSchedule NONE = new SlotSchedule(Long.MIN_VALUE, FieldQueue.NONE);

  /** Returns the schedule after a key's slot was replaced. */
  SlotSchedule with(Value key, @Nullable Slot before, @Nullable Slot after) {
    long beforeMs = SlotExpiry.of(before).dueMs();
    long afterMs = SlotExpiry.of(after).dueMs();
    return beforeMs == afterMs
        ? this
        : new SlotSchedule(
            timeMs, queue.moved(new Field(key, CrdtType.LWW_REGISTER), beforeMs, afterMs));
  }

  /** Returns a slot that is marked as the invariant requires. */
  Slot marked(Slot slot) {
    long dueMs = SlotExpiry.of(slot).dueMs();
    return slot.expired(dueMs != Deadlines.NEVER && dueMs <= timeMs);
  }

  /** Returns the keys whose marks differ at another time. */
  List<Value> changedAt(long otherMs) {
    return keys(
        queue.between(Math.min(timeMs, otherMs), Math.max(timeMs, otherMs), Integer.MAX_VALUE));
  }

  /** Returns the first keys that are due by a time. */
  List<Value> dueBy(long cutoffMs, int max) {
    return keys(queue.between(Long.MIN_VALUE, cutoffMs, max));
  }

  private static List<Value> keys(List<Field> fields) {
    return fields.stream().map(Field::key).toList();
  }
}
