package io.miso.node.actor;

import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.table.Replication;
import io.miso.node.identity.NodeId;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.EventLoop;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.runtime.SimulatedRunner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Starts all cores of a node with the production wiring, but without actors. The node cannot leave, and a copy uses its new id only after a restart. */
public final class SimulatedLife implements Life.Host {
  private final SimulatedRunner<Runnable> runner;

  private SimulatedLife(SimulatedRunner.Later later) {
    this.runner = SimulatedRunner.start(later, own -> Runnable::run);
  }

  /** Starts a node whose engine uses the given replication, which is normally the node's own. */
  public static Lives begin(
      NodeAssembly node,
      Replication replication,
      EngineScope.Observer observer,
      SimulatedRunner.Later later) {
    Life life =
        Life.begin(node, node.engineScope(replication, observer), new SimulatedLife(later), ran -> {
          if (node.directory().view().isGone(node.id())) {
            throw new AssertionError(node.settings().nodeName() + " was removed although it runs");
          }
          node.history()
              .changeId(new NodeId(node.random().nextLong(), node.random().nextLong()));
          return new CompletableFuture<>();
        });
    return new Lives(
        command -> {
          throw new UnsupportedOperationException("there is no guardian for " + command);
        },
        life,
        LifeTriggers.create(node, () -> life, (request, answered) -> {
          throw new AssertionError("the actor of triggers does not run");
        }));
  }

  @Override
  public int loops() {
    return 1;
  }

  @Override
  public EventLoop loop(int index) {
    return EventLoop.EXCLUSIVE;
  }

  @Override
  public Mailbox<Runnable> startOnLoop(int index, Function<Runner<Runnable>, Core<Runnable>> core) {
    return runner.beside(core);
  }

  @Override
  public Mailbox<Runnable> startWorker(
      String name, Function<Runner<Runnable>, Core<Runnable>> core) {
    return runner.beside(core);
  }

  @Override
  public <M> Mailbox<M> startVital(String name, Function<Runner<M>, Core<M>> core) {
    return runner.beside(core);
  }
}
