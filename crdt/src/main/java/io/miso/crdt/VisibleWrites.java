package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * Identifies the writes that make up a value. Unlike {@link Crdt#digest} and {@link Crdt#weight}, it is the same on replicas with and without the tombstone of an earlier value. It is
 * internal, and serves triggers and audits.
 */
public final class VisibleWrites {
  private long digest;
  private long weight;

  /** Visits the keys of an ORMap, and the keys that have resets or expiries. Other states take constant time for each writer. */
  public static VisibleWrites of(Crdt<?> visible) {
    return new VisibleWrites(((CausalCrdt<?, ?>) visible).store());
  }

  private VisibleWrites(Store<?> store) {
    if (store instanceof Fields fields) {
      fields.forEach(this::addField);
    } else if (store instanceof Cells cells && !cells.hasOnlyContent()) {
      add(cells);
      subtractHidden(cells);
    } else if (store instanceof Tallies counts) {
      add(Tallies.of(remaining(counts, Tallies.ADDED), remaining(counts, Tallies.SUBTRACTED)));
    } else if (store instanceof Escrow escrow) {
      escrow.eras().stream().map(Escrow::of).filter(Escrow::isLive).forEach(this::add);
    } else {
      add(store);
    }
  }

  public long digest() {
    return digest;
  }

  public long weight() {
    return weight;
  }

  private void add(Store<?> store) {
    digest += store.digest();
    weight += store.weight();
  }

  private void addField(Field field, Store<?> store) {
    CausalCrdt<?, ?> expiring = store instanceof ExpiringField own ? own.visible() : null;
    Store<?> visible = expiring == null ? store : expiring.store();
    if (visible.isLive()) {
      VisibleWrites value = new VisibleWrites(visible);
      digest += Hash.of(
          field.hash(), value.digest, expiring == null ? Deadlines.NEVER : expiring.endMs());
      weight += field.weight() + value.weight;
    }
  }

  /** Only a reset or an expiry makes a cell irrelevant to the value. */
  private void subtractHidden(Cells cells) {
    cells.resets().all().forEach(reset -> {
      Slot slot = requireNonNull(cells.slot(reset.write().key()));
      if (!slot.isVisible() || !lowersValue(reset.write(), slot)) {
        subtract(reset);
      }
    });
    for (Value key : cells.schedule().all()) {
      Slot slot = requireNonNull(cells.slot(key));
      if (!slot.isVisible()) {
        slot.cells().stream()
            .filter(cell -> cell.write().kind() != Cell.Kind.RESET)
            .forEach(this::subtract);
      }
    }
  }

  private void subtract(Live<Cell> cell) {
    digest -= cell.sum();
    weight -= cell.weight();
  }

  private static boolean lowersValue(Cell reset, Slot slot) {
    return slot.cells().stream()
        .anyMatch(cell -> cell.write().kind() == Cell.Kind.CONTRIBUTION && reset.resets(cell));
  }

  private static List<CounterEntry> remaining(Tallies counts, int direction) {
    return counts.entries(direction).stream()
        .filter(entry -> entry.total() > entry.removed())
        .toList();
  }
}
