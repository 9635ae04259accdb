package io.miso.crdt;

/** A sketch that estimates the number of distinct elements. */
public final class HyperLogLog extends CellCrdt<HyperLogLog> {

  private static final HyperLogLog EMPTY =
      new HyperLogLog(Cells.EMPTY, CausalContext.empty(), Deadlines.NONE, WriteTimes.NONE);

  private HyperLogLog(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  public static HyperLogLog empty() {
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
    return CrdtType.HYPER_LOG_LOG;
  }

  @Override
  HyperLogLog self() {
    return this;
  }

  @Override
  HyperLogLog create(Cells store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    return new HyperLogLog(store, context, deadlines, times);
  }
}
