package io.miso.crdt;

/** A log of entries that are ordered by id. This is the type of a Redis stream. */
public final class AppendLog extends CellCrdt<AppendLog> {

  private static final AppendLog EMPTY =
      new AppendLog(Cells.EMPTY, CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private AppendLog(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static AppendLog empty() {
    return EMPTY;
  }

  @Override
  public int size() {
    return store().keyCount();
  }

  @Override
  boolean accepts(Cell cell) {
    return true;
  }

  @Override
  public CrdtType type() {
    return CrdtType.LOG;
  }

  @Override
  AppendLog self() {
    return this;
  }

  @Override
  AppendLog create(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new AppendLog(store, context, deadlines, times);
  }
}
