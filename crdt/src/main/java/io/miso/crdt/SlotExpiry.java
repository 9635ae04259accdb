package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The combined meaning of the expiry cells of one key (docs/adr/0032-expiry.md). An expiry <em>applies</em> if it belongs to the assignment that the
 * key shows, or if neither has one. The latest expiry that applies wins.
 *
 * @param dueMs the time at which the {@linkplain #covers covered} cells expire
 * @param applies false if all expiry cells are outdated, so that the key's value does not expire
 * @param lastCoveredMs contributions up to this time expire. Later ones come from a node that did not know the expiry time.
 * @param assignment the assignment that the key shows
 * @param ended the cells that had expired before the key was written again by a node that no longer had them. They are hidden at any time.
 */
record SlotExpiry(
    long dueMs,
    boolean applies,
    long lastCoveredMs,
    @Nullable Dot assignment,
    List<Live<Cell>> ended) {

  /** The meaning of no expiry cells. */
  static final SlotExpiry NONE = new SlotExpiry(Deadlines.NEVER, false, 0, null, List.of());

  static SlotExpiry of(@Nullable Slot slot) {
    if (slot == null || !slot.hasExpiryCells()) {
      return NONE;
    }
    List<Live<Cell>> ended = new ArrayList<>();
    Slot rest = slot;
    long endedMs = 0;
    for (SlotExpiry first = firstEnded(rest); first != null; first = firstEnded(rest)) {
      ended.addAll(first.ended);
      endedMs = first.dueMs;
      rest = Objects.requireNonNull(slot.without(ended::contains));
    }
    return rest.hasExpiryCells()
        ? winner(rest, ended)
        : new SlotExpiry(endedMs, false, 0, rest.assignmentDot(), ended);
  }

  private static SlotExpiry winner(Slot slot, List<Live<Cell>> ended) {
    Dot assignment = slot.assignmentDot();
    List<Cell> all = expiries(slot);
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
    return new SlotExpiry(dueMs, applies, Math.max(dueMs - 1, seenMs), assignment, ended);
  }

  /** Returns the earliest expiry that wins among the cells before its time, and that an assignment or expiry follows. Its cells are {@code ended}. */
  private static @Nullable SlotExpiry firstEnded(Slot slot) {
    List<Cell> expiries = expiries(slot);
    SlotExpiry first = null;
    for (Cell expiry : expiries) {
      long timeMs = expiry.stamp();
      Slot before = slot.without(cell -> startsFrom(timeMs, cell, expiries));
      if (before != null
          && before.cells().size() < slot.cells().size()
          && (first == null || timeMs < first.dueMs)) {
        SlotExpiry then = winner(before, List.of());
        if (then.applies && then.dueMs == timeMs) {
          List<Live<Cell>> ended = before.cells().stream().filter(then::covers).toList();
          first = new SlotExpiry(timeMs, true, then.lastCoveredMs, then.assignment, ended);
        }
      }
    }
    return first;
  }

  /** Returns true if a cell is an assignment or expiry whose writer has seen nothing from before a time. */
  private static boolean startsFrom(long timeMs, Live<Cell> cell, List<Cell> expiries) {
    return switch (cell.write().kind()) {
      case EXPIRY -> cell.write().writtenMs() >= timeMs;
      case ASSIGNMENT ->
        assignedMs(cell.write()) >= timeMs
            && expiries.stream()
                .noneMatch(each -> cell.dot().equals(each.target()) && each.writtenMs() < timeMs);
      case CONTRIBUTION, RESET -> false;
    };
  }

  private static long assignedMs(Cell assignment) {
    return assignment.stamp() >> Cell.LOGICAL_BITS;
  }

  private static List<Cell> expiries(Slot slot) {
    return slot.cells().stream()
        .map(Live::write)
        .filter(cell -> cell.kind() == Cell.Kind.EXPIRY)
        .toList();
  }

  /** Returns a cell that gives the content of a slot an expiry time. The slot must have no hidden cells. */
  static Cell cell(Slot slot, long nowMs, long timeMs) {
    Dot assignment = slot.assignmentDot();
    long seenMs = WriteTimes.UNKNOWN;
    long sinceMs = Math.min(nowMs, timeMs - 1);
    for (Live<Cell> each : slot.cells()) {
      Cell cell = each.write();
      if (cell.kind() == Cell.Kind.CONTRIBUTION) {
        seenMs = Math.max(seenMs, cell.writtenMs());
        sinceMs = Math.min(sinceMs, cell.writtenMs());
      } else if (each.dot().equals(assignment)) {
        sinceMs = Math.min(sinceMs, assignedMs(cell));
      } else if (cell.kind() == Cell.Kind.EXPIRY && Objects.equals(cell.target(), assignment)) {
        sinceMs = Math.min(sinceMs, cell.writtenMs());
      }
    }
    return new Cell(
        Cell.Kind.EXPIRY, slot.name(), timeMs, Value.of(seenMs), assignment, Math.max(0, sinceMs));
  }

  /** Returns true if {@link #cell} can return this cell. */
  static boolean isValid(Cell cell) {
    return cell.value() instanceof Value.Whole;
  }

  /** Returns the expiry time of the key's value, or {@link Deadlines#NEVER}. */
  long timeMs() {
    return applies ? dueMs : Deadlines.NEVER;
  }

  /** Returns true if a cell is hidden from {@link #dueMs} on. A reset stays until the owner of its run collects it. */
  boolean covers(Live<Cell> cell) {
    return isOutdatedByNewExpiry(cell)
        || (applies
            && cell.write().kind().isContent()
            && cell.write().writtenMs() <= lastCoveredMs);
  }

  /** Returns true if a cell has ended, is an expiry, or is an assignment that has lost. Without its expiry, that could return and never expire. */
  boolean isOutdatedByNewExpiry(Live<Cell> cell) {
    Cell.Kind kind = cell.write().kind();
    return kind == Cell.Kind.EXPIRY
        || (kind == Cell.Kind.ASSIGNMENT && !cell.dot().equals(assignment))
        || ended.contains(cell);
  }
}
