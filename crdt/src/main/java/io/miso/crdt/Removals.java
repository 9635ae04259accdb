package io.miso.crdt;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the removals of a replica that affect a received state, in time proportional to that state.
 * It is internal, and serves nodes that forward the state: the next node may have dropped its
 * tombstone (docs/adr/0047-sites.md).
 */
public final class Removals {
  private Removals() {}

  /** Returns the received state without the writes that a replica of the same type has removed, and with their {@link Replacements}. */
  public static Crdt<?> apply(Crdt<?> replica, Crdt<?> received) {
    CausalCrdt<?, ?> ours = (CausalCrdt<?, ?>) replica;
    CausalCrdt<?, ?> theirs = (CausalCrdt<?, ?>) received;
    Crdt<?> removals = delta(ours, theirs, true);
    return removals.isEmpty()
        ? received
        : Crdt.join(Crdt.join(received, removals), Replacements.of(ours, theirs));
  }

  /**
   * Returns true if a replica has removed a part of the received state. It is false for any part of the replica itself, so resets do not count: a contribution
   * stays beside its reset, and may travel without it.
   */
  public static boolean affect(Crdt<?> replica, Crdt<?> received) {
    return !delta((CausalCrdt<?, ?>) replica, (CausalCrdt<?, ?>) received, false)
        .isEmpty();
  }

  @SuppressWarnings("unchecked") // a part of a store has the store's type
  private static <S extends CausalCrdt<S, T>, T extends Store<T>> S delta(
      CausalCrdt<S, T> ours, CausalCrdt<?, ?> theirs, boolean withResets) {
    T store = (T) cancelling(ours.store(), theirs.store(), withResets);
    List<Dot> dots = removedDots(ours, theirs);
    Deadlines deadlines = deletedLifetimes(ours.deadlines(), theirs.deadlines());
    if (store.breadth() == 0 && dots.isEmpty() && deadlines.isEmpty()) {
      return ours.emptyState();
    }
    dots.addAll(store.dots().toList());
    return ours.create(store, CausalContext.of(dots), deadlines, WriteTimes.NONE);
  }

  private static List<Dot> removedDots(CausalCrdt<?, ?> ours, CausalCrdt<?, ?> theirs) {
    List<Dot> removed = new ArrayList<>();
    for (Dots.Entry live : theirs.store().dots()) {
      Dot dot = live.dot();
      if (ours.context().contains(dot) && !isLive(ours.store(), dot)) {
        removed.add(dot);
      }
    }
    return removed;
  }

  private static boolean isLive(Store<?> store, Dot dot) {
    return store
        .dots()
        .within(new DotRange(dot.replica(), dot.sequence(), dot.sequence()))
        .hasNext();
  }

  private static Deadlines deletedLifetimes(Deadlines ours, Deadlines theirs) {
    Deadlines deleted = Deadlines.NONE;
    for (Lifetime their : theirs.lifetimes()) {
      for (Lifetime own : ours.lifetimes()) {
        if (own.id().equals(their.id()) && own.deletions() > their.deletions()) {
          deleted = deleted.join(Deadlines.of(own));
        }
      }
    }
    return deleted;
  }

  /** Returns the part of our store that cancels counts in theirs. */
  private static Store<?> cancelling(Store<?> ours, Store<?> theirs, boolean withResets) {
    if (ours instanceof Tallies own && theirs instanceof Tallies other) {
      return removedTotals(own, other);
    }
    if (withResets && ours instanceof Cells own && theirs instanceof Cells other) {
      return resets(own, other);
    }
    if (ours instanceof Escrow own && theirs instanceof Escrow other) {
      return laterEras(own, other);
    }
    if (ours instanceof Fields own && theirs instanceof Fields other) {
      return ofFields(own, other, withResets);
    }
    return ours.deleted();
  }

  private static Tallies removedTotals(Tallies ours, Tallies theirs) {
    List<CounterEntry> added = removedTotals(ours, theirs, Tallies.ADDED);
    List<CounterEntry> subtracted = removedTotals(ours, theirs, Tallies.SUBTRACTED);
    return added.isEmpty() && subtracted.isEmpty() ? Tallies.EMPTY : Tallies.of(added, subtracted);
  }

  private static List<CounterEntry> removedTotals(Tallies ours, Tallies theirs, int direction) {
    List<CounterEntry> entries = new ArrayList<>();
    for (CounterEntry their : theirs.entries(direction)) {
      int row = ours.rowOf(their.replica());
      long removed = row < 0 ? 0 : ours.cell(row, direction + 1);
      if (removed > their.removed()) {
        entries.add(new CounterEntry(their.replica(), removed, removed));
      }
    }
    return entries;
  }

  private static Cells resets(Cells ours, Cells theirs) {
    Map<Dot, Live<Cell>> resets = new HashMap<>();
    if (ours.hasResets()) {
      for (Live<Cell> their : theirs.dots()) {
        resetsOf(ours, their).forEach(reset -> resets.put(reset.dot(), reset));
      }
    }
    return resets.isEmpty() ? ours.deleted() : ours.holding(List.copyOf(resets.values()));
  }

  /** Returns our cells that reset a write of theirs. */
  @SuppressWarnings("unchecked") // its write is a cell
  static List<Live<Cell>> resetsOf(Cells ours, Live<?> their) {
    if (!ours.hasResets()
        || !(their.write() instanceof Cell cell)
        || cell.kind() != Cell.Kind.CONTRIBUTION) {
      return List.of();
    }
    return ours.indexed().lives(cell.key()).stream()
        .filter(own -> own.write().resets((Live<Cell>) their))
        .toList();
  }

  private static Escrow laterEras(Escrow ours, Escrow theirs) {
    Escrow later = Escrow.EMPTY;
    for (EscrowEra their : theirs.eras()) {
      for (EscrowEra own : ours.eras()) {
        if (own.beginning() == their.beginning() && own.number() > their.number()) {
          later = later.with(EscrowEra.empty(own.number()));
        }
      }
    }
    return later;
  }

  private static Fields ofFields(Fields ours, Fields theirs, boolean withResets) {
    Map<Field, Store<?>> parts = new HashMap<>();
    for (Field field : new FieldCounters(theirs).fields()) {
      Store<?> part = ofField(ours.get(field), theirs.get(field), withResets);
      if (part.breadth() > 0) {
        parts.put(field, part);
      }
    }
    return parts.isEmpty() ? Fields.empty() : Fields.of(parts);
  }

  private static Store<?> ofField(Store<?> ours, Store<?> theirs, boolean withResets) {
    Store<?> shared =
        cancelling(ExpiringField.sharedPart(ours), ExpiringField.sharedPart(theirs), withResets);
    CausalCrdt<?, ?> own = ExpiringField.ownPart(ours);
    CausalCrdt<?, ?> other = ExpiringField.ownPart(theirs);
    return own == null || other == null
        ? shared
        : new ExpiringField(shared, delta(own, other, withResets));
  }
}
