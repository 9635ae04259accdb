package io.miso.node.replication.peer;

import io.miso.node.engine.heap.Shortage;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.PrimaryHost;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs the logic of primaries in the actor of {@link PeersCore}. */
record PeersPrimaryHost(PeerScope scope, PeerTable table, Runner<Consumer<PeersCore>> runner)
    implements PrimaryHost {

  @Override
  public NodeSettings settings() {
    return scope.settings();
  }

  @Override
  public FunctionView view() {
    return scope.directory().view();
  }

  @Override
  public long nowMs() {
    return scope.clock().steadyMillis();
  }

  @Override
  public long unixMs() {
    return scope.clock().millis();
  }

  @Override
  public boolean hasDiscoveredPeers() {
    // The functions of a data directory that was taken over do not wait for the round, and none has
    // this name.
    return scope.firstRound().apply("").toCompletableFuture().isDone();
  }

  @Override
  public Optional<String> writeFault() {
    return scope.durability().refusal().map(refused -> "cannot write to its disk");
  }

  @Override
  public Optional<String> writeFault(String function) {
    Optional<String> ofNode = writeFault();
    if (ofNode.isPresent()) {
      return ofNode;
    }
    // A quota or a low disk can last, and clients need a primary to delete data.
    return scope.heap().functions().shortage(function) == Shortage.HEAP
        ? Optional.of("has a full heap")
        : Optional.empty();
  }

  @Override
  public void replicate(String function) {
    scope.objects().renew(function);
  }

  @Override
  public void whenStored(Runnable action) {
    scope.durability().whenSaved(() -> execute(action));
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  public void deliver(String function, NodeId node, Consumer<Delivery> result) {
    Consumer<Delivery> inActor = delivery -> execute(() -> result.accept(delivery));
    if (scope.durability().refusal().isPresent()) {
      inActor.accept(Delivery.IMPOSSIBLE);
      return;
    }
    scope
        .objects()
        .flush(function)
        .thenRun(() -> table.log.afterJoins(() -> {
          Mailbox<PeerCore.Command> peer = table.get(node);
          if (peer == null) {
            inActor.accept(Delivery.FAILED);
          } else {
            peer.tell(new PeerCore.Deliver(function, inActor));
          }
        }));
  }

  @Override
  public void execute(Runnable task) {
    runner.tell(peers -> task.run());
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    runner.tellAfter("primaries", delay, peers -> task.run());
  }
}
