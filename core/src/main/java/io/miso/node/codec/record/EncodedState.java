package io.miso.node.codec.record;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.WriteTimes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A state of {@link StateEncoder} whose header has been read. Its body no longer depends on the sequence. Immutable. */
public final class EncodedState {
  private final CrdtType type;
  private final List<ReplicaId> replicas = new ArrayList<>(2);
  private final WriteTimes times;
  private final long baseMs;
  /** The body is the end of this array. */
  private final byte[] bytes;

  private final int bodyStart;

  /** Reads the next state of a sequence. */
  public EncodedState(CodedInputStream in, CrdtType type, RecordSequence sequence)
      throws IOException {
    this(in, type, sequence, null);
  }

  /** @param record the array that the stream reads, if the state ends with it; null to copy the body */
  private EncodedState(
      CodedInputStream in, CrdtType type, RecordSequence sequence, byte @Nullable [] record)
      throws IOException {
    this.type = type;
    long timed = in.readRawVarint64();
    this.times = readTimes(in, timed >>> 1, sequence);
    for (int left = (timed & 1) == 0 ? 0 : in.readRawVarint32(); left > 0; left--) {
      replicas.add(sequence.readReplica(in));
    }
    this.baseMs = sequence.lastTimeMs();
    this.bytes = record == null ? in.readByteArray() : record;
    this.bodyStart = record == null ? 0 : record.length - in.readRawVarint32();
  }

  private WriteTimes readTimes(CodedInputStream in, long count, RecordSequence sequence)
      throws IOException {
    long[] timesMs = new long[2];
    for (int i = 0; i < count; i++) {
      replicas.add(sequence.readReplica(in));
      timesMs = i < timesMs.length ? timesMs : Arrays.copyOf(timesMs, 2 * i);
      timesMs[i] = sequence.readTime(in);
    }
    try {
      return WriteTimes.ofAscending(replicas, timesMs);
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot decode a state: " + e.getMessage(), e);
    }
  }

  /** Reads the header of a {@link PackedState}, at whose start the stream is. */
  static EncodedState ofPacked(CodedInputStream in, byte[] packed) throws IOException {
    CrdtType type = CrdtType.ofNumber(in.readRawByte());
    return new EncodedState(in, type, new RecordSequence(NodeIndexes.OF_PROCESS), packed);
  }

  WriteTimes times() {
    return times;
  }

  /** Returns the replicas to which the body refers, beginning with those of the {@link #times}. */
  List<ReplicaId> replicas() {
    return replicas;
  }

  /** Appends the body with its length. */
  void writeBodyTo(RecordBuffer out) {
    out.putVarint(bytes.length - bodyStart).putRaw(bytes, bodyStart);
  }

  /** Decodes the state. The bytes may come from a peer, so every invariant is checked. */
  public Crdt<?> decode() throws IOException {
    CodedInputStream body = CodedInputStream.newInstance(bytes);
    body.skipRawBytes(bodyStart);
    return decode(body);
  }

  Crdt<?> decode(CodedInputStream body) throws IOException {
    try {
      return new StateDecoder(body, bytes, replicas, baseMs).read(type, times);
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot decode a state: " + e.getMessage(), e);
    }
  }
}
