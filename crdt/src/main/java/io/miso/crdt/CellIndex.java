package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The immutable indexes of {@link Cells}. A change costs O(log n) per cell.
 *
 * @param slots the cells by key
 * @param resets the resets by the replica of their target
 * @param schedule the keys by their expiry times
 * @param sorted the visible keys in the order of their type; null until a query needs it
 * @param keyOrder caches the canonical order of the keys; null if they are few
 */
record CellIndex(
    Trie<Slot> slots,
    Trie<Reset> resets,
    SlotSchedule schedule,
    @Nullable Sorted<?> sorted,
    @Nullable Ordering<Slot, Value> keyOrder) {

  /** The order of a type's elements. Different keys must give elements that compare as different. */
  interface Order<T> extends Comparator<T> {

    /** Returns the element of a visible slot, or null to leave the slot out. */
    @Nullable
    T element(Slot slot);

    /** Returns a second element for the same slot, which makes it searchable in another way, or null. */
    default @Nullable T alias(T element) {
      return null;
    }
  }

  /** If two resets have the same key, only one is indexed. The other stays until its key is rewritten. */
  record Reset(long key, Live<Cell> cell) implements Trie.Entry {
    @Override
    public long sum() {
      return 0;
    }
  }

  /** The elements of the visible slots. */
  record Sorted<T>(Order<T> order, RankedTree<T> elements) {

    private static <T> Sorted<T> of(Order<T> order, Trie<Slot> slots) {
      List<T> elements = new ArrayList<>(slots.count());
      for (Slot first : slots) {
        Collisions.forEach(first, slot -> {
          T element = element(order, slot);
          if (element != null) {
            elements.add(element);
            T alias = order.alias(element);
            if (alias != null) {
              elements.add(alias);
            }
          }
        });
      }
      elements.sort(order);
      return new Sorted<>(order, RankedTree.ofSorted(order, elements));
    }

    private static <T> @Nullable T element(Order<T> order, @Nullable Slot slot) {
      return slot == null || !slot.isVisible() ? null : order.element(slot);
    }

    private Sorted<T> with(@Nullable Slot before, @Nullable Slot after) {
      T old = element(order, before);
      T next = element(order, after);
      return new Sorted<>(order, replace(replace(elements, old, next), alias(old), alias(next)));
    }

    private @Nullable T alias(@Nullable T element) {
      return element == null ? null : order.alias(element);
    }

    private RankedTree<T> replace(RankedTree<T> tree, @Nullable T old, @Nullable T next) {
      RankedTree<T> rest =
          old == null || (next != null && order.compare(old, next) == 0) ? tree : tree.minus(old);
      return next == null ? rest : rest.plus(next);
    }
  }

  private static final CellIndex EMPTY =
      new CellIndex(Trie.empty(), Trie.empty(), SlotSchedule.NONE, null, null);

  /** The low bits of a reset's key distinguish the resets of one replica's runs. */
  private static final long WITHIN_REPLICA = (1L << 40) - 1;

  static CellIndex of(Dots<Live<Cell>> dots) {
    CellIndex index = EMPTY;
    for (Live<Cell> cell : dots) {
      index = index.replace(null, cell);
    }
    return index;
  }

  @Nullable
  Slot slot(long hash, Value key) {
    return Collisions.find(slots.get(hash), key);
  }

  CellIndex with(List<Live<Cell>> removed, List<Live<Cell>> added) {
    if (removed.size() == 1
        && added.size() == 1
        && removed.get(0).write().key().equals(added.get(0).write().key())) {
      return replace(removed.get(0), added.get(0));
    }
    CellIndex index = this;
    for (Live<Cell> cell : removed) {
      index = index.replace(cell, null);
    }
    for (Live<Cell> cell : added) {
      index = index.replace(null, cell);
    }
    return index;
  }

  /** Removes a cell, adds one, or does both for the same key. */
  private CellIndex replace(@Nullable Live<Cell> removed, @Nullable Live<Cell> added) {
    return replace(keyOf(removed, added).hash(), removed, added);
  }

  private static Value keyOf(@Nullable Live<Cell> removed, @Nullable Live<Cell> added) {
    return Objects.requireNonNull(added == null ? removed : added).write().key();
  }

  /** Like the method above, for a caller that has the hash of the key. */
  CellIndex replace(long hash, @Nullable Live<Cell> removed, @Nullable Live<Cell> added) {
    Value name = keyOf(removed, added);
    Slot first = slots.get(hash);
    Slot before = Collisions.find(first, name);
    List<Live<Cell>> cells = cellsAfter(before, removed, added);
    Slot after = cells.isEmpty() ? null : schedule.marked(Slot.of(hash, name, cells));
    Slot head = after == null ? Collisions.minus(first, name) : Collisions.plus(first, after);
    return new CellIndex(
        head == null ? slots.minus(hash) : slots.plus(head),
        resetsAfter(removed, added),
        schedule.with(name, before, after),
        sorted == null ? null : sorted.with(before, after),
        Ordering.after(keyOrder, slots.count()));
  }

  private static List<Live<Cell>> cellsAfter(
      @Nullable Slot before, @Nullable Live<Cell> removed, @Nullable Live<Cell> added) {
    if (before == null || (removed != null && before.several() == null)) {
      return added == null ? List.of() : List.of(added);
    }
    List<Live<Cell>> cells = new ArrayList<>(before.cells());
    if (removed != null) {
      cells.removeIf(cell -> cell.dot().equals(removed.dot()));
    }
    if (added != null) {
      cells.add(
          -Collections.binarySearch(cells, added, Comparator.comparing(Live::dot)) - 1, added);
    }
    return List.copyOf(cells);
  }

  /** Returns the index whose slots are marked as expired for another time, or this instance if no mark changes. */
  CellIndex at(long timeMs) {
    List<Value> changed = schedule.changedAt(timeMs);
    if (changed.isEmpty()) {
      return this;
    }
    assert sorted == null : "the keys of a sorted type do not expire";
    SlotSchedule then = new SlotSchedule(timeMs, schedule.queue());
    Trie<Slot> marked = slots;
    for (Value name : changed) {
      Slot first = marked.get(name.hash());
      Slot slot = Objects.requireNonNull(Collisions.find(first, name));
      marked = marked.plus(Collisions.plus(first, then.marked(slot)));
    }
    return new CellIndex(marked, resets, then, null, keyOrder);
  }

  private Trie<Reset> resetsAfter(@Nullable Live<Cell> removed, @Nullable Live<Cell> added) {
    Trie<Reset> next = resets;
    if (removed != null && removed.write().kind() == Cell.Kind.RESET) {
      next = next.minus(keyOf(removed));
    }
    return added != null && added.write().kind() == Cell.Kind.RESET
        ? next.plus(new Reset(keyOf(added), added))
        : next;
  }

  private static long keyOf(Live<Cell> reset) {
    Dot target = Objects.requireNonNull(reset.write().target());
    return (Hash.of(target.replica()) & ~WITHIN_REPLICA) | (reset.sum() & WITHIN_REPLICA);
  }

  /** See {@link Cells#resetsOf}. */
  List<Live<Cell>> resetsOf(ReplicaId replica, long seed, int max) {
    long first = Hash.of(replica) & ~WITHIN_REPLICA;
    long start = first | (Hash.of(0, seed) & WITHIN_REPLICA);
    List<Live<Cell>> found = new ArrayList<>(0);
    addResets(resets.iterator(start, first | WITHIN_REPLICA), replica, max, found);
    if (start != first) {
      addResets(resets.iterator(first, start - 1), replica, max, found);
    }
    return found;
  }

  private static void addResets(
      Iterator<Reset> resets, ReplicaId replica, int max, List<Live<Cell>> found) {
    while (found.size() < max && resets.hasNext()) {
      Live<Cell> reset = resets.next().cell();
      if (Objects.requireNonNull(reset.write().target()).replica().equals(replica)) {
        found.add(reset);
      }
    }
  }

  <T> CellIndex sortedBy(Order<T> order) {
    return sorted != null && sorted.order().equals(order)
        ? this
        : new CellIndex(slots, resets, schedule, Sorted.of(order, slots), keyOrder);
  }

  /** The index must be {@link #sortedBy} the order. */
  @SuppressWarnings({"unchecked", "UnusedVariable"}) // the order determines the element type
  <T> RankedTree<T> elements(Order<T> order) {
    return (RankedTree<T>) Objects.requireNonNull(sorted).elements();
  }
}
