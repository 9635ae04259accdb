package io.miso.node.recovery.aside;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.Engine;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.tombstone.Deletions;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Merges values that were set aside into the node's data. Thread-safe. The computations run on the engine's worker.
 *
 * @param importer joins and replicates a state, and then runs the action
 * @param deletions joins the tombstones of a key from the other nodes, and reports the deletions that they cannot send
 */
public record Restorer(
    Engine engine,
    Durability durability,
    NodeClock clock,
    BiConsumer<Incoming, Runnable> importer,
    BiConsumer<CrdtKey, Consumer<Deletions>> deletions) {

  /** How a restoration has ended, unless it was refused. */
  enum Outcome {
    RESTORED,
    /** The value was merged, but a node that has not answered may remember an earlier deletion. */
    UNCONFIRMED,
    EXPIRED
  }

  /** Creates a restorer that asks no peer for deletions. */
  public Restorer(
      Engine engine,
      Durability durability,
      NodeClock clock,
      BiConsumer<Incoming, Runnable> importer) {
    this(engine, durability, clock, importer, (key, end) -> end.accept(Deletions.NONE));
  }

  /** Restores a value, or fails with a {@link NotRestoredException}. */
  CompletionStage<Outcome> restore(ExportLine line) {
    CrdtKey key = line.key();
    Crdt<?> value = line.state();
    long nowMs = clock.millis();
    if (line.hasExpired(nowMs)) {
      return CompletableFuture.completedStage(Outcome.EXPIRED);
    }
    // The first read waits for peer discovery.
    return read(key)
        .thenCompose(before -> fetchDeletions(key))
        .thenCompose(fetched ->
            read(key).thenCompose(current -> merge(key, value, current, fetched, nowMs)));
  }

  private CompletionStage<Outcome> merge(
      CrdtKey key, Crdt<?> value, Crdt<?> current, Deletions fetched, long nowMs) {
    Deletions unjoined =
        current.isEmpty() ? engine.droppedTombstones().deletions(key).and(fetched) : fetched;
    return engine
        .scan(() -> plan(key, value, current, unjoined, nowMs))
        .thenCompose(plan -> join(key, plan.delta()).thenCompose(plan.finish()))
        .thenApply(isVisible -> {
          if (!isVisible) {
            throw NotRestoredException.superseded();
          }
          return unjoined.isComplete() ? Outcome.RESTORED : Outcome.UNCONFIRMED;
        });
  }

  /** Returns true once all restored values are on disk, or false if the disk cannot be written. */
  CompletionStage<Boolean> save() {
    CompletableFuture<Boolean> saved = new CompletableFuture<>();
    durability.whenSafe(saved::complete);
    return saved;
  }

  /** @param finish takes the state after the join, and returns true if the whole value is visible */
  private record Plan(Crdt<?> delta, Function<Crdt<?>, CompletionStage<Boolean>> finish) {}

  private Plan plan(CrdtKey key, Crdt<?> value, Crdt<?> current, Deletions unjoined, long nowMs) {
    if (value instanceof BoundedCounter counter) {
      RightsRestoration rights =
          RightsRestoration.of(counter, (BoundedCounter) current, unjoined.epochs(), nowMs);
      return new Plan(rights.delta(), joined -> takeRights(key, rights, (BoundedCounter) joined));
    }
    Restoration restoration = Restoration.of(value, current, unjoined.replicas(), nowMs);
    return new Plan(
        restoration.delta(), joined -> engine.scan(() -> restoration.isVisibleIn(joined, nowMs)));
  }

  private CompletionStage<Boolean> takeRights(
      CrdtKey key, RightsRestoration rights, BoundedCounter current) {
    CompletableFuture<Optional<ReplicaId>> claimed = new CompletableFuture<>();
    engine.claimId(key, id -> claimed.complete(Optional.ofNullable(id)));
    return claimed
        .thenApply(id -> id.orElseThrow(() ->
            new NotRestoredException("this node cannot take the counter's rights now. Try again")))
        .thenCompose(id -> join(key, rights.giftTo(id, current)))
        .thenApply(joined -> rights.isVisibleIn((BoundedCounter) joined));
  }

  /** The engine never refuses a join, so this method applies the rules for local writes. */
  private void requireWritable(CrdtKey key) {
    engine.writeRefusal(key).ifPresent(refused -> {
      throw new NotRestoredException(refused.message());
    });
    if (engine.isFull(key.object().function())) {
      throw new NotRestoredException(
          "quota, disk or heap limit exceeded on this node. Delete data or give the function more room");
    }
  }

  /** Returns the state after the join. */
  private CompletionStage<Crdt<?>> join(CrdtKey key, Crdt<?> delta) {
    requireWritable(key);
    CompletableFuture<Void> joined = new CompletableFuture<>();
    importer.accept(new Incoming(key, delta), () -> joined.complete(null));
    return joined.thenCompose(done -> read(key));
  }

  /** A node that remembers the deletion of an earlier restoration would ignore the value, or delete it again. */
  private CompletionStage<Deletions> fetchDeletions(CrdtKey key) {
    requireWritable(key);
    CompletableFuture<Deletions> fetched = new CompletableFuture<>();
    deletions.accept(key, fetched::complete);
    return fetched;
  }

  /** Returns the state of a key after its initial fetch, including tombstones. */
  private CompletionStage<Crdt<?>> read(CrdtKey key) {
    CompletableFuture<Crdt<?>> state = new CompletableFuture<>();
    engine.transact(
        key.object(),
        List.of(key.name()),
        false,
        null,
        transaction -> read(key, transaction),
        state);
    return state;
  }

  private Crdt<?> read(CrdtKey key, Transaction transaction) {
    CrdtType owner = transaction.lookup(key.name()).map(Crdt::type).orElse(key.type());
    if (owner != key.type()) {
      throw new NotRestoredException("the name now has the type " + owner.label()
          + ". Delete the present value, and restore again");
    }
    CrdtHandle replica = engine.table().here(key);
    return replica == null ? key.type().empty() : replica.published().state();
  }
}
