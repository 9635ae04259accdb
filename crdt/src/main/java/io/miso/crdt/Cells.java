package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An immutable store of live dots with their {@link Cell}s. The cells of one key form a {@link Slot}. */
final class Cells extends LiveStore<Cells, Cell> {
  /** One purge removes at most this many expired keys, which bounds its time and its delta. */
  static final int MAX_PURGED_KEYS = 10_000;

  private Cells(LiveTable<Cell> table) {
    super(table);
  }

  /** Returns the empty store of a type. All other stores of the type derive from it. */
  static Cells empty(CellLayout layout) {
    return new Cells(new ListedTable<>(layout, List.of()));
  }

  @Override
  Cells create(LiveTable<Cell> content) {
    return new Cells(content);
  }

  /** Returns the cells of a key, which may all be resets, or null if it has none. */
  @Nullable
  Slot slot(Value key) {
    List<Live<Cell>> cells = indexed().lives(key);
    return cells.isEmpty() ? null : slotOf(cells);
  }

  /** Returns the slot of a key's cells at the time of {@link #at}. */
  Slot slotOf(List<Live<Cell>> cells) {
    return hasExpiringFields() ? Slot.of(cells).at(dots().timeMs) : Slot.of(cells);
  }

  /** Returns the value of a key, or null if the key is not visible. */
  @Nullable
  Value get(Value key) {
    Live<Cell> only = dots().only();
    if (only != null) {
      return hasOnlyContent() && only.write().key().equals(key) ? only.write().value() : null;
    }
    Slot slot = slot(key);
    return slot == null || !slot.isVisible() ? null : slot.value();
  }

  /** Returns the number of visible keys. */
  int keyCount() {
    return size() <= 1 ? contentCells() : indexed().visibleKeys();
  }

  private int contentCells() {
    return size() - dots().resets - dots().expiries;
  }

  /** Returns a view of the slots of all keys, including those that are not visible, in canonical order. */
  List<Slot> slots() {
    TableIndex<Cell> keys = indexed().byKey();
    return new LazyList<>(keys.size(), rank -> slotOf(keys.lives(rank)));
  }

  /** Visits the slots of all keys in the order of their first dots. */
  void forEachInDotOrder(Consumer<Slot> action) {
    LiveTable<Cell> table = indexed();
    boolean hasOneCellPerKey = table.byKey().size() == size();
    table.forEach(cell -> {
      List<Live<Cell>> cells =
          hasOneCellPerKey ? List.of(cell) : table.lives(cell.write().key());
      if (cells.get(0).dot().equals(cell.dot())) {
        action.accept(slotOf(cells));
      }
    });
  }

  /** Also visits the keys that have expired in between. */
  @Override
  void forEachChangedKey(Cells before, Consumer<Value> action) {
    super.forEachChangedKey(before, action);
    if (hasExpiringFields()) {
      schedule().dueBetween(before.dots().timeMs, dots().timeMs).forEach(action);
    }
  }

  boolean hasResets() {
    return dots().resets > 0;
  }

  /** Returns true if there is neither a reset nor an expiry. */
  boolean hasOnlyContent() {
    return contentCells() == size();
  }

  int contributions() {
    return contentCells() - dots().assignments;
  }

  /** Returns true if there is a contribution or a reset. */
  boolean hasRuns() {
    return hasResets() || contributions() > 0;
  }

  boolean hasAssignments() {
    return dots().assignments > 0;
  }

  Resets resets() {
    return new Resets(indexed().secondary());
  }

  SlotSchedule schedule() {
    return new SlotSchedule(indexed().secondary());
  }

  @Override
  boolean hasExpiringFields() {
    return dots().expiries > 0;
  }

  @Override
  Cells at(long timeMs) {
    return hasExpiringFields() && timeMs != dots().timeMs ? expiredAt(timeMs) : this;
  }

  private Cells expiredAt(long timeMs) {
    List<Value> changed = schedule().dueBetween(dots().timeMs, timeMs);
    return changed.isEmpty() ? this : new Cells(indexed().at(timeMs, changed));
  }

  @Override
  long nextMsAfter(long timeMs) {
    return hasExpiringFields() ? schedule().firstAfter(timeMs) : Deadlines.NEVER;
  }

  /** A purge removes the cells, which no renewal can undo. */
  @Override
  long syncedPurgeDueMs() {
    return Purge.afterRetention(nextMsAfter(Long.MIN_VALUE));
  }

  @Override
  Cells purged(Purge.Scope scope) {
    if (!hasExpiringFields() || !scope.inSync()) {
      return this;
    }
    StoreEdit<Cells, Cell> edit = new StoreEdit<>(this);
    List<Value> due = schedule().dueBy(scope.cutoffMs());
    boolean isClearing = scope.cutoffMs() == scope.nowMs();
    for (Value key : isClearing ? due : due.subList(0, Math.min(due.size(), MAX_PURGED_KEYS))) {
      Slot slot = requireNonNull(slot(key));
      slot.cells().stream().filter(SlotExpiry.of(slot)::covers).forEach(edit::remove);
    }
    return edit.apply();
  }

  /** A reset or an expiry is not content, so its writer does not keep the CRDT from expiring. */
  @Override
  boolean hasContentOf(ReplicaId replica) {
    if (hasOnlyContent()) {
      return true;
    }
    Iterator<Live<Cell>> cells = dots().within(new DotRange(replica, 1, Long.MAX_VALUE));
    while (cells.hasNext()) {
      if (cells.next().write().kind().isContent()) {
        return true;
      }
    }
    return false;
  }

  @Override
  boolean isLive() {
    // A large delta needs no index for this, because nothing in it has expired.
    boolean mayHideKeys =
        hasExpiringFields() && !(dots().needsPages() && dots().timeMs == LiveTable.NO_TIME);
    return (mayHideKeys ? keyCount() : contentCells()) > 0;
  }
}
