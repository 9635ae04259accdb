package io.miso.node.storage.format;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.storage.v1.SessionRecord;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.codec.record.Encodable;
import io.miso.node.codec.record.EncodedState;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.codec.record.RecordSequence;
import io.miso.node.codec.record.StateEncoder;
import io.miso.node.engine.replica.SessionRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes a replica's state or delta, its writer id and its session results. One instance encodes or decodes one {@link RecordSequence}. */
public final class ReplicaCodec {
  private static final int WRITER = 4;
  private static final int SESSIONS = 8;
  private static final int STATE = 32;

  /** The forms of a state in format 2: see {@link FormatTwoStates}, or a {@code CrdtState}. */
  private static final int OLD_COUNTER = 1;

  private static final int OLD_MESSAGE = 2;
  private static final int OLD_ONE_WRITER = 16;

  /** Begins a part of a large state. In format 2, a part is a {@code CrdtState}, whose first byte is never 0. */
  private static final int PART = 0;

  /** A state that is decoded only if it is needed. */
  public interface LazyState {
    Crdt<?> get() throws IOException;
  }

  /**
   * A decoded replica.
   *
   * @param state null if the state is stored elsewhere
   * @param writer null if the replica has not written
   */
  public record Body(
      @Nullable LazyState state, @Nullable ReplicaId writer, List<SessionRecords.Saved> sessions) {}

  private final RecordSequence sequence = new RecordSequence();
  private final StateEncoder states = new StateEncoder(sequence);

  /** Starts another sequence. */
  public ReplicaCodec restart() {
    sequence.restart();
    return this;
  }

  public void write(
      RecordBuffer out,
      @Nullable Encodable state,
      @Nullable ReplicaId writer,
      List<SessionRecords.Saved> sessions) {
    out.putByte((state == null ? 0 : STATE)
        | (writer == null ? 0 : WRITER)
        | (sessions.isEmpty() ? 0 : SESSIONS));
    if (writer != null) {
      sequence.writeReplica(out, writer);
    }
    if (state != null) {
      state.writeTo(out, states);
    }
    if (!sessions.isEmpty()) {
      out.putVarint(sessions.size());
      sessions.forEach(session -> out.putMessage(SessionCodec.encode(session)));
    }
  }

  public Body read(CodedInputStream in, CrdtType type) throws IOException {
    return read(in, type, null);
  }

  /** Like the method above. The source is the array that the stream reads from its start, if the result may keep it. */
  public Body read(CodedInputStream in, CrdtType type, byte @Nullable [] source)
      throws IOException {
    int flags = in.readRawByte();
    ReplicaId writer = (flags & WRITER) == 0 ? null : sequence.readReplica(in);
    LazyState state = (flags & STATE) == 0
        ? readFormatTwo(in, flags)
        : new EncodedState(in, type, sequence, source)::decode;
    return new Body(state, writer, (flags & SESSIONS) == 0 ? List.of() : readSessions(in));
  }

  private @Nullable LazyState readFormatTwo(CodedInputStream in, int flags) throws IOException {
    if ((flags & OLD_COUNTER) != 0) {
      Crdt<?> counter = FormatTwoStates.readCounter(in, sequence);
      return () -> counter;
    }
    if ((flags & OLD_ONE_WRITER) != 0) {
      ReplicaId writer = sequence.readReplica(in);
      byte[] state = in.readByteArray();
      return () -> FormatTwoStates.readOfOneWriter(state, writer);
    }
    if ((flags & OLD_MESSAGE) != 0) {
      byte[] message = in.readByteArray();
      return () -> decodeState(CrdtState.parseFrom(message));
    }
    return null;
  }

  public static byte[] encodePart(Crdt<?> part) {
    RecordBuffer out = new RecordBuffer(0).putByte(PART);
    new StateEncoder(new RecordSequence()).write(out, part);
    return out.toArray();
  }

  public static Crdt<?> decodePart(byte[] part, CrdtType type) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(part);
    return in.readRawByte() == PART
        ? new EncodedState(in, type, new RecordSequence(), part).decode()
        : decodeState(CrdtState.parseFrom(part));
  }

  public static Crdt<?> decodeState(CrdtState message) throws IOException {
    try {
      return StateCodec.decode(message);
    } catch (MalformedStateException e) {
      throw new IOException("cannot decode a stored state: " + e.getMessage(), e);
    }
  }

  private static List<SessionRecords.Saved> readSessions(CodedInputStream in) throws IOException {
    List<SessionRecords.Saved> sessions = new ArrayList<>(1);
    for (int left = in.readRawVarint32(); left > 0; left--) {
      sessions.add(SessionCodec.decode(SessionRecord.parseFrom(in.readByteArray())));
    }
    return sessions;
  }
}
