package io.miso.node.codec.record;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.ByteValue;
import io.miso.crdt.CausalContext;
import io.miso.crdt.Cell;
import io.miso.crdt.CellBased;
import io.miso.crdt.CellsBuilder;
import io.miso.crdt.CounterEntry;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.DWFlag;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Document;
import io.miso.crdt.DocumentCell;
import io.miso.crdt.Dot;
import io.miso.crdt.DotRange;
import io.miso.crdt.EWFlag;
import io.miso.crdt.GCounter;
import io.miso.crdt.GSet;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Lifetime;
import io.miso.crdt.MVRegister;
import io.miso.crdt.Mark;
import io.miso.crdt.MaxRegister;
import io.miso.crdt.MinRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.RWSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Stamped;
import io.miso.crdt.Value;
import io.miso.crdt.WriteTimes;
import io.miso.node.codec.parts.CausalCodec;
import io.miso.node.codec.parts.ReplicaTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decodes the body of one state of {@link StateEncoder}. It trusts no count, and throws {@link IllegalArgumentException} if the state breaks an invariant. */
final class StateDecoder {
  private static final List<Cell.Kind> CELL_KINDS =
      List.of(Cell.Kind.ASSIGNMENT, Cell.Kind.CONTRIBUTION, Cell.Kind.RESET, Cell.Kind.EXPIRY);

  /** Reads the payload of a dot, after its tag. */
  private interface Payload<W> {
    W read(int tag) throws IOException;
  }

  private final CodedInputStream in;
  private final byte[] source;
  private final List<ReplicaId> replicas;
  private final long baseMs;
  private long lastStamp;

  /** The string that the bytes leave out at the index {@link #sharedAt}; null once it has been read. */
  private @Nullable Value shared;

  private int sharedAt;

  /** The number of maps that are being read. */
  private int depth;

  /** @param source the array that the stream reads from its start */
  StateDecoder(CodedInputStream in, byte[] source, List<ReplicaId> replicas, long baseMs) {
    this.in = in;
    this.source = source;
    this.replicas = replicas;
    this.baseMs = baseMs;
  }

  /** Supplies the string that a {@link PackedState} leaves out at an index of the source. */
  StateDecoder sharing(@Nullable Value string, int index) {
    shared = string;
    sharedAt = index;
    return this;
  }

  Crdt<?> read(CrdtType type, WriteTimes times) throws IOException {
    Crdt<?> content = readContent(type);
    Deadlines deadlines = in.isAtEnd() ? content.deadlines() : readDeadlines(type);
    require(in.isAtEnd(), "a state has trailing bytes");
    return content.withMetadata(deadlines, times);
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  static boolean hasFlag(long flagged) {
    return (flagged & 1) != 0;
  }

  ReplicaId replica(long index) {
    require(index >= 0 && index < replicas.size(), "a replica index is out of range");
    return replicas.get((int) index);
  }

  Crdt<?> readNested(CrdtType type) throws IOException {
    Crdt<?> content = readContent(type);
    long count = in.readRawVarint64();
    Map<ReplicaId, Long> times = new HashMap<>();
    for (long left = count >>> 1; left > 0; left--) {
      ReplicaId replica = replica(in.readRawVarint64());
      long timeMs = baseMs + in.readSInt64();
      require(timeMs > 0 && times.put(replica, timeMs) == null, "a write time is invalid");
    }
    return content.withMetadata(
        hasFlag(count) ? readDeadlines(type) : content.deadlines(), WriteTimes.of(times));
  }

  private Crdt<?> readContent(CrdtType type) throws IOException {
    return readStore(type, StateEncoder.hasContext(type) ? readContext() : CausalContext.empty());
  }

  Crdt<?> readStore(CrdtType type, CausalContext context) throws IOException {
    return switch (type) {
      case PNCOUNTER, GCOUNTER -> readCounter(type);
      case BOUNDED_COUNTER -> EscrowContent.read(in, this);
      case OR_MAP -> readMap(context);
      case LWW_REGISTER -> LWWRegister.of(readLive(this::readStamped), context);
      case MV_REGISTER -> MVRegister.of(readLive(this::readValue), context);
      case MAX_REGISTER -> MaxRegister.of(readLive(this::readValue), context);
      case MIN_REGISTER -> MinRegister.of(readLive(this::readValue), context);
      case GSET -> GSet.of(readLive(this::readValue), context);
      case OR_SET -> ORSet.of(readLive(this::readValue), context);
      case RW_SET ->
        RWSet.of(readLive(tag -> new Mark(readValue(tag), tag >> Values.FORM_BITS != 0)), context);
      case EW_FLAG -> EWFlag.of(readLive(this::readValue).keySet(), context);
      case DW_FLAG -> DWFlag.of(readLive(this::readValue), context);
      case DOCUMENT -> readDocument(context);
      default -> readCells(type, context);
    };
  }

  private Document readDocument(CausalContext context) throws IOException {
    List<List<ReplicaId>> groups = new ArrayList<>();
    long step = in.readRawVarint64();
    if (step == StateEncoder.WRITER_GROUPS) {
      for (int left = checkedCount(in.readRawVarint32()); left > 0; left--) {
        groups.add(readReplicas());
      }
      step = in.readRawVarint64();
    }
    PathSeries paths = new PathSeries();
    return Document.of(readLive(step, tag -> readDocumentCell(tag, paths)), context, groups);
  }

  private List<ReplicaId> readReplicas() throws IOException {
    List<ReplicaId> list = new ArrayList<>(2);
    for (int left = in.readRawVarint32(); left > 0; left--) {
      list.add(replica(in.readRawVarint64()));
    }
    return list;
  }

  private Crdt<?> readCells(CrdtType type, CausalContext context) throws IOException {
    CellsBuilder cells = new CellsBuilder((CellBased) type.empty(), context);
    lastStamp = 0;
    Dot dot = null;
    for (long step = in.readRawVarint64(); step != 0; step = in.readRawVarint64()) {
      dot = readStep(step, dot);
      cells.add(dot, readCell(type, Byte.toUnsignedInt(in.readRawByte())));
    }
    return cells.build();
  }

  private ORMap readMap(CausalContext context) throws IOException {
    require(++depth <= ORMap.MAX_DEPTH, "maps are nested too deeply");
    ORMap map = MapContent.read(in, this, context);
    depth--;
    return map;
  }

  private Crdt<?> readCounter(CrdtType type) throws IOException {
    long count = in.readRawVarint64();
    List<CounterEntry> additions = readEntries(count >>> 1);
    if (type == CrdtType.GCOUNTER) {
      require(!hasFlag(count), "a GCounter has subtractions");
      return GCounter.of(additions);
    }
    return PNCounter.of(additions, hasFlag(count) ? readEntries(in.readRawVarint64()) : List.of());
  }

  private List<CounterEntry> readEntries(long count) throws IOException {
    List<CounterEntry> entries = new ArrayList<>(2);
    while (entries.size() < count) {
      long index = in.readRawVarint64();
      entries.add(new CounterEntry(
          replica(index >>> 1), in.readRawVarint64(), hasFlag(index) ? in.readRawVarint64() : 0));
    }
    return entries;
  }

  private CausalContext readContext() throws IOException {
    int count = checkedCount(in.readRawVarint32());
    if (count < 2) {
      return count == 0 ? CausalContext.empty() : CausalContext.of(readRun(null));
    }
    DotRange[] runs = new DotRange[count];
    for (int i = 0; i < count; i++) {
      runs[i] = readRun(i == 0 ? null : new Dot(runs[i - 1].replica(), runs[i - 1].last()));
    }
    return CausalContext.ofRanges(Arrays.asList(runs));
  }

  private DotRange readRun(@Nullable Dot previous) throws IOException {
    Dot first = readStep(in.readRawVarint64(), previous);
    return new DotRange(
        first.replica(),
        first.sequence(),
        CausalCodec.above(first.sequence(), in.readRawVarint64()));
  }

  /** Each element takes at least a byte, so a false count allocates little. */
  private int checkedCount(long count) {
    require(
        count >= 0 && count <= source.length - in.getTotalBytesRead(),
        "a count exceeds the state's size");
    return (int) count;
  }

  /** Returns a dot that is greater than the previous one. */
  private Dot readStep(long step, @Nullable Dot previous) throws IOException {
    Dot dot = hasFlag(step) || previous == null
        ? new Dot(replica(in.readRawVarint64()), step >>> 1)
        : new Dot(previous.replica(), CausalCodec.above(previous.sequence(), step >>> 1));
    require(previous == null || previous.compareTo(dot) < 0, "dots are not in ascending order");
    return dot;
  }

  private <W> Map<Dot, W> readLive(Payload<W> payload) throws IOException {
    return readLive(in.readRawVarint64(), payload);
  }

  private <W> Map<Dot, W> readLive(long firstStep, Payload<W> payload) throws IOException {
    lastStamp = 0;
    if (firstStep == 0) {
      return Map.of();
    }
    Dot dot = readStep(firstStep, null);
    W first = payload.read(Byte.toUnsignedInt(in.readRawByte()));
    long step = in.readRawVarint64();
    if (step == 0) {
      return Map.of(dot, first);
    }
    AscendingDots<W> live = new AscendingDots<>(dot, first);
    for (; step != 0; step = in.readRawVarint64()) {
      dot = readStep(step, dot);
      live.append(dot, payload.read(Byte.toUnsignedInt(in.readRawByte())));
    }
    return live;
  }

  Value readValue(int tag) throws IOException {
    int form = tag & Values.FORM_MASK;
    Value string = shared;
    if (string != null && Values.isString(form) && in.getTotalBytesRead() == sharedAt) {
      shared = null;
      return string;
    }
    return Values.read(in, source, form);
  }

  private long readStamp() throws IOException {
    lastStamp += in.readSInt64();
    return lastStamp;
  }

  private Stamped readStamped(int tag) throws IOException {
    Value value = readValue(tag);
    return new Stamped(readStamp(), value);
  }

  private Cell readCell(CrdtType type, int tag) throws IOException {
    Cell.Kind kind = CELL_KINDS.get(tag >> (2 * Values.FORM_BITS));
    Value key = readValue(tag);
    Value value = readValue(tag >> Values.FORM_BITS);
    long stamp = readStamp();
    Dot target = kind == Cell.Kind.RESET || (kind == Cell.Kind.EXPIRY && in.readBool())
        ? new Dot(replica(in.readRawVarint64()), in.readRawVarint64())
        : null;
    boolean hasTime = kind == Cell.Kind.EXPIRY
        || (kind == Cell.Kind.CONTRIBUTION && StateEncoder.hasTimedContributions(type));
    long writtenMs = hasTime ? baseMs + in.readSInt64() : WriteTimes.UNKNOWN;
    return new Cell(kind, key, stamp, value, target, writtenMs);
  }

  private DocumentCell readDocumentCell(int tag, PathSeries paths) throws IOException {
    Value value = readValue(tag);
    long stamp = readStamp();
    ByteValue path = paths.read(in);
    Dot[] parents = new Dot[checkedCount(in.readRawVarint32())];
    for (int i = 0; i < parents.length; i++) {
      parents[i] = new Dot(replica(in.readRawVarint64()), in.readRawVarint64());
    }
    return new DocumentCell(path, value, stamp, tag >> Values.FORM_BITS, List.of(parents));
  }

  private Deadlines readDeadlines(CrdtType type) throws IOException {
    long count = in.readRawVarint64();
    require(count >>> 1 > 0, "the list of lifetimes is empty");
    if (count == StateEncoder.flagged(1, false)) {
      return Deadlines.of(readLifetime());
    }
    List<Lifetime> lifetimes = new ArrayList<>(2);
    while (lifetimes.size() < count >>> 1) {
      lifetimes.add(readLifetime());
    }
    return Deadlines.of(lifetimes, hasFlag(count) ? readContent(type) : null);
  }

  private Lifetime readLifetime() throws IOException {
    ReplicaId id = replica(in.readRawVarint64());
    long assignments = in.readRawVarint64();
    if (assignments != 0) {
      long deadlineMs = baseMs + in.readSInt64();
      return Lifetime.ofOneReplica(
          id,
          assignments,
          deadlineMs,
          deadlineMs + in.readSInt64(),
          baseMs + in.readSInt64(),
          in.readRawVarint64());
    }
    List<ReplicaId> members = readReplicas();
    ReplicaTable.requireAscending(members, "members of a lifetime");
    MVRegister deadline = (MVRegister) readContent(CrdtType.MV_REGISTER);
    deadline.forEachLive(
        (dot, value) -> require(value instanceof Value.Whole, "a deadline is not an integer"));
    long keepUntilMs = baseMs + in.readSInt64();
    long startMs = baseMs + in.readSInt64();
    long deletions = in.readRawVarint64();
    require(startMs >= 0 && deletions >= 0, "a lifetime has a number that is out of range");
    return new Lifetime(id, members, deadline, keepUntilMs, startMs, deletions);
  }
}
