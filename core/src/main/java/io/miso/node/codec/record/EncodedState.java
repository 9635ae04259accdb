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
  /** Has the body between two indexes. */
  private final byte[] bytes;

  private final int bodyStart;
  private final int bodyLength;

  /**
   * Reads the next state of a sequence.
   *
   * @param source the array that the stream reads from its start, which this instance then keeps; null to copy the body
   */
  public EncodedState(
      CodedInputStream in, CrdtType type, RecordSequence sequence, byte @Nullable [] source)
      throws IOException {
    this.type = type;
    long timed = in.readRawVarint64();
    this.times = readTimes(in, timed >>> 1, sequence);
    for (int left = (timed & 1) == 0 ? 0 : in.readRawVarint32(); left > 0; left--) {
      replicas.add(sequence.readReplica(in));
    }
    this.baseMs = sequence.lastTimeMs();
    this.bodyLength = in.readRawVarint32();
    this.bodyStart = source == null ? 0 : in.getTotalBytesRead();
    this.bytes = source == null ? in.readRawBytes(bodyLength) : source;
    if (source != null) {
      in.skipRawBytes(bodyLength);
    }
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

  /** Decodes the state. The bytes may come from a peer, so every invariant is checked. */
  public Crdt<?> decode() throws IOException {
    CodedInputStream body = CodedInputStream.newInstance(bytes, 0, bodyStart + bodyLength);
    body.skipRawBytes(bodyStart);

    try {
      return new StateDecoder(body, bytes, replicas, baseMs).read(type, times);
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot decode a state: " + e.getMessage(), e);
    }
  }
}
