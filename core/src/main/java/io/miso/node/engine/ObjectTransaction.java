package io.miso.node.engine;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Changes;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Transaction;
import io.miso.node.operation.UnsavedException;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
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
final class ObjectTransaction implements Transaction {

  /** The uncommitted changes of one replica. */
  private final class Part implements Changes.Admission {
    private final Replica replica;
    private final Changes changes;
    private final boolean wasVisible;

    /** Including refused updates, which may succeed with more rights. */
    private final List<Update> attempted = new ArrayList<>(1);

    private Part(Replica replica) {
      this.replica = replica;
      this.changes = replica.updater().begin(this);
      this.wasVisible = changes.visible().isLive();
    }

    @Override
    public @Nullable Refused refuseType() {
      return replica.namesakes().isEmpty()
          ? null
          : lookup(replica.key().name())
              .map(owner -> replica.refuseUnlessOwner(owner.type()))
              .orElse(null);
    }

    @Override
    public @Nullable Refused refuseCreation(Update update) {
      // A CRDT that the object still counts keeps its place, unless this transaction reused it.
      boolean keepsPlace = replica.hasContent() && (created < 0 || !wasVisible);
      return keepsPlace ? null : object.refuseCreation(replica.key(), update, created);
    }
  }

  private final ObjectCore object;
  private final Set<String> names;
  private final Map<CrdtHandle, Part> parts = new LinkedHashMap<>();
  private final Set<Replica> used = new LinkedHashSet<>();
  private final List<Part> discarded = new ArrayList<>(0);
  private Runnable atCommit = () -> {};
  private int created;
  private boolean open = true;

  private ObjectTransaction(ObjectCore object, Set<String> names) {
    this.object = object;
    this.names = names;
  }

  /** Returns a request that runs a body as soon as the names are in memory and fetched. */
  static <T> Request request(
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
        respond(commit(), result, reply);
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
    for (Replica replica : used) {
      object.countUse(replica, 1);
      object.settle(replica);
    }
  }

  @Override
  public Optional<Crdt<?>> lookup(String name) {
    requireUsable(name);
    for (CrdtHandle each : object.replicas.ofName(name)) {
      Part part = parts.get(each);
      Crdt<?> visible = part == null
          ? each.published().at(object.shard().clock.millis())
          : part.changes.visible();
      if (visible.isLive()) {
        return Optional.of(visible);
      }
    }
    return Optional.empty();
  }

  @Override
  public StepResult perform(String name, CrdtType type, Step step) {
    Part part = part(name, type);
    if (step instanceof Step.Change change) {
      part.attempted.add(change.update());
    }
    boolean wasLive = part.changes.visible().isLive();
    StepResult result = part.changes.perform(step);
    created += (part.changes.visible().isLive() ? 1 : 0) - (wasLive ? 1 : 0);
    return result;
  }

  @Override
  public void discard() {
    requireOpen();
    discarded.addAll(parts.values());
    parts.clear();
    created = 0;
  }

  /** Returns the results that were recorded for a request; null if it has not been applied. */
  @Nullable
  List<StepResult> recorded(CrdtKey key, SessionRequest request) {
    Replica replica = object.find(key);
    SessionRecords records = replica == null ? null : replica.sessions();
    return records == null ? null : records.answerTo(request);
  }

  /** Records a request's results with a CRDT, in the same commit as the changes. The body must not discard them afterwards. */
  void record(CrdtKey key, SessionRequest request, List<StepResult> results) {
    Part part = part(key.name(), key.type());
    part.changes.mark();
    atCommit = () -> part.replica.updater().record(request, results, part.changes);
  }

  private Part part(String name, CrdtType type) {
    requireUsable(name);
    CrdtKey key = new CrdtKey(object.key(), name, type);
    CrdtHandle other = object.replicas.any(name);
    Replica replica = object.obtain(key, other == null || other.isFetched());
    used.add(replica);
    return parts.computeIfAbsent(replica, same -> new Part(replica));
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
    discarded.addAll(parts.values());
    for (Part part : discarded) {
      CrdtCore counter = CrdtCore.withRights(part.replica);
      if (counter != null) {
        counter.awaitRights(part.attempted).ifPresent(waits::add);
      }
    }
    return waits;
  }

  /** Publishes the changes so that one commit to disk has all of them. Returns true if there were any. */
  private boolean commit() {
    List<Part> changed =
        parts.values().stream().filter(part -> part.changes.delta() != null).toList();
    if (changed.isEmpty()) {
      return false;
    }
    object.scope().durability().atOnce(() -> {
      atCommit.run();
      // Deletions first, so that a name that changes its type never has two.
      changed.stream()
          .sorted(Comparator.comparing(part -> part.changes.visible().isLive()))
          .forEach(part -> part.replica.updater().commit(part.changes));
    });
    if (changed.size() > 1) {
      object.changedTogether(changed.stream().map(part -> part.replica).toList());
    }
    return true;
  }

  private <T> void respond(boolean changed, T result, CompletableFuture<T> reply) {
    Durability durability = object.scope().durability();
    if (!durability.isStrict()) {
      reply.complete(result);
      return;
    }
    durability.whenSafeToAnswer(isSafe -> {
      if (isSafe || !changed) {
        reply.complete(result);
      } else {
        reply.completeExceptionally(new UnsavedException(Operation.UNSAVED.message()));
      }
    });
  }
}
