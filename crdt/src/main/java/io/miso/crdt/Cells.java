package io.miso.crdt;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable store of live dots with their {@link Cell}s. The first query builds an index, and later states inherit it, so a delta that is only
 * joined and encoded never pays for one.
 */
final class Cells extends Store<Cells> {

  static final Cells EMPTY = new Cells(Dots.empty(), 0, 0, 0, null);

  private static final long DOT_WEIGHT = 6;
  private static final int MAX_UNINDEXED = 8;
  private static final Comparator<Live<Cell>> BY_DOT = Comparator.comparing(Live::dot);

  private final Dots<Live<Cell>> dots;
  private final long weight;
  private final int assignments;
  private final int resets;

  /** Threads that race build equal indexes, whose fields are final. */
  private @Nullable CellIndex index;

  private Cells(
      Dots<Live<Cell>> dots, long weight, int assignments, int resets, @Nullable CellIndex index) {
    this.dots = dots;
    this.weight = weight;
    this.assignments = assignments;
    this.resets = resets;
    this.index = index;
  }

  static Cells of(Live<Cell> only) {
    Cell.Kind kind = only.write().kind();
    return new Cells(
        Dots.of(only),
        only.write().weight() + DOT_WEIGHT,
        kind == Cell.Kind.ASSIGNMENT ? 1 : 0,
        kind == Cell.Kind.RESET ? 1 : 0,
        null);
  }

  /** Sorts the list. */
  static Cells of(List<Live<Cell>> cells) {
    if (cells.size() < 2) {
      return cells.isEmpty() ? EMPTY : of(cells.get(0));
    }
    cells.sort(BY_DOT);
    return new Cells(
        Dots.ofAscending(cells),
        weight(cells),
        count(cells, Cell.Kind.ASSIGNMENT),
        count(cells, Cell.Kind.RESET),
        null);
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

  private static long weight(List<Live<Cell>> cells) {
    long sum = 0;
    for (int i = 0; i < cells.size(); i++) {
      sum += cells.get(i).write().weight() + DOT_WEIGHT;
    }
    return sum;
  }

  private static int count(List<Live<Cell>> cells, Cell.Kind kind) {
    int count = 0;
    for (int i = 0; i < cells.size(); i++) {
      count += cells.get(i).write().kind() == kind ? 1 : 0;
    }
    return count;
  }

  /** Removes live cells, each at most once, and then adds cells. */
  Cells with(List<Live<Cell>> removed, List<Live<Cell>> added) {
    if (removed.size() == dots.size()) {
      return of(added);
    }
    Dots<Live<Cell>> changed = dots;
    for (Live<Cell> cell : removed) {
      changed = changed.minus(cell.dot());
    }
    for (Live<Cell> cell : added) {
      changed = changed.plus(cell);
    }
    CellIndex known = index;
    return new Cells(
        changed,
        weight - weight(removed) + weight(added),
        assignments - count(removed, Cell.Kind.ASSIGNMENT) + count(added, Cell.Kind.ASSIGNMENT),
        resets - count(removed, Cell.Kind.RESET) + count(added, Cell.Kind.RESET),
        known == null ? null : known.with(removed, added));
  }

  private CellIndex index() {
    CellIndex known = index;
    if (known == null) {
      known = CellIndex.of(dots);
      index = known;
    }
    return known;
  }

  /** Returns the {@link Trie#root} of the key index, without building the index. */
  @Nullable
  Object indexRoot() {
    CellIndex known = index;
    return known == null ? null : known.slots().root();
  }

  /** Returns the cells of a key, which may all be resets, or null if it has none. */
  @Nullable
  Slot slot(Value key) {
    if (!isSmall()) {
      return index().slot(key);
    }
    Live<Cell> only = dots.only();
    if (only != null) {
      return only.write().key().equals(key) ? new Slot(0, key, only, null, Trie.empty()) : null;
    }
    List<Live<Cell>> cells = new ArrayList<>(dots.size());
    for (Live<Cell> cell : dots) {
      if (cell.write().key().equals(key)) {
        cells.add(cell);
      }
    }
    return cells.isEmpty() ? null : Slot.of(0, key, cells);
  }

  /** Returns true if a scan is about as fast as an index, which would double the memory of a register or a small map. */
  private boolean isSmall() {
    return dots.size() <= 1 || (index == null && dots.size() <= MAX_UNINDEXED);
  }

  /** Returns the value of a key, or null if the key is not visible. */
  @Nullable
  Value get(Value key) {
    Live<Cell> only = dots.only();
    if (only != null) {
      return resets == 0 && only.write().key().equals(key) ? only.write().value() : null;
    }
    Slot slot = slot(key);
    return slot == null || !slot.isVisible() ? null : slot.value();
  }

  /** Returns the number of visible keys. */
  int keyCount() {
    if (dots.size() <= 1) {
      return dots.size() - resets;
    }
    if (!isSmall()) {
      return index().slots().count();
    }
    Set<Value> keys = new HashSet<>();
    for (Live<Cell> cell : dots) {
      if (cell.write().kind() != Cell.Kind.RESET) {
        keys.add(cell.write().key());
      }
    }
    return keys.size();
  }

  /** Returns the slots of all keys, including those that have only resets, in the order of their hashes. */
  List<Slot> slots() {
    List<Slot> slots = new ArrayList<>();
    for (Slot first : (isSmall() ? CellIndex.of(dots) : index()).slots()) {
      Collisions.forEach(first, slots::add);
    }
    return slots;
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
    if (!dots.isEmpty()) {
      index = sorted;
    }
    return sorted.elements(order);
  }

  boolean hasResets() {
    return resets > 0;
  }

  /** Returns true if there is a contribution or a reset. */
  boolean hasRuns() {
    return assignments < dots.size();
  }

  /** Returns some resets of a replica's runs. Different seeds select different ones. */
  List<Live<Cell>> resetsOf(ReplicaId replica, long seed, int max) {
    return resets == 0 ? List.of() : index().resetsOf(replica, seed, max);
  }

  @Override
  Cells join(CausalContext mine, Cells theirs, CausalContext theirContext, Changes changes) {
    DotComparison<Cell> comparison = DotComparison.of(dots, mine, theirs.dots, theirContext);
    if (comparison.removed().isEmpty() && comparison.added().isEmpty()) {
      return this;
    }
    comparison.removed().forEach(cell -> changes.remove(cell.dot()));
    comparison.added().forEach(changes::add);
    return comparison.removed().size() == dots.size()
            && comparison.added().size() == theirs.dots.size()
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
      dots.within(range).forEachRemaining(found::add);
    }
    return of(found);
  }

  @Override
  Cells without(Set<ReplicaId> replicas, CausalContext rest) {
    return dots.replicas().stream().anyMatch(replicas::contains) ? within(rest) : this;
  }

  /** A reset is not content, so its writer does not keep the CRDT from expiring. */
  @Override
  boolean hasContentOf(ReplicaId replica) {
    Iterator<Live<Cell>> cells = dots.within(new DotRange(replica, 1, Long.MAX_VALUE));
    while (cells.hasNext()) {
      if (cells.next().write().kind() != Cell.Kind.RESET) {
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
    Live<Cell> cell = dots.get(dot);
    return cell == null ? 0 : cell.write().weight() + DOT_WEIGHT;
  }

  @Override
  boolean isLive() {
    return dots.size() > resets;
  }

  @Override
  Dots<Live<Cell>> dots() {
    return dots;
  }

  @Override
  long weight() {
    return weight;
  }

  @Override
  int breadth() {
    return dots.size();
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof Cells that && dots.hasSameEntries(that.dots));
  }

  @Override
  public int hashCode() {
    return Long.hashCode(dots.sum());
  }

  @Override
  public String toString() {
    return dots.toString();
  }
}
