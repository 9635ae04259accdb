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
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.IndexStatus;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ObjectPage;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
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
import io.miso.node.operation.Update;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The node's operations for code in the same process. An operation that runs on the calling thread
 * returns a completed stage. Stages that an event loop completes later are passed to {@link Callbacks}.
 */
final class EmbeddedOperations implements NodeOperations {
  private final LocalOperations node;
  private final Callbacks callbacks;

  EmbeddedOperations(LocalOperations node, Callbacks callbacks) {
    this.node = node;
    this.callbacks = callbacks;
  }

  @Override
  public NodeOperations withRestoreMode(RestoreMode mode) {
    return new EmbeddedOperations(node.withRestoreMode(mode), callbacks);
  }

  @Override
  public NodeOperations forClient(Object client) {
    return new EmbeddedOperations(node.forClient(client), callbacks);
  }

  @Override
  public CompletionStage<Outcome> update(CrdtKey key, Update update, Deadline deadline) {
    Callbacks.Relay<Outcome> reply = callbacks.newRelay();
    node.update(key, update, deadline, reply);
    return reply.release();
  }

  @Override
  public CompletionStage<StepResult> add(CrdtKey key, long amount) {
    return change(key, new Update.CounterAdd(amount));
  }

  @Override
  public CompletionStage<StepResult> change(CrdtKey key, Update update) {
    Callbacks.Relay<StepResult> reply = callbacks.newRelay();
    node.change(key, update, reply);
    return reply.release();
  }

  @Override
  public CompletionStage<Outcome> read(CrdtKey key, Deadline deadline) {
    return callbacks.relay(node.read(key, deadline));
  }

  @Override
  public Optional<Outcome> readNow(CrdtKey key) {
    return node.readNow(key);
  }

  @Override
  public @Nullable OperationResult answerNow(CrdtKey key, Question question) {
    return node.answerNow(key, question);
  }

  @Override
  public CompletionStage<List<StepResult>> perform(CrdtKey key, Steps steps) {
    return callbacks.relay(node.perform(key, steps));
  }

  @Override
  public CompletionStage<List<StepResult>> perform(
      CrdtKey key, List<Step> steps, @Nullable SessionRequest request) {
    return callbacks.relay(node.perform(key, steps, request));
  }

  @Override
  public CompletionStage<BatchOutcome> batch(ObjectKey object, List<BatchStep> steps) {
    return callbacks.relay(node.batch(object, steps));
  }

  @Override
  public <T> CompletionStage<T> transact(
      ObjectKey object, Collection<String> names, Function<Transaction, T> body) {
    return callbacks.relay(node.transact(object, names, body));
  }

  @Override
  public CompletionStage<Optional<Crdt<?>>> lookup(ObjectKey object, String name) {
    return callbacks.relay(node.lookup(object, name));
  }

  @Override
  public CompletionStage<Optional<CrdtKey>> find(ObjectKey object, String name) {
    return callbacks.relay(node.find(object, name));
  }

  @Override
  public CompletionStage<NamePage> names(
      ObjectKey object, String prefix, String cursor, int limit) {
    return callbacks.relay(node.names(object, prefix, cursor, limit));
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
  public void sessionOver(String function, SessionId session) {
    node.sessionOver(function, session);
  }

  @Override
  public void retainSessions(Predicate<SessionId> known) {
    node.retainSessions(known);
  }

  @Override
  public CompletionStage<Boolean> delete(ObjectKey object, String name, Deadline deadline) {
    return callbacks.relay(node.delete(object, name, deadline));
  }

  @Override
  public CompletionStage<Integer> deleteObject(ObjectKey object, Deadline deadline) {
    return callbacks.relay(node.deleteObject(object, deadline));
  }

  @Override
  public CompletionStage<Integer> delete(
      ObjectKey object, String name, @Nullable SessionRequest request) {
    return callbacks.relay(node.delete(object, name, request));
  }

  @Override
  public CompletionStage<Integer> expireObject(
      ObjectKey object, Update.Expire end, Deadline deadline) {
    return callbacks.relay(node.expireObject(object, end, deadline));
  }

  @Override
  public CompletionStage<List<CrdtKey>> list(ObjectKey object) {
    return callbacks.relay(node.list(object));
  }

  @Override
  public SortedMap<String, Integer> objects(String function) {
    return node.objects(function);
  }

  @Override
  public List<Map.Entry<String, Integer>> objects(String function, String after, int limit) {
    return node.objects(function, after, limit);
  }

  @Override
  public CompletionStage<List<Map.Entry<String, Integer>>> objectSizes(
      String function, String after, int limit) {
    return callbacks.relay(node.objectSizes(function, after, limit));
  }

  @Override
  public CompletionStage<ObjectPage> objectIds(
      String function, String prefix, String cursor, int limit) {
    return callbacks.relay(node.objectIds(function, prefix, cursor, limit));
  }

  @Override
  public CompletionStage<QueryResult> query(String function, Query query) {
    return callbacks.relay(node.query(function, query));
  }

  @Override
  public CompletionStage<List<IndexStatus>> indexes(String function, String name) {
    return callbacks.relay(node.indexes(function, name));
  }

  @Override
  public CompletionStage<List<IndexStatus>> defineIndex(
      String function, String name, List<SortField> fields, boolean exists) {
    return callbacks.relay(node.defineIndex(function, name, fields, exists));
  }

  @Override
  public Watched watch(ObjectKey object, WatchedNames names, Runnable ready) {
    return node.watch(object, names, ready);
  }

  @Override
  public CompletionStage<SyncResult> sync(ObjectKey object, Duration timeout) {
    return node.sync(object, timeout);
  }

  @Override
  public CompletionStage<SyncResult> sync(ObjectKey object, SyncScope scope, Duration timeout) {
    return node.sync(object, scope, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliver(CrdtKey key, int nodes, Duration timeout) {
    return node.deliver(key, nodes, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliver(
      CrdtKey key, SyncScope scope, int nodes, Duration timeout) {
    return node.deliver(key, scope, nodes, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliverAll(
      Collection<CrdtKey> keys, int nodes, Duration timeout) {
    return node.deliverAll(keys, nodes, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliverAll(
      Collection<CrdtKey> keys, SyncScope scope, int nodes, Duration timeout) {
    return node.deliverAll(keys, scope, nodes, timeout);
  }

  @Override
  public CompletionStage<Void> setReplicationInterval(
      String function, @Nullable Duration interval) {
    return node.setReplicationInterval(function, interval);
  }

  @Override
  public CompletionStage<Void> setReplicationInterval(CrdtKey key, @Nullable Duration interval) {
    return node.setReplicationInterval(key, interval);
  }

  @Override
  public void renew(String function) {
    node.renew(function);
  }

  @Override
  public CompletionStage<Boolean> register(
      String function, String pod, String nodeName, String nodeIp) {
    return node.register(function, pod, nodeName, nodeIp);
  }

  @Override
  public CompletionStage<Boolean> unregister(String function, String pod) {
    return node.unregister(function, pod);
  }

  @Override
  public void instanceGone(String function, String pod) {
    node.instanceGone(function, pod);
  }

  @Override
  public CompletionStage<SetAsideResponse> setAside(SetAsideRequest request) {
    return node.setAside(request);
  }

  @Override
  public CompletionStage<PrimaryStatus> setPrimary(SetPrimaryRequest request) {
    return node.setPrimary(request);
  }

  @Override
  public CompletionStage<TriggerResponse> trigger(TriggerRequest request) {
    return node.trigger(request);
  }

  @Override
  public CompletionStage<ActorStatus> actors() {
    return callbacks.relay(node.actors());
  }

  @Override
  public CompletionStage<Void> resetVoters() {
    return node.resetVoters();
  }

  @Override
  public CompletionStage<Boolean> updatePositions(Duration timeout) {
    return node.updatePositions(timeout);
  }

  @Override
  public CompletionStage<VerifyResponse> verify(String function, Duration timeout) {
    return node.verify(function, timeout);
  }

  @Override
  public CompletionStage<StatusResponse> status() {
    return node.status();
  }

  @Override
  public @Nullable Object way(CrdtKey key) {
    return node.way(key);
  }
}
