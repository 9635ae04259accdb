package io.miso.node.simulation.fleet;

import io.miso.grpc.node.v1.SecurityStatus;
import io.miso.node.LocalOperations;
import io.miso.node.StatusReport;
import io.miso.node.actor.Lives;
import io.miso.node.actor.NodeAssembly;
import io.miso.node.actor.SimulatedLife;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.identity.NodeClock;
import io.miso.node.membership.SeedFinder;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.runtime.SimulatedRunner;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.Committing;
import io.miso.node.storage.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** One process of a machine: the production cores and storage, and an instance of the function if the machine runs one. */
final class Node {
  /** The longest time until the thread of storage gets a message. */
  private static final int MAX_COMMIT_DELAY_MS = 20;

  private static final long RENEWAL_MS = 60_000;

  final Machine machine;
  private final Fleet fleet;
  private final Lives lives;
  private final NodeOperations operations;
  private boolean isOver;

  Node(Fleet fleet, Machine machine) {
    this.fleet = fleet;
    this.machine = machine;
    NodeSettings settings = machine.settings();
    NodeClock clock = new Clock(fleet.time.nowMs());
    Storage storage = storage(settings);
    NodeAssembly parts = NodeAssembly.of(
        storage.node(),
        Optional.of(storage),
        settings,
        clock,
        new Random(fleet.random.nextLong()),
        fleet.network.transport(this),
        id -> List.of(SeedFinder.ofOthers(machine.site.addresses(), machine.address)),
        new LimitCounts());
    SimulatedRunner.start(
        this::later,
        this::commitDelayMs,
        Committing.of(storage, settings.storage().interval(), clock));
    this.lives = SimulatedLife.begin(
        parts, fleet.variant.replication(parts.replication()), new Events(), this::later);
    this.operations = new LocalOperations(
        lives, new StatusReport(lives, machine.toString(), SecurityStatus::getDefaultInstance));
    if (machine.runsFunction) {
      register();
    }
  }

  private long commitDelayMs() {
    return 1L + fleet.random.nextInt(MAX_COMMIT_DELAY_MS);
  }

  private Storage storage(NodeSettings settings) {
    try {
      return new Storage(
          machine.disk().mount(),
          settings.storage().mode() == NodeSettings.Storage.Mode.SYNC,
          machine.id(),
          machine.timeOfDayMs());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void register() {
    call(
        node -> node.register(Fleet.FUNCTION, "pod", "node", "address"),
        isNew -> later(RENEWAL_MS, this::register));
  }

  /** Returns the object from which all of the node is reachable. */
  Lives lives() {
    return lives;
  }

  CrdtTable table() {
    return lives.table();
  }

  long timeOfDayMs() {
    return lives.clock().millis();
  }

  /** Calls the node as a function does. There is no result if it crashes first. */
  <T> void call(Function<NodeOperations, CompletionStage<T>> operation, Consumer<T> then) {
    var unused = operation
        .apply(operations)
        .whenComplete((result, failure) -> later(0, () -> {
          if (failure != null) {
            throw new AssertionError("an operation failed on " + machine, failure);
          }
          then.accept(result);
        }));
  }

  void update(CrdtKey key, Update update, Consumer<Outcome> then) {
    fleet.trace.note(() -> machine + " does " + update + " on " + key);
    call(node -> node.update(key, fleet.variant.update(update)), then);
  }

  /** Applies an update that the node has no reason to refuse. */
  void write(CrdtKey key, Update update, Runnable done) {
    update(key, update, outcome -> {
      fleet.check(
          outcome instanceof Outcome.Done,
          "{} refused {} on {}: {}",
          machine,
          update,
          key,
          outcome);
      done.run();
    });
  }

  /** Runs the action once all earlier changes are on disk. */
  void whenSaved(Runnable action) {
    lives.node().durability().whenSaved(() -> later(0, action));
  }

  void end() {
    isOver = true;
  }

  boolean isOver() {
    return isOver;
  }

  /** Hands the node an input: now, when its machine thaws, or never. */
  void enter(Runnable input) {
    if (!isOver) {
      machine.run(input);
    }
  }

  void later(long delayMs, Runnable input) {
    fleet.time.after(delayMs, () -> enter(input));
  }

  private final class Clock implements NodeClock {
    private final long startedMs;

    private Clock(long startedMs) {
      this.startedMs = startedMs;
    }

    @Override
    public long millis() {
      return machine.timeOfDayMs();
    }

    @Override
    public long steadyMillis() {
      return fleet.time.nowMs() - startedMs;
    }

    @Override
    public CompletableFuture<Void> after(long delayMs, Runnable action) {
      CompletableFuture<Void> timer = new CompletableFuture<>();
      later(delayMs, () -> {
        if (timer.complete(null)) {
          action.run();
        }
      });
      return timer;
    }
  }

  private final class Events implements EngineScope.Observer {
    @Override
    public void published(CrdtKey key, Published before, Published after) {
      if (after.version() != before.version()) {
        // Reading the state would delay its eviction, and so change the run.
        fleet.trace.note(() -> machine + (after.isLive() ? " has " : " has no content in ") + key);
      }
      fleet.observers.forEach(observer -> observer.published(machine, key, after));
    }

    @Override
    public void dropped(CrdtKey key, Published last) {
      fleet.trace.note(() -> machine + " drops " + key);
      fleet.observers.forEach(observer -> observer.dropped(machine, key));
    }

    @Override
    public void failed(RuntimeException bug) {
      later(0, () -> {
        throw bug;
      });
    }
  }
}
