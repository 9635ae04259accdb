package io.miso.node.security;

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
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Query;
import io.miso.node.operation.QueryResult;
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
import io.miso.node.operation.Update;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import io.miso.node.security.Guard.Right;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the caller's permissions before each node operation. All requests to the function port
 * pass through this class.
 */
final class GuardedOperations implements NodeOperations {
  private final NodeOperations node;
  private final Guard guard;
  private final Supplier<Caller> caller;

  /**
   * Wraps a node's operations.
   *
   * @param caller supplies the current caller
   */
  GuardedOperations(NodeOperations node, Guard guard, Supplier<Caller> caller) {
    this.node = node;
    this.guard = guard;
    this.caller = caller;
  }

  @Override
  public NodeOperations withRestoreMode(RestoreMode mode) {
    return new GuardedOperations(node.withRestoreMode(mode), guard, caller);
  }

  @Override
  public NodeOperations forClient(Object client) {
    return new GuardedOperations(node.forClient(client), guard, caller);
  }

  private @Nullable Refused refused(Right right, ObjectKey object) {
    @Nullable String refusal = guard.refusal(caller.get(), right, object.function());
    return refusal == null ? null : new Refused(Reason.NOT_ALLOWED, "", refusal);
  }

  /** Runs the action if the caller has the right. */
  private <T> CompletionStage<T> allowed(
      Right right, String function, Supplier<CompletionStage<T>> action) {
    @Nullable String refusal = guard.refusal(caller.get(), right, function);
    return refusal == null
        ? action.get()
        : CompletableFuture.failedStage(new NotAllowedException(refusal));
  }

  private void require(Right right, String function) {
    @Nullable String refusal = guard.refusal(caller.get(), right, function);
    if (refusal != null) {
      throw new NotAllowedException(refusal);
    }
  }

  @Override
  public CompletionStage<Outcome> update(CrdtKey key, Update update, Deadline deadline) {
    @Nullable Refused refused = refused(Right.WRITE, key.object());
    return refused == null
        ? node.update(key, update, deadline)
        : CompletableFuture.completedFuture(refused);
  }

  @Override
  public CompletionStage<Outcome> read(CrdtKey key, Deadline deadline) {
    @Nullable Refused refused = refused(Right.READ, key.object());
    return refused == null ? node.read(key, deadline) : CompletableFuture.completedFuture(refused);
  }

  @Override
  public Optional<Outcome> readNow(CrdtKey key) {
    @Nullable Refused refused = refused(Right.READ, key.object());
    return refused == null ? node.readNow(key) : Optional.of(refused);
  }

  /** A refused write still takes its position in the session's order. */
  @Override
  public CompletionStage<List<StepResult>> perform(CrdtKey key, Steps steps) {
    @Nullable Refused refused = refused(steps.areLooks() ? Right.READ : Right.WRITE, key.object());
    if (refused == null) {
      return node.perform(key, steps);
    }
    boolean mayRead = refused(Right.READ, key.object()) == null;
    List<Step> possible = steps.steps().stream()
        .map(step -> mayRead && step.isRead() ? step : new Step.Impossible(refused))
        .toList();
    return node.perform(
        key, new Steps(steps.session(), steps.first(), steps.confirmed(), possible));
  }

  @Override
  public CompletionStage<List<StepResult>> perform(
      CrdtKey key, List<Step> steps, @Nullable SessionRequest request) {
    @Nullable
    Refused refused = refused(Step.areLooks(steps) ? Right.READ : Right.WRITE, key.object());
    if (refused != null && request != null) {
      // The write may have been applied before a restart, under a token that allowed it.
      return node.perform(
          key, Collections.nCopies(steps.size(), new Step.Impossible(refused)), request);
    }
    return refused == null
        ? node.perform(key, steps, request)
        : CompletableFuture.completedFuture(
            Collections.nCopies(steps.size(), StepResult.of(refused)));
  }

  @Override
  public CompletionStage<BatchOutcome> batch(ObjectKey object, List<BatchStep> steps) {
    for (int i = 0; i < steps.size(); i++) {
      BatchStep step = steps.get(i);
      @Nullable
      Refused refused =
          refused(step.step().isRead() ? Right.READ : Right.WRITE, step.key().object());
      if (refused != null) {
        return CompletableFuture.completedFuture(new BatchOutcome.Refused(i, refused));
      }
    }
    return node.batch(object, steps);
  }

  @Override
  public <T> CompletionStage<T> transact(
      ObjectKey object, Collection<String> names, Function<Transaction, T> body) {
    return allowed(Right.WRITE, object.function(), () -> node.transact(object, names, body));
  }

  @Override
  public CompletionStage<Optional<Crdt<?>>> lookup(ObjectKey object, String name) {
    return allowed(Right.READ, object.function(), () -> node.lookup(object, name));
  }

  @Override
  public CompletionStage<Optional<CrdtKey>> find(ObjectKey object, String name) {
    return allowed(Right.READ, object.function(), () -> node.find(object, name));
  }

  @Override
  public CompletionStage<NamePage> names(
      ObjectKey object, String prefix, String cursor, int limit) {
    return allowed(Right.READ, object.function(), () -> node.names(object, prefix, cursor, limit));
  }

  @Override
  public void confirmed(CrdtKey key, SessionId session, long number) {
    node.confirmed(key, session, number);
  }

  @Override
  public void confirmed(ObjectKey object, String name, SessionRequest request) {
    node.confirmed(object, name, request);
  }

  @Override
  public void retainSessions(Predicate<SessionId> known) {
    node.retainSessions(known);
  }

  @Override
  public void sessionOver(String function, SessionId session) {
    node.sessionOver(function, session);
  }

  @Override
  public CompletionStage<Boolean> delete(ObjectKey object, String name, Deadline deadline) {
    return allowed(Right.WRITE, object.function(), () -> node.delete(object, name, deadline));
  }

  @Override
  public CompletionStage<Integer> delete(
      ObjectKey object, String name, @Nullable SessionRequest request) {
    return allowed(Right.WRITE, object.function(), () -> node.delete(object, name, request));
  }

  @Override
  public CompletionStage<Integer> deleteObject(ObjectKey object, Deadline deadline) {
    return allowed(Right.WRITE, object.function(), () -> node.deleteObject(object, deadline));
  }

  @Override
  public CompletionStage<Integer> expireObject(
      ObjectKey object, Update.Expire end, Deadline deadline) {
    return allowed(Right.WRITE, object.function(), () -> node.expireObject(object, end, deadline));
  }

  @Override
  public CompletionStage<List<CrdtKey>> list(ObjectKey object) {
    return allowed(Right.READ, object.function(), () -> node.list(object));
  }

  @Override
  public SortedMap<String, Integer> objects(String function) {
    require(Right.READ, function);
    return node.objects(function);
  }

  @Override
  public List<Map.Entry<String, Integer>> objects(String function, String after, int limit) {
    require(Right.READ, function);
    return node.objects(function, after, limit);
  }

  @Override
  public CompletionStage<List<Map.Entry<String, Integer>>> objectSizes(
      String function, String after, int limit) {
    return allowed(Right.READ, function, () -> node.objectSizes(function, after, limit));
  }

  @Override
  public CompletionStage<ObjectPage> objectIds(
      String function, String prefix, String cursor, int limit) {
    return allowed(Right.READ, function, () -> node.objectIds(function, prefix, cursor, limit));
  }

  @Override
  public CompletionStage<QueryResult> query(String function, Query query) {
    return allowed(Right.READ, function, () -> node.query(function, query));
  }

  @Override
  public CompletionStage<List<IndexStatus>> indexes(String function, String name) {
    return allowed(Right.READ, function, () -> node.indexes(function, name));
  }

  @Override
  public CompletionStage<List<IndexStatus>> defineIndex(
      String function, String name, List<SortField> fields, boolean exists) {
    return allowed(Right.WRITE, function, () -> node.defineIndex(function, name, fields, exists));
  }

  @Override
  public Watched watch(ObjectKey object, WatchedNames names, Runnable ready) {
    require(Right.READ, object.function());
    return node.watch(object, names, ready);
  }

  @Override
  public CompletionStage<SyncResult> sync(ObjectKey object, Duration timeout) {
    return sync(object, SyncScope.SITE, timeout);
  }

  @Override
  public CompletionStage<SyncResult> sync(ObjectKey object, SyncScope scope, Duration timeout) {
    return allowed(Right.READ, object.function(), () -> node.sync(object, scope, timeout));
  }

  @Override
  public CompletionStage<SyncResult> deliver(CrdtKey key, int nodes, Duration timeout) {
    return deliver(key, SyncScope.SITE, nodes, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliver(
      CrdtKey key, SyncScope scope, int nodes, Duration timeout) {
    return allowed(
        Right.READ, key.object().function(), () -> node.deliver(key, scope, nodes, timeout));
  }

  @Override
  public CompletionStage<SyncResult> deliverAll(
      Collection<CrdtKey> keys, int nodes, Duration timeout) {
    return deliverAll(keys, SyncScope.SITE, nodes, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliverAll(
      Collection<CrdtKey> keys, SyncScope scope, int nodes, Duration timeout) {
    for (CrdtKey key : keys) {
      @Nullable
      String refusal = guard.refusal(caller.get(), Right.READ, key.object().function());
      if (refusal != null) {
        return CompletableFuture.failedStage(new NotAllowedException(refusal));
      }
    }
    return node.deliverAll(keys, scope, nodes, timeout);
  }

  @Override
  public CompletionStage<Void> setReplicationInterval(
      String function, @Nullable Duration interval) {
    return allowed(Right.OPERATE, function, () -> node.setReplicationInterval(function, interval));
  }

  @Override
  public CompletionStage<Void> setReplicationInterval(CrdtKey key, @Nullable Duration interval) {
    return allowed(
        Right.OPERATE, key.object().function(), () -> node.setReplicationInterval(key, interval));
  }

  @Override
  public void renew(String function) {
    require(Right.READ, function);
    node.renew(function);
  }

  @Override
  public CompletionStage<Boolean> register(
      String function, String pod, String nodeName, String nodeIp) {
    return allowed(Right.WRITE, function, () -> node.register(function, pod, nodeName, nodeIp));
  }

  @Override
  public CompletionStage<Boolean> unregister(String function, String pod) {
    return allowed(Right.WRITE, function, () -> node.unregister(function, pod));
  }

  @Override
  public void instanceGone(String function, String pod) {
    require(Right.WRITE, function);
    node.instanceGone(function, pod);
  }

  @Override
  public CompletionStage<SetAsideResponse> setAside(SetAsideRequest request) {
    return allowed(Right.OPERATE, "", () -> node.setAside(request));
  }

  @Override
  public CompletionStage<PrimaryStatus> setPrimary(SetPrimaryRequest request) {
    return allowed(Right.OPERATE, "", () -> node.setPrimary(request));
  }

  @Override
  public CompletionStage<TriggerResponse> trigger(TriggerRequest request) {
    return allowed(Right.OPERATE, "", () -> node.trigger(request));
  }

  @Override
  public CompletionStage<ActorStatus> actors() {
    return allowed(Right.OPERATE, "", node::actors);
  }

  @Override
  public CompletionStage<Void> resetVoters() {
    return allowed(Right.OPERATE, "", node::resetVoters);
  }

  @Override
  public CompletionStage<Boolean> updatePositions(Duration timeout) {
    return allowed(Right.OPERATE, "", () -> node.updatePositions(timeout));
  }

  @Override
  public CompletionStage<VerifyResponse> verify(String function, Duration timeout) {
    return allowed(Right.OPERATE, "", () -> node.verify(function, timeout));
  }

  @Override
  public CompletionStage<StatusResponse> status() {
    return allowed(Right.OPERATE, "", node::status);
  }

  @Override
  public @Nullable Object way(CrdtKey key) {
    return node.way(key);
  }
}
