package io.miso.crdt;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sums up cells in one pass, because each pass over many cells waits for memory. */
final class CellTotals implements Consumer<Live<Cell>> {
  long weight;
  int assignments;
  int resets;
  int expiries;

  /** True if the cells came in dot order. */
  boolean isSorted = true;

  private @Nullable Dot last;

  static CellTotals of(List<Live<Cell>> cells) {
    CellTotals totals = new CellTotals();
    for (int i = 0; i < cells.size(); i++) {
      totals.accept(cells.get(i));
    }
    return totals;
  }

  @Override
  public void accept(Live<Cell> cell) {
    weight += Cells.weight(cell);
    assignments += cell.write().kind() == Cell.Kind.ASSIGNMENT ? 1 : 0;
    resets += cell.write().kind() == Cell.Kind.RESET ? 1 : 0;
    expiries += cell.write().kind() == Cell.Kind.EXPIRY ? 1 : 0;
    isSorted &= last == null || last.compareTo(cell.dot()) <= 0;
    last = cell.dot();
  }
}
