package io.miso.node.actor;

import io.miso.crdt.Crdt;
import io.miso.node.engine.Engine;
import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.function.FunctionView;
import io.miso.node.function.FunctionsCore;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.rejoin.Present;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.peer.PeersCore;
import io.miso.node.runtime.Mailbox;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteNames;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives long-lived components access to the node's current {@link Life}, which is replaced if the
 * node is removed from the cluster and rejoins under a new id. Callers need not know about that,
 * and may keep using a part for a short time after they have looked it up. Thread-safe.
 */
public final class Lives implements Present {
  private final Mailbox<NodeGuardian.Command> guardian;
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private volatile Life current;

  Lives(Mailbox<NodeGuardian.Command> guardian, Life first) {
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

  public Mailbox<Consumer<FunctionsCore>> functions() {
    return current.functions();
  }

  public Mailbox<Consumer<PeersCore>> peers() {
    return current.peers();
  }

  /**
   * Switches to a new identity and ends the old one's watches, so that clients watch again. The new
   * identity has no data yet, and has its own replicas.
   */
  void next(Life life) {
    Life before = current;
    current = life;
    before.node().crdts().endWatches();
  }

  /**
   * Exports the states of previous identities that are neither joined nor exported yet. The stage
   * completes when that is done.
   */
  public CompletionStage<Void> leave() {
    CompletableFuture<Void> exported = new CompletableFuture<>();
    guardian.tell(new NodeGuardian.Leave(exported));
    return exported;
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

  @Override
  public boolean hearsOthers() {
    NodeAssembly node = current.node();
    FunctionView view = node.directory().view();
    // In a site with a parent, only the parent knows what was deleted.
    return node.firstRound().isOver()
        && (view.hasParent()
            ? !node.directory()
                .topology()
                .connections()
                .routesTo(SiteNames.PARENT)
                .isEmpty()
            : view.rows().size() > 1);
  }

  @Override
  public CompletionStage<Integer> ask(ObjectKey object) {
    CompletableFuture<Integer> unreached = new CompletableFuture<>();
    current.peers().tell(peers -> peers.askAll(object, unreached));
    return unreached;
  }

  @Override
  public boolean hasFromOthers(CrdtKey key) {
    @Nullable CrdtHandle handle = table().here(key);
    return handle == null ? table().isEvicted(key) : handle.published().joinedVersion() > 0;
  }

  @Override
  public boolean hasOtherHolders(CrdtKey key) {
    FunctionView view = node().directory().view();
    return view.hasParent()
        || !view.holdingPeers(key.object().function()).isEmpty()
        || !view.holdingSites(key).isEmpty();
  }

  @Override
  public boolean includes(CrdtKey key, Crdt<?> state) {
    try {
      CrdtHandle replica = table().get(key);
      Crdt<?> own = replica == null ? key.type().empty() : replica.published().state();
      return Crdt.join(own, state).equals(own);
    } catch (DamagedReplicaException damage) {
      return false;
    }
  }

  @Override
  public void join(CrdtKey key, Crdt<?> state, Runnable joined) {
    Life life = current;
    life.node()
        .replication()
        .importState(life.objects(), life.node().durability(), new Incoming(key, state), joined);
  }
}
