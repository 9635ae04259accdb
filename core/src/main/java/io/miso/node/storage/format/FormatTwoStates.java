package io.miso.node.storage.format;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CausalContext;
import io.miso.crdt.Cell;
import io.miso.crdt.CellBased;
import io.miso.crdt.CounterEntry;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Dot;
import io.miso.crdt.DotRange;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Lifetime;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Stamped;
import io.miso.crdt.Value;
import io.miso.crdt.WriteTimes;
import io.miso.node.codec.parts.CausalCodec;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.codec.record.RecordSequence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the short forms that storage format 2 has for counters, and for states with one writer. Nothing writes them any more.
 *
 * <pre>
 * counter:  per direction: count, (replica, total, removed, write time)*
 * one writer: flags, write time, [lifetime], content
 * lifetime: assignments, then as differences from the write time: deadline, keep until, start; deletions
 * content:  added, removed | first dot, further dots, timestamp, value | type, count, (gap, further dots)*, cell*, 0
 * cell:     distance from the previous dot, tag, key, stamp minus the previous stamp, value
 * </pre>
 */
public final class FormatTwoStates {
  private static final int REGISTER = 1;
  private static final int LIFETIME = 2;
  private static final int TEXT_REGISTER = 4;
  private static final int CELLS = 8;

  /** A cell's tag has a bit for a contribution, and then two bits each for the forms of the key and the value. */
  private static final int CONTRIBUTION = 1;

  private static final int KEY_SHIFT = 1;
  private static final int VALUE_SHIFT = 3;
  private static final int FORM_MASK = 3;

  private static final int TEXT = 0;
  private static final int WHOLE = 1;
  private static final int TRUE = 2;
  private static final int MESSAGE = 3;

  private FormatTwoStates() {}

  static PNCounter readCounter(CodedInputStream in, RecordSequence sequence) throws IOException {
    Map<ReplicaId, Long> times = new HashMap<>();
    PNCounter counter =
        PNCounter.of(readEntries(in, sequence, times), readEntries(in, sequence, times));
    return counter.withMetadata(counter.deadlines(), WriteTimes.of(times));
  }

  private static List<CounterEntry> readEntries(
      CodedInputStream in, RecordSequence sequence, Map<ReplicaId, Long> times) throws IOException {
    List<CounterEntry> entries = new ArrayList<>();
    for (int left = in.readRawVarint32(); left > 0; left--) {
      ReplicaId replica = sequence.readReplica(in);
      entries.add(new CounterEntry(replica, in.readRawVarint64(), in.readRawVarint64()));
      times.put(replica, sequence.readTime(in));
    }
    return entries;
  }

  /** The bytes may come from a peer, so every invariant is checked. */
  public static Crdt<?> readOfOneWriter(byte[] encoded, ReplicaId writer) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    try {
      int flags = in.readRawByte();
      long timeMs = in.readRawVarint64();
      if ((flags & ~(REGISTER | LIFETIME | TEXT_REGISTER | CELLS)) != 0 || timeMs <= 0) {
        throw new IOException("a compact state has invalid flags or no write time");
      }
      Deadlines deadlines = (flags & LIFETIME) == 0
          ? LWWRegister.empty().deadlines()
          : Deadlines.of(readLifetime(in, writer, timeMs));
      Crdt<?> content = readContent(in, writer, flags);
      if (!in.isAtEnd()) {
        throw new IOException("a compact state has trailing bytes");
      }
      return content.withMetadata(deadlines, WriteTimes.of(writer, timeMs));
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot decode a compact state: " + e.getMessage(), e);
    }
  }

  private static Lifetime readLifetime(CodedInputStream in, ReplicaId writer, long timeMs)
      throws IOException {
    return Lifetime.ofOneReplica(
        writer,
        in.readRawVarint64(),
        timeMs + in.readSInt64(),
        timeMs + in.readSInt64(),
        timeMs + in.readSInt64(),
        in.readRawVarint64());
  }

  private static Crdt<?> readContent(CodedInputStream in, ReplicaId writer, int flags)
      throws IOException {
    if ((flags & CELLS) != 0) {
      return readCellBased(in, writer);
    }
    if ((flags & REGISTER) == 0) {
      return PNCounter.of(
          List.of(new CounterEntry(writer, in.readRawVarint64(), in.readRawVarint64())), List.of());
    }
    long first = in.readRawVarint64();
    DotRange dots = new DotRange(writer, first, first + in.readRawVarint64());
    long stamp = in.readRawVarint64();
    return LWWRegister.ofLast(
        dots, new Stamped(stamp, readValue(in, (flags & TEXT_REGISTER) == 0 ? MESSAGE : TEXT)));
  }

  private static Crdt<?> readCellBased(CodedInputStream in, ReplicaId writer) throws IOException {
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
