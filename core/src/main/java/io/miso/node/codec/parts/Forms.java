package io.miso.node.codec.parts;

import io.miso.crdt.Cell;
import io.miso.crdt.Mark;
import io.miso.crdt.Stamped;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.Writes;

/** The encodings of the causal types' writes. */
public final class Forms {

  /** Only a value. */
  public static final CausalCodec.Form<Value> PLAIN = new CausalCodec.Form<>() {
    @Override
    public void encode(Value write, Writes.Builder writes) {
      writes.addValues(ValueCodec.encode(write));
    }

    @Override
    public Value decode(Writes writes, int index) {
      return ValueCodec.decode(writes.getValues(index));
    }

    @Override
    public boolean fits(Writes writes, int dots) {
      return counts(writes, dots, 0, 0);
    }
  };

  /** A value and its timestamp. */
  public static final CausalCodec.Form<Stamped> STAMPED = new CausalCodec.Form<>() {
    @Override
    public void encode(Stamped write, Writes.Builder writes) {
      writes.addValues(ValueCodec.encode(write.value())).addStamps(write.stamp());
    }

    @Override
    public Stamped decode(Writes writes, int index) {
      return new Stamped(writes.getStamps(index), ValueCodec.decode(writes.getValues(index)));
    }

    @Override
    public boolean fits(Writes writes, int dots) {
      return counts(writes, dots, dots, 0);
    }
  };

  /** An element, and whether it was added or removed. */
  public static final CausalCodec.Form<Mark> MARKED = new CausalCodec.Form<>() {
    @Override
    public void encode(Mark write, Writes.Builder writes) {
      writes.addValues(ValueCodec.encode(write.element())).addPresent(write.present());
    }

    @Override
    public Mark decode(Writes writes, int index) {
      return new Mark(ValueCodec.decode(writes.getValues(index)), writes.getPresent(index));
    }

    @Override
    public boolean fits(Writes writes, int dots) {
      return counts(writes, dots, 0, dots);
    }
  };

  /** The cell of a cell-based type. */
  public static final CausalCodec.Form<Cell> CELLS = new CausalCodec.Form<>() {
    @Override
    public void encode(Cell write, Writes.Builder writes) {
      writes.addCells(CellCodec.encode(write));
    }

    @Override
    public Cell decode(Writes writes, int index) {
      return CellCodec.decode(writes.getCells(index));
    }

    @Override
    public boolean fits(Writes writes, int dots) {
      return writes.getCellsCount() == dots
          && writes.getDocumentCellsCount() == 0
          && writes.getValuesCount() + writes.getStampsCount() + writes.getPresentCount() == 0;
    }
  };

  private Forms() {}

  private static boolean counts(Writes writes, int values, int stamps, int present) {
    return writes.getCellsCount() + writes.getDocumentCellsCount() == 0
        && writes.getValuesCount() == values
        && writes.getStampsCount() == stamps
        && writes.getPresentCount() == present;
  }
}
