package io.miso.sdk.remote.session;

import com.google.protobuf.ByteString;
import io.miso.grpc.session.v1.ArrayValue;
import io.miso.grpc.session.v1.Batch;
import io.miso.grpc.session.v1.CrdtName;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Done;
import io.miso.grpc.session.v1.Limits;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullUnmarked;

/**
 * The node's side of the session protocol, as simple as it can be: what the client must not do is an {@link AssertionError}. It has
 * counters and sets, keeps what it applied in order, and can forget its sessions as a restarted node does. Not thread-safe.
 */
@NullUnmarked // what is missing fails the test
public final class StrictNode {

  static final Limits LIMITS = Limits.newBuilder()
      .setUnanswered(4_096)
      .setFrameBytes(1 << 20)
      .setReferences(10_000)
      .setWatches(1_000)
      .setResumeMs(300_000)
      .build();

  private final Map<ByteString, StrictSession> sessions = new HashMap<>();
  private final Map<CrdtName, Long> counters = new HashMap<>();
  private final Map<CrdtName, Set<Value>> sets = new HashMap<>();
  private final Map<CrdtName, List<Operation>> applied = new HashMap<>();
  private final List<BiConsumer<CrdtName, Result>> watchers = new ArrayList<>();
  private Limits limits = LIMITS;
  private int begun;

  /** Whether new sessions have a sequence. */
  boolean hasSequences;

  /** The protocol revision that new streams announce. */
  int revision;

  /** For streams from now on. */
  void limits(Limits next) {
    limits = next;
  }

  Limits limits() {
    return limits;
  }

  /** It knows no session any more; what it holds it gets back from others. */
  public void restart() {
    sessions.values().forEach(StrictSession::end);
    sessions.clear();
    watchers.clear();
  }

  public int sessions() {
    return sessions.size();
  }

  /** What was applied to a CRDT, in this order. */
  List<Operation> applied(CrdtName name) {
    return applied.getOrDefault(name, List.of());
  }

  public long counter(CrdtName name) {
    return counters.getOrDefault(name, 0L);
  }

  StrictSession begin() {
    ByteString token = ByteString.copyFromUtf8("session-" + ++begun);
    StrictSession session = new StrictSession(this, token);
    sessions.put(token, session);
    return session;
  }

  StrictSession resume(ByteString token) {
    return sessions.get(token);
  }

  void farewell(StrictSession session) {
    sessions.remove(session.token());
  }

  void watch(BiConsumer<CrdtName, Result> watcher) {
    watchers.add(watcher);
  }

  /** As another node would change it. */
  Result apply(CrdtName name, Operation operation) {
    if (operation.hasRead()) {
      return read(name);
    }
    Result result = change(name, operation);
    if (!result.hasRefusal()) {
      applied.computeIfAbsent(name, none -> new ArrayList<>()).add(operation);
      watchers.forEach(
          watcher -> watcher.accept(name, operation.hasDelete() ? done() : read(name)));
    }
    return result;
  }

  /** All or none. */
  List<Result> apply(Batch batch) {
    List<Result> refusals = batch.getOperationsList().stream()
        .map(each -> refusal(each.getType(), each.getOperation()))
        .toList();
    if (refusals.stream().anyMatch(Result::hasRefusal)) {
      return refusals.stream()
          .map(each -> each.hasRefusal() ? each : refusal(Refusal.Reason.BATCH, "another one"))
          .toList();
    }
    return batch.getOperationsList().stream()
        .map(each -> apply(
            CrdtName.newBuilder()
                .setObjectId(batch.getObjectId())
                .setName(each.getName())
                .setType(each.getType())
                .build(),
            each.getOperation()))
        .toList();
  }

  /** What is refused whatever there is; an empty result where nothing is. */
  private static Result refusal(CrdtType type, Operation operation) {
    return operation.hasAdd() && type != CrdtType.PNCOUNTER
        ? refusal(Refusal.Reason.WRONG_TYPE, "no counter")
        : Result.getDefaultInstance();
  }

  boolean delete(CrdtName name) {
    boolean isCounter = counters.remove(name) != null;
    boolean isSet = sets.remove(name) != null;
    return isCounter || isSet;
  }

  /** Of everything there is, by name. */
  Map<CrdtName, Result> values() {
    Map<CrdtName, Result> values =
        new TreeMap<>((one, other) -> one.toString().compareTo(other.toString()));
    counters.keySet().forEach(name -> values.put(name, read(name)));
    sets.keySet().forEach(name -> values.put(name, read(name)));
    return values;
  }

  static Result done() {
    return Result.newBuilder().setDone(Done.getDefaultInstance()).build();
  }

  private Result change(CrdtName name, Operation operation) {
    switch (operation.getKindCase()) {
      case ADD -> {
        Result refusal = refusal(name.getType(), operation);
        return refusal.hasRefusal()
            ? refusal
            : count(counters.merge(name, operation.getAdd(), Math::addExact));
      }
      case ADD_ELEMENT -> set(name).add(operation.getAddElement());
      case REMOVE_ELEMENT -> set(name).remove(operation.getRemoveElement());
      case DELETE -> {
        return Result.newBuilder().setFlag(delete(name)).build();
      }
      default -> {
        return refusal(Refusal.Reason.INVALID, "not in this test");
      }
    }
    return done();
  }

  private Set<Value> set(CrdtName name) {
    return sets.computeIfAbsent(name, none -> new LinkedHashSet<>());
  }

  private Result read(CrdtName name) {
    return name.getType() == CrdtType.PNCOUNTER
        ? count(counter(name))
        : Result.newBuilder()
            .setValues(ArrayValue.newBuilder().addAllElements(sets.getOrDefault(name, Set.of())))
            .build();
  }

  private static Result count(long value) {
    return Result.newBuilder().setCount(value).build();
  }

  static Result refusal(Refusal.Reason reason, String message) {
    return Result.newBuilder()
        .setRefusal(Refusal.newBuilder().setReason(reason).setMessage(message))
        .build();
  }
}
