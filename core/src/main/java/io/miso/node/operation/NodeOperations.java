package io.miso.node.operation;

import io.miso.crdt.Crdt;
import io.miso.grpc.node.v1.StatusResponse;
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
 * What a node does for its local functions. Thread-safe; nothing blocks. Stages complete exceptionally only by a bug or where the
 * node has left. Any call for a function registers or renews it on this node.
 */
public interface NodeOperations {

  /** Returns the same operations with another mode than the node's {@code miso.restore.mode}. */
  default NodeOperations withRestoreMode(RestoreMode mode) {
    return this;
  }

  /** Applies a local update; acknowledged in memory, replicated within the interval. */
  default CompletionStage<Outcome> update(CrdtKey key, Update update) {
    return update(key, update, Deadline.NONE);
  }

  /** As {@link #update(CrdtKey, Update)}, unless it is not begun by the deadline. */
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

  /** Adds to a counter, and answers its value. That is quicker than {@link #update}, which needs a state for each of the additions that wait. */
  default CompletionStage<StepResult> add(CrdtKey key, long amount) {
    Update update = new Update.CounterAdd(amount);
    return update(key, update)
        .thenApply(outcome -> StepResult.of(update, key.type().empty(), outcome));
  }

  /** Reads the latest state that was acknowledged here; sees every write acknowledged to the caller before. */
  default CompletionStage<Outcome> read(CrdtKey key) {
    return read(key, Deadline.NONE);
  }

  /** As {@link #read(CrdtKey)}, unless it is not begun by the deadline. */
  CompletionStage<Outcome> read(CrdtKey key, Deadline deadline);

  /** As {@link #read(CrdtKey, Deadline)} where the answer is at hand; empty where somebody has to be asked for it. */
  Optional<Outcome> readNow(CrdtKey key);

  /**
   * Performs operations of a session, none twice.
   *
   * @return a result for each, once all are applied and seen by reads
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
   * Performs steps on CRDTs of one object: all, or none where one is refused. Another batch on the object sees all of it or nothing, single
   * reads may see part. To nodes that run the function it goes in one frame, and a batch there sees all of it or nothing as well; where that
   * frame is lost, or has no room for it, they may see part for a while.
   *
   * @param steps one at least; those on one CRDT are performed in order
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

  /** Returns a value that stays the same while the CRDT has its own actor; null while it has none. The order of operations does not depend on it. */
  @Nullable
  Object way(CrdtKey key);

  /** A session has the results of one CRDT up to a number. */
  void confirmed(CrdtKey key, SessionId session, long number);

  /**
   * A session has the response to a request.
   *
   * @param name of the CRDT with which it is recorded; empty stands for all of the object
   */
  void confirmed(ObjectKey object, String name, SessionRequest request);

  /** A session is over: what is recorded of what it did goes. */
  void sessionOver(String function, SessionId session);

  /** All sessions but these are over. */
  void retainSessions(Predicate<SessionId> known);

  /** Deletes what this node has seen under a name, of whatever type; true where any of it carried content. */
  default CompletionStage<Boolean> delete(ObjectKey object, String name) {
    return delete(object, name, Deadline.NONE);
  }

  /** As {@link #delete(ObjectKey, String)}; fails with {@link DeadlinePassedException} where it is not begun by the deadline. */
  CompletionStage<Boolean> delete(ObjectKey object, String name, Deadline deadline);

  /** Deletes every CRDT of an object; answers how many carried content. */
  default CompletionStage<Integer> deleteObject(ObjectKey object) {
    return deleteObject(object, Deadline.NONE);
  }

  /** As {@link #deleteObject(ObjectKey)}; fails with {@link DeadlinePassedException} where it is not begun by the deadline. */
  CompletionStage<Integer> deleteObject(ObjectKey object, Deadline deadline);

  /**
   * Deletes for a session; answers how many carried content.
   *
   * @param name under which all is deleted, of whatever type; empty stands for all of the object
   * @param request recorded, so that nothing is deleted twice; null where nobody asks again
   */
  CompletionStage<Integer> delete(ObjectKey object, String name, @Nullable SessionRequest request);

  /**
   * Sets when every CRDT of an object expires, but BoundedCounters; answers how many carried content. Fails with {@link DeadlinePassedException} where it is not begun by
   * the deadline.
   */
  CompletionStage<Integer> expireObject(ObjectKey object, Update.Expire end, Deadline deadline);

  /** The CRDTs of an object that carry content, sorted by name. */
  CompletionStage<List<CrdtKey>> list(ObjectKey object);

  /** The ids of a function's objects that have content on this node, each with the number of its CRDTs; asks no other node. */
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

  /**
   * Watches CRDTs of an object: what there is once peers were asked about it, and then all that changes or comes into being.
   *
   * @param ready called from any thread where there is something to take, or the watch is over: once, until {@link Watched#take} found
   *     nothing. It only sends a message
   */
  Watched watch(ObjectKey object, WatchedNames names, Runnable ready);

  /** Waits until every node that runs the function has what this one held of the object when called; skips the interval. */
  CompletionStage<SyncResult> sync(ObjectKey object, Duration timeout);

  /**
   * Waits until others have what this node holds of one CRDT now; skips the interval. Who has not answered when enough of the others
   * have it is in no list of the result. Cancelling the stage's future ends the wait.
   *
   * @param nodes so many others are enough; 0 waits for all that run the function
   */
  CompletionStage<SyncResult> deliver(CrdtKey key, int nodes, Duration timeout);

  /**
   * Sets how long changes wait before they are sent to peers: of all CRDTs of a function that have no interval of their own. What waits
   * already goes at once. Fails with a limit's exception where too many functions have one.
   *
   * @param interval 0 to one hour; null for that of the node
   */
  CompletionStage<Void> setReplicationInterval(String function, @Nullable Duration interval);

  /**
   * As {@link #setReplicationInterval(String, Duration)}, of one CRDT.
   *
   * @param interval 0 to one hour; null for that of the function
   */
  CompletionStage<Void> setReplicationInterval(CrdtKey key, @Nullable Duration interval);

  /** Renews the lease of a function, as any call for it does. */
  void renew(String function);

  /** Registers an instance; true where it was new. */
  CompletionStage<Boolean> register(String function, String pod, String nodeName, String nodeIp);

  /**
   * Unregisters an instance; true where it was known. Where it was the last one, what is pending of the function goes out first, to peers
   * that can be reached, for a bounded time.
   */
  CompletionStage<Boolean> unregister(String function, String pod);

  /** An instance is gone, as one of many short ones: its function counts as running here until the lease of its last call ends. */
  void instanceGone(String function, String pod);

  /** What this node is, whom it knows, what it holds and what it sent. */
  CompletionStage<StatusResponse> status();
}
