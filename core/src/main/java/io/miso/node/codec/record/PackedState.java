package io.miso.node.codec.record;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.crdt.WriteTimes;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state in a form that stays in this process. It is the end of an array, and immutable. Its body is that of {@link StateEncoder}, so the journal copies it.
 *
 * <p>The state's first long string stays an object, and leaves a gap in the body. Reads and later versions share that object, so a new TTL does not copy the value. A last-writer-wins register shares its value only if it has a TTL.
 *
 * <pre>
 * type, number of replicas, number of those with a write time, (replica, [write time minus the previous one])*, [index of the gap], body
 * </pre>
 */
public final class PackedState implements Encodable {
  private final byte[] bytes;
  private final int start;
  private final @Nullable Value shared;

  /** Refers to a state that {@link StateEncoder#pack} has written, and to the string that it returned. */
  public PackedState(byte[] bytes, int start, @Nullable Value shared) {
    this.shared = shared;
    this.bytes = bytes;
    this.start = start;
  }

  public static PackedState of(Crdt<?> state) {
    RecordBuffer out = new RecordBuffer(0);
    Value shared = new StateEncoder(new RecordSequence()).pack(out, state);
    return new PackedState(out.toArray(), 0, shared);
  }

  /** @param replicas begins with those of the write times */
  static void writeHeader(RecordBuffer out, Crdt<?> state, List<ReplicaId> replicas) {
    WriteTimes times = state.writeTimes();
    out.putVarint(state.type().number()).putVarint(replicas.size()).putVarint(times.size());
    for (int i = 0; i < replicas.size(); i++) {
      NodeIndexes.OF_PROCESS.write(out, replicas.get(i));
      if (i < times.size()) {
        out.putSigned(times.timeMs(i) - (i == 0 ? 0 : times.timeMs(i - 1)));
      }
    }
  }

  public Crdt<?> decode() {
    RecordReader in = new RecordReader(bytes, start);
    CrdtType type = CrdtType.ofNumber((int) in.readVarint());
    ReplicaId[] replicas = new ReplicaId[(int) in.readVarint()];
    long[] timesMs = new long[(int) in.readVarint()];
    long lastMs = 0;
    for (int i = 0; i < replicas.length; i++) {
      replicas[i] = NodeIndexes.OF_PROCESS.read(in);
      if (i < timesMs.length) {
        lastMs += in.readSigned();
        timesMs[i] = lastMs;
      }
    }
    List<ReplicaId> all = Arrays.asList(replicas);
    WriteTimes times = WriteTimes.ofAscending(
        timesMs.length == replicas.length ? all : all.subList(0, timesMs.length), timesMs);
    int gap = shared == null ? 0 : (int) in.readVarint();
    try {
      CodedInputStream body = CodedInputStream.newInstance(bytes);
      body.skipRawBytes(in.position());
      return new StateDecoder(body, bytes, all, lastMs)
          .sharing(shared, in.position() + gap)
          .read(type, times);
    } catch (IOException e) {
      throw new AssertionError("cannot decode a state that this node encoded", e);
    }
  }

  /**
   * Returns {@link io.miso.crdt.LWWRegister#value} without building the register. Deadlines are ignored.
   *
   * @param maxWrites the result is null if the register has more concurrent writes than this, or none
   */
  public @Nullable Value registerValue(int maxWrites) {
    RecordReader in = new RecordReader(bytes, start + 1);
    long replicas = in.readVarint();
    long timed = in.readVarint();
    for (int i = 0; i < replicas; i++) {
      NodeIndexes.skip(in);
      if (i < timed) {
        in.skipVarint();
      }
    }
    int gap = shared == null ? -1 : (int) in.readVarint() + in.position();
    return RegisterReader.read(in, shared, gap, maxWrites);
  }

  /** Writes what {@link StateEncoder#write} would write. Only the header depends on the sequence. */
  @Override
  public void writeTo(RecordBuffer out, StateEncoder encoder) {
    RecordReader in = new RecordReader(bytes, start + 1);
    long replicas = in.readVarint();
    long timed = in.readVarint();
    // Without a write time of its own, a state's deadlines refer to the last time in the sequence.
    if (timed == 0) {
      encoder.write(out, decode());
      return;
    }
    out.putVarint(StateEncoder.flagged(timed, replicas > timed));
    long timeMs = 0;
    for (int i = 0; i < replicas; i++) {
      if (i == timed) {
        out.putVarint(replicas - timed);
      }
      encoder.sequence.writeReplica(out, NodeIndexes.OF_PROCESS.read(in));
      if (i < timed) {
        timeMs += in.readSigned();
        encoder.sequence.writeTime(out, timeMs);
      }
    }
    if (shared == null) {
      out.putVarint(bytes.length - in.position()).putRaw(bytes, in.position(), bytes.length);
    } else {
      int gap = (int) in.readVarint();
      encoder.writeBody(out, bytes, in.position(), in.position() + gap, shared);
    }
  }
}
