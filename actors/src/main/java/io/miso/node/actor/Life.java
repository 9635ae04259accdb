package io.miso.node.actor;

import akka.actor.typed.javadsl.ActorContext;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.discovery.AkkaDetector;
import io.miso.node.engine.Engine;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.function.FunctionScope;
import io.miso.node.function.FunctionsCore;
import io.miso.node.membership.NodesCore;
import io.miso.node.membership.OverlayScope;
import io.miso.node.query.Queries;
import io.miso.node.recovery.RecoveryCore;
import io.miso.node.recovery.RecoveryScope;
import io.miso.node.relay.Router;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.peer.PeersCore;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.storage.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** A node under one id: its components, and its actors for peers, recovery, function discovery and node discovery. The engine and the router outlive them. */
public record Life(
    NodeAssembly node,
    Engine objects,
    Router router,
    Mailbox<Consumer<RecoveryCore>> recovery,
    Mailbox<Consumer<PeersCore>> peers,
    Mailbox<DiscoveryCommand> functions,
    Mailbox<Consumer<NodesCore>> nodes) {

  /** Runs the cores: as actors, or on the virtual clock of a simulation. */
  interface Host extends Engine.Host, Router.Host {
    default Mailbox<DiscoveryCommand> startDiscovery(
        Function<Runner<DiscoveryCommand>, Core<DiscoveryCommand>> core) {
      return startVital("functions", core);
    }
  }

  /**
   * Starts the actors.
   *
   * @param forgotten see {@link FunctionsCore.Listeners}
   */
  static Life begin(
      NodeAssembly node,
      EngineScope scope,
      Host host,
      Function<FunctionRow, CompletionStage<Mailbox<DiscoveryCommand>>> forgotten) {
    Engine objects = new Engine(scope, node.uses(), host);
    Queries queries = new Queries(
        objects,
        node.durability(),
        node.storage().map(Storage::documentIndexes).orElse(null),
        node.clock(),
        node.limits().clientMemory(),
        host);
    objects.load(node.kept().copies().take());
    queries.start();
    return around(
        objects,
        new Router(node.settings(), node.clock(), node.limits(), objects, queries, host),
        node,
        host,
        forgotten);
  }

  /** Like {@link #begin}, for an engine that is running. */
  static Life around(
      Engine objects,
      Router router,
      NodeAssembly node,
      Host host,
      Function<FunctionRow, CompletionStage<Mailbox<DiscoveryCommand>>> forgotten) {
    CompletableFuture<Mailbox<Consumer<NodesCore>>> discovery = new CompletableFuture<>();
    PeerScope ofPeers = peerScope(node, objects);
    Mailbox<Consumer<PeersCore>> peers = host.startVital(
        "peers", PeersCore.of(ofPeers, node.replication().table(), listeners(discovery)));
    router.attach(node.id(), node.primaries(), peers);
    Mailbox<DiscoveryCommand> functions = host.startDiscovery(
        FunctionsCore.of(functionScope(node, objects), listeners(node, objects, peers, forgotten)));
    Mailbox<Consumer<RecoveryCore>> recovery = host.startVital(
        "recovery",
        RecoveryCore.of(recoveryScope(node, objects, peers, listeners(discovery), functions)));
    Mailbox<Consumer<NodesCore>> nodes =
        host.startVital("nodes", NodesCore.of(overlayScope(node, recovery, peers, functions)));
    discovery.complete(nodes);
    node.rows().started(peers);
    node.replication()
        .started(
            peers,
            ofPeers,
            function -> functions.tell(new DiscoveryCommand.Held(function)),
            function -> functions.tell(new DiscoveryCommand.Released(function)));
    return new Life(node, objects, router, recovery, peers, functions, nodes);
  }

  /** Stops the actors. */
  void end(ActorContext<?> context) {
    List.of(nodes, recovery, functions, peers).forEach(actor -> CoreActor.stop(context, actor));
  }

  private static PeerScope peerScope(NodeAssembly node, Engine objects) {
    return new PeerScope(
        node.settings(),
        node.clock(),
        node.directory(),
        node.rows(),
        objects,
        () -> AkkaDetector.liveness(node.settings().peers()),
        node.firstRound()::overFor,
        node.firstRound().pace(),
        node.durability(),
        node.limits(),
        node.heap(),
        node.events());
  }

  private static PeersCore.Listeners listeners(
      CompletableFuture<Mailbox<Consumer<NodesCore>>> nodes) {
    return new PeersCore.Listeners(
        peer -> nodes.join().tell(all -> all.rowReceived(peer)),
        known -> nodes.join().tell(all -> all.introduced(known)),
        peer -> nodes.join().tell(all -> all.departed(peer)));
  }

  private static FunctionScope functionScope(NodeAssembly node, Engine objects) {
    return new FunctionScope(
        node.id(),
        node.incarnation(),
        node.before(),
        node.settings(),
        node.uses(),
        node.directory(),
        objects.table().ordered(),
        node.rows(),
        node.limits());
  }

  private static FunctionsCore.Listeners listeners(
      NodeAssembly node,
      Engine objects,
      Mailbox<Consumer<PeersCore>> peers,
      Function<FunctionRow, CompletionStage<Mailbox<DiscoveryCommand>>> forgotten) {
    return new FunctionsCore.Listeners(
        (function, handedOver) -> peers.tell(all -> all.handOver(function, handedOver)),
        objects::unrestore,
        node.crdts()::has,
        gone -> peers.tell(all -> all.remove(gone)),
        forgotten);
  }

  private static RecoveryScope recoveryScope(
      NodeAssembly node,
      Engine objects,
      Mailbox<Consumer<PeersCore>> peers,
      PeersCore.Listeners overlay,
      Mailbox<DiscoveryCommand> functions) {
    return new RecoveryScope(
        node.settings(),
        node.clock(),
        node.history(),
        node.directory(),
        objects,
        node.durability(),
        node.replication(),
        node.setAside(),
        peers,
        overlay,
        () -> functions.tell(new DiscoveryCommand.ChangeId()));
  }

  private static OverlayScope overlayScope(
      NodeAssembly node,
      Mailbox<Consumer<RecoveryCore>> recovery,
      Mailbox<Consumer<PeersCore>> peers,
      Mailbox<DiscoveryCommand> functions) {
    return new OverlayScope(
        node.id(),
        node.incarnation(),
        node.settings(),
        node.transport(),
        node.finders(),
        node.random(),
        node.firstRound(),
        node.kept().peers(),
        node.directory(),
        recovery,
        peers,
        functions,
        node.limits(),
        node.clock());
  }
}
