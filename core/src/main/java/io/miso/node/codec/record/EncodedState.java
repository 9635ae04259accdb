package io.miso.node.codec.record;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.WriteTimes;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A state of {@link StateEncoder} whose header has been read. Its body no longer depends on the sequence. Immutable. */
public final class EncodedState {
  private final CrdtType type;
  private final List<ReplicaId> replicas = new ArrayList<>(2);
  private final WriteTimes times;
  private final long baseMs;
  private final byte[] body;

  /** Reads the next state of a sequence. */
  public EncodedState(CodedInputStream in, CrdtType type, RecordSequence sequence)
      throws IOException {
    this.type = type;
    long timed = in.readRawVarint64();
    this.times = readTimes(in, timed >>> 1, sequence);
    for (int left = (timed & 1) == 0 ? 0 : in.readRawVarint32(); left > 0; left--) {
      replicas.add(sequence.readReplica(in));
    }
    this.baseMs = sequence.lastTimeMs();
    this.body = in.readByteArray();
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

  /** Decodes the result of {@link StateEncoder#encode}. */
  public static Crdt<?> decode(byte[] encoded) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    return new EncodedState(in, CrdtType.ofNumber(in.readRawByte()), new RecordSequence()).decode();
  }

  /** Decodes the state. The bytes may come from a peer, so every invariant is checked. */
  public Crdt<?> decode() throws IOException {
    try {
      return StateEncoder.isMessage(type)
          ? StateCodec.decode(CrdtState.parseFrom(body))
          : new StateDecoder(CodedInputStream.newInstance(body), replicas, baseMs)
              .read(type, times);
    } catch (IllegalArgumentException | MalformedStateException e) {
      throw new IOException("cannot decode a state: " + e.getMessage(), e);
    }
  }
}
