package io.miso.node.simulation.core;

import io.miso.crdt.Crdt;
import io.miso.crdt.PagedState;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.TestNodes;
import io.miso.node.discovery.AkkaDetector;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Replication;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionDiscoveryStrategy;
import io.miso.node.function.FunctionScope;
import io.miso.node.function.FunctionUses;
import io.miso.node.function.FunctionView;
import io.miso.node.function.FunctionsCore;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.identity.StartupPace;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.primary.Primaries;
import io.miso.node.replication.PeerScope;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents;
import io.miso.node.replication.peer.PeerReplication;
import io.miso.node.replication.peer.PeerReplication.PeerTable;
import io.miso.node.replication.peer.SimulatedPeers;
import io.miso.node.replication.peer.StreamedRows;
import io.miso.node.replication.position.Positions;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.runtime.AgreedClock;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.SimulatedRunner;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.Committing;
import io.miso.node.storage.Storage;
import io.miso.node.storage.pages.StoredPages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One node from its start to its end: the production cores, and the glue that actors are. */
final class NodeLife {
  private static final long FIRST_ROUND_MS = 5_000;
  private static final String POD = "pod";
  private static final Duration COMMIT_INTERVAL = Duration.ofMillis(50);

  /** To the disk and what waits for it. */
  private static final int LONGEST_WAY_MS = 20;

  /** All that changed before is on a disk that has had room for so long: a second until it is tried again, and two ways. */
  static final long LONGEST_UNSAVED_WITH_ROOM_MS = 1_050;

  static final long MAX_FRAME_BYTES = 1 << 20;

  private final World world;
  private final Place place;
  private final Identity identity;
  private final Storage storage;
  private final Durability durability;
  private final long incarnation;
  private final NodeClock clock;
  private final SimulatedObjects objects;
  private final FunctionDirectory directory;
  private final FunctionUses uses;
  private final Mailbox<DiscoveryCommand> functions;
  private final SimulatedPeers peers;
  private final List<Dialler> diallers = new ArrayList<>();

  private final Map<Place, Map<CrdtAddress, Long>> requests = new HashMap<>();
  private final Acquaintances acquaintances = new Acquaintances();
  private final FirstRoundGate firstRound;
  private final Leases leases;
  private final Primaries primaries;
  private boolean over;
  private boolean unregistering;

  NodeLife(World world, Place place, Identity identity, Storage storage) {
    this.world = world;
    this.place = place;
    this.identity = identity;
    this.storage = storage;
    this.durability = world
        .variant()
        .durability(CountedEvictions.in(storage.node().durability(), world.report()));
    this.incarnation = storage.node().incarnation();
    NodeSettings settings = TestNodes.named(place.toString(), world.coreSettings());
    clock =
        world.variant().clock(new AgreedClock(place.clock(), settings.limits().clockSkew()));
    this.directory = new FunctionDirectory(
        identity.id(), storage.node().known(), storage.node().absentHours(), storage::knowsMore);
    storage.knows(directory::others, directory::absentHours);
    this.uses = new FunctionUses(clock, settings.limits().functions());
    this.leases = new Leases(this, clock, world.settings().functions().lease(), world.report());
    CrdtTable copies = new CrdtTable();
    this.primaries =
        new Primaries(settings.nodeName(), Map.of(), storage.primaries(), storage::storePrimaries);
    PeerTable table =
        new PeerTable(new Broadcasts(), new Positions(durability, incarnation), primaries);
    PeerReplication replication = new PeerReplication(directory, table, settings.replication());
    this.firstRound = new FirstRoundGate(this, replication);
    Replication ofObjects = world.variant().replication(firstRound);
    this.objects = new SimulatedObjects(
        settings,
        world.variant().births(storage.node().births()),
        clock,
        copies,
        uses,
        place.wasStarted() ? world.variant().afterRestart(ofObjects) : ofObjects,
        durability,
        this::later,
        world.checks().of(this),
        place.heap(),
        primaries);
    StreamedRows rows = new StreamedRows();
    PeerScope ofPeers = new PeerScope(
        settings,
        clock,
        directory,
        rows,
        objects.way(),
        () -> AkkaDetector.liveness(settings.peers()),
        function -> CompletableFuture.completedFuture(null),
        StartupPace.NORMAL,
        durability,
        new LimitCounts(),
        world.variant().heap(place.heap()),
        new PeerEvents());
    this.peers = new SimulatedPeers(ofPeers, table, objects.runner(), this::later);
    this.functions = objects
        .runner()
        .beside(FunctionsCore.of(
            new FunctionScope(
                identity.id(),
                incarnation,
                FunctionRow.getDefaultInstance(),
                settings,
                uses,
                directory,
                copies.ordered(),
                new Rows(rows),
                new LimitCounts()),
            new FunctionsCore.Listeners(
                this::handOver, objects.way()::unrestore, copies::has, peers::forget, ran -> {
                  throw new AssertionError(this + " was removed although it runs");
                })));
    rows.started(peers.way());
    replication.started(
        peers.way(),
        ofPeers,
        function -> functions.tell(new DiscoveryCommand.Held(function)),
        function -> functions.tell(new DiscoveryCommand.Released(function)));
  }

  /** What a node says of itself is checked on its way. */
  private final class Rows implements FunctionDiscoveryStrategy {
    private final FunctionDiscoveryStrategy streamed;

    private Rows(FunctionDiscoveryStrategy streamed) {
      this.streamed = streamed;
    }

    @Override
    public void deliverTo(Receiver receiver) {
      streamed.deliverTo(receiver);
    }

    @Override
    public void publish(FunctionRow own) {
      world.checks().wants(NodeLife.this, FunctionView.wantedIn(own));
      streamed.publish(own);
    }

    @Override
    public void publish(GoneNode gone) {
      streamed.publish(gone);
    }
  }

  void begin() {
    world.began(this);
    SimulatedRunner.start(
        this::later,
        () -> 1 + world.random().nextInt(LONGEST_WAY_MS),
        Committing.of(storage, COMMIT_INTERVAL, place.clock()));
    objects.load(storage.node().copies().take());
    place.functions().forEach(this::register);
    for (Place other : world.places()) {
      if (other.index() > place.index()) {
        Dialler dialler = new Dialler(world, this, other);
        diallers.add(dialler);
        later(world.random().nextInt(50), dialler::dial);
      }
    }
    later(FIRST_ROUND_MS, firstRound::open);
  }

  void end() {
    over = true;
  }

  boolean isOver() {
    return over;
  }

  Place place() {
    return place;
  }

  Identity identity() {
    return identity;
  }

  boolean isFirstRoundOver() {
    return firstRound.isOpen();
  }

  FunctionView view() {
    return directory.view();
  }

  CrdtTable table() {
    return objects.table();
  }

  SimulatedObjects objects() {
    return objects;
  }

  /** Notes that the node has removed a replica. */
  void dropped(CrdtKey key, Crdt<?> state) {
    Crdt<?> last = withoutPages(state);
    identity.dropped().put(key, last);
    if (!last.isLive()) {
      world.collected().merge(key, last, Crdt::join);
    }
  }

  /** The checks keep a state beyond this life, whose pages the next life may delete. */
  private static Crdt<?> withoutPages(Crdt<?> state) {
    try {
      return PagedState.appliesTo(state)
          ? Objects.requireNonNull(StoredPages.copyToHeap(state), "a page is lost")
          : state;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** See {@link Checks#forgetHistory}. */
  void forgetHistory() {
    identity.dropped().clear();
    requests.values().forEach(Map::clear);
  }

  /** The number of its last request to a peer for each CRDT; modifiable. */
  Map<CrdtAddress, Long> requestsTo(NodeLife other) {
    return requests.computeIfAbsent(other.place, same -> new HashMap<>());
  }

  /** Its time of day. */
  long timeMs() {
    return clock.millis();
  }

  /** What is over by then it may have taken for over already: a clock that is ahead counts until others overrule it. */
  long latestTimeMs() {
    return Math.max(timeMs(), place.furthestMs());
  }

  /** All that the node has of a CRDT, or had when it dropped its copy last. */
  Crdt<?> hasHad(CrdtKey key) {
    Crdt<?> has = Workload.state(this, key);
    Crdt<?> had = identity.dropped().get(key);
    return had == null ? has : Crdt.join(has, had);
  }

  /** Whether its row says that it wants updates of the function. */
  boolean wants(String function) {
    return view().wantedBy(identity.id()).contains(function);
  }

  Primaries primaries() {
    return primaries;
  }

  SimulatedPeers peers() {
    return peers;
  }

  /** Whether a node wants updates of a function, as far as is known here: by its latest row, or by the one that it sent itself. */
  boolean knowsToWant(NodeId node, String function) {
    return view().wantedBy(node).contains(function) || acquaintances.saidToWant(node, function);
  }

  /** Whether a node has state of a function, as far as is known here. */
  boolean knowsToHold(NodeId node, String function) {
    return view().holdingPeers(function).contains(node) || acquaintances.saidToHold(node, function);
  }

  /** Hands the node an input: now, when its machine goes on, or never. */
  void enter(Runnable input) {
    if (over) {
      return;
    }
    if (place.isPaused()) {
      place.whenResumed(() -> enter(input));
      return;
    }
    input.run();
    world.checks().after(this);
  }

  void later(long delayMs, Runnable input) {
    world.time().after(delayMs, () -> enter(input));
  }

  /** A call for the function came. */
  void called(String function) {
    leases.renewed(function);
    uses.joined(function).touch();
  }

  void register(String function) {
    leases.renewed(function);
    functions.tell(
        new DiscoveryCommand.Register(function, POD, "node", "address", new CompletableFuture<>()));
  }

  void unregister(String function) {
    unregistering = true;
    functions.tell(new DiscoveryCommand.Unregister(function, POD, new CompletableFuture<>()));
    unregistering = false;
  }

  void update(CrdtKey key, Update update, Consumer<Outcome> reply) {
    called(key.object().function());
    objects.update(key, update, reply);
  }

  void batch(Map<CrdtKey, Update> updates, BiConsumer<CrdtKey, Crdt<?>> applied, Runnable unsaved) {
    called(updates.keySet().iterator().next().object().function());
    objects.batch(updates, applied, unsaved);
  }

  void read(CrdtKey key, Consumer<Outcome> reply) {
    called(key.object().function());
    objects.read(key, reply);
  }

  /** A change of a function is about to go out. */
  void targets(String function) {
    world.checks().targeted(this, function, view().interestedPeers(function));
  }

  /** See {@link FirstRoundGate#isAsking}. */
  boolean isAsking(ObjectKey object) {
    return firstRound.isAsking(object);
  }

  /** Skips the interval, and tells of every peer whether it has what is held now. */
  void sync(ObjectKey object, BiConsumer<NodeId, Boolean> told) {
    called(object.function());
    objects.way().flush(object, null, () -> later(0, () -> peers.sync(object, told)));
  }

  /** The nodes have to converge without the audit. */
  boolean sends(PeerFrame frame) {
    return !frame.hasDigests();
  }

  /** A stream whose end is told to who dials. */
  StreamLink newLink(boolean dialled) {
    return new StreamLink(dialled, new StreamLink.Receiver() {
      @Override
      public void frame(StreamLink link, PeerFrame frame, Runnable handled) {
        throw new AssertionError("a frame came before the handshake");
      }

      @Override
      public void closed(StreamLink link, @Nullable Throwable cause) {
        diallers.forEach(dialler -> dialler.ended(link));
      }
    });
  }

  /** The way of frames to this node, which notes what others say of themselves. */
  StreamHandler hearing(NodeLife other, StreamLink link) {
    NodeId from = other.identity.id();
    StreamHandler heard = world.variant().streams(new StreamHandler() {
      @Override
      public CompletionStage<?> onFrame(PeerFrame frame) {
        world.checks().joins(NodeLife.this, frame);
        if (frame.hasFunctionRow()) {
          acquaintances.said(from, frame.getFunctionRow());
        }
        world.variant().responds(NodeLife.this, frame, link);
        CompletionStage<?> handled = link.onFrame(frame);
        if (acquaintances.heardOf() == world.places().size() - 1) {
          firstRound.open();
        }
        return handled;
      }

      @Override
      public void onClosed(@Nullable Throwable cause) {
        link.onClosed(cause);
      }
    });
    return world.variant().answers(heard, requestsTo(other));
  }

  void attached(NodeLife other, StreamLink link) {
    NodeId id = other.identity.id();
    acquaintances.met(other.place, id).ifPresent(before -> {
      peers.forget(before);
      functions.tell(new DiscoveryCommand.PeerRemoved(before, true));
    });
    peers.attach(
        new PeerIdentity(
            id,
            other.incarnation,
            other.place.toString(),
            other.place.address(),
            MAX_FRAME_BYTES,
            true),
        link);
  }

  private void handOver(String function, Runnable handedOver) {
    if (!unregistering) {
      leases.ended(function);
    }
    peers.way().tell(all -> all.handOver(function, handedOver));
  }

  /** Runs the action once all that changed before is on disk. */
  void whenSaved(Runnable action) {
    durability.whenSaved(action);
  }

  @Override
  public String toString() {
    return place + "/" + identity + "." + incarnation;
  }
}
