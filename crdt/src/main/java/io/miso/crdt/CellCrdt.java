package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.page.PageLimits;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
    Slot slot = store().slot(key);
    if (!isOverwritable(slot, Cell.Kind.ASSIGNMENT, replica)) {
      return edit(replica).assign(key, clock, value).finish();
    }
    Cell cell = CellEdit.assignment(slot, key, clock, value);
    return overwrite(slot, Live.of(context().next(replica), cell));
  }

  /** Like {@link CellEdit#increment}, as the only change of a mutation. See {@link Cell#writtenMs} for the time. */
  final Mutation<S> incrementKey(ReplicaId replica, long nowMs, Value key, Value amount) {
    Slot slot = store().slot(key);
    if (!isOverwritable(slot, Cell.Kind.CONTRIBUTION, replica)) {
      return edit(replica).contribute(key, nowMs, CellEdit.adding(amount)).finish();
    }
    Dot dot = context().next(replica);
    Cell cell = CellEdit.contribution(slot, key, dot, nowMs, CellEdit.adding(amount));
    return overwrite(slot, Live.of(dot, cell));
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

  private Mutation<S> overwrite(@Nullable Slot slot, Live<Cell> added) {
    Live<Cell> removed = slot == null ? null : slot.first();
    Cells store = store().with(removed == null ? List.of() : List.of(removed), List.of(added));
    CausalContext covered = removed == null
        ? CausalContext.of(added.dot())
        : CausalContext.of(removed.dot(), added.dot());
    return new Mutation<>(
        withContent(store, context().plus(added.dot())),
        create(store.size() == 1 ? store : store().holding(added), covered));
  }

  /** @deprecated states have no write buffer */
  @Deprecated
  @Override
  public final void releaseWriteBuffer() {}

  @Override
  public final Mutation<S> clear(ReplicaId replica) {
    return edit(replica).replaceAll(null, PageLimits.DECODED_BYTES);
  }

  @Override
  public final List<Value> storedKeys() {
    return store().sortedKeys();
  }

  @Override
  public final void forEachChangedKey(CellBased before, Consumer<Value> action) {
    store().forEachChangedKey(((CellCrdt<?>) before).store(), action);
  }

  /** Visits the slots that may have contributions of some writers, each once, until the visitor returns false. */
  void visitRuns(Predicate<ReplicaId> writers, Predicate<Slot> visitor) {
    int left = store().contributions();
    Predicate<Live<Cell>> isRun = cell ->
        cell.write().kind() == Cell.Kind.CONTRIBUTION && writers.test(cell.dot().replica());
    Iterator<Live<Cell>> cells = new Concatenation<>(
        store().dots().replicas().stream().filter(writers).iterator(), store().dots()::of);
    while (left > 0 && cells.hasNext()) {
      Live<Cell> cell = cells.next();
      if (isRun.test(cell)) {
        left--;
        Slot slot = requireNonNull(store().slot(cell.write().key()));
        if (slot.cells().stream().filter(isRun).findFirst().orElseThrow().equals(cell)
            && !visitor.test(slot)) {
          return;
        }
      }
    }
  }

  @Override
  public final S changesSince(Crdt<?> earlier) {
    return StateChanges.exactly(cast(earlier), self());
  }

  @Override
  public final boolean isSorted() {
    return !store().dots().needsPages();
  }

  @Override
  public final boolean hasResets() {
    return store().hasResets();
  }

  @Override
  public final void forEachLive(BiConsumer<Dot, Cell> action) {
    store().dots().forEach(each -> action.accept(each.dot(), each.write()));
  }

  @Override
  public final Map<Dot, Cell> liveDots() {
    return store().toMap();
  }

  @Override
  public final S rebuilt(Map<Dot, Cell> liveDots, CausalContext context) {
    CellsBuilder cells = new CellsBuilder(this, context);
    liveDots.forEach(cells::add);
    return cast(cells.build());
  }
}
