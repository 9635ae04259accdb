package io.miso.node.operation;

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
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The operations that a node offers to its local functions. Implementations are thread-safe and
 * never block. Unless a method says otherwise, a stage fails only because of a bug or because the
 * node has left. Any call for a function registers it on this node or renews its lease.
 *
 * <p>The writes of a function with a primary run on that node, and with failover also its reads (docs/primary.md). Such a write can fail with an
 * {@link UnconfirmedException}. Only {@link #transact} is never relayed.
 */
public interface NodeOperations {

  /** Returns the same operations with another mode than the node's {@code miso.restore.mode}. */
  default NodeOperations withRestoreMode(RestoreMode mode) {
    return this;
  }

  /**
   * Returns the same operations for one client. On their way to a primary, its calls keep their order, and do not wait for those of other clients.
   *
   * @param client any object that equals only the same client's
   */
  default NodeOperations forClient(Object client) {
    return this;
  }

  /** Applies a local update. It is acknowledged from memory and replicated within the interval. */
  default CompletionStage<Outcome> update(CrdtKey key, Update update) {
    return update(key, update, Deadline.NONE);
  }

  /** Like {@link #update(CrdtKey, Update)}, but refused if it has not started by the deadline. */
  CompletionStage<Outcome> update(CrdtKey key, Update update, Deadline deadline);

  /**
   * Applies a local update, and returns its result instead of the new state. That is faster than {@link #update} for additions and assignments,
   * because the node builds a state only when it is read.
   */
  default CompletionStage<StepResult> change(CrdtKey key, Update update) {
    return batch(key.object(), List.of(new BatchStep(key, new Step.Change(update))))
        .thenApply(outcome -> outcome instanceof BatchOutcome.Applied applied
            ? applied.results().get(0)
            : StepResult.of(((BatchOutcome.Refused) outcome).refused()));
  }

  /**
   * Adds to a counter and returns its value. That is faster than {@link #update}, which builds a
   * state for each pending addition.
   */
  default CompletionStage<StepResult> add(CrdtKey key, long amount) {
    Update update = new Update.CounterAdd(amount);
    return update(key, update)
        .thenApply(outcome -> StepResult.of(update, key.type().empty(), outcome));
  }

  /**
   * Reads the latest state acknowledged on this node, including all the caller's acknowledged
   * writes.
   */
  default CompletionStage<Outcome> read(CrdtKey key) {
    return read(key, Deadline.NONE);
  }

  /** Like {@link #read(CrdtKey)}, but refused if it has not started by the deadline. */
  CompletionStage<Outcome> read(CrdtKey key, Deadline deadline);

  /** Like {@link #read(CrdtKey, Deadline)}, but returns empty if the read would have to wait. */
  Optional<Outcome> readNow(CrdtKey key);

  /** Answers a question about the result of {@link #readNow}, which may be cheaper than decoding that state. Returns null if the read would have to wait. */
  default @Nullable OperationResult answerNow(CrdtKey key, Question question) {
    return readNow(key)
        .map(outcome -> outcome instanceof Outcome.Done done
            ? OperationResult.of(key.type(), done.state(), question)
            : StepResult.of((Outcome.Refused) outcome))
        .orElse(null);
  }

  /**
   * Performs a session's operations, each at most once.
   *
   * @return one result per step, once all are applied and visible to reads
   */
  CompletionStage<List<StepResult>> perform(CrdtKey key, Steps steps);

  /**
   * Performs steps on one CRDT in order. Each has its own result, and a refusal does not undo the others.
   *
   * @param request if not null, the results are stored with the CRDT, and a repetition returns them instead of applying the steps again
   */
  default CompletionStage<List<StepResult>> perform(
      CrdtKey key, List<Step> steps, @Nullable SessionRequest request) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no sessions with a sequence"));
  }

  /**
   * Performs steps on CRDTs of one object atomically. If one is refused, none is applied. Another
   * batch on the object sees all changes or none, but single reads may see some. The changes go to
   * each peer that runs the function in one frame, so a batch there also sees all or none. If that
   * frame is lost or the changes do not fit into it, peers may temporarily see only some.
   *
   * @param steps at least one; the steps on one CRDT are performed in order
   */
  CompletionStage<BatchOutcome> batch(ObjectKey object, List<BatchStep> steps);

  /**
   * Runs a transaction on CRDTs of one object. The body can read, decide and change several CRDTs; its changes are committed together when it
   * returns, and discarded if it throws. No other operation on this node runs between its steps, but other nodes still write concurrently.
   * Durability and replication are those of a {@link #batch}.
   *
   * <p>The body runs on an event loop, so it must be quick and must not block. It must have no other side effects, because it runs again if a
   * BoundedCounter first has to fetch rights.
   *
   * @param names all names that the body may use
   * @return the result of the body, or its exception
   */
  default <T> CompletionStage<T> transact(
      ObjectKey object, Collection<String> names, Function<Transaction, T> body) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no transactions"));
  }

  /** Returns the visible state under a name, whatever its type; empty if the name has no content. */
  default CompletionStage<Optional<Crdt<?>>> lookup(ObjectKey object, String name) {
    return transact(object, List.of(name), transaction -> transaction.lookup(name));
  }

  /**
   * Returns one page of an object's CRDTs. A scan returns every CRDT that exists from its first page to its last exactly once. The node keeps no
   * state that a caller has to release.
   *
   * @param prefix only names that start with it; empty for all
   * @param cursor empty for the first page, then {@link NamePage#next}
   * @param limit the page size, from 1 to {@link NamePage#MAX_SIZE}
   */
  default CompletionStage<NamePage> names(
      ObjectKey object, String prefix, String cursor, int limit) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no cursor over names"));
  }

  /** Returns the key under which a name is listed, even if it is damaged. Unlike a listing, it waits only for the initial fetch of that name. */
  default CompletionStage<Optional<CrdtKey>> find(ObjectKey object, String name) {
    return names(object, name, "", 1).thenApply(page -> page.find(name));
  }

  /** Returns a value that stays the same while the CRDT has its own actor; null while it has none. The order of operations does not depend on it. */
  @Nullable
  Object way(CrdtKey key);

  /** Records that a session has received its results for one CRDT up to a number. */
  void confirmed(CrdtKey key, SessionId session, long number);

  /**
   * Records that a session has received the response to a request.
   *
   * @param name the CRDT with which the response is stored; empty for all CRDTs of the object
   */
  void confirmed(ObjectKey object, String name, SessionRequest request);

  /** Discards the stored results of a session that has ended. */
  void sessionOver(String function, SessionId session);

  /** Discards the stored results of all sessions except the known ones. */
  void retainSessions(Predicate<SessionId> known);

  /**
   * Deletes the writes that this node has seen under a name, of any type. Returns true if there was
   * content.
   */
  default CompletionStage<Boolean> delete(ObjectKey object, String name) {
    return delete(object, name, Deadline.NONE);
  }

  /**
   * Like {@link #delete(ObjectKey, String)}, but fails with {@link DeadlinePassedException} if it
   * has not started by the deadline.
   */
  CompletionStage<Boolean> delete(ObjectKey object, String name, Deadline deadline);

  /** Deletes every CRDT of an object. Returns the number that had content. */
  default CompletionStage<Integer> deleteObject(ObjectKey object) {
    return deleteObject(object, Deadline.NONE);
  }

  /**
   * Like {@link #deleteObject(ObjectKey)}, but fails with {@link DeadlinePassedException} if it has
   * not started by the deadline.
   */
  CompletionStage<Integer> deleteObject(ObjectKey object, Deadline deadline);

  /**
   * Deletes on behalf of a session. Returns the number of CRDTs that had content.
   *
   * @param name the name to delete, of any type; empty for all CRDTs of the object
   * @param request stored so that a retry deletes nothing more; null if the request is never
   *     retried
   */
  CompletionStage<Integer> delete(ObjectKey object, String name, @Nullable SessionRequest request);

  /**
   * Sets the expiry time of every CRDT of an object except BoundedCounters, locks and ids of {@code once}. Returns the number that
   * had content. Fails with {@link DeadlinePassedException} if it has not started by the deadline.
   */
  CompletionStage<Integer> expireObject(ObjectKey object, Update.Expire end, Deadline deadline);

  /** Returns the CRDTs of an object that have content, sorted by name. */
  CompletionStage<List<CrdtKey>> list(ObjectKey object);

  /**
   * Returns the ids of a function's objects that have content on this node, each with its number of
   * CRDTs. Asks no peer.
   *
   * @throws UnavailableException if the function has failover; use {@link #objectSizes}
   */
  SortedMap<String, Integer> objects(String function);

  /**
   * Returns one page of {@link #objects(String)}, for functions with more objects than fit into memory.
   *
   * @param after the last id of the previous page, or empty for the first page
   */
  default List<Map.Entry<String, Integer>> objects(String function, String after, int limit) {
    return objects(function).tailMap(after.isEmpty() ? "" : after + '\0').entrySet().stream()
        .limit(limit)
        .toList();
  }

  /** Like {@link #objects(String, String, int)}, but asks the primary if the function has failover. */
  default CompletionStage<List<Map.Entry<String, Integer>>> objectSizes(
      String function, String after, int limit) {
    return CompletableFuture.completedStage(objects(function, after, limit));
  }

  /**
   * Returns one page of the ids of a function's objects that have content on this node. Asks no peer. The parameters are those of {@link #names}.
   */
  default CompletionStage<ObjectPage> objectIds(
      String function, String prefix, String cursor, int limit) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no cursor over objects"));
  }

  /**
   * Returns one page of the documents that match a query, or their number (docs/queries.md). It reflects all writes that this node has acknowledged. Fails with a {@link
   * LimitException} if there are too many documents to sort.
   */
  default CompletionStage<QueryResult> query(String function, Query query) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no queries"));
  }

  /** Returns the indexes on a function's documents of one name. Waits up to a second for those that are not ready. */
  default CompletionStage<List<IndexStatus>> indexes(String function, String name) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no queries"));
  }

  /**
   * Creates or drops an index on all nodes of a function, unless that is done already, and then returns the {@link #indexes}.
   *
   * @param fields see {@link SortField#ofIndex}
   */
  default CompletionStage<List<IndexStatus>> defineIndex(
      String function, String name, List<SortField> fields, boolean exists) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no queries"));
  }

  /**
   * Watches CRDTs of an object. The watch delivers the current states after the initial fetch, and
   * then every CRDT that changes or is created.
   *
   * @param ready called from any thread when an event is available or the watch has ended, and not
   *     again until {@link Watched#take} has returned null; must only send a message
   */
  Watched watch(ObjectKey object, WatchedNames names, Runnable ready);

  /**
   * Waits until every node that runs the function has this node's current state of the object.
   * Sends pending changes without waiting for the replication interval.
   */
  CompletionStage<SyncResult> sync(ObjectKey object, Duration timeout);

  /** Like {@link #sync(ObjectKey, Duration)}, which waits for this site, but for the nodes of the sites in a scope. */
  default CompletionStage<SyncResult> sync(ObjectKey object, SyncScope scope, Duration timeout) {
    return scope == SyncScope.SITE ? sync(object, timeout) : unsupported(scope);
  }

  /**
   * Waits until peers have this node's current state of one CRDT. Sends pending changes without
   * waiting for the replication interval. A peer that has not responded by the time that enough
   * others have is in no list of the result. Cancelling the stage's future ends the wait.
   *
   * @param nodes the number of peers that must acknowledge; 0 means all that run the function
   */
  CompletionStage<SyncResult> deliver(CrdtKey key, int nodes, Duration timeout);

  /** Like {@link #deliver(CrdtKey, int, Duration)}, which waits for this site, but for the nodes of the sites in a scope. */
  default CompletionStage<SyncResult> deliver(
      CrdtKey key, SyncScope scope, int nodes, Duration timeout) {
    return scope == SyncScope.SITE ? deliver(key, nodes, timeout) : unsupported(scope);
  }

  /**
   * Like {@link #deliver}, for the CRDTs that a {@link #batch} has written. A peer acknowledges once it has all of them.
   *
   * @param keys at least one, all of one object
   */
  default CompletionStage<SyncResult> deliverAll(
      Collection<CrdtKey> keys, int nodes, Duration timeout) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no reports for batches"));
  }

  /** Like {@link #deliverAll(Collection, int, Duration)}, which waits for this site, but for the nodes of the sites in a scope. */
  default CompletionStage<SyncResult> deliverAll(
      Collection<CrdtKey> keys, SyncScope scope, int nodes, Duration timeout) {
    return scope == SyncScope.SITE ? deliverAll(keys, nodes, timeout) : unsupported(scope);
  }

  private static CompletionStage<SyncResult> unsupported(SyncScope scope) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation does not support scope " + scope));
  }

  /**
   * Sets the replication interval for a function's CRDTs that have none of their own. Pending
   * changes are sent immediately. Fails with a {@link LimitException} if too many functions have an
   * interval.
   *
   * @param interval from 0 to one hour, or null for the node's interval
   */
  CompletionStage<Void> setReplicationInterval(String function, @Nullable Duration interval);

  /**
   * Like {@link #setReplicationInterval(String, Duration)}, for one CRDT.
   *
   * @param interval from 0 to one hour, or null for the function's interval
   */
  CompletionStage<Void> setReplicationInterval(CrdtKey key, @Nullable Duration interval);

  /** Renews the lease of a function, as any call for it does. */
  void renew(String function);

  /** Registers an instance. Returns true if it is new. */
  CompletionStage<Boolean> register(String function, String pod, String nodeName, String nodeIp);

  /**
   * Unregisters an instance. Returns true if it was registered. For the last instance, the node
   * first spends a bounded time sending the function's pending changes to reachable peers.
   */
  CompletionStage<Boolean> unregister(String function, String pod);

  /**
   * Removes a short-lived instance. Its function counts as running here until the lease of its last
   * call ends.
   */
  void instanceGone(String function, String pod);

  /** Returns this node's identity, peers, data and traffic statistics. */
  CompletionStage<StatusResponse> status();

  /**
   * Compares this node's data with that of each peer, and repairs the differences. Fails with {@link UnavailableException} while another call is running.
   *
   * @param function empty for all functions
   */
  default CompletionStage<VerifyResponse> verify(String function, Duration timeout) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation cannot compare nodes"));
  }

  /**
   * Delivers this node's saved changes to the connected peers that are not behind or full, and grants them the positions that cover those. If an earlier copy of the data directory is
   * ever restored, these positions prove which of its values were deleted since (docs/adr/0015-recovery.md).
   *
   * @return false if one of them has not finished in time; it gets its position with a regular report
   */
  default CompletionStage<Boolean> updatePositions(Duration timeout) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no positions"));
  }

  /**
   * Sets, moves or removes the primary of a function (docs/primary.md). Fails with an {@link UnavailableException} that says why the change is not possible,
   * or that it is unconfirmed.
   */
  default CompletionStage<PrimaryStatus> setPrimary(SetPrimaryRequest request) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no primaries"));
  }

  /** Returns the tree of the node's running actors. */
  default CompletionStage<ActorStatus> actors() {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no actors"));
  }

  /** Starts a new group of voters after a majority is lost for good (docs/voters.md). Fails with an {@link UnavailableException} if the voters have a majority, or if one is missing. */
  default CompletionStage<Void> resetVoters() {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no voters"));
  }

  /**
   * Lists, restores or discards one page of the values that this node has set aside (docs/backup.md). Fails with an {@link UnavailableException} while another call is running, or if the node cannot access the files.
   */
  default CompletionStage<SetAsideResponse> setAside(SetAsideRequest request) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation sets no values aside"));
  }

  /**
   * Changes a trigger, or lists its dead letters (docs/triggers.md). Fails with an {@link IllegalArgumentException} if the request is invalid, and with an {@link IllegalStateException} if the trigger's state does not allow it.
   */
  default CompletionStage<TriggerResponse> trigger(TriggerRequest request) {
    return CompletableFuture.failedStage(
        new UnsupportedOperationException("this implementation has no triggers"));
  }
}
