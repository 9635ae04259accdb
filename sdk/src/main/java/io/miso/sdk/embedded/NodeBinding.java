package io.miso.sdk.embedded;

import io.miso.node.LocalNode;
import io.miso.node.function.OpenClients;
import io.miso.node.function.OpenClients.Instance;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Query;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.WatchedNames;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.IndexInfo;
import io.miso.sdk.MisoException;
import io.miso.sdk.NodeInfo;
import io.miso.sdk.RestoreMode;
import io.miso.sdk.SyncResult;
import io.miso.sdk.SyncScope;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.QuerySpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A binding that calls the node in this process directly. */
final class NodeBinding implements Binding {

  /** Longer than the node's own bounded waits, such as the initial fetch. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

  /** The maximum number of UTF-8 bytes per {@code char}. */
  private static final int MOST_BYTES_PER_UNIT = 3;

  private final NodeOperations node;
  private final LocalNode host;
  private final OpenClients clients;
  private final Instance instance;
  private final int nameBytes;
  private final Runnable onClose;
  private final PendingWrites pending = new PendingWrites();
  private final AtomicBoolean closed = new AtomicBoolean();

  /** Shared by all callers, so that a readiness probe does not start a wait each time. */
  private @Nullable CompletionStage<Void> loaded;

  /**
   * Opens a client, which holds its function on the node until it is closed.
   *
   * @throws MisoException.InvalidRequest if a name is too long
   */
  NodeBinding(
      LocalNode host, String function, String replicaId, RestoreMode mode, Runnable onClose) {
    this.host = host;
    this.node = mode == RestoreMode.NODE_DEFAULT
        ? host.forFunctions().forClient(new Object())
        : host.forFunctions()
            .forClient(new Object())
            .withRestoreMode(io.miso.node.operation.RestoreMode.valueOf(mode.name()));
    this.clients = host.clients();
    this.nameBytes = host.settings().limits().nameBytes();
    this.onClose = onClose;
    this.instance = new Instance(
        fitting("function", function),
        fitting("podName", replicaId),
        host.settings().nodeName(),
        host.host());
    clients.opened(instance);
    clients.connected(instance);
  }

  @Override
  public String function() {
    return instance.function();
  }

  @Override
  public Duration callTimeout() {
    return host.extendAfterSlowStart(CALL_TIMEOUT);
  }

  @Override
  public boolean findsVariants() {
    return true;
  }

  @Override
  public long nowMs() {
    return host.nowMs();
  }

  @Override
  public CompletionStage<OpResult> perform(CrdtRef crdt, Op op) {
    return perform(crdt, op, Function.identity());
  }

  @Override
  public <T extends @Nullable Object> CompletionStage<T> perform(
      CrdtRef crdt, Op op, Function<OpResult, T> answer) {
    CrdtKey key = key(crdt);
    if (op instanceof Op.Read read) {
      Question question = NodeUpdates.question(read);
      OperationResult now = pending.mayInclude(key) ? null : open().answerNow(key, question);
      if (now == null) {
        return NodeCall.READ.told(
            open().perform(key, List.of(new Step.Ask(question)), null),
            results ->
                answer.apply(Outcomes.answer(new Part(crdt, op), results.get(0)).told()));
      }
      try {
        return CompletableFuture.completedFuture(answer.apply(Outcomes.answer(now)));
      } catch (RuntimeException e) {
        return CompletableFuture.failedFuture(new CompletionException(e));
      }
    }
    if (op instanceof Op.ReadRights || op instanceof Op.ReadAndRenew) {
      List<BatchStep> step = List.of(new BatchStep(key, NodeUpdates.step(op)));
      return (op.changes() ? NodeCall.CHANGE : NodeCall.READ)
          .told(
              open().batch(key.object(), step),
              outcome -> answer.apply(Outcomes.only(new Part(crdt, op), outcome)));
    }
    return NodeCall.CHANGE.told(
        pending.track(key, open().change(key, NodeUpdates.update(op))),
        result -> answer.apply(Outcomes.answer(result)));
  }

  @Override
  public Delivered<OpResult> deliver(CrdtRef crdt, Op op, DeliveryTarget target) {
    CompletionStage<OpResult> answer = perform(crdt, op);
    return new Delivered<>(
        answer,
        answer
            .thenCompose(applied -> NodeCall.DELIVERY.told(
                open().deliver(key(crdt), scope(target.scope()), target.nodes(), target.timeout())))
            .thenApply(NodeBinding::result));
  }

  @Override
  public Delivered<List<OpResult>> deliver(
      String objectId, List<Part> parts, DeliveryTarget target) {
    CompletionStage<List<OpResult>> answers = batch(objectId, parts);
    List<CrdtKey> written = parts.stream()
        .filter(part -> part.op().changes())
        .map(part -> key(part.crdt()))
        .distinct()
        .toList();
    return new Delivered<>(
        answers,
        answers
            .thenCompose(applied -> NodeCall.DELIVERY.told(open()
                .deliverAll(written, scope(target.scope()), target.nodes(), target.timeout())))
            .thenApply(NodeBinding::result));
  }

  @Override
  public CompletionStage<List<OpResult>> batch(String objectId, List<Part> parts) {
    List<BatchStep> steps = parts.stream()
        .map(part -> new BatchStep(key(part.crdt()), NodeUpdates.step(part.op())))
        .toList();
    CompletionStage<BatchOutcome> applied = open().batch(object(objectId), steps);
    boolean changes = Binding.mayChange(parts);
    return (changes ? NodeCall.CHANGE : NodeCall.READ)
        .told(applied)
        .thenApply(outcome -> Outcomes.answers(parts, outcome));
  }

  @Override
  public Feed watch(Scope scope, Runnable ready) {
    NodeOperations watched = open();
    try {
      return new NodeFeed(watched.watch(object(scope.objectId()), names(scope), ready));
    } catch (MisoException.InvalidRequest refused) {
      ready.run();
      return NodeFeed.refused(refused);
    }
  }

  @Override
  public Executor watchExecutor(Executor threads) {
    return host.watchExecutor(threads);
  }

  private WatchedNames names(Scope scope) {
    if (scope instanceof Scope.One one) {
      CrdtKey key = key(one.crdt());
      return new WatchedNames.One(key.name(), key.type());
    }
    if (scope instanceof Scope.Matching matching) {
      return new WatchedNames.Matching(checked(matching.query()));
    }
    String prefix = ((Scope.Prefix) scope).prefix();
    return new WatchedNames.Prefix(fitting("prefix", prefix), true);
  }

  @Override
  public CompletionStage<Boolean> delete(String objectId, String name) {
    return NodeCall.CHANGE.told(open().delete(object(objectId), fitting(CrdtRef.NAME, name)));
  }

  @Override
  public CompletionStage<Integer> deleteObject(String objectId) {
    return NodeCall.CHANGE.told(open().deleteObject(object(objectId)));
  }

  @Override
  public CompletionStage<List<CrdtEntry>> list(String objectId) {
    return NodeCall.READ.told(open().list(object(objectId)), NodeBinding::entries);
  }

  @Override
  public CompletionStage<Listing<CrdtEntry>> names(String objectId, String prefix, String cursor) {
    return NodeCall.READ.told(
        open().names(object(objectId), fitting("prefix", prefix), cursor, Listing.SIZE),
        page -> new Listing<>(entries(page.crdts()), page.next().orElse("")));
  }

  @Override
  public CompletionStage<Listing<String>> objects(String prefix, String cursor) {
    return NodeCall.READ.told(
        open().objectIds(instance.function(), fitting("prefix", prefix), cursor, Listing.SIZE),
        page -> new Listing<>(page.objectIds(), page.next().orElse("")));
  }

  private static List<CrdtEntry> entries(List<CrdtKey> keys) {
    return keys.stream()
        .map(key -> new CrdtEntry(
            key.name(), NodeUpdates.kind(TypeViews.listed(key.type(), true)).name()))
        .toList();
  }

  @Override
  public CompletionStage<QuerySpec.Result> query(QuerySpec query) {
    try {
      return NodeCall.READ.told(
          open().query(instance.function(), checked(query)), NodeQueries::result);
    } catch (MisoException.InvalidRequest refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  @Override
  public CompletionStage<List<IndexInfo>> indexes(
      QuerySpec.IndexAction action, String name, List<String> fields) {
    fitting(CrdtRef.NAME, name);
    return action == QuerySpec.IndexAction.LIST
        ? NodeCall.READ.told(open().indexes(instance.function(), name), NodeQueries::indexes)
        : NodeCall.CHANGE.told(
            open()
                .defineIndex(
                    instance.function(),
                    name,
                    NodeQueries.indexFields(fields),
                    action == QuerySpec.IndexAction.CREATE),
            NodeQueries::indexes);
  }

  private Query checked(QuerySpec query) {
    fitting(CrdtRef.NAME, query.name());
    fitting("id_prefix", query.idPrefix());
    return NodeQueries.query(query);
  }

  @Override
  public CompletionStage<SyncResult> sync(String objectId, SyncScope scope, Duration timeout) {
    return NodeCall.READ
        .told(open().sync(object(objectId), scope(scope), timeout))
        .thenApply(NodeBinding::result);
  }

  @Override
  public synchronized CompletionStage<Boolean> hasData() {
    open();
    if (loaded == null || loaded.toCompletableFuture().isCompletedExceptionally()) {
      loaded = host.whenLoaded(instance.function());
    }
    return NodeCall.READ.told(loaded, done -> true);
  }

  @Override
  public CompletionStage<Boolean> register() {
    open();
    return NodeCall.CHANGE.told(clients.register(instance));
  }

  @Override
  public CompletionStage<Boolean> unregister() {
    open();
    return NodeCall.CHANGE.told(clients.unregister(instance));
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      clients.closed(instance);
      onClose.run();
    }
  }

  private NodeOperations open() {
    if (closed.get()) {
      throw new IllegalStateException("this Miso is closed");
    }
    return node;
  }

  private ObjectKey object(String objectId) {
    return new ObjectKey(instance.function(), fitting(CrdtRef.OBJECT_ID, objectId));
  }

  private CrdtKey key(CrdtRef ref) {
    return new CrdtKey(
        object(ref.objectId()), fitting(CrdtRef.NAME, ref.name()), NodeUpdates.type(ref.kind()));
  }

  /** Checks the length of a name, which the node does only at its network endpoints, and returns the name. */
  private String fitting(String field, String name) {
    if (name.length() > nameBytes / MOST_BYTES_PER_UNIT
        && name.getBytes(StandardCharsets.UTF_8).length > nameBytes) {
      throw new MisoException.InvalidRequest(
          field,
          field + ": longer than " + nameBytes
              + " bytes of UTF-8 (setting miso.limits.name-bytes)");
    }
    return name;
  }

  private static io.miso.node.operation.SyncScope scope(SyncScope scope) {
    return switch (scope) {
      case SITE -> io.miso.node.operation.SyncScope.SITE;
      case PARENT -> io.miso.node.operation.SyncScope.PARENT;
      case ALL -> io.miso.node.operation.SyncScope.ALL;
    };
  }

  private static SyncResult result(io.miso.node.operation.SyncResult result) {
    return new SyncResult(
        nodes(result.acknowledged()), nodes(result.missing()), nodes(result.unreachable()));
  }

  private static List<NodeInfo> nodes(List<io.miso.node.operation.SyncResult.NodeInfo> nodes) {
    return nodes.stream()
        .map(node -> new NodeInfo(node.nodeId(), node.name(), node.address()))
        .toList();
  }
}
