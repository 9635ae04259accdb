package io.miso.crdt;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The combined meaning of the expiry cells of one key (docs/adr/0032-expiry.md). An expiry <em>applies</em> if it belongs to the assignment that the
 * key shows, or if neither has one. Of those that apply, the latest wins.
 *
 * @param dueMs the time at which the {@linkplain #covers covered} cells expire
 * @param applies false if all expiry cells are outdated, so that only they expire
 * @param lastCoveredMs contributions up to this time expire. Later ones come from a node that did not know the expiry time.
 */
record SlotExpiry(long dueMs, boolean applies, long lastCoveredMs) {

  /** The meaning of no expiry cells. */
  static final SlotExpiry NONE = new SlotExpiry(Deadlines.NEVER, false, 0);

  static SlotExpiry of(@Nullable Slot slot) {
    if (slot == null || !slot.hasExpiryCells()) {
      return NONE;
    }
    Dot assignment = slot.assignmentDot();
    List<Cell> all = slot.cells().stream()
        .map(Live::write)
        .filter(cell -> cell.kind() == Cell.Kind.EXPIRY)
        .toList();
    boolean applies = all.stream().anyMatch(cell -> Objects.equals(cell.target(), assignment));
    long dueMs = 0;
    long seenMs = 0;
    for (Cell cell : all) {
      if (!applies || Objects.equals(cell.target(), assignment)) {
        dueMs = Math.max(dueMs, cell.stamp());
        seenMs = Math.max(seenMs, ((Value.Whole) cell.value()).value());
      }
    }
    // A contribution that the setter has seen expires even if its node's clock is ahead.
    return new SlotExpiry(dueMs, applies, Math.max(dueMs - 1, seenMs));
  }

  /** Returns a cell that gives the content of a slot an expiry time. */
  static Cell cell(Slot slot, long timeMs) {
    long seenMs = WriteTimes.UNKNOWN;
    for (Live<Cell> cell : slot.cells()) {
      seenMs = Math.max(seenMs, cell.write().writtenMs());
    }
    return new Cell(Cell.Kind.EXPIRY, slot.name(), timeMs, Value.of(seenMs), slot.assignmentDot());
  }

  /** Returns true if {@link #cell} can return this cell. */
  static boolean isValid(Cell cell) {
    return cell.value() instanceof Value.Whole;
  }

  /** Returns the expiry time of the key's value, or {@link Deadlines#NEVER}. */
  long timeMs() {
    return applies ? dueMs : Deadlines.NEVER;
  }

  /** Returns true if a cell expires at {@link #dueMs}. A reset stays until the owner of its run collects it. */
  boolean covers(Cell cell) {
    return switch (cell.kind()) {
      case EXPIRY -> true;
      case ASSIGNMENT -> applies;
      case CONTRIBUTION -> applies && cell.writtenMs() <= lastCoveredMs;
      case RESET -> false;
    };
  }
}
