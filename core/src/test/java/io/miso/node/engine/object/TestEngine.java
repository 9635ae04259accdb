package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.TestNodes;
import io.miso.node.engine.Engine;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.ForwardingDurability;
import io.miso.node.engine.table.Intake;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Transaction;
import io.miso.node.operation.Update;
import io.miso.node.storage.Disk;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One engine with manual time, recorded peers and, optionally, a disk. */
final class TestEngine {
  static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  static final ReplicaId PEER = new ReplicaId(9, 9, 1);

  /** The setting for tests of passivated replicas: a few writes start no actor. */
  static final String RARELY_ACTIVE = "engine.activate-after = 64";

  final RecordedReplication replication = new RecordedReplication(false);
  final TimedObjects time = new TimedObjects(replication);
  final SimulatedObjects objects;
  final Engine engine;
  private final @Nullable Storage storage;
  private final int idleActors;

  /** Starts a node without storage and without peers. */
  TestEngine(String settings) {
    this(settings, null);
  }

  /** Starts a node without peers, from what is on the disk. */
  TestEngine(String settings, @Nullable Storage storage) {
    this(settings, storage, UnaryOperator.identity());
  }

  /** @param stored wraps the checkpoints, to observe or damage them */
  TestEngine(String settings, @Nullable Storage storage, UnaryOperator<StoredReplicas> stored) {
    this(settings, storage, stored, TimedObjects.START_MS);
  }

  TestEngine(
      String settings,
      @Nullable Storage storage,
      UnaryOperator<StoredReplicas> stored,
      long nowMs) {
    this.storage = storage;
    time.nowMs = nowMs;
    replication.isAlone = true;
    objects = time.start(
        settings,
        storage == null
            ? Durability.NONE
            : ForwardingDurability.withStored(
                storage.node().durability(),
                stored.apply(storage.node().durability().stored())));
    engine = objects.way();
    idleActors = objects.runner().cores();
    if (storage != null) {
      objects.load(storage.node().copies().take());
    }
  }

  static TestEngine withDisk(String settings) throws IOException {
    return new TestEngine(settings, storage(new MemoryDisk().mount(), false));
  }

  static Storage storage(Disk disk, boolean strict) throws IOException {
    return new Storage(disk, strict, TestNodes.id(1), 0);
  }

  static CrdtKey counter(String name) {
    return new CrdtKey(OBJECT, name, CrdtType.PNCOUNTER);
  }

  static StepResult count(long value) {
    return new StepResult.Count(value);
  }

  /** Returns the result of a future that must be complete. */
  static <T> T done(CompletableFuture<T> future) {
    assertThat(future).isDone();
    return future.join();
  }

  /** Returns the number of actors of objects and CRDTs. */
  int actors() {
    return objects.runner().cores() - idleActors;
  }

  CompletableFuture<StepResult> change(CrdtKey key, Update update) {
    CompletableFuture<StepResult> reply = new CompletableFuture<>();
    engine.submit(key, new Operation.Change(update, reply));
    return reply;
  }

  CompletableFuture<StepResult> add(CrdtKey key, long amount) {
    return change(key, new Update.CounterAdd(amount));
  }

  /** Applies an update that must succeed without waiting. */
  void apply(CrdtKey key, Update update) {
    assertThat(done(change(key, update))).isNotInstanceOf(StepResult.Refused.class);
  }

  void increment(CrdtKey key) {
    apply(key, new Update.CounterAdd(1));
  }

  CompletableFuture<Long> read(CrdtKey key) {
    CompletableFuture<Outcome> reply = new CompletableFuture<>();
    engine.submit(key, new Operation.Read(Deadline.NONE, reply));
    return reply.thenApply(outcome -> ((PNCounter) ((Outcome.Done) outcome).state()).value());
  }

  long value(CrdtKey key) {
    return done(read(key));
  }

  <T> CompletableFuture<T> transact(List<String> names, Function<Transaction, T> body) {
    CompletableFuture<T> reply = new CompletableFuture<>();
    engine.transact(OBJECT, names, true, null, body, reply);
    return reply;
  }

  void join(CrdtKey key, Crdt<?> state) {
    engine.join(List.of(new Intake.Incoming(key, state)), () -> {});
  }

  /** Joins a peer's counter. */
  void join(CrdtKey key, long value) {
    join(key, PNCounter.empty().add(PEER, value).state());
  }

  /** Makes calls whose messages are all queued before the first one is handled. */
  void together(Runnable calls) {
    objects.runner().tryEnter();
    calls.run();
    objects.runner().exit();
  }

  CrdtHandle replica(CrdtKey key) {
    return requireNonNull(objects.table().here(key));
  }

  void commit() throws IOException {
    requireNonNull(storage).commit();
  }

  /** Lets time pass until the CRDT is evicted. */
  void evict(CrdtKey key) throws IOException {
    for (int seconds = 0; seconds < 90; seconds++) {
      time.passes(1_000);
      commit();
    }
    assertThat(engine.lifeCycle(key)).isEqualTo(LifeCycle.EVICTED);
  }
}
