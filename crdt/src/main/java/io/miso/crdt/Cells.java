package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable store of live dots with their {@link Cell}s. The first query builds an index, and later states inherit it, so a delta that is only
 * joined and encoded never pays for one.
 */
sealed class Cells extends Store<Cells> permits ListedCells {

  static final Cells EMPTY = new Cells(Dots.empty(), 0, 0, 0, 0, null);

  private static final long DOT_WEIGHT = 6;
  private static final int MAX_UNINDEXED = 8;

  static final Comparator<Live<Cell>> BY_DOT = (one, other) -> one.dot().compareTo(other.dot());

  private final Dots<Live<Cell>> dots;
  private final int size;
  private final long weight;
  private final int assignments;
  private final int resets;
  private final int expiries;

  /** Threads that race build equal indexes, whose fields are final. */
  private @Nullable CellIndex index;

  Cells(
      Dots<Live<Cell>> dots,
      long weight,
      int assignments,
      int resets,
      int expiries,
      @Nullable CellIndex index) {
    this(dots, dots.size(), weight, assignments, resets, expiries);
    this.index = index;
  }

  /** @param size differs from that of the dots if a subclass keeps the cells */
  Cells(Dots<Live<Cell>> dots, int size, long weight, int assignments, int resets, int expiries) {
    this.dots = dots;
    this.size = size;
    this.weight = weight;
    this.assignments = assignments;
    this.resets = resets;
    this.expiries = expiries;
  }

  static Cells of(Live<Cell> only) {
    Cell.Kind kind = only.write().kind();
    return new Cells(
        Dots.of(only),
        weight(only),
        kind == Cell.Kind.ASSIGNMENT ? 1 : 0,
        kind == Cell.Kind.RESET ? 1 : 0,
        kind == Cell.Kind.EXPIRY ? 1 : 0,
        null);
  }

  /** Sorts the list, which the caller must not use again. */
  static Cells of(List<Live<Cell>> cells) {
    if (cells.size() < 2) {
      return cells.isEmpty() ? EMPTY : of(cells.get(0));
    }
    if (cells.size() >= ListedCells.MIN_SIZE) {
      return ListedCells.keep(cells);
    }
    cells.sort(BY_DOT);
    CellTotals totals = CellTotals.of(cells);
    return new Cells(
        Dots.ofAscending(cells),
        totals.weight,
        totals.assignments,
        totals.resets,
        totals.expiries,
        null);
  }

  /** Returns a store with the totals of this one, given a trie with the same cells. */
  final Cells inTries(Dots<Live<Cell>> same) {
    return new Cells(same, weight, assignments, resets, expiries, null);
  }

  /** Like {@link #of}, but a dot may occur several times. Its greatest cell wins, as in a join. */
  static Cells ofAny(List<Live<Cell>> cells) {
    cells.sort(BY_DOT.thenComparing(Live::write, Comparator.reverseOrder()));
    List<Live<Cell>> distinct = new ArrayList<>(cells.size());
    for (Live<Cell> cell : cells) {
      if (distinct.isEmpty() || !distinct.get(distinct.size() - 1).dot().equals(cell.dot())) {
        distinct.add(cell);
      }
    }
    return of(distinct);
  }

  static long weight(@Nullable Live<Cell> cell) {
    return cell == null ? 0 : cell.write().weight() + DOT_WEIGHT;
  }

  private static int countAssignment(@Nullable Live<Cell> cell) {
    return cell != null && cell.write().kind() == Cell.Kind.ASSIGNMENT ? 1 : 0;
  }

  /** Removes live cells, each at most once, and then adds cells. */
  final Cells with(List<Live<Cell>> removed, List<Live<Cell>> added) {
    if (removed.size() == size()) {
      return of(added);
    }
    Cells before = merged();
    Dots<Live<Cell>> changed = before.dots;
    for (Live<Cell> cell : removed) {
      changed = changed.minus(cell.dot());
    }
    for (Live<Cell> cell : added) {
      changed = changed.plus(cell);
    }
    CellIndex known = before.index;
    return successor(removed, added, changed, known == null ? null : known.with(removed, added));
  }

  /** Returns the store after a change, given its tries. */
  private Cells successor(
      List<Live<Cell>> removed,
      List<Live<Cell>> added,
      Dots<Live<Cell>> newDots,
      @Nullable CellIndex newIndex) {
    CellTotals less = CellTotals.of(removed);
    CellTotals more = CellTotals.of(added);
    return new Cells(
        newDots,
        weight - less.weight + more.weight,
        assignments - less.assignments + more.assignments,
        resets - less.resets + more.resets,
        expiries - less.expiries + more.expiries,
        newIndex);
  }

  /**
   * Makes a cell the only one of its key. The store must {@linkplain #hasOnlyContent have only content}, and the cell must be content.
   *
   * @param hash the hash of the key
   * @param removed the key's only cell; null if it has none
   */
  Cells overwrite(long hash, @Nullable Live<Cell> removed, Live<Cell> added) {
    if (size() == (removed == null ? 0 : 1)) {
      return of(added);
    }
    CellIndex known = index;
    return new Cells(
        (removed == null ? dots : dots.minus(removed.dot())).plus(added),
        weight - weight(removed) + weight(added),
        assignments - countAssignment(removed) + countAssignment(added),
        0,
        0,
        known == null
            ? null
            : known.replace(isSmall() ? added.write().key().hash() : hash, removed, added));
  }

  /** Returns an equal store that has all its cells in tries. */
  Cells merged() {
    return this;
  }

  /** Finds the differences from an earlier store. */
  final void diff(Cells earlier, Consumer<Live<Cell>> removed, Consumer<Live<Cell>> added) {
    earlier.dots().forEachNew(dots(), removed);
    dots().forEachNew(earlier.dots(), added);
  }

  /** Visits the cells in dot order. Unlike {@link #dots}, this builds no trie. */
  void forEach(Consumer<Live<Cell>> action) {
    dots.forEach(action);
  }

  /** Returns the number of cells. */
  final int size() {
    return size;
  }

  private CellIndex index() {
    Cells merged = merged();
    CellIndex known = merged.index;
    if (known == null) {
      known = CellIndex.of(merged.dots);
      merged.index = known;
    }
    return known;
  }

  /** Returns the cells of a key, which may all be resets, or null if it has none. */
  @Nullable
  final Slot slot(Value key) {
    return slot(hashOf(key), key);
  }

  /** Returns the hash that {@link #slot(long, Value)} and {@link #overwrite} need. A small store needs none. */
  final long hashOf(Value key) {
    return isSmall() ? 0 : key.hash();
  }

  @Nullable
  Slot slot(long hash, Value key) {
    if (!isSmall()) {
      return index().slot(hash, key);
    }
    Live<Cell> only = dots.only();
    if (only != null) {
      return only.write().key().equals(key) ? Slot.of(0, only) : null;
    }
    List<Live<Cell>> cells = new ArrayList<>(size());
    forEach(cell -> {
      if (cell.write().key().equals(key)) {
        cells.add(cell);
      }
    });
    return cells.isEmpty() ? null : Slot.of(0, key, cells);
  }

  /** Returns true if a scan is about as fast as an index, which would double the memory of a register or a small map. Only an index knows which keys have expired. */
  private boolean isSmall() {
    return size() <= MAX_UNINDEXED && expiries == 0;
  }

  /** Returns the value of a key, or null if the key is not visible. */
  @Nullable
  Value get(Value key) {
    Live<Cell> only = size() == 1 ? dots.only() : null;
    if (only != null) {
      return hasOnlyContent() && only.write().key().equals(key) ? only.write().value() : null;
    }
    Slot slot = slot(key);
    return slot == null || !slot.isVisible() ? null : slot.value();
  }

  /** Returns the number of visible keys. */
  int keyCount() {
    if (size() <= 1) {
      return size() - resets - expiries;
    }
    if (!isSmall() || index != null) {
      return index().slots().count();
    }
    Set<Value> keys = new HashSet<>();
    for (Live<Cell> cell : dots()) {
      if (cell.write().kind().isContent()) {
        keys.add(cell.write().key());
      }
    }
    return keys.size();
  }

  /** Returns the slots of all keys, including those that have only resets, in the order of their hashes. */
  List<Slot> slots() {
    List<Slot> slots = new ArrayList<>();
    CellIndex known = isSmall() && index == null ? CellIndex.of(dots) : index();
    for (Slot first : known.slots()) {
      Collisions.forEach(first, slots::add);
    }
    return slots;
  }

  /** Visits the slots of all keys in the order of their first dots. Unlike {@link #slots}, this builds no index for a decoded state. */
  void forEachInDotOrder(Consumer<Slot> action) {
    List<List<Live<Cell>>> groups = new ArrayList<>();
    Map<Value, List<Live<Cell>>> byKey = new TreeMap<>();
    forEach(cell -> {
      List<Live<Cell>> group = byKey.computeIfAbsent(cell.write().key(), key -> new ArrayList<>(1));
      if (group.isEmpty()) {
        groups.add(group);
      }
      group.add(cell);
    });
    SlotSchedule schedule = schedule();
    for (List<Live<Cell>> cells : groups) {
      action.accept(schedule.marked(Slot.of(0, cells.get(0).write().key(), cells)));
    }
  }

  /** See {@link CellBased#storedKeys}. */
  List<Value> storedKeys() {
    CellIndex known = index();
    return Ordering.names(known.keyOrder(), known.slots());
  }

  /** See {@link CellBased#forEachChangedKey}. */
  void forEachChangedKey(Cells before, Consumer<Value> action) {
    Collisions.forEachChanged(
        before.index().slots(), index().slots(), slot -> action.accept(slot.name()));
  }

  /** Returns the visible keys in the order of their hashes. */
  HashOrder<Slot> byHash() {
    return new HashOrder<>(index().slots(), Slot::isVisible);
  }

  /** Returns the visible keys as sorted elements. A type always passes the same instance. */
  <T> RankedTree<T> sorted(CellIndex.Order<T> order) {
    CellIndex sorted = index().sortedBy(order);
    // All types share the empty store, so it must not pass an order on.
    if (size() > 0) {
      merged().index = sorted;
    }
    return sorted.elements(order);
  }

  boolean hasKeyIndex() {
    return index != null;
  }

  /** Returns true if {@link #sorted} has nothing to build. */
  boolean hasSortedIndex() {
    CellIndex known = index;
    return known != null && known.sorted() != null;
  }

  boolean hasResets() {
    return resets > 0;
  }

  /** Returns true if there is neither a reset nor an expiry. */
  boolean hasOnlyContent() {
    return resets == 0 && expiries == 0;
  }

  /** Returns true if there is a contribution or a reset. */
  boolean hasRuns() {
    return assignments + expiries < size();
  }

  boolean hasAssignments() {
    return assignments > 0;
  }

  /** Returns some resets of a replica's runs. Different seeds select different ones. */
  List<Live<Cell>> resetsOf(ReplicaId replica, long seed, int max) {
    return resets == 0 ? List.of() : index().resetsOf(replica, seed, max);
  }

  /** Returns the keys by their expiry times. */
  SlotSchedule schedule() {
    return expiries == 0 ? SlotSchedule.NONE : index().schedule();
  }

  @Override
  boolean hasExpiringFields() {
    return expiries > 0;
  }

  @Override
  Cells at(long timeMs) {
    return expiries == 0 ? this : markedAt(timeMs);
  }

  @SuppressWarnings("ReferenceEquality") // the same index: no key has changed
  private Cells markedAt(long timeMs) {
    CellIndex then = index().at(timeMs);
    return then == index() ? this : new Cells(dots(), weight, assignments, resets, expiries, then);
  }

  @Override
  long nextMsAfter(long timeMs) {
    return expiries == 0 ? Deadlines.NEVER : schedule().queue().firstAfter(timeMs);
  }

  /** A purge removes the cells, which no renewal can undo. */
  @Override
  long syncedPurgeDueMs() {
    return Purge.afterRetention(schedule().queue().first());
  }

  @Override
  Cells purged(Purge.Scope scope) {
    if (expiries == 0 || !scope.inSync()) {
      return this;
    }
    List<Live<Cell>> expired = new ArrayList<>();
    for (Value key : schedule().dueBy(scope.cutoffMs(), Integer.MAX_VALUE)) {
      Slot slot = Objects.requireNonNull(slot(key));
      slot.cells().stream().filter(SlotExpiry.of(slot)::covers).forEach(expired::add);
    }
    return expired.isEmpty() ? this : with(expired, List.of());
  }

  @Override
  Cells join(CausalContext mine, Cells theirs, CausalContext theirContext, Changes changes) {
    DotComparison<Cell> comparison = DotComparison.of(dots(), mine, theirs.dots(), theirContext);
    if (comparison.removed().isEmpty() && comparison.added().isEmpty()) {
      return this;
    }
    comparison.removed().forEach(cell -> changes.remove(cell.dot()));
    comparison.added().forEach(changes::add);
    return comparison.removed().size() == size() && comparison.added().size() == theirs.size()
        ? theirs
        : with(comparison.removed(), comparison.added());
  }

  @Override
  Cells deleted() {
    return EMPTY;
  }

  @Override
  Cells within(CausalContext part) {
    List<Live<Cell>> found = new ArrayList<>();
    for (DotRange range : part.ranges()) {
      dots().within(range).forEachRemaining(found::add);
    }
    return of(found);
  }

  @Override
  Cells without(Set<ReplicaId> replicas, CausalContext rest) {
    if (rest.isEmpty()) {
      return EMPTY;
    }
    return Collections.disjoint(replicas, dots().replicas()) ? this : within(rest);
  }

  /** A reset or an expiry is not content, so its writer does not keep the CRDT from expiring. */
  @Override
  boolean hasContentOf(ReplicaId replica) {
    Iterator<Live<Cell>> cells = dots().within(new DotRange(replica, 1, Long.MAX_VALUE));
    while (cells.hasNext()) {
      if (cells.next().write().kind().isContent()) {
        return true;
      }
    }
    return false;
  }

  @Override
  Cells countersBeyond(Summary peer) {
    return EMPTY;
  }

  @Override
  List<Cells> counterParts(long partWeight) {
    return List.of();
  }

  @Override
  long weightOf(Dot dot) {
    return weight(dots().get(dot));
  }

  @Override
  boolean isLive() {
    return expiries == 0 ? size() > resets : hasUnexpiredKeys();
  }

  private boolean hasUnexpiredKeys() {
    CellIndex known = merged().index;
    return known == null ? size() > resets + expiries : known.slots().count() > 0;
  }

  @Override
  final Dots<Live<Cell>> dots() {
    return merged().dots;
  }

  @Override
  long weight() {
    return weight;
  }

  @Override
  int breadth() {
    return size();
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof Cells that && dots().hasSameEntries(that.dots()));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(dots().sum());
  }

  @Override
  public String toString() {
    return dots().toString();
  }
}
