package io.miso.node.engine.transaction;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.object.CrdtCore;
import io.miso.node.engine.object.FencingTokens;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.engine.object.Replica;
import io.miso.node.engine.object.Request;
import io.miso.node.engine.replica.Changes;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.PoppedBytes;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.transaction.UncommittedChanges.Part;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Transaction;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.UnsavedException;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One run of a transaction's body. The object and its CRDTs share an event loop, so nothing else
 * runs until the changes are committed or discarded.
 */
public final class ObjectTransaction implements Transaction {

  private record Attempts(Replica replica, List<Update> updates) {}

  private final ObjectCore object;
  private final Set<String> names;
  private UncommittedChanges changes;
  private final List<UncommittedChanges> discarded = new ArrayList<>(0);

  /** The updates of each bounded counter, including refused ones, which may succeed with more rights. */
  private final Map<Changes, Attempts> attempts = new LinkedHashMap<>();

  private final PoppedBytes popped = new PoppedBytes();
  private Runnable atCommit = () -> {};
  private boolean open = true;

  /** True if a condition has tested a state that was not on disk yet. */
  private boolean dependsOnUnsaved;

  /** True if an earlier attempt of the request was applied, and may not be on disk yet. */
  private boolean repeatsUnsaved;

  private ObjectTransaction(ObjectCore object, Set<String> names) {
    this.object = object;
    this.names = names;
    this.changes = new UncommittedChanges(object);
  }

  /** Returns a request that runs a body as soon as the names are in memory and fetched. */
  public static <T> Request request(
      Set<String> names,
      boolean writes,
      @Nullable RestoreMode mode,
      Function<ObjectTransaction, T> body,
      CompletableFuture<T> reply) {
    Request run = Request.of(
            reply, object -> new ObjectTransaction(object, names).run(writes, mode, body, reply))
        .in(mode);
    return Request.of(reply, object -> {
      object.backlog().whenAdmitted(names, run, writes);
      object.release();
    });
  }

  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  private <T> void run(
      boolean writes,
      @Nullable RestoreMode mode,
      Function<ObjectTransaction, T> body,
      CompletableFuture<T> reply) {
    try {
      T result = body.apply(this);
      open = false;
      List<CompletableFuture<Void>> rights = missingRights();
      if (rights.isEmpty()) {
        boolean changed = commit();
        whenRightsAreDelivered(() -> respond(changed || repeatsUnsaved, result, reply));
      } else {
        CompletableFuture.allOf(rights.toArray(CompletableFuture[]::new))
            .thenRun(() ->
                object.shard().enqueue(object.key(), request(names, writes, mode, body, reply)));
      }
    } catch (Throwable e) { // includes the checked exceptions of other JVM languages
      if (!open || e instanceof OutOfMemoryError) {
        throw e;
      }
      // The caller's code failed, which must not stop the node.
      open = false;
      reply.completeExceptionally(e);
    }
    discarded.forEach(UncommittedChanges::release);
    changes.release();
  }

  @Override
  public Optional<Crdt<?>> lookup(String name) {
    requireUsable(name);
    return Optional.ofNullable(changes.lookup(name));
  }

  @Override
  public StepResult perform(String name, CrdtType type, Step step) {
    Part part = part(name, type);
    if (type == CrdtType.BOUNDED_COUNTER) {
      Attempts counter = attempts.computeIfAbsent(
          part.changes, same -> new Attempts(part.replica, new ArrayList<>(1)));
      if (step instanceof Step.Change change) {
        counter.updates().add(change.update());
      }
    }
    dependsOnUnsaved |= step instanceof Step.Require && part.replica.isUnsaved();
    boolean wasLive = part.changes.visible().isLive();
    StepResult result = FencingTokens.isRequest(name, type, step)
        ? object.scope().fencingTokens().issue(part.changes)
        : part.changes.perform(step, popped);
    changes.count(wasLive, part.changes);
    return result;
  }

  @Override
  public void discard() {
    requireOpen();
    discarded.add(changes);
    changes = new UncommittedChanges(object);
  }

  /** Like {@link #discard}, and fetches no rights for the discarded updates. */
  public void abandon() {
    discard();
    attempts.clear();
  }

  /** Returns the results that were recorded for a request; null if it has not been applied. */
  @Nullable
  public List<StepResult> recorded(CrdtKey key, SessionRequest request) {
    Replica replica = object.find(key);
    SessionRecords records = replica == null ? null : replica.sessions();
    List<StepResult> results = records == null ? null : records.answerTo(request);
    repeatsUnsaved |= replica != null && results != null && replica.isUnsaved();
    return results;
  }

  /** Records a request's results with a CRDT, in the same commit as the changes. The body must not discard them afterwards. */
  public void record(CrdtKey key, SessionRequest request, List<StepResult> results) {
    Part part = part(key.name(), key.type());
    part.changes.mark();
    atCommit = () -> part.replica.updater().record(request, results, part.changes);
  }

  private Part part(String name, CrdtType type) {
    requireUsable(name);
    return changes.part(name, type);
  }

  private void requireUsable(String name) {
    requireOpen();
    if (!names.contains(name)) {
      throw new IllegalArgumentException("the transaction did not declare the name '" + name + "'");
    }
  }

  private void requireOpen() {
    if (!open) {
      throw new IllegalStateException("the transaction has ended");
    }
  }

  /** Starts to fetch the rights that bounded counters lacked, and returns the waits. */
  private List<CompletableFuture<Void>> missingRights() {
    List<CompletableFuture<Void>> waits = new ArrayList<>(0);
    for (Attempts each : attempts.values()) {
      if (CrdtCore.createForPeers(each.replica(), each.updates())) {
        // The body's changes are based on the state before, so it must run again.
        waits.add(CompletableFuture.completedFuture(null));
      }
      CrdtCore counter = CrdtCore.withRights(each.replica());
      if (counter != null) {
        counter.awaitRights(each.updates()).ifPresent(waits::add);
      }
    }
    return waits;
  }

  /** Sends peers the rights that the transaction gave them, and then runs an action. */
  @SuppressWarnings("FutureReturnValueIgnored") // completing a reply does not fail
  private void whenRightsAreDelivered(Runnable action) {
    if (attempts.isEmpty()) {
      action.run();
      return;
    }
    Runnable next = Countdowns.of(attempts.size(), action);
    for (Attempts each : attempts.values()) {
      CrdtCore counter = each.replica().actor();
      if (counter == null) {
        next.run();
      } else {
        counter.deliverRights(each.updates()).thenRun(next);
      }
    }
  }

  /** Publishes the changes so that one commit to disk has all of them. Returns true if there were any. */
  private boolean commit() {
    if (!changes.hasChanges()) {
      return false;
    }
    object.scope().durability().atOnce(() -> {
      atCommit.run();
      changes.publish();
    });
    return true;
  }

  private <T> void respond(boolean changed, T result, CompletableFuture<T> reply) {
    Durability durability = object.scope().durability();
    if (!durability.isStrict()) {
      reply.complete(result);
      return;
    }
    durability.whenSafeToAnswer(isSafe -> {
      if (isSafe || !(changed || dependsOnUnsaved)) {
        reply.complete(result);
      } else if (!changed) {
        reply.completeExceptionally(
            new UnavailableException(
                "cannot decide the condition: it depends on a change that this node cannot write to its disk. Nothing was applied; try again later"));
      } else {
        reply.completeExceptionally(new UnsavedException(Operation.UNSAVED.message()));
      }
    });
  }
}
