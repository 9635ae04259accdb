package io.miso.node.engine.object;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.TestNodes;
import io.miso.node.actor.EngineActors;
import io.miso.node.actor.EventLoops;
import io.miso.node.engine.Engine;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Replication;
import io.miso.node.function.FunctionUses;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.primary.Primaries;
import io.miso.node.runtime.EventLoop;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** An engine on real event loops in a test kit, without the rest of the node. */
public final class TestObjects {
  private final ActorTestKitExtension kit;
  private final List<EventLoop> loops = new ArrayList<>();
  private final ActorRef<Void> guardian;
  private final Engine engine;

  public TestObjects(
      ActorTestKitExtension kit,
      NodeSettings settings,
      Births births,
      NodeClock clock,
      CrdtTable table,
      Replication replication) {
    this.kit = kit;
    LimitCounts limits = new LimitCounts();
    EngineScope scope = EngineScope.of(
        settings,
        births,
        clock,
        table,
        new ReplicationIntervals(settings, limits),
        replication,
        Durability.NONE,
        limits,
        new HeapRoom(),
        ReadOnlyObjects.NONE,
        Primaries::none,
        EngineScope.Observer.NOBODY);
    CompletableFuture<Engine> started = new CompletableFuture<>();
    this.guardian = kit.spawn(Behaviors.setup(context -> {
      EngineActors host = new EngineActors(
          context, settings.engine().eventLoops(), EventLoops.of(kit.system()), "");
      for (int i = 0; i < host.loops(); i++) {
        loops.add(host.loop(i));
      }
      started.complete(
          new Engine(scope, new FunctionUses(clock, settings.limits().functions()), host));
      return Behaviors.empty();
    }));
    this.engine = started.orTimeout(20, TimeUnit.SECONDS).join();
    settle();
  }

  /**
   * Starts an engine whose clock stands still.
   *
   * @param changedSettings see {@link TestNodes#settings}
   */
  static TestObjects start(
      ActorTestKitExtension kit, CrdtTable table, Replication replication, String changedSettings) {
    return new TestObjects(
        kit,
        TestNodes.settings(changedSettings),
        new Births(TestNodes.id(1)),
        () -> 0,
        table,
        replication);
  }

  public Engine engine() {
    return engine;
  }

  /** Returns the parent of the engine's actors. */
  ActorRef<Void> guardian() {
    return guardian;
  }

  /** Waits until the loops have handled all messages. */
  public void settle() {
    whilePaused(() -> {});
  }

  /** Fires each timer that is due within the duration once, and waits for its effects. */
  void passes(Duration duration) {
    whilePaused(() -> kit.passes(duration));
    settle();
  }

  /** Waits until the loops are idle, and keeps their actors from running during the action. */
  public void whilePaused(Runnable action) {
    List<EventLoop> entered = new ArrayList<>();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    try {
      for (EventLoop loop : loops) {
        while (!loop.tryEnter()) {
          if (System.nanoTime() - deadline > 0) {
            throw new AssertionError("an event loop does not become idle");
          }
          LockSupport.parkNanos(100_000);
        }
        entered.add(loop);
      }
      action.run();
    } finally {
      entered.forEach(EventLoop::exit);
    }
  }
}
