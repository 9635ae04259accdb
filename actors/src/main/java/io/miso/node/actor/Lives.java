package io.miso.node.actor;

import io.miso.grpc.node.v1.ActorStatus;
import io.miso.node.engine.Engine;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.peer.PeersCore;
import io.miso.node.runtime.Mailbox;
import io.miso.node.settings.NodeSettings;
import io.miso.node.trigger.Triggers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Gives long-lived components access to the node's current {@link Life}, which is replaced if the
 * node takes a new id. Callers need not know about that,
 * and may keep using a part for a short time after they have looked it up. Thread-safe.
 */
public final class Lives {
  private final Mailbox<NodeGuardian.Command> guardian;
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final Triggers triggers;
  private volatile Life current;

  Lives(Mailbox<NodeGuardian.Command> guardian, Life first, Triggers triggers) {
    this.triggers = triggers;
    this.guardian = guardian;
    this.current = first;
  }

  public Life current() {
    return current;
  }

  public NodeAssembly node() {
    return current.node();
  }

  public NodeId id() {
    return node().id();
  }

  public NodeSettings settings() {
    return node().settings();
  }

  public NodeClock clock() {
    return node().clock();
  }

  public HeapRoom heap() {
    return node().heap();
  }

  public PeerEvents events() {
    return node().events();
  }

  public CrdtTable table() {
    return current.objects().table();
  }

  public Engine objects() {
    return current.objects();
  }

  public Mailbox<DiscoveryCommand> functions() {
    return current.functions();
  }

  public Mailbox<Consumer<PeersCore>> peers() {
    return current.peers();
  }

  public Triggers triggers() {
    return triggers;
  }

  /** Returns the tree of the node's running actors. */
  public CompletionStage<ActorStatus> actors() {
    return new ActorTree(clock()).describe("node", guardian::tell);
  }

  void next(Life life) {
    current = life;
  }

  /** Reports that the node is shutting down, so that it keeps its id. */
  public void leave() {
    guardian.tell(new NodeGuardian.Leave());
  }

  /** Stops the actors of the node; see {@link #over}. */
  public void stop() {
    guardian.tell(new NodeGuardian.Stop());
  }

  /** Completes when all actors of the node have stopped, for whatever reason. */
  public CompletionStage<Void> over() {
    return over;
  }

  /** Records that the guardian, and so every other actor, has stopped. */
  void end() {
    over.complete(null);
  }
}
