package io.miso.node.engine;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.object.ReadOnlyObjects;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Replication;
import io.miso.node.engine.table.SavedCopies;
import io.miso.node.function.FunctionUses;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.UnsavedException;
import io.miso.node.operation.Update;
import io.miso.node.primary.Primaries;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.EventLoop;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.runtime.SimulatedRunner;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** The objects of one node without actors, and operations on them that are answered once they are on disk. */
public final class SimulatedObjects {
  /** Tells by itself: what is thrown by who is told has to end the simulation, not a stage of a future. */
  private static final class Reply<T> extends CompletableFuture<T> {
    private final Consumer<T> told;

    private Reply(Consumer<T> told) {
      this.told = told;
    }

    @Override
    public boolean complete(T answer) {
      boolean isFirst = super.complete(answer);
      if (isFirst) {
        told.accept(answer);
      }
      return isFirst;
    }
  }

  private final Durability durability;
  private final ReplicationIntervals intervals;
  private final SimulatedRunner<Runnable> runner;
  private final Engine objects;

  /** Of a node that has room for all that comes. */
  public SimulatedObjects(
      NodeSettings settings,
      Births births,
      NodeClock clock,
      FunctionUses uses,
      Replication replication,
      Durability durability,
      SimulatedRunner.Later later,
      EngineScope.Observer observer) {
    this(
        settings,
        births,
        clock,
        new CrdtTable(),
        uses,
        replication,
        durability,
        later,
        observer,
        new HeapRoom(),
        Primaries.none());
  }

  /**
   * Of a node whose heap may be full.
   *
   * @param room on the heap
   */
  public SimulatedObjects(
      NodeSettings settings,
      Births births,
      NodeClock clock,
      CrdtTable table,
      FunctionUses uses,
      Replication replication,
      Durability durability,
      SimulatedRunner.Later later,
      EngineScope.Observer observer,
      HeapRoom room,
      Primaries primaries) {
    LimitCounts limits = new LimitCounts();
    this.durability = durability;
    this.intervals = new ReplicationIntervals(settings, limits);
    EngineScope scope = EngineScope.of(
        settings,
        births,
        clock,
        table,
        intervals,
        replication,
        durability,
        limits,
        room,
        ReadOnlyObjects.NONE,
        () -> primaries,
        observer);
    this.runner = SimulatedRunner.start(later, own -> Runnable::run);
    this.objects = new Engine(scope, uses, new Host());
  }

  /** Two shards on the node's one thread. Every other call borrows the loop, so that tests cover both paths. */
  private final class Host implements Engine.Host, EventLoop {
    private boolean borrows;

    @Override
    public int loops() {
      return 2;
    }

    @Override
    public EventLoop loop(int index) {
      return this;
    }

    @Override
    public Mailbox<Runnable> startOnLoop(
        int index, Function<Runner<Runnable>, Core<Runnable>> core) {
      return runner.beside(core);
    }

    @Override
    public Mailbox<Runnable> startWorker(
        String name, Function<Runner<Runnable>, Core<Runnable>> core) {
      return runner.beside(core);
    }

    @Override
    public boolean tryEnter() {
      borrows = !borrows;
      return borrows && runner.tryEnter();
    }

    @Override
    public void exit() {
      runner.exit();
    }
  }

  /** The way that the rest of a node has to them. */
  public Engine way() {
    return objects;
  }

  /** Runs what else there is of the node. */
  public SimulatedRunner<?> runner() {
    return runner;
  }

  public CrdtTable table() {
    return objects.table();
  }

  /** Another interval for all CRDTs of a function. */
  public void setInterval(String function, Duration interval) {
    intervals.set(function, interval);
    objects.intervalChanged(function);
  }

  /** Sets the interval of one CRDT. */
  public void setInterval(CrdtKey key, Duration interval) {
    intervals.set(key, interval);
    objects.intervalChanged(key);
  }

  /** What was on disk; peers may know more of it. */
  public void load(SavedCopies saved) {
    objects.load(saved);
  }

  public void update(CrdtKey key, Update update, Consumer<Outcome> reply) {
    objects.submit(key, new Operation.Apply(update, Deadline.NONE, whenSaved(reply)));
  }

  public void add(CrdtKey key, long amount, Consumer<StepResult> reply) {
    objects.submit(key, new Operation.Change(new Update.CounterAdd(amount), whenSaved(reply)));
  }

  public void read(CrdtKey key, Consumer<Outcome> reply) {
    objects.submit(key, new Operation.Read(Deadline.NONE, new Reply<>(reply)));
  }

  /**
   * Updates CRDTs of one object together.
   *
   * @param applied told each state that came of it; not told where nothing was applied
   * @param unsaved run where it is applied, and a crash may take it back
   */
  @SuppressWarnings("FutureReturnValueIgnored") // what is noted does not fail
  public void batch(
      Map<CrdtKey, Update> updates, BiConsumer<CrdtKey, Crdt<?>> applied, Runnable unsaved) {
    List<BatchStep> steps = new ArrayList<>();
    updates.forEach((key, update) -> {
      steps.add(new BatchStep(key, new Step.Change(update)));
      steps.add(new BatchStep(key, Step.Look.LOOK));
    });
    CompletableFuture<BatchOutcome> reply = whenSaved(outcome -> {
      if (outcome instanceof BatchOutcome.Applied all) {
        for (int i = 1; i < steps.size(); i += 2) {
          applied.accept(steps.get(i).key(), ((StepResult.State) all.results().get(i)).state());
        }
      }
    });
    reply.whenComplete((outcome, failure) -> {
      if (failure instanceof UnsavedException) {
        unsaved.run();
      }
    });
    objects.batch(steps.get(0).key().object(), steps, reply);
  }

  /** Where functions are told of nothing else, it is on disk by the time of the answer. */
  private <T> CompletableFuture<T> whenSaved(Consumer<T> reply) {
    return durability.isStrict()
        ? new Reply<>(reply)
        : new Reply<>(outcome -> durability.whenSaved(() -> reply.accept(outcome)));
  }
}
