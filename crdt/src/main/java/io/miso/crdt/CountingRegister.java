package io.miso.crdt;

import io.miso.crdt.page.PageLimits;
import org.jspecify.annotations.Nullable;

/**
 * A register and a counter in one: the value is the latest assignment, plus the increments that no assignment or {@link #clear} has seen. An
 * assignment that is not a {@linkplain Amounts number} wins over concurrent increments. This is the type of a Redis string.
 */
public final class CountingRegister extends CellCrdt<CountingRegister> {

  private static final CountingRegister EMPTY = new CountingRegister(
      Cells.empty(CellLayout.BY_KEY), CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private static final Value KEY = Value.of(true);

  private CountingRegister(
      Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static CountingRegister empty() {
    return EMPTY;
  }

  /**
   * Rebuilds a state from the result of {@link #onlyCellOf}, its context and its write time.
   *
   * @deprecated it served an encoding that nodes no longer use
   */
  @Deprecated
  public static CountingRegister ofOnlyCell(
      DotRange context, Cell.Kind kind, long stamp, Value value, long timeMs) {
    Dot last = new Dot(context.replica(), context.last());
    return new CountingRegister(
        EMPTY.store().holding(Live.of(last, new Cell(kind, KEY, stamp, value, null))),
        CausalContext.of(context),
        Deadlines.NONE,
        WriteTimes.of(context.replica(), timeMs));
  }

  /**
   * Returns the replica's last write if that is the whole state, apart from its earlier dots and its write time. Otherwise returns null.
   *
   * @deprecated it served an encoding that nodes no longer use
   */
  @Deprecated
  public @Nullable Cell onlyCellOf(ReplicaId replica) {
    Live<Cell> only = store().dots().only();
    DotRange run = context().onlyRange();
    return only != null
            && run != null
            && isLive()
            && run.first() == 1
            && run.last() == only.dot().sequence()
            && run.replica().equals(replica)
            && replica.equals(writeTimes().onlyReplica())
            && deadlines().isEmpty()
        ? only.write()
        : null;
  }

  /** Returns the value, or null if there is none. */
  public @Nullable Value value() {
    return store().get(KEY);
  }

  /**
   * Assigns a value.
   *
   * @param clock the node's hybrid logical clock; at least 0
   */
  public Mutation<CountingRegister> assign(ReplicaId replica, long clock, Value value) {
    Cell cell = CellEdit.assignment(store().slot(KEY), KEY, clock, value);
    if (store().hasRuns()) {
      return edit(replica).replaceAll(cell, PageLimits.DECODED_BYTES);
    }
    Dot dot = context().next(replica);
    Cells store = EMPTY.store().holding(Live.of(dot, cell));
    CausalContext context = context().plus(dot);
    return new Mutation<>(withContent(store, context), create(store, context));
  }

  /**
   * Adds an amount, which may be negative. A register without a value counts as 0.
   *
   * @throws IllegalArgumentException if the amount is not a {@linkplain Amounts number}
   */
  public Mutation<CountingRegister> increment(ReplicaId replica, Value amount) {
    return incrementKey(replica, WriteTimes.UNKNOWN, KEY, amount);
  }

  @Override
  public int size() {
    return isLive() ? 1 : 0;
  }

  @Override
  boolean accepts(Cell cell) {
    return cell.key().equals(KEY) && CellEdit.isAssignmentOrAmount(cell);
  }

  /** Returns true if the value includes an assignment, and is not only a sum of increments. */
  public boolean isAssigned() {
    return store().hasAssignments();
  }

  @Override
  public CrdtType type() {
    return CrdtType.COUNTING_REGISTER;
  }

  @Override
  CountingRegister self() {
    return this;
  }

  @Override
  CountingRegister create(
      Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new CountingRegister(store, context, deadlines, times);
  }
}
