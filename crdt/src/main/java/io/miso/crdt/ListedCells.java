package io.miso.crdt;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A store that has its cells in a list until a query needs the tries. A delta that is only encoded therefore computes no hashes. */
final class ListedCells extends Cells {

  static final int MIN_SIZE = 64;

  /** The list in dot order, until the {@link Cells} with tries replace it. Threads that race store equal values. */
  private volatile Object content;

  private ListedCells(List<Live<Cell>> cells, CellTotals totals) {
    super(
        Dots.empty(),
        cells.size(),
        totals.weight,
        totals.assignments,
        totals.resets,
        totals.expiries);

    this.content = cells;
  }

  /** Sorts and keeps the list. */
  static ListedCells keep(List<Live<Cell>> cells) {
    CellTotals totals = CellTotals.of(cells);
    if (!totals.isSorted) {
      cells.sort(BY_DOT);
    }
    return new ListedCells(cells, totals);
  }

  @Override
  Cells merged() {
    Object now = content;
    if (now instanceof List<?> list) {
      now = inTries(Dots.ofAscending(cells(list)));
      content = now;
    }
    return (Cells) now;
  }

  @Override
  void forEach(Consumer<Live<Cell>> action) {
    if (content instanceof List<?> list) {
      cells(list).forEach(action);
    } else {
      merged().forEach(action);
    }
  }

  @SuppressWarnings("unchecked") // the only list is that of the constructor
  private static List<Live<Cell>> cells(List<?> list) {
    return (List<Live<Cell>>) list;
  }

  @Override
  Cells overwrite(long hash, @Nullable Live<Cell> removed, Live<Cell> added) {
    return merged().overwrite(hash, removed, added);
  }

  @Override
  boolean hasKeyIndex() {
    return content instanceof Cells cells && cells.hasKeyIndex();
  }

  @Override
  boolean hasSortedIndex() {
    return content instanceof Cells cells && cells.hasSortedIndex();
  }
}
