package io.miso.node.simulation.core;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Three simulated nodes that a test drives step by step, under the checks of a {@link CoreRun}. The steps wait for conditions, so that a script does not depend on
 * the protocol's timing. A failed check throws a {@link Violation}, and a step that cannot finish throws an {@link IllegalStateException}.
 */
final class Scenario {
  private static final long PATIENCE_MS = 60_000;
  private static final long STEP_MS = 5;
  private static final long CALL_INTERVAL_MS = 500;

  final World world;
  final Place a;
  final Place b;
  final Place c;

  private final Workload workload;
  private final Set<CrdtKey> written = new LinkedHashSet<>();
  private final List<Direction> blocked = new ArrayList<>();
  private boolean keepsCalling = true;

  /** The seed chooses the node ids, the latencies of the disks, and when CRDTs are activated. Only a replay is traced. */
  Scenario(long seed, NodeSettings settings, CoreVariant variant) {
    world = new World(3, settings, variant, new Random(seed), Long.getLong("miso.seed") != null);
    workload = new Workload(world);
    a = world.places().get(0);
    b = world.places().get(1);
    c = world.places().get(2);
  }

  /** Starts all nodes, with the functions on the given ones. */
  void start(Place... runners) {
    for (Place runner : runners) {
      runner.functions().addAll(Workload.FUNCTIONS);
    }
    world.places().forEach(Place::start);
    renewLeases();
    settle();
  }

  private void renewLeases() {
    if (keepsCalling) {
      workload.keepCalling();
      world.time().after(CALL_INTERVAL_MS, this::renewLeases);
    }
  }

  void stopCalling() {
    keepsCalling = false;
  }

  NodeLife node(Place place) {
    return requireNonNull(place.life(), "the node is down");
  }

  void register(Place place) {
    place.functions().addAll(Workload.FUNCTIONS);
    Workload.FUNCTIONS.forEach(node(place)::register);
  }

  void unregister(Place place) {
    place.functions().clear();
    Workload.FUNCTIONS.forEach(node(place)::unregister);
  }

  /** Submits an update without waiting for it. */
  CompletableFuture<Outcome> submit(Place place, CrdtKey key, Update update) {
    NodeLife node = node(place);
    CompletableFuture<Outcome> result = new CompletableFuture<>();
    written.add(key);
    node.enter(() -> node.update(key, update, outcome -> {
      workload.acknowledged(node, key, update, outcome);
      result.complete(outcome);
    }));
    return result;
  }

  /** Returns true if the node has acknowledged the update, and false if it has refused it. */
  boolean tryWrite(Place place, CrdtKey key, Update update) {
    CompletableFuture<Outcome> result = submit(place, key, update);
    await(place + " responds to " + update, result::isDone);
    return result.join() instanceof Outcome.Done;
  }

  void write(Place place, CrdtKey key, Update update) {
    if (!tryWrite(place, key, update)) {
      throw new IllegalStateException(place + " has refused " + update);
    }
  }

  void add(Place place, CrdtKey counter, long amount) {
    if (counter.type() == CrdtType.BOUNDED_COUNTER) {
      world.ledger().delivered(counter, amount);
    }
    write(place, counter, new Update.CounterAdd(amount));
  }

  /** Reads under a {@link RestoreCheck}. */
  void read(Place place, CrdtKey key) {
    NodeLife node = node(place);
    RestoreCheck check = RestoreCheck.begin(world, node, key);
    CompletableFuture<Outcome> result = new CompletableFuture<>();
    node.enter(() -> node.read(key, result::complete));
    await(place + " responds to a read", result::isDone);
    check.answered(result.join());
  }

  /** Starts a sync of the CRDT's object under a {@link SyncCheck}. */
  void sync(Place place, CrdtKey key) {
    SyncCheck.begin(world, node(place), key.object());
  }

  /** Holds back the frames in one direction until {@link #heal}. */
  void block(Place from, Place to) {
    Direction direction = world.direction(from, to);
    direction.cut();
    blocked.add(direction);
  }

  /** Separates two nodes until {@link #heal}. Both notice at once, and the frames in flight are lost. */
  void partition(Place one, Place other) {
    block(one, other);
    block(other, one);
    for (Wire wire : world.openWires()) {
      if (wire.joins(node(one), node(other))) {
        wire.breakSilently();
        wire.dialling().closed(new IOException("partitioned"));
        wire.accepting().closed(new IOException("partitioned"));
      }
    }
  }

  void isolate(Place place) {
    world.places().stream()
        .filter(other -> other != place)
        .forEach(other -> partition(place, other));
  }

  void heal() {
    blocked.forEach(Direction::uncut);
    blocked.clear();
  }

  void setHeapFull(Place place, boolean isFull) {
    place.heap().see(place.heap().seen().use(), isFull);
  }

  void restart(Place place, boolean keepsDisk) {
    place.crash(keepsDisk, 0);
    await(place + " is up", place::isUp);
  }

  void pass(long ms) {
    world.time().runUntil(world.time().nowMs() + ms);
  }

  void await(String what, BooleanSupplier condition) {
    if (!passUntil(condition, STEP_MS)) {
      throw new IllegalStateException("timed out waiting until " + what);
    }
  }

  private boolean passUntil(BooleanSupplier condition, long stepMs) {
    long endMs = world.time().nowMs() + PATIENCE_MS;
    while (!condition.getAsBoolean() && world.time().nowMs() < endMs) {
      pass(stepMs);
    }
    return condition.getAsBoolean();
  }

  /** Runs the action, and waits until some node has sent a batch. */
  void awaitBatchAfter(Runnable action) {
    long before = world.report().batches;
    action.run();
    await("a batch is sent", () -> world.report().batches > before);
  }

  void awaitDropped(Place place, CrdtKey key) {
    await(place + " drops " + key, () -> node(place).table().get(key) == null);
  }

  void awaitEvicted(Place place, CrdtKey key) {
    await(
        place + " evicts " + key,
        () -> node(place).table().here(key.object(), key.name()).isEmpty());
  }

  void awaitConnected() {
    await(
        "all nodes are connected",
        () -> isConnected(a, b) && isConnected(a, c) && isConnected(b, c));
  }

  private boolean isConnected(Place one, Place other) {
    return one.isUp()
        && other.isUp()
        && world.healthy(node(one), other.identity().id()) != null
        && world.healthy(node(other), one.identity().id()) != null;
  }

  /** Heals the network, and checks that the nodes converge on the acknowledged updates. */
  void settle() {
    heal();
    awaitConnected();
    // The functions that a node holds may wait for a heartbeat.
    pass(2 * world.settings().peers().heartbeatInterval().toMillis());
    Quiet quiet = quiet();
    passUntil(() -> quiet.missing().isEmpty(), CALL_INTERVAL_MS);
    quiet.check();
  }

  Quiet quiet() {
    return new Quiet(world, List.copyOf(written));
  }
}
