package io.miso.node.storage;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CounterEntry;
import io.miso.crdt.Crdt;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.WriteTimes;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.storage.v1.SessionRecord;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.identity.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a replica's state or delta, its writer id and its session results. One instance encodes or
 * decodes one sequence of replicas: a node id is written once per sequence, and a write time as the
 * difference from the previous one.
 *
 * <p>A counter without deadlines, the most common state, is written inline. Other states have a length
 * prefix, and are decoded on demand: {@link CompactStates} where possible, and otherwise a {@code CrdtState}.
 */
final class ReplicaCodec {
  private static final int COUNTER = 1;
  private static final int MESSAGE = 2;
  private static final int WRITER = 4;
  private static final int SESSIONS = 8;
  private static final int COMPACT = 16;

  /** Refers to the replica id that was written last. */
  private static final int SAME_REPLICA = 0;

  /** A state that is decoded only if it is needed. */
  interface LazyState {
    Crdt<?> get() throws IOException;
  }

  /**
   * A decoded replica.
   *
   * @param state null if the state is stored elsewhere
   * @param writer null if the replica has not written
   */
  record Body(
      @Nullable LazyState state, @Nullable ReplicaId writer, List<SessionRecords.Saved> sessions) {}

  private record Decoded(Crdt<?> get) implements LazyState {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Compact(ReplicaId writer, byte[] bytes) implements LazyState {
    @Override
    public Crdt<?> get() throws IOException {
      return CompactStates.read(bytes, writer);
    }
  }

  private final RecordBuffer scratch = new RecordBuffer(0);
  private final List<NodeId> nodes = new ArrayList<>(1);
  private final Map<NodeId, Integer> nodeIndexes = new HashMap<>();
  private @Nullable ReplicaId lastReplica;
  private int lastNodeIndex;
  private long lastTimeMs;

  void write(
      RecordBuffer out,
      @Nullable Crdt<?> state,
      @Nullable ReplicaId writer,
      List<SessionRecords.Saved> sessions) {
    ReplicaId onlyAdder = state instanceof PNCounter any ? any.onlyAdder() : null;
    PNCounter counter = state instanceof PNCounter plain
            && (onlyAdder != null || (plain.deadlines().isEmpty() && entriesHaveAllTimes(plain)))
        ? plain
        : null;
    ReplicaId onlyWriter = counter == null && state != null ? CompactStates.writerOf(state) : null;
    int form =
        counter != null ? COUNTER : onlyWriter != null ? COMPACT : state != null ? MESSAGE : 0;
    out.putByte(form | (writer == null ? 0 : WRITER) | (sessions.isEmpty() ? 0 : SESSIONS));
    if (writer != null) {
      writeReplica(out, writer);
    }
    if (counter != null && onlyAdder != null) {
      writeEntry(out.putVarint(1), onlyAdder, counter.value(), 0, counter.writeTimes());
      out.putVarint(0);
    } else if (counter != null) {
      writeEntries(out, counter.additions(), counter.writeTimes());
      writeEntries(out, counter.subtractions(), counter.writeTimes());
    } else if (state != null && onlyWriter != null) {
      writeReplica(out, onlyWriter);
      CompactStates.write(scratch.clear(), state, onlyWriter);
      out.putVarint(scratch.size()).putRaw(scratch);
    } else if (state != null) {
      out.putMessage(StateCodec.encode(state));
    }
    if (!sessions.isEmpty()) {
      out.putVarint(sessions.size());
      sessions.forEach(session -> out.putMessage(SessionCodec.encode(session)));
    }
  }

  Body read(CodedInputStream in) throws IOException {
    int flags = in.readRawByte();
    ReplicaId writer = (flags & WRITER) == 0 ? null : readReplica(in);
    LazyState state = null;
    if ((flags & COUNTER) != 0) {
      state = new Decoded(readCounter(in));
    } else if ((flags & COMPACT) != 0) {
      state = new Compact(readReplica(in), in.readByteArray());
    } else if ((flags & MESSAGE) != 0) {
      byte[] message = in.readByteArray();
      state = () -> decodeState(message);
    }
    return new Body(state, writer, (flags & SESSIONS) == 0 ? List.of() : readSessions(in));
  }

  static Crdt<?> decodeState(byte[] message) throws IOException {
    return decodeState(CrdtState.parseFrom(message));
  }

  static Crdt<?> decodeState(CrdtState message) throws IOException {
    try {
      return StateCodec.decode(message);
    } catch (MalformedStateException e) {
      throw new IOException("cannot decode a stored state: " + e.getMessage(), e);
    }
  }

  /** The form of a counter stores write times with the entries, so it cannot hold the time of a replica without one. */
  private static boolean entriesHaveAllTimes(PNCounter counter) {
    List<CounterEntry> additions = counter.additions();
    WriteTimes times = counter.writeTimes();
    int found = 0;
    for (int i = 0; i < additions.size(); i++) {
      found += times.get(additions.get(i).replica()) == WriteTimes.UNKNOWN ? 0 : 1;
    }
    if (found == times.size()) {
      return true;
    }
    Set<ReplicaId> others = new HashSet<>(times.toMap().keySet());
    additions.forEach(entry -> others.remove(entry.replica()));
    counter.subtractions().forEach(entry -> others.remove(entry.replica()));
    return others.isEmpty();
  }

  private void writeEntries(RecordBuffer out, List<CounterEntry> entries, WriteTimes times) {
    out.putVarint(entries.size());
    for (int i = 0; i < entries.size(); i++) {
      CounterEntry entry = entries.get(i);
      writeEntry(out, entry.replica(), entry.total(), entry.removed(), times);
    }
  }

  private void writeEntry(
      RecordBuffer out, ReplicaId replica, long total, long removed, WriteTimes times) {
    long timeMs = times.get(replica);
    writeReplica(out, replica);
    out.putVarint(total).putVarint(removed).putSigned(timeMs - lastTimeMs);
    lastTimeMs = timeMs;
  }

  private record TimedEntry(CounterEntry entry, long timeMs) {}

  private PNCounter readCounter(CodedInputStream in) throws IOException {
    List<TimedEntry> additions = readEntries(in);
    List<TimedEntry> subtractions = readEntries(in);
    if (additions.size() == 1
        && subtractions.isEmpty()
        && additions.get(0).entry().removed() == 0) {
      TimedEntry only = additions.get(0);
      return PNCounter.ofOnlyAdder(only.entry().replica(), only.entry().total(), only.timeMs());
    }
    Map<ReplicaId, Long> times = new TreeMap<>();
    PNCounter counter = PNCounter.of(split(additions, times), split(subtractions, times));
    return counter.withMetadata(counter.deadlines(), WriteTimes.of(times));
  }

  private static List<CounterEntry> split(List<TimedEntry> timed, Map<ReplicaId, Long> times) {
    List<CounterEntry> entries = new ArrayList<>(timed.size());
    for (TimedEntry each : timed) {
      entries.add(each.entry());
      times.put(each.entry().replica(), each.timeMs());
    }
    return entries;
  }

  private List<TimedEntry> readEntries(CodedInputStream in) throws IOException {
    int count = in.readRawVarint32();
    if (count <= 1) {
      return count == 1 ? List.of(readEntry(in)) : List.of();
    }
    List<TimedEntry> entries = new ArrayList<>();
    while (entries.size() < count) {
      entries.add(readEntry(in));
    }
    return entries;
  }

  private TimedEntry readEntry(CodedInputStream in) throws IOException {
    CounterEntry entry =
        new CounterEntry(readReplica(in), in.readRawVarint64(), in.readRawVarint64());
    lastTimeMs += in.readSInt64();
    return new TimedEntry(entry, lastTimeMs);
  }

  /** Writes the node's index plus one, its id if the index is new, and the generation. */
  private void writeReplica(RecordBuffer out, ReplicaId replica) {
    ReplicaId last = lastReplica;
    lastReplica = replica;
    if (last == null
        || last.nodeHigh() != replica.nodeHigh()
        || last.nodeLow() != replica.nodeLow()) {
      writeNode(out, new NodeId(replica.nodeHigh(), replica.nodeLow()));
    } else if (last.birth() != replica.birth()) {
      out.putVarint(lastNodeIndex + 1L);
    } else {
      out.putByte(SAME_REPLICA);
      return;
    }
    out.putVarint(replica.birth());
  }

  private void writeNode(RecordBuffer out, NodeId node) {
    Integer known = nodeIndexes.putIfAbsent(node, nodeIndexes.size());
    lastNodeIndex = known == null ? nodeIndexes.size() - 1 : known;
    out.putVarint(lastNodeIndex + 1L);
    if (known == null) {
      out.putFixed(node.high()).putFixed(node.low());
    }
  }

  private ReplicaId readReplica(CodedInputStream in) throws IOException {
    int reference = in.readRawVarint32();
    if (reference != SAME_REPLICA) {
      if (reference > nodes.size()) {
        nodes.add(new NodeId(in.readRawLittleEndian64(), in.readRawLittleEndian64()));
      }
      NodeId node = nodes.get(reference - 1);
      lastReplica = new ReplicaId(node.high(), node.low(), in.readRawVarint64());
    }
    if (lastReplica == null) {
      throw new IOException("the first replica id refers to a previous one");
    }
    return lastReplica;
  }

  private static List<SessionRecords.Saved> readSessions(CodedInputStream in) throws IOException {
    List<SessionRecords.Saved> sessions = new ArrayList<>(1);
    for (int left = in.readRawVarint32(); left > 0; left--) {
      sessions.add(SessionCodec.decode(SessionRecord.parseFrom(in.readByteArray())));
    }
    return sessions;
  }
}
