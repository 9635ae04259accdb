package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The indexes of a {@link CellBased} type. Its secondary index has the resets by their target's replica, the {@link SlotSchedule}, and the type's own
 * order.
 *
 * @param order returns the sort key of a visible slot, or null to leave the slot out
 */
record CellLayout(boolean isScanned, Function<Slot, byte @Nullable []> order)
    implements Layout<Cell> {
  static final CellLayout BY_KEY = new CellLayout(false, slot -> null);

  @Override
  public boolean isVisible(List<Live<Cell>> cells, long timeMs) {
    return Slot.of(cells).at(timeMs).isVisible();
  }

  @Override
  public List<byte[]> secondaryKeys(List<Live<Cell>> cells) {
    Slot slot = Slot.of(cells);
    List<byte[]> keys = new ArrayList<>(0);
    byte[] own = slot.isVisible() ? order.apply(slot) : null;
    if (own != null) {
      keys.add(own);
    }
    if (slot.hasExpiryCells()) {
      keys.add(SlotSchedule.sortKey(slot));
    }
    for (int i = 0; i < cells.size(); i++) {
      if (cells.get(i).write().kind() == Cell.Kind.RESET) {
        keys.add(Resets.sortKey(cells.get(i)));
      }
    }
    return keys;
  }
}
