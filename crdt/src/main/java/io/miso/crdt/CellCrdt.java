package io.miso.crdt;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The base of the types that store {@link Cells}. A type adds its queries, and mutators that use a {@link CellEdit}. */
abstract sealed class CellCrdt<S extends CellCrdt<S>> extends CausalCrdt<S, Cells>
    implements CellBased
    permits CountingRegister, CountingMap, ScoredSet, ElementList, AppendLog, HyperLogLog {

  CellCrdt(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  /** Returns true if this type's mutators can write a cell other than an expiry. Queries may rely on that, because decoding checks it. */
  abstract boolean accepts(Cell cell);

  /** Returns true if single keys of this type can have an expiry time. */
  boolean hasExpiringKeys() {
    return false;
  }

  final CellEdit<S> edit(ReplicaId replica) {
    return new CellEdit<>(self(), replica);
  }

  /** Like {@link CellEdit#assign}, as the only change of a mutation. */
  final Mutation<S> assignKey(ReplicaId replica, Value key, long clock, Value value) {
    long hash = store().hashOf(key);
    Slot slot = store().slot(hash, key);
    if (!isOverwritable(slot, Cell.Kind.ASSIGNMENT, replica)) {
      return edit(replica).assign(key, clock, value).finish();
    }
    Cell cell = CellEdit.assignment(slot, key, clock, value);
    return overwrite(hash, slot, Live.of(context().next(replica), cell));
  }

  /** Like {@link CellEdit#increment}, as the only change of a mutation. See {@link Cell#writtenMs} for the time. */
  final Mutation<S> incrementKey(ReplicaId replica, long nowMs, Value key, Value amount) {
    long hash = store().hashOf(key);
    Slot slot = store().slot(hash, key);
    if (!isOverwritable(slot, Cell.Kind.CONTRIBUTION, replica)) {
      return edit(replica).contribute(key, nowMs, CellEdit.adding(amount)).finish();
    }
    Dot dot = context().next(replica);
    Cell cell = CellEdit.contribution(slot, key, dot, nowMs, CellEdit.adding(amount));
    return overwrite(hash, slot, Live.of(dot, cell));
  }

  /** Returns true if a new cell simply takes the place of the key's cell, with no resets to write or collect. Most writes do. */
  private boolean isOverwritable(@Nullable Slot slot, Cell.Kind kind, ReplicaId replica) {
    if (!store().hasOnlyContent() || slot == null) {
      return store().hasOnlyContent();
    }
    return slot.several() == null
        && (slot.first().write().kind() == Cell.Kind.ASSIGNMENT
            ? kind == Cell.Kind.ASSIGNMENT
            : slot.first().dot().replica().equals(replica));
  }

  private Mutation<S> overwrite(long hash, @Nullable Slot slot, Live<Cell> added) {
    Live<Cell> removed = slot == null ? null : slot.first();
    Cells store = store().overwrite(hash, removed, added);
    CausalContext covered = removed == null
        ? CausalContext.of(added.dot())
        : CausalContext.of(removed.dot(), added.dot());
    return new Mutation<>(
        withContent(store, context().plus(added.dot())),
        create(store.size() == 1 ? store : Cells.of(added), covered));
  }

  /** @deprecated states have no write buffer */
  @Deprecated
  @Override
  public final void releaseWriteBuffer() {}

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

  /** Joins states of this type in one pass. A dot stays live unless one of them has removed it. */
  final S joinAll(List<Crdt<?>> states) {
    List<DotRange> seen = new ArrayList<>(2 * states.size());
    List<DotRange> removed = new ArrayList<>(states.size());
    List<Live<Cell>> cells = new ArrayList<>(states.size());
    Deadlines deadlines = Deadlines.NONE;
    WriteTimes times = WriteTimes.NONE;
    for (Crdt<?> each : states) {
      CellCrdt<S> state = cast(each);
      for (DotRange run : state.context().ranges()) {
        seen.add(run);
        state.addRemoved(run, removed);
      }
      state.store().forEach(cells::add);
      deadlines = deadlines.join(state.deadlines());
      times = times.join(state.writeTimes());
    }
    CausalContext dead = CausalContext.ofRanges(removed);
    cells.removeIf(cell -> dead.contains(cell.dot()));
    return create(Cells.ofAny(cells), CausalContext.ofRanges(seen), deadlines, times);
  }

  @Override
  public final S changesSince(Crdt<?> earlier) {
    CellCrdt<S> before = cast(earlier);
    List<DotRange> covered = new ArrayList<>(context().minus(before.context()).ranges());
    Consumer<Live<Cell>> cover = cell -> {
      Dot dot = cell.dot();
      // A range per cell would need much memory just when a full node deletes a collection.
      DotRange last = covered.isEmpty() ? null : covered.get(covered.size() - 1);
      if (last != null
          && last.last() == dot.sequence() - 1
          && last.replica().equals(dot.replica())) {
        covered.set(covered.size() - 1, new DotRange(dot.replica(), last.first(), dot.sequence()));
      } else {
        covered.add(new DotRange(dot.replica(), dot.sequence(), dot.sequence()));
      }
    };
    List<Live<Cell>> added = new ArrayList<>();
    store().diff(before.store(), cover, added::add);
    return withContent(Cells.of(added), CausalContext.ofRanges(covered));
  }

  @Override
  public final boolean isIndexed() {
    return store().hasKeyIndex();
  }

  @Override
  public final boolean isSorted() {
    return store().hasSortedIndex();
  }

  @Override
  public final boolean hasResets() {
    return store().hasResets();
  }

  @Override
  public final void forEachLive(BiConsumer<Dot, Cell> action) {
    store().forEach(each -> action.accept(each.dot(), each.write()));
  }

  @Override
  public final Map<Dot, Cell> liveDots() {
    Map<Dot, Cell> cells = new LinkedHashMap<>();
    forEachLive(cells::put);
    return Collections.unmodifiableMap(cells);
  }

  @Override
  public final S rebuilt(Map<Dot, Cell> liveDots, CausalContext context) {
    CellsBuilder cells = new CellsBuilder(this, context);
    liveDots.forEach(cells::add);
    return cast(cells.build());
  }
}
