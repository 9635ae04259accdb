package io.miso.node.relay;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.RelayedCall;
import io.miso.grpc.replication.v1.RelayedCall.Kind;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.IndexStatus;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ObjectPage;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Query;
import io.miso.node.operation.QueryResult;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.operation.Transaction;
import io.miso.node.operation.Update;
import io.miso.node.session.frame.QueryCodec;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One call of {@link NodeOperations}, which can run here or on the primary. The factories have the parameters of those methods. Immutable. */
public final class Call<T> {
  /** A call's use of its function's data. */
  public enum Access {
    READ,
    WRITE,
    SYNC
  }

  /**
   * How a call travels to the primary.
   *
   * @param arguments adds the arguments other than the object
   */
  record Wire<T>(Kind kind, Consumer<RelayedCall.Builder> arguments, ResultType<T> result) {}

  final Access access;
  final ObjectKey object;

  /** Calls with the same name keep their order. It is empty if the call concerns the whole object. */
  final String name;

  final BiFunction<NodeOperations, Deadline, CompletionStage<T>> local;

  /** Null if the call cannot leave this process. */
  final @Nullable Wire<T> wire;

  private Call(
      Access access,
      ObjectKey object,
      String name,
      BiFunction<NodeOperations, Deadline, CompletionStage<T>> local,
      @Nullable Wire<T> wire) {
    this.access = access;
    this.object = object;
    this.name = name;
    this.local = local;
    this.wire = wire;
  }

  public String function() {
    return object.function();
  }

  public boolean writes() {
    return access == Access.WRITE;
  }

  public static Call<List<StepResult>> perform(
      CrdtKey key, List<Step> steps, @Nullable SessionRequest request) {
    return ofSteps(key, steps, (node, deadline) -> node.perform(key, steps, request));
  }

  public static Call<List<StepResult>> perform(CrdtKey key, Steps steps) {
    return ofSteps(key, steps.steps(), (node, deadline) -> node.perform(key, steps));
  }

  private static Call<List<StepResult>> ofSteps(
      CrdtKey key,
      List<Step> steps,
      BiFunction<NodeOperations, Deadline, CompletionStage<List<StepResult>>> local) {
    return new Call<>(
        access(steps),
        key.object(),
        key.name(),
        local,
        new Wire<>(
            Kind.PERFORM, steps(List.of(key), steps), ResultType.ofSteps(key.type(), steps)));
  }

  public static Call<Outcome> update(CrdtKey key, Update update) {
    return new Call<>(
        Access.WRITE,
        key.object(),
        key.name(),
        (node, deadline) -> node.update(key, update, deadline),
        new Wire<>(
            Kind.UPDATE,
            steps(List.of(key), List.of(new Step.Change(update))),
            ResultType.OUTCOME));
  }

  public static Call<Outcome> read(CrdtKey key) {
    return new Call<>(
        Access.READ,
        key.object(),
        key.name(),
        (node, deadline) -> node.read(key, deadline),
        new Wire<>(Kind.READ, steps(List.of(key), List.of()), ResultType.OUTCOME));
  }

  public static Call<BatchOutcome> batch(ObjectKey object, List<BatchStep> batch) {
    List<CrdtKey> keys = batch.stream().map(BatchStep::key).toList();
    List<Step> steps = batch.stream().map(BatchStep::step).toList();
    return new Call<>(
        access(steps),
        object,
        keys.isEmpty() ? "" : keys.get(0).name(),
        (node, deadline) -> node.batch(object, batch),
        new Wire<>(Kind.BATCH, steps(keys, steps), ResultType.ofBatch(batch)));
  }

  public static <T> Call<T> transact(
      ObjectKey object, Collection<String> names, Function<Transaction, T> body) {
    return new Call<>(
        Access.WRITE,
        object,
        names.stream().findFirst().orElse(""),
        (node, deadline) -> node.transact(object, names, body),
        null);
  }

  public static Call<Optional<Crdt<?>>> lookup(ObjectKey object, String name) {
    return new Call<>(
        Access.READ,
        object,
        name,
        (node, deadline) -> node.lookup(object, name),
        new Wire<>(Kind.LOOKUP, call -> call.setName(name), ResultType.STATE));
  }

  public static Call<Integer> delete(
      ObjectKey object, String name, @Nullable SessionRequest request) {
    return new Call<>(
        Access.WRITE,
        object,
        name,
        (node, deadline) -> {
          if (request != null) {
            return node.delete(object, name, request);
          }
          return name.isEmpty()
              ? node.deleteObject(object, deadline)
              : node.delete(object, name, deadline).thenApply(hadContent -> hadContent ? 1 : 0);
        },
        new Wire<>(Kind.DELETE, call -> call.setName(name), ResultType.COUNT));
  }

  public static Call<Integer> expireObject(ObjectKey object, Update.Expire end) {
    return new Call<>(
        Access.WRITE,
        object,
        "",
        (node, deadline) -> node.expireObject(object, end, deadline),
        new Wire<>(
            Kind.EXPIRE_OBJECT, steps(List.of(), List.of(new Step.Change(end))), ResultType.COUNT));
  }

  /** The result has at most one key. */
  public static Call<List<CrdtKey>> find(ObjectKey object, String name) {
    return listing(
        object,
        node -> node.find(object, name).thenApply(key -> key.stream().toList()),
        new Wire<>(Kind.FIND, call -> call.setName(name), ResultType.ofKeys(object)));
  }

  public static Call<List<CrdtKey>> list(ObjectKey object) {
    return listing(
        object,
        node -> node.list(object),
        new Wire<>(Kind.LIST, call -> {}, ResultType.ofKeys(object)));
  }

  public static Call<NamePage> names(ObjectKey object, String prefix, String cursor, int limit) {
    return listing(
        object,
        node -> node.names(object, prefix, cursor, limit),
        new Wire<>(Kind.NAMES, page(prefix, cursor, limit), ResultType.ofNames(object)));
  }

  public static Call<ObjectPage> objectIds(
      String function, String prefix, String cursor, int limit) {
    return listing(
        ObjectKey.defaultOf(function),
        node -> node.objectIds(function, prefix, cursor, limit),
        new Wire<>(Kind.OBJECT_IDS, page(prefix, cursor, limit), ResultType.OBJECT_IDS));
  }

  public static Call<List<Map.Entry<String, Integer>>> objectSizes(
      String function, String after, int limit) {
    return listing(
        ObjectKey.defaultOf(function),
        node -> node.objectSizes(function, after, limit),
        new Wire<>(Kind.OBJECT_SIZES, page("", after, limit), ResultType.OBJECT_SIZES));
  }

  public static Call<QueryResult> query(String function, Query query) {
    return listing(
        ObjectKey.defaultOf(function),
        node -> node.query(function, query),
        new Wire<>(Kind.QUERY, call -> call.setQuery(QueryCodec.encode(query)), ResultType.QUERY));
  }

  public static Call<List<IndexStatus>> indexes(String function, String name) {
    return listing(
        ObjectKey.defaultOf(function),
        node -> node.indexes(function, name),
        new Wire<>(Kind.INDEXES, call -> call.setName(name), ResultType.INDEXES));
  }

  /** Creates a delivery of some keys, or without any a sync of the whole object. */
  public static Call<SyncResult> sync(
      ObjectKey object, List<CrdtKey> keys, SyncScope scope, int nodes, Duration timeout) {
    return new Call<>(
        Access.SYNC,
        object,
        "",
        (node, deadline) -> keys.isEmpty()
            ? node.sync(object, scope, timeout)
            : node.deliverAll(keys, scope, nodes, timeout),
        new Wire<>(
            Kind.SYNC,
            call -> call.addAllKeys(PartCodec.encode(keys))
                .setSyncScope(scope.name())
                .setLimit(nodes)
                .setSyncTimeoutMs(timeout.toMillis()),
            ResultType.SYNC));
  }

  private static <T> Call<T> listing(
      ObjectKey object, Function<NodeOperations, CompletionStage<T>> local, Wire<T> wire) {
    return new Call<>(Access.READ, object, "", (node, deadline) -> local.apply(node), wire);
  }

  public static Access access(List<Step> steps) {
    return Step.areLooks(steps) ? Access.READ : Access.WRITE;
  }

  private static Consumer<RelayedCall.Builder> steps(List<CrdtKey> keys, List<Step> steps) {
    return call -> call.addAllKeys(PartCodec.encode(keys))
        .addAllSteps(steps.stream().map(CallStepCodec::encode).toList());
  }

  private static Consumer<RelayedCall.Builder> page(String prefix, String cursor, int limit) {
    return call -> call.setName(prefix).setCursor(cursor).setLimit(limit);
  }

  /** Decodes a call, and limits its pops to what an answer of the given size can hold. */
  static Call<?> decode(RelayedCall call, long answerBytes) {
    ObjectKey object = new ObjectKey(call.getFunction(), call.getObjectId());
    List<CrdtKey> keys = PartCodec.decode(object, call.getKeysList());
    List<Step> decoded = call.getStepsList().stream().map(CallStepCodec::decode).toList();
    PopLimit popLimit = call.getKind() == Kind.BATCH
        ? PopLimit.ofBatch(answerBytes, decoded)
        : PopLimit.ofAll(answerBytes, decoded.size());
    List<Step> steps = decoded.stream().map(popLimit::applyTo).toList();
    return switch (call.getKind()) {
      case PERFORM -> perform(PartCodec.only(keys), steps, null);
      case UPDATE ->
        update(
            PartCodec.only(keys),
            UpdateCodec.decode(PartCodec.only(call.getStepsList()).getUpdate()));
      case READ -> read(PartCodec.only(keys));
      case BATCH ->
        batch(
            object,
            IntStream.range(0, PartCodec.exactly(keys.size(), steps).size())
                .mapToObj(i -> new BatchStep(keys.get(i), steps.get(i)))
                .toList());
      case LOOKUP -> lookup(object, call.getName());
      case DELETE -> delete(object, call.getName(), null);
      case EXPIRE_OBJECT ->
        expireObject(
            object, UpdateCodec.expiry(PartCodec.only(call.getStepsList()).getUpdate()));
      case FIND -> find(object, call.getName());
      case LIST -> list(object);
      case NAMES -> names(object, call.getName(), call.getCursor(), call.getLimit());
      case OBJECT_IDS ->
        objectIds(object.function(), call.getName(), call.getCursor(), call.getLimit());
      case OBJECT_SIZES -> objectSizes(object.function(), call.getCursor(), call.getLimit());
      case SYNC ->
        sync(
            object,
            keys,
            SyncScope.valueOf(call.getSyncScope()),
            call.getLimit(),
            Duration.ofMillis(
                Math.min(call.getSyncTimeoutMs(), SyncResult.LONGEST_WAIT.toMillis())));
      case QUERY -> query(object.function(), QueryCodec.decode(call.getQuery()));
      case INDEXES -> indexes(object.function(), call.getName());
      case WATCH, LIVE_QUERY, KIND_UNSPECIFIED, UNRECOGNIZED ->
        throw new IllegalArgumentException("unknown kind of call");
    };
  }
}
