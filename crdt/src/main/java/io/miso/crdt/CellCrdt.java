package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The base of the types that store {@link Cells}. A type adds its queries, and mutators that use a {@link CellEdit}. */
abstract sealed class CellCrdt<S extends CellCrdt<S>> extends CausalCrdt<S, Cells>
    implements CellBased
    permits CountingRegister, CountingMap, ScoredSet, ElementList, AppendLog, HyperLogLog {

  CellCrdt(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  /** Returns true if this type's mutators can write the cell. Queries may rely on that, because decoding checks it. */
  abstract boolean accepts(Cell cell);

  final CellEdit<S> edit(ReplicaId replica) {
    return new CellEdit<>(self(), replica);
  }

  @Override
  public final Mutation<S> clear(ReplicaId replica) {
    return edit(replica).replaceAll(null);
  }

  @Override
  public final List<Value> storedKeys() {
    return store().storedKeys();
  }

  @Override
  public final void forEachChangedKey(CellBased before, Consumer<Value> action) {
    store().forEachChangedKey(((CellCrdt<?>) before).store(), action);
  }

  @Override
  public final Map<Dot, Cell> liveDots() {
    Map<Dot, Cell> cells = new LinkedHashMap<>();
    for (Live<Cell> each : store().dots()) {
      cells.put(each.dot(), each.write());
    }
    return Collections.unmodifiableMap(cells);
  }

  @Override
  public final S rebuilt(Map<Dot, Cell> liveDots, CausalContext context) {
    List<Live<Cell>> cells = new ArrayList<>(liveDots.size());
    liveDots.forEach((dot, cell) -> {
      if (!accepts(cell)) {
        throw new IllegalArgumentException(
            "a " + type().label() + " cannot contain the " + cell.kind() + " at " + dot);
      }
      cells.add(Live.of(dot, cell));
    });
    return validated(Cells.of(cells), context);
  }
}
