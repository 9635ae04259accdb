package io.miso.node.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.storage.v1.CrdtRecord;
import io.miso.grpc.storage.v1.Record;
import io.miso.grpc.storage.v1.RequestRecord;
import io.miso.grpc.storage.v1.SessionRecord;
import io.miso.grpc.storage.v1.StepRefusal;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.replica.SessionRecords.Saved;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.StepResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The bytes of records, whose form {@code storage.proto} tells. */
public final class Records {

  /** What one record says of a CRDT. */
  record OfCrdt(
      CrdtKey key,
      Crdt<?> state,
      @Nullable ReplicaId replica,
      long life,
      List<SessionRecords.Saved> sessions) {}

  private Records() {}

  static byte[] encode(OfCrdt crdt) {
    CrdtKey key = crdt.key();
    CrdtRecord.Builder record = CrdtRecord.newBuilder()
        .setAddress(CrdtAddress.newBuilder()
            .setFunction(key.object().function())
            .setObjectId(key.object().objectId())
            .setName(key.name()))
        .setState(StateCodec.encode(crdt.state()))
        .setLife(crdt.life());
    crdt.sessions().forEach(each -> record.addSessions(OfSession.encode(each)));
    ReplicaId replica = crdt.replica();
    if (replica != null) {
      record.setWriter(StateCodec.encode(replica));
    }
    return Record.newBuilder().setCrdt(record).build().toByteArray();
  }

  static Record decode(long number, byte[] bytes) throws IOException {
    try {
      return Record.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IOException("record " + number + " cannot be parsed: " + e.getMessage(), e);
    }
  }

  /** Of a record that was read before, and is one of a CRDT. */
  static OfCrdt crdt(long number, byte[] bytes) {
    try {
      return decode(number, decode(number, bytes).getCrdt());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static OfCrdt decode(long number, CrdtRecord record) throws IOException {
    try {
      Crdt<?> state = StateCodec.decode(record.getState());
      CrdtAddress address = record.getAddress();
      CrdtKey key = new CrdtKey(
          new ObjectKey(address.getFunction(), address.getObjectId()),
          address.getName(),
          state.type());
      return new OfCrdt(
          key,
          state,
          replica(record),
          record.getLife(),
          record.getSessionsList().stream().map(OfSession::decode).toList());
    } catch (MalformedStateException | IllegalArgumentException e) {
      throw new IOException("record " + number + " has no readable state: " + e.getMessage(), e);
    }
  }

  private static @Nullable ReplicaId replica(CrdtRecord record) {
    if (!record.hasWriter()) {
      return null;
    }
    ByteString node = record.getWriter().getNodeId();
    NodeId id = NodeId.of(node);
    return new ReplicaId(id.high(), id.low(), record.getWriter().getBirth());
  }

  /** What is to come on disk in one go. */
  static final class Commit {
    private final Map<Long, byte[]> written = new TreeMap<>();
    private final Set<Long> removed = new TreeSet<>();
    private final Map<Long, byte[]> entries = new TreeMap<>();
    private long next;

    /**
     * Nothing yet.
     *
     * @param next the first number that is free
     * @param strays numbers of a commit that failed, and may be on disk all the same
     */
    Commit(long next, Collection<Long> strays) {
      this.next = next;
      removed.addAll(strays);
    }

    /** A number that stands for nothing yet. */
    long nextNumber() {
      return next;
    }

    void write(long number, byte[] record) {
      removed.remove(number);
      written.put(number, record);
      next = Math.max(next, number + 1);
    }

    /** Wins over what was to be written before. */
    void remove(Collection<Long> numbers) {
      written.keySet().removeAll(numbers);
      removed.addAll(numbers);
    }

    boolean isEmpty() {
      return written.isEmpty() && removed.isEmpty() && entries.isEmpty();
    }

    /** For the index; modifiable. */
    Map<Long, byte[]> entries() {
      return entries;
    }

    Map<Long, byte[]> written() {
      return written;
    }

    Set<Long> removed() {
      return removed;
    }
  }

  /** The bytes of what sessions did to a copy. */
  static final class OfSession {
    private OfSession() {}

    static SessionRecord encode(Saved session) {
      SessionRecord.Builder record = SessionRecord.newBuilder()
          .setSession(ByteString.copyFrom(ByteBuffer.allocate(2 * Long.BYTES)
              .putLong(session.session().high())
              .putLong(session.session().low())
              .flip()))
          .setLast(session.last());
      if (session.results().stream().allMatch(StepResult.Count.class::isInstance)) {
        session.results().forEach(result -> record.addCounts(((StepResult.Count) result).value()));
      } else {
        session.results().forEach(result -> record.addResults(encode(result)));
      }
      session
          .requests()
          .forEach((number, results) -> record.addRequests(RequestRecord.newBuilder()
              .setNumber(number)
              .addAllResults(results.stream().map(OfSession::encode).toList())));
      return record.build();
    }

    /** @throws IllegalArgumentException where it is none */
    static Saved decode(SessionRecord record) {
      if (record.getSession().size() != 2 * Long.BYTES) {
        throw new IllegalArgumentException("a session id must have 16 bytes");
      }
      ByteBuffer id = record.getSession().asReadOnlyByteBuffer();
      List<StepResult> results = new ArrayList<>();
      record.getCountsList().forEach(count -> results.add(new StepResult.Count(count)));
      record.getResultsList().forEach(result -> results.add(decode(result)));
      Map<Long, List<StepResult>> requests = new TreeMap<>();
      record
          .getRequestsList()
          .forEach(request -> requests.put(
              request.getNumber(),
              request.getResultsList().stream().map(OfSession::decode).toList()));
      return new Saved(
          new SessionId(id.getLong(), id.getLong()), record.getLast(), results, requests);
    }

    private static io.miso.grpc.storage.v1.StepResult encode(StepResult result) {
      io.miso.grpc.storage.v1.StepResult.Builder told =
          io.miso.grpc.storage.v1.StepResult.newBuilder();
      if (result instanceof StepResult.Count count) {
        told.setCount(count.value());
      } else if (result instanceof StepResult.Flag flag) {
        told.setFlag(flag.value());
      } else if (result instanceof StepResult.Refused refused) {
        told.setRefusal(StepRefusal.newBuilder()
            .setReason(refused.refused().reason().name())
            .setField(refused.refused().field())
            .setMessage(refused.refused().message())
            .setApplied(refused.applied()));
      } else if (!(result instanceof StepResult.Done)) {
        throw new IllegalArgumentException("a result that cannot be stored: " + result);
      }
      return told.build();
    }

    private static StepResult decode(io.miso.grpc.storage.v1.StepResult result) {
      return switch (result.getKindCase()) {
        case COUNT -> new StepResult.Count(result.getCount());
        case FLAG -> new StepResult.Flag(result.getFlag());
        case REFUSAL ->
          new StepResult.Refused(
              new Outcome.Refused(
                  reason(result.getRefusal().getReason()),
                  result.getRefusal().getField(),
                  result.getRefusal().getMessage()),
              result.getRefusal().getApplied());
        case KIND_NOT_SET -> StepResult.DONE;
      };
    }

    /** A later release may have others. */
    private static Reason reason(String name) {
      return Stream.of(Reason.values())
          .filter(reason -> reason.name().equals(name))
          .findFirst()
          .orElse(Reason.INTERNAL);
    }
  }
}
