package io.miso.node.storage.format;

import com.google.protobuf.ByteString;
import io.miso.crdt.Value;
import io.miso.grpc.storage.v1.RequestRecord;
import io.miso.grpc.storage.v1.SessionRecord;
import io.miso.grpc.storage.v1.StepElement;
import io.miso.grpc.storage.v1.StepMember;
import io.miso.grpc.storage.v1.StepRefusal;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.engine.replica.SessionRecords.Saved;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.ResultVisitor;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.StepResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes the results that a session may request again. */
public final class SessionCodec {
  private SessionCodec() {}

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
            .addAllResults(results.stream().map(SessionCodec::encode).toList())));
    return record.build();
  }

  /** Throws {@link IllegalArgumentException} if the record is malformed. */
  public static Saved decode(SessionRecord record) {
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
            request.getResultsList().stream().map(SessionCodec::decode).toList()));
    return new Saved(
        new SessionId(id.getLong(), id.getLong()), record.getLast(), results, requests);
  }

  private static io.miso.grpc.storage.v1.StepResult encode(StepResult result) {
    return result.accept(new StoredResult()).build();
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
      case ELEMENT ->
        new StepResult.Element(
            result.getElement().hasValue()
                ? ValueCodec.decode(result.getElement().getValue())
                : null);
      case MEMBER -> member(result.getMember());
      case KIND_NOT_SET -> StepResult.DONE;
    };
  }

  private static StepResult member(StepMember stored) {
    return new StepResult.Member(
        stored.hasMember()
            ? new OperationResult.Item(
                ValueCodec.decode(stored.getMember()), stored.getScore(), "", 0)
            : null,
        stored.getSize());
  }

  /** Maps the reasons of later releases to INTERNAL. */
  private static Reason reason(String name) {
    return Stream.of(Reason.values())
        .filter(reason -> reason.name().equals(name))
        .findFirst()
        .orElse(Reason.INTERNAL);
  }

  /** Encodes the result of a write. */
  private static final class StoredResult
      implements ResultVisitor<io.miso.grpc.storage.v1.StepResult.Builder> {
    private final io.miso.grpc.storage.v1.StepResult.Builder encoded =
        io.miso.grpc.storage.v1.StepResult.newBuilder();

    @Override
    public io.miso.grpc.storage.v1.StepResult.Builder done() {
      return encoded;
    }

    @Override
    public io.miso.grpc.storage.v1.StepResult.Builder count(long value) {
      return encoded.setCount(value);
    }

    @Override
    public io.miso.grpc.storage.v1.StepResult.Builder flag(boolean value) {
      return encoded.setFlag(value);
    }

    @Override
    public io.miso.grpc.storage.v1.StepResult.Builder refused(
        Outcome.Refused refused, boolean applied) {
      return encoded.setRefusal(StepRefusal.newBuilder()
          .setReason(refused.reason().name())
          .setField(refused.field())
          .setMessage(refused.message())
          .setApplied(applied));
    }

    @Override
    public io.miso.grpc.storage.v1.StepResult.Builder values(List<Value> values) {
      if (values.size() > 1) {
        throw onlyOfReads("several values");
      }
      StepElement.Builder element = StepElement.newBuilder();
      values.forEach(value -> element.setValue(ValueCodec.encode(value)));
      return encoded.setElement(element);
    }

    @Override
    public io.miso.grpc.storage.v1.StepResult.Builder entries(List<OperationResult.Entry> entries) {
      throw onlyOfReads("entries");
    }

    @Override
    public io.miso.grpc.storage.v1.StepResult.Builder range(
        List<Value> values, @Nullable Value next) {
      throw onlyOfReads("a range");
    }

    @Override
    public io.miso.grpc.storage.v1.StepResult.Builder items(
        List<OperationResult.Item> items, boolean more, int size) {
      if (items.size() > 1) {
        throw onlyOfReads("several items");
      }
      StepMember.Builder member = StepMember.newBuilder().setSize(size);
      items.forEach(
          item -> member.setMember(ValueCodec.encode(item.element())).setScore(item.score()));
      return encoded.setMember(member);
    }

    private static IllegalArgumentException onlyOfReads(String kind) {
      return new IllegalArgumentException("cannot store the result of a read: " + kind);
    }
  }
}
