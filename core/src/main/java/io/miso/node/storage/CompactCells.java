package io.miso.node.storage;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CausalContext;
import io.miso.crdt.Cell;
import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Dot;
import io.miso.crdt.DotRange;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.codec.parts.CausalCodec;
import io.miso.node.codec.parts.ValueCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The content of a {@link CellBased} state in {@link CompactStates}. All its dots are of one replica, and it has no resets.
 *
 * <pre>
 * content: type, number of runs, (gap, further dots) per run, cells, 0
 * cell:    distance from the previous dot, tag, key, stamp minus the previous stamp, value
 * tag:     bit 0 for a contribution, then two bits each for the forms of the key and the value
 * </pre>
 */
final class CompactCells {

  private static final int CONTRIBUTION = 1;
  private static final int KEY_SHIFT = 1;
  private static final int VALUE_SHIFT = 3;
  private static final int FORM_MASK = 3;

  private static final int TEXT = 0;
  private static final int WHOLE = 1;
  private static final int TRUE = 2;
  private static final int MESSAGE = 3;

  private final RecordBuffer out;
  private long sequence;
  private long stamp;

  private CompactCells(RecordBuffer out) {
    this.out = out;
  }

  /** Returns true if a state has this form. */
  static boolean fits(Crdt<?> state, ReplicaId writer) {
    List<ReplicaId> replicas = state.context().replicas();
    return replicas.size() == 1
        && replicas.get(0).equals(writer)
        && !((CellBased) state).hasResets();
  }

  static void write(RecordBuffer out, Crdt<?> state) {
    List<DotRange> runs = state.context().ranges();
    out.putByte(state.type().number()).putVarint(runs.size());
    long end = 0;
    for (DotRange run : runs) {
      out.putVarint(run.first() - end).putVarint(run.last() - run.first());
      end = run.last();
    }
    ((CellBased) state).forEachLive(new CompactCells(out)::write);
    out.putByte(0);
  }

  private void write(Dot dot, Cell cell) {
    int kind = cell.kind() == Cell.Kind.CONTRIBUTION ? CONTRIBUTION : 0;
    out.putVarint(dot.sequence() - sequence)
        .putByte(kind | formOf(cell.key()) << KEY_SHIFT | formOf(cell.value()) << VALUE_SHIFT);
    write(cell.key());
    out.putSigned(cell.stamp() - stamp);
    write(cell.value());
    sequence = dot.sequence();
    stamp = cell.stamp();
  }

  private static int formOf(Value value) {
    if (value instanceof Value.Text) {
      return TEXT;
    }
    return value instanceof Value.Whole
        ? WHOLE
        : value instanceof Value.Bool bool && bool.value() ? TRUE : MESSAGE;
  }

  private void write(Value value) {
    if (value instanceof Value.Text text) {
      out.putString(text.value());
    } else if (value instanceof Value.Whole whole) {
      out.putSigned(whole.value());
    } else if (formOf(value) == MESSAGE) {
      out.putMessage(ValueCodec.encode(value));
    }
  }

  /** @throws IllegalArgumentException if the content breaks an invariant */
  static Crdt<?> read(CodedInputStream in, ReplicaId writer) throws IOException {
    if (!(CrdtType.ofNumber(in.readRawByte()).empty() instanceof CellBased type)) {
      throw new IllegalArgumentException("the type has no cells");
    }
    List<DotRange> runs = new ArrayList<>(1);
    long end = 0;
    for (int left = in.readRawVarint32(); left > 0; left--) {
      long first = CausalCodec.above(end, in.readRawVarint64());
      end = CausalCodec.above(first, in.readRawVarint64());
      runs.add(new DotRange(writer, first, end));
    }
    return type.rebuilt(readCells(in, writer), CausalContext.ofRanges(runs));
  }

  private static Map<Dot, Cell> readCells(CodedInputStream in, ReplicaId writer)
      throws IOException {
    Map<Dot, Cell> cells = new LinkedHashMap<>();
    long sequence = 0;
    long stamp = 0;
    for (long step = in.readRawVarint64(); step != 0; step = in.readRawVarint64()) {
      sequence = CausalCodec.above(sequence, step);
      int tag = in.readRawByte();
      Value key = readValue(in, (tag >> KEY_SHIFT) & FORM_MASK);
      stamp += in.readSInt64();
      Value value = readValue(in, tag >> VALUE_SHIFT);
      Cell.Kind kind = (tag & CONTRIBUTION) == 0 ? Cell.Kind.ASSIGNMENT : Cell.Kind.CONTRIBUTION;
      cells.put(new Dot(writer, sequence), new Cell(kind, key, stamp, value, null));
    }
    return cells;
  }

  private static Value readValue(CodedInputStream in, int form) throws IOException {
    return switch (form) {
      case TEXT -> Value.of(in.readStringRequireUtf8());
      case WHOLE -> Value.of(in.readSInt64());
      case TRUE -> Value.of(true);
      case MESSAGE ->
        ValueCodec.decode(io.miso.grpc.replication.v1.Value.parseFrom(in.readByteArray()));
      default -> throw new IllegalArgumentException("a cell has an invalid tag");
    };
  }
}
