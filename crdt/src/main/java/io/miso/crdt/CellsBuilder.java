package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Rebuilds a {@link CellBased} state from its live dots, for a decoder. An instance builds one state. Not thread-safe. */
public final class CellsBuilder {
  private final CellCrdt<?> type;
  private final CausalContext context;
  private @Nullable Live<Cell> first;

  /** Null until there are two cells. */
  private @Nullable List<Live<Cell>> all;

  /** Starts a state of the same type as another one. */
  public CellsBuilder(CellBased sameType, CausalContext context) {
    this.type = (CellCrdt<?>) sameType;
    this.context = context;
  }

  /**
   * Adds a cell under a dot that has none yet.
   *
   * @throws IllegalArgumentException if the type cannot contain the cell, or the dot is not in the context
   */
  public void add(Dot dot, Cell cell) {
    if (!(cell.kind() == Cell.Kind.EXPIRY
        ? type.hasExpiringKeys() && SlotExpiry.isValid(cell)
        : type.accepts(cell))) {
      throw new IllegalArgumentException(
          "a " + type.type().label() + " cannot contain the " + cell.kind() + " at " + dot);
    }
    context.requireLive(dot);
    if (first == null) {
      first = Live.of(dot, cell);
      return;
    }
    if (all == null) {
      all = new ArrayList<>(4);
      all.add(first);
    }
    all.add(Live.of(dot, cell));
  }

  /** Returns the state, without deadlines and write times. */
  public Crdt<?> build() {
    if (first == null) {
      return type.create(type.emptyStore(), context);
    }
    return type.create(
        all == null ? type.store().holding(first) : type.store().holding(all), context);
  }
}
