package io.miso.node;

import io.miso.crdt.Crdt;
import io.miso.grpc.node.v1.ActorStatus;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.SetAsideRequest;
import io.miso.grpc.node.v1.SetAsideResponse;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.TriggerRequest;
import io.miso.grpc.node.v1.TriggerResponse;
import io.miso.grpc.node.v1.VerifyResponse;
import io.miso.node.actor.Life;
import io.miso.node.actor.Lives;
import io.miso.node.engine.Engine;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.Reply;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.watch.Watch;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.function.FunctionUse;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.IndexStatus;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ObjectPage;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Query;
import io.miso.node.operation.QueryResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.SortField;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.operation.Transaction;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.Update;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import io.miso.node.primary.Route;
import io.miso.node.query.IndexChange;
import io.miso.node.recovery.aside.Restorer;
import io.miso.node.relay.Call;
import io.miso.node.relay.Call.Access;
import io.miso.node.relay.Router;
import io.miso.node.relay.StandbySync;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.sync.SyncPlan;
import io.miso.node.security.NotAllowedException;
import io.miso.node.state.Inventory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes the operations of local functions directly to the responsible actors, or to the {@link Router} if they involve other nodes. */
public final class LocalOperations implements NodeOperations {
  private final Lives lives;
  private final StatusReport status;
  private final LongAdder operations;
  private final AttachedServers attached;
  private final BatchCalls batches;
  private final Switches switches;
  private final Router router;

  /** True for the operations that the router itself calls. */
  private final boolean isRouted;

  /** Null for the node's setting. */
  private final @Nullable RestoreMode mode;

  /** See {@link #forClient}. */
  private final Object client;

  /** Shared by the operations in all modes. */
  private static final class Switches {
    /** Null if there is no observer. */
    private volatile @Nullable ObservedOperations observed;

    private volatile boolean leaving;
  }

  public LocalOperations(Lives lives, StatusReport status) {
    this.lives = lives;
    this.status = status;
    this.operations = new LongAdder();
    this.attached = new AttachedServers();
    this.batches = new BatchCalls();
    this.switches = new Switches();
    this.mode = null;
    this.client = new Object();
    this.router = lives.current().router();
    this.isRouted = false;
    router.runWith(new LocalOperations(this, null, client, true));
  }

  private LocalOperations(
      LocalOperations node, @Nullable RestoreMode mode, Object client, boolean isRouted) {
    this.lives = node.lives;
    this.status = node.status;
    this.operations = node.operations;
    this.attached = node.attached;
    this.batches = node.batches;
    this.switches = node.switches;
    this.mode = mode;
    this.client = client;
    this.router = node.router;
    this.isRouted = isRouted;
  }

  AttachedServers attached() {
    return attached;
  }

  @Override
  public LocalOperations withRestoreMode(RestoreMode chosen) {
    return new LocalOperations(this, chosen, client, isRouted);
  }

  @Override
  public LocalOperations forClient(Object other) {
    return new LocalOperations(this, mode, other, isRouted);
  }

  /** A leaving node refuses the call on the direct path. */
  private boolean needsRouter(ObjectKey object, Access access) {
    return needsRouter(object.function(), access);
  }

  private boolean needsRouter(String function, Access access) {
    return router.takes(function, access) && !isRouted && !switches.leaving;
  }

  private RecordedWrites recorded() {
    return new RecordedWrites(lives.table());
  }

  private <T> CompletionStage<T> route(Call<T> call) {
    return route(call, Deadline.NONE);
  }

  private <T> CompletionStage<T> route(Call<T> call, Deadline deadline) {
    renew(call.function());
    CompletableFuture<T> result = router.submit(call, client, mode, deadline);
    if (call.writes()) {
      batches.begin(result);
    }
    return result;
  }

  @Override
  public CompletionStage<Outcome> update(CrdtKey key, Update update, Deadline deadline) {
    CompletableFuture<Outcome> future = new CompletableFuture<>();
    update(key, update, deadline, Reply.to(future));
    return future;
  }

  void update(CrdtKey key, Update update, Deadline deadline, Reply<Outcome> reply) {
    if (needsRouter(key.object(), Access.WRITE)) {
      reply.completeWith(route(Call.update(key, update), deadline));
      return;
    }

    submit(key, new Operation.Apply(update, deadline, null, observing(key, true, reply)));
  }

  @Override
  public CompletionStage<StepResult> add(CrdtKey key, long amount) {
    return change(key, new Update.CounterAdd(amount));
  }

  @Override
  public CompletionStage<StepResult> change(CrdtKey key, Update update) {
    CompletableFuture<StepResult> future = new CompletableFuture<>();
    change(key, update, Reply.to(future));
    return future;
  }

  void change(CrdtKey key, Update update, Reply<StepResult> reply) {
    if (needsRouter(key.object(), Access.WRITE)) {
      reply.completeWith(route(Call.perform(key, List.of(new Step.Change(update)), null))
          .thenApply(results -> results.get(0)));
      return;
    }

    submit(key, new Operation.Change(update, observing(key, true, reply)));
  }

  /** Returns a reply that also reports to the observer, if there is one. */
  private <T> Reply<T> observing(CrdtKey key, boolean isChange, Reply<T> reply) {
    @Nullable ObservedOperations observer = switches.observed;
    return observer == null ? reply : observer.one(key, isChange, reply);
  }

  @Override
  public CompletionStage<Outcome> read(CrdtKey key, Deadline deadline) {
    Optional<Outcome> now = readNow(key);
    if (now.isPresent()) {
      return CompletableFuture.completedFuture(now.get());
    }
    if (needsRouter(key.object(), Access.READ)) {
      // Like readNow, a read of this node's own copy waits for no write.
      LocalOperations reader =
          router.hasFailover(key.object().function()) ? this : forClient(new Object());
      return reader.route(Call.read(key), deadline);
    }

    CompletableFuture<Outcome> future = new CompletableFuture<>();
    submit(key, new Operation.Read(deadline, observing(key, false, Reply.to(future))));
    return future;
  }

  @Override
  public Optional<Outcome> readNow(CrdtKey key) {
    @Nullable CrdtHandle handle = lives.table().here(key);
    Optional<Crdt<?>> readable = handle == null ? Optional.empty() : handle.readable(lives.clock());
    return readable.isPresent() && admitLocalRead(key)
        ? readable.map(Outcome.Done::new)
        : Optional.empty();
  }

  @Override
  public @Nullable OperationResult answerNow(CrdtKey key, Question question) {
    CrdtHandle handle = lives.table().here(key);
    OperationResult answer = handle == null ? null : handle.answer(question, lives.clock());
    return answer != null && admitLocalRead(key) ? answer : null;
  }

  /** Counts a read that has bypassed the event loop. Returns false if its result must not be used. */
  private boolean admitLocalRead(CrdtKey key) {
    if (switches.leaving || router.hasFailover(key.object().function())) {
      return false;
    }
    operations.increment();
    @Nullable ObservedOperations observer = switches.observed;
    if (observer != null) {
      observer.read(key);
    }
    renew(key.object().function());
    return true;
  }

  @Override
  public CompletionStage<List<StepResult>> perform(CrdtKey key, Steps steps) {
    if (router.isNeeded() && needsRouter(key.object(), Call.access(steps.steps()))) {
      if (recorded().include(key, steps)) {
        return router.answerFromRecord(Call.perform(key, steps), mode);
      }
      return route(
          router.recordsAllWrites(key.object().function())
              ? Call.perform(key, steps)
              : Call.perform(key, steps.steps(), null));
    }

    CompletableFuture<List<StepResult>> future = new CompletableFuture<>();
    submit(key, new Operation.Perform(steps, replyTo(key, steps.steps(), future)));
    return future;
  }

  @Override
  public CompletionStage<List<StepResult>> perform(
      CrdtKey key, List<Step> steps, @Nullable SessionRequest request) {
    if (router.isNeeded() && needsRouter(key.object(), Call.access(steps))) {
      if (recorded().include(key, request)) {
        return router.answerFromRecord(Call.perform(key, steps, request), mode);
      }
      return route(Call.perform(
          key, steps, router.recordsAllWrites(key.object().function()) ? request : null));
    }

    CompletableFuture<List<StepResult>> future = new CompletableFuture<>();
    submit(key, new Operation.PerformOnce(steps, request, replyTo(key, steps, future)));
    return future;
  }

  /** Counts the steps after the first, which {@link #submit} counts, and returns their reply. */
  private Reply<List<StepResult>> replyTo(
      CrdtKey key, List<Step> steps, CompletableFuture<List<StepResult>> future) {
    if (steps.size() > 1) {
      operations.add(steps.size() - 1L);
    }
    @Nullable ObservedOperations observer = switches.observed;
    return observer == null ? Reply.to(future) : observer.steps(key, steps, Reply.to(future));
  }

  @Override
  public CompletionStage<BatchOutcome> batch(ObjectKey object, List<BatchStep> steps) {
    if (needsRouter(object, Access.WRITE)
        && needsRouter(object, Call.access(steps.stream().map(BatchStep::step).toList()))) {
      Call<BatchOutcome> call = Call.batch(object, steps);
      return recorded().include(steps) ? router.answerFromRecord(call, mode) : route(call);
    }

    @Nullable ObservedOperations observer = switches.observed;
    if (observer == null) {
      return submitBatch(object, steps);
    }
    CompletableFuture<BatchOutcome> future = new CompletableFuture<>();
    observer.batch(steps, Reply.to(future)).completeWith(submitBatch(object, steps));
    return future;
  }

  private CompletionStage<BatchOutcome> submitBatch(ObjectKey object, List<BatchStep> steps) {
    CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();
    batches.begin(reply);
    if (switches.leaving) {
      reply.completeExceptionally(new NodeLeftException());
      return reply;
    }
    operations.add(steps.size());
    renew(object.function());
    lives.objects().batch(object, steps, mode, reply);
    return reply;
  }

  /** Sets the observer of operations, or removes it if null. */
  void observe(ObservedOperations.@Nullable Observer observer) {
    switches.observed = observer == null ? null : new ObservedOperations(observer);
  }

  @Override
  public @Nullable Object way(CrdtKey key) {
    return lives.objects().active(key);
  }

  BatchCalls batches() {
    return batches;
  }

  @Override
  public <T> CompletionStage<T> transact(
      ObjectKey object, Collection<String> names, Function<Transaction, T> body) {
    if (needsRouter(object, Access.WRITE)) {
      return route(Call.transact(object, names, body));
    }

    return transact(object, names, true, body);
  }

  @Override
  public CompletionStage<Optional<Crdt<?>>> lookup(ObjectKey object, String name) {
    if (!name.isEmpty() && needsRouter(object, Access.READ)) {
      return route(Call.lookup(object, name));
    }

    return transact(object, List.of(name), false, transaction -> transaction.lookup(name));
  }

  private <T> CompletionStage<T> transact(
      ObjectKey object, Collection<String> names, boolean writes, Function<Transaction, T> body) {
    if (names.stream().anyMatch(String::isEmpty)) {
      return CompletableFuture.failedStage(
          new IllegalArgumentException("a name must not be empty"));
    }
    CompletableFuture<T> reply = new CompletableFuture<>();
    batches.begin(reply);
    if (switches.leaving) {
      reply.completeExceptionally(new NodeLeftException());
    } else {
      operations.increment();
      lives.objects().transact(object, names, writes, mode, body, reply);
    }
    return reply;
  }

  @Override
  public CompletionStage<Optional<CrdtKey>> find(ObjectKey object, String name) {
    if (needsRouter(object, Access.READ)) {
      return route(Call.find(object, name)).thenApply(keys -> keys.stream().findFirst());
    }

    if (switches.leaving) {
      return left();
    }
    renew(object.function());
    Engine engine = lives.objects();
    return engine
        .ensureRestored(object, name, mode)
        .exceptionallyCompose(failure -> Deletion.isDamage(failure, lives.current())
            ? CompletableFuture.completedStage(null)
            : CompletableFuture.failedStage(failure))
        .thenCompose(fetched -> engine.scan(() -> engine
            .table()
            .names()
            .page(object, name, "", 1, lives.clock().millis())
            .find(name)));
  }

  @Override
  public CompletionStage<NamePage> names(
      ObjectKey object, String prefix, String cursor, int limit) {
    if (limit < 1 || limit > NamePage.MAX_SIZE) {
      return invalidPageSize(limit);
    }
    if (needsRouter(object, Access.READ)) {
      return route(Call.names(object, prefix, cursor, limit));
    }

    if (switches.leaving) {
      return left();
    }
    renew(object.function());
    Engine engine = lives.objects();
    CompletionStage<Void> fetched = cursor.isEmpty()
        ? engine.ensureComplete(object, mode)
        : CompletableFuture.completedStage(null);
    return fetched.thenCompose(done -> engine.scan(() ->
        engine.table().names().page(object, prefix, cursor, limit, lives.clock().millis())));
  }

  @Override
  public CompletionStage<ObjectPage> objectIds(
      String function, String prefix, String cursor, int limit) {
    if (limit < 1 || limit > NamePage.MAX_SIZE) {
      return invalidPageSize(limit);
    }
    if (needsRouter(function, Access.READ)) {
      return route(Call.objectIds(function, prefix, cursor, limit));
    }

    if (switches.leaving) {
      return left();
    }
    renew(function);
    Engine engine = lives.objects();
    CompletionStage<Void> arrived =
        cursor.isEmpty() ? engine.ensureCaughtUp(function) : CompletableFuture.completedStage(null);
    return arrived.thenCompose(done ->
        engine.scan(() -> engine.table().scans().objectPage(function, prefix, cursor, limit)));
  }

  private static <T> CompletionStage<T> invalidPageSize(int limit) {
    return CompletableFuture.failedStage(new IllegalArgumentException(
        "the page size must be from 1 to " + NamePage.MAX_SIZE + ", not " + limit));
  }

  @Override
  public void confirmed(CrdtKey key, SessionId session, long number) {
    lives.objects().confirmed(key, session, number);
  }

  @Override
  public void confirmed(ObjectKey object, String name, SessionRequest request) {
    lives.objects().confirmed(object, name, request);
  }

  @Override
  public void retainSessions(Predicate<SessionId> known) {
    lives.objects().retainSessions(known);
  }

  @Override
  public void sessionOver(String function, SessionId session) {
    lives.objects().sessionOver(session);
  }

  /**
   * Refuses all further operations, so that no write is acknowledged that would not be replicated.
   */
  public void leave() {
    switches.leaving = true;
  }

  private void submit(CrdtKey key, Operation operation) {
    if (switches.leaving) {
      operation.refuse(new Refused(Reason.UNAVAILABLE, "", "this node is shutting down"));
      return;
    }
    operations.increment();
    lives.objects().submit(key, operation, mode);
  }

  @Override
  public CompletionStage<Boolean> delete(ObjectKey object, String name, Deadline deadline) {
    if (needsRouter(object, Access.WRITE)) {
      return route(Call.delete(object, name, null), deadline).thenApply(deleted -> deleted > 0);
    }

    if (switches.leaving) {
      return left();
    }
    renew(object.function());
    return new Deletion(lives.current(), object, deadline, null, operations)
        .of(name, mode)
        .thenApply(deleted -> deleted > 0);
  }

  @Override
  public CompletionStage<Integer> delete(
      ObjectKey object, String name, @Nullable SessionRequest request) {
    if (needsRouter(object, Access.WRITE)) {
      Call<Integer> call = Call.delete(object, name, request);
      return recorded().includeDeletion(object, name, request)
          ? router.answerFromRecord(call, mode)
          : route(call);
    }

    if (switches.leaving) {
      return left();
    }
    renew(object.function());
    return new Deletion(lives.current(), object, Deadline.NONE, request, operations).of(name, mode);
  }

  @Override
  public CompletionStage<Integer> deleteObject(ObjectKey object, Deadline deadline) {
    if (needsRouter(object, Access.WRITE)) {
      return route(Call.delete(object, "", null), deadline);
    }

    if (switches.leaving) {
      return left();
    }
    renew(object.function());
    return new Deletion(lives.current(), object, deadline, null, operations).of("", mode);
  }

  @Override
  public CompletionStage<Integer> expireObject(
      ObjectKey object, Update.Expire end, Deadline deadline) {
    if (needsRouter(object, Access.WRITE)) {
      return route(Call.expireObject(object, end), deadline);
    }

    if (switches.leaving) {
      return left();
    }
    renew(object.function());
    return new Expiration(lives.current(), object, end, deadline, operations).ofAll(mode);
  }

  @Override
  public CompletionStage<List<CrdtKey>> list(ObjectKey object) {
    if (needsRouter(object, Access.READ)) {
      return route(Call.list(object));
    }

    if (switches.leaving) {
      return left();
    }
    renew(object.function());
    Engine engine = lives.objects();
    return engine.ensureComplete(object, mode).thenCompose(restored -> engine.list(object));
  }

  @Override
  public List<Map.Entry<String, Integer>> objects(String function, String after, int limit) {
    requireReadableCopy(function);
    List<Map.Entry<String, Integer>> page = new ArrayList<>();
    lives
        .table()
        .scans()
        .objects(
            function, after, (id, crdts) -> page.size() < limit && page.add(Map.entry(id, crdts)));
    return page;
  }

  @Override
  public SortedMap<String, Integer> objects(String function) {
    requireReadableCopy(function);
    return new Inventory(lives::table).objects(function);
  }

  private void requireReadableCopy(String function) {
    if (!isRouted && router.hasFailover(function)) {
      throw new UnavailableException("cannot list the objects of function '" + function
          + "' without waiting, because it has automatic failover; call objectSizes");
    }
  }

  @Override
  public CompletionStage<List<Map.Entry<String, Integer>>> objectSizes(
      String function, String after, int limit) {
    if (router.hasFailover(function) && needsRouter(function, Access.READ)) {
      return route(Call.objectSizes(function, after, limit));
    }
    return isRouted
        ? lives.objects().scan(() -> objects(function, after, limit))
        : CompletableFuture.completedStage(objects(function, after, limit));
  }

  @Override
  public CompletionStage<QueryResult> query(String function, Query query) {
    if (needsRouter(function, Access.READ)) {
      return route(Call.query(function, query));
    }

    if (switches.leaving) {
      return left();
    }
    operations.increment();
    renew(function);
    return lives
        .objects()
        .ensureCaughtUp(function)
        .thenCompose(arrived -> router.queries().query(function, query));
  }

  @Override
  public CompletionStage<List<IndexStatus>> indexes(String function, String name) {
    return fetchIndexDefinitions(function).thenCompose(fetched -> knownIndexes(function, name));
  }

  /** A creation does not wait for the catch-up, because a function makes that call when it starts. A drop must have seen the definition that it removes. */
  @Override
  public CompletionStage<List<IndexStatus>> defineIndex(
      String function, String name, List<SortField> fields, boolean exists) {
    CompletionStage<Void> fetched =
        exists ? CompletableFuture.completedStage(null) : fetchIndexDefinitions(function);
    return fetched
        .thenCompose(done -> IndexChange.apply(this, function, name, fields, exists))
        .thenCompose(changed -> knownIndexes(function, name));
  }

  private CompletionStage<Void> fetchIndexDefinitions(String function) {
    if (switches.leaving || needsRouter(function, Access.READ)) {
      return CompletableFuture.completedStage(null);
    }
    renew(function);
    return lives.objects().ensureComplete(ObjectKey.indexes(function), mode);
  }

  private CompletionStage<List<IndexStatus>> knownIndexes(String function, String name) {
    if (needsRouter(function, Access.READ)) {
      return route(Call.indexes(function, name));
    }

    if (switches.leaving) {
      return left();
    }
    operations.increment();
    return router.queries().indexes(function, name);
  }

  @Override
  public Watched watch(ObjectKey object, WatchedNames names, Runnable ready) {
    renew(object.function());
    if (!switches.leaving) {
      return router.watch(object, names, mode, ready);
    }
    Watch refused = lives.table().watch(object, names, ready);
    refused.end(new NodeLeftException());
    return refused;
  }

  @Override
  public CompletionStage<SyncResult> sync(ObjectKey object, Duration timeout) {
    return sync(object, SyncScope.SITE, timeout);
  }

  @Override
  public CompletionStage<SyncResult> sync(ObjectKey object, SyncScope scope, Duration timeout) {
    if (needsRouter(object, Access.SYNC)) {
      return route(Call.sync(object, List.of(), scope, 0, timeout));
    }

    if (switches.leaving) {
      return left();
    }
    renew(object.function());
    return sync(List.of(Covered.all(object)), scope, 0, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliver(CrdtKey key, int nodes, Duration timeout) {
    return deliver(key, SyncScope.SITE, nodes, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliver(
      CrdtKey key, SyncScope scope, int nodes, Duration timeout) {
    if (needsRouter(key.object(), Access.SYNC)) {
      return deliverAll(List.of(key), scope, nodes, timeout);
    }
    if (switches.leaving) {
      return left();
    }
    renew(key.object().function());
    return sync(written(key).toList(), scope, nodes, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliverAll(
      Collection<CrdtKey> keys, int nodes, Duration timeout) {
    return deliverAll(keys, SyncScope.SITE, nodes, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliverAll(
      Collection<CrdtKey> keys, SyncScope scope, int nodes, Duration timeout) {
    if (keys.stream().map(CrdtKey::object).distinct().count() != 1) {
      return CompletableFuture.failedStage(
          new IllegalArgumentException("a delivery report needs CRDTs of exactly one object"));
    }
    ObjectKey object = keys.iterator().next().object();
    if (needsRouter(object, Access.SYNC)) {
      return route(Call.sync(object, List.copyOf(keys), scope, nodes, timeout));
    }
    if (switches.leaving) {
      return left();
    }
    renew(object.function());
    return sync(keys.stream().flatMap(this::written).distinct().toList(), scope, nodes, timeout);
  }

  /** Returns the replicas that a write to a key may have changed: its own, and one of which its type is a {@linkplain TypeViews view}. */
  private Stream<Covered> written(CrdtKey key) {
    List<CrdtHandle> replicas = lives.table().here(key.object(), key.name());
    boolean hasOwnContent = replicas.stream()
        .anyMatch(each -> each.key().equals(key) && each.published().isLive());
    Stream<CrdtKey> viewed = replicas.stream()
        .filter(each -> each.published().isLive() || !hasOwnContent)
        .map(CrdtHandle::key)
        .filter(stored -> TypeViews.of(stored.type()).contains(key.type()));
    return Stream.concat(Stream.of(key), viewed).map(Covered::only);
  }

  /** See {@link MisoNode#deliverToParent}. */
  CompletionStage<SyncResult> deliverToParent(
      List<ObjectKey> objects, int nodes, Duration timeout) {
    List<Covered> covered = objects.stream().map(Covered::all).toList();
    // Without a parent, the sync would count the peers of this site.
    if (SyncPlan.otherSites(
            covered,
            SyncScope.PARENT,
            lives.node().directory(),
            lives.settings().site())
        .isEmpty()) {
      return CompletableFuture.failedStage(new NotAllowedException(
          "this site has no parent, because none of its nodes has MISO_UPLINKS"));
    }
    return switches.leaving ? left() : sync(covered, SyncScope.PARENT, nodes, timeout);
  }

  /** See {@link MisoNode#deliverWrites}. */
  CompletionStage<SyncResult> deliverWrites(List<ObjectKey> objects, int nodes, Duration timeout) {
    if (router.hasFailover(objects.get(0).function()) && needsRouter(objects.get(0), Access.SYNC)) {
      return sync(objects.get(0), timeout);
    }

    return switches.leaving
        ? left()
        : sync(objects.stream().map(Covered::localWrites).toList(), SyncScope.SITE, nodes, timeout);
  }

  private CompletionStage<SyncResult> sync(
      List<Covered> covered, SyncScope scope, int enough, Duration timeout) {
    Route route = lives.node().primaries().route(covered.get(0).object().function());
    if (route.hasFailover()) {
      return scope == SyncScope.SITE || lives.settings().site().name().isEmpty()
          ? StandbySync.start(route, timeout, lives.clock())
          : CompletableFuture.failedStage(
              new NotAllowedException(
                  "a function with automatic failover is not replicated to other sites; use the scope 'site'"));
    }
    Optional<Refused> refused = lives.node().durability().refusal();
    if (refused.isPresent()) {
      return CompletableFuture.failedStage(
          new UnavailableException(refused.get().message()));
    }
    CompletableFuture<SyncResult> reply = new CompletableFuture<>();
    lives.peers().tell(peers -> peers.sync(covered, scope, enough, timeout, reply));
    return reply;
  }

  @Override
  public CompletionStage<Void> setReplicationInterval(
      String function, @Nullable Duration interval) {
    return setInterval(life -> {
      life.node().intervals().set(function, interval);
      life.objects().intervalChanged(function);
    });
  }

  @Override
  public CompletionStage<Void> setReplicationInterval(CrdtKey key, @Nullable Duration interval) {
    return setInterval(life -> {
      life.node().intervals().set(key, interval);
      life.objects().intervalChanged(key);
    });
  }

  private CompletionStage<Void> setInterval(Consumer<Life> change) {
    if (switches.leaving) {
      return left();
    }
    try {
      change.accept(lives.current());
      return CompletableFuture.completedFuture(null);
    } catch (LimitException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void renew(String function) {
    lives.node().uses().local(function).ifPresent(FunctionUse::touch);
  }

  @Override
  public CompletionStage<Boolean> register(
      String function, String pod, String nodeName, String nodeIp) {
    if (switches.leaving) {
      return left();
    }
    CompletableFuture<Boolean> reply = new CompletableFuture<>();
    lives.functions().tell(new DiscoveryCommand.Register(function, pod, nodeName, nodeIp, reply));
    return reply;
  }

  @Override
  public CompletionStage<Boolean> unregister(String function, String pod) {
    if (switches.leaving) {
      return left();
    }
    CompletableFuture<Boolean> reply = new CompletableFuture<>();
    lives.functions().tell(new DiscoveryCommand.Unregister(function, pod, reply));
    return reply;
  }

  @Override
  public void instanceGone(String function, String pod) {
    if (!switches.leaving) {
      lives.functions().tell(new DiscoveryCommand.InstanceGone(function, pod));
    }
  }

  @Override
  public CompletionStage<SetAsideResponse> setAside(SetAsideRequest request) {
    if (switches.leaving) {
      return left();
    }
    Restorer restorer = new Restorer(
        lives.objects(),
        lives.node().durability(),
        lives.clock(),
        (state, joined) -> lives
            .node()
            .replication()
            .importState(lives.objects(), lives.node().durability(), state, joined),
        (key, fetched) -> lives.node().replication().fetchDeletions(key, fetched));
    return lives.node().setAside().serve(request, restorer);
  }

  @Override
  public CompletionStage<PrimaryStatus> setPrimary(SetPrimaryRequest request) {
    if (switches.leaving) {
      return left();
    }
    CompletableFuture<PrimaryStatus> reply = new CompletableFuture<>();
    lives.peers().tell(peers -> peers.primary().change(request, reply));
    return reply;
  }

  @Override
  public CompletionStage<TriggerResponse> trigger(TriggerRequest request) {
    return switches.leaving ? left() : lives.triggers().serve(request);
  }

  @Override
  public CompletionStage<ActorStatus> actors() {
    return switches.leaving ? left() : lives.actors();
  }

  @Override
  public CompletionStage<Void> resetVoters() {
    if (switches.leaving) {
      return left();
    }
    CompletableFuture<Void> reply = new CompletableFuture<>();
    lives.peers().tell(peers -> peers.arbiter().reset(reply));
    return reply;
  }

  @Override
  public CompletionStage<Boolean> updatePositions(Duration timeout) {
    CompletableFuture<Boolean> reply = new CompletableFuture<>();
    CompletableFuture<Void> timer =
        lives.clock().after(timeout.toMillis(), () -> reply.complete(false));
    lives.peers().tell(peers -> peers.updatePositions(() -> reply.complete(true)));
    return reply.whenComplete((isInTime, failure) -> timer.cancel(false));
  }

  @Override
  public CompletionStage<VerifyResponse> verify(String function, Duration timeout) {
    if (switches.leaving) {
      return left();
    }
    CompletableFuture<VerifyResponse> reply = new CompletableFuture<>();
    lives.peers().tell(peers -> peers.verify(function, timeout, reply));
    return reply;
  }

  @Override
  public CompletionStage<StatusResponse> status() {
    if (switches.leaving) {
      return left();
    }
    return status.report(operations.sum() + attached.operations()).thenApply(attached::describedIn);
  }

  private static <T> CompletionStage<T> left() {
    return CompletableFuture.failedStage(new NodeLeftException());
  }

  /**
   * The batches and routed writes in flight. They take longer than single operations, so a leaving node waits for
   * them. Thread-safe.
   */
  static final class BatchCalls {
    private final AtomicLong begun = new AtomicLong();
    private final Map<Long, CompletableFuture<?>> underWay = new ConcurrentHashMap<>();

    /** Tracks a batch until its reply completes. */
    @SuppressWarnings("FutureReturnValueIgnored") // removing it does not fail
    void begin(CompletableFuture<?> reply) {
      long number = begun.incrementAndGet();
      underWay.put(number, reply);
      reply.whenComplete((outcome, failure) -> underWay.remove(number));
    }

    /** Completes once all batches that are now in flight have completed. */
    CompletionStage<Void> settled() {
      return CompletableFuture.allOf(underWay.values().toArray(CompletableFuture[]::new))
          .handle((done, failure) -> null);
    }

    /** Fails the remaining batches, because the node has stopped. */
    void stopped() {
      underWay.values().forEach(reply -> reply.completeExceptionally(new NodeLeftException()));
    }
  }
}
