package io.miso.node.actor;

import io.miso.node.engine.Engine;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.Primaries;
import io.miso.node.primary.PrimaryHost;
import io.miso.node.trigger.TriggerHost;
import io.miso.node.trigger.TriggerScope;
import io.miso.node.trigger.Triggers;
import io.miso.node.trigger.Webhooks;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Connects a node's triggers to its current {@link Life}. */
record LifeTriggers(Supplier<Life> life) implements TriggerHost {
  /** Creates the triggers of a node whose first life has not begun. */
  static Triggers create(NodeAssembly node, Supplier<Life> life, Webhooks webhooks) {
    node.crdts().attach(node.durability());
    Triggers triggers = new Triggers(
        new TriggerScope(
            node.settings(),
            node.clock(),
            node.random(),
            node.crdts(),
            node.durability(),
            new LifeTriggers(life),
            webhooks),
        node.id(),
        node.kept().copies().functions());
    node.primaries().passTriggerFramesTo(triggers);
    return triggers;
  }

  @Override
  public Engine engine() {
    return life.get().objects();
  }

  @Override
  public FunctionView view() {
    return life.get().node().directory().view();
  }

  @Override
  public Primaries primaries() {
    return life.get().node().primaries();
  }

  @Override
  public boolean hasDiscoveredPeers() {
    return life.get().node().firstRound().isOver();
  }

  @Override
  public boolean isCatchingUp(String function) {
    return life.get().node().replication().isCatchingUp(function);
  }

  @Override
  public void flush(String function, Runnable action) {
    life.get().peers().tell(peers -> peers.handOver(function, action));
  }

  @Override
  public void transfer(String function, NodeId peer, Consumer<Boolean> result) {
    life.get()
        .peers()
        .tell(peers -> peers.deliver(
            function, peer, delivery -> result.accept(delivery == PrimaryHost.Delivery.COMPLETE)));
  }
}
