package io.miso.node.membership;

import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.function.DiscoveryCommand;
import io.miso.node.identity.NodeId;
import io.miso.node.identity.StartupPace;
import io.miso.node.membership.PeerFinder.Candidate;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.DiscoveryMethod;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SitePermit;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of node discovery. It polls every finder, and carries out the decisions of
 * {@link Dialling} and {@link Membership}. The result is one stream to each node, which a
 * {@link io.miso.node.replication.peer.PeerCore} takes over. An isolated node is never shut down.
 */
public final class NodesCore implements Core<Consumer<NodesCore>> {
  /** Delays the warning, because nodes that start together need a moment to find each other. */
  private static final Duration UNREACHABLE_NOTICE = Duration.ofSeconds(3);

  /**
   * How long the first operations wait for peers at their previous addresses, which may be stale.
   */
  private static final Duration PATIENCE_WITH_OLD_ADDRESSES = Duration.ofSeconds(3);

  /** How long a JVM that has just started needs for an incoming stream's handshake and history check. */
  private static final Duration FIRST_STREAM = Duration.ofSeconds(2);

  /** How long after a handover a dial of the old daemon may still arrive. */
  private static final Duration PREDECESSORS_DIALS = Duration.ofMinutes(1);

  private final OverlayScope scope;
  private final Runner<Consumer<NodesCore>> runner;
  private final Handshake handshake;
  private final PeerStreams streams;
  private final AddressBook book;
  private final Dialling dialling;
  private final Membership membership;
  private final Notices notices;
  private final LostDisks lostDisks;
  private final ChildUplinks children;

  /** Null if this node dials no parent. */
  private final @Nullable ParentUplink parent;

  private final NewStreams newStreams = new NewStreams();
  private final long startedMs;
  private boolean leaving;
  private boolean hasMetPeer;

  /** This node's address in its latest Hello to a peer. The transport builds a dial's Hello on its own thread. */
  private volatile @Nullable Seed advertised;

  private NodesCore(OverlayScope scope, Runner<Consumer<NodesCore>> runner) {
    this.scope = scope;
    this.runner = runner;
    this.startedMs = scope.clock().steadyMillis();
    NodeSettings settings = scope.settings();
    this.handshake = new Handshake(
        scope.self(),
        scope.incarnation(),
        scope.random().nextLong(),
        settings,
        () -> scope.clock().steadyMillis() - startedMs);
    this.streams = new PeerStreams(scope.self(), settings.peers().maxConnected());
    this.notices = new Notices(settings.peers().maxKnown(), scope.clock()::steadyMillis);
    this.book = new AddressBook(settings.peers(), scope.random());
    this.dialling = new Dialling(scope.self(), book, scope.firstRound(), streams, new Dials());
    this.lostDisks = new LostDisks(scope.before());
    Peers effects = new Peers();
    this.membership =
        new Membership(handshake, settings, streams, dialling, notices, effects, scope.limits());
    UplinkScope uplinks = new UplinkScope(
        scope,
        new UplinkHandshake(handshake, settings.site()),
        notices,
        effects,
        task -> runner.tell(nodes -> task.run()),
        Handshake.leaving(false));
    this.children =
        new ChildUplinks(uplinks, new ParentReadiness(scope.directory(), book, scope.firstRound()));
    this.parent = settings.site().uplinks().isEmpty() ? null : new ParentUplink(uplinks);
    scope.transport().acceptWith(newStreams::accepted);
    if (parent != null) {
      scope.firstRound().expectParent();
    }
    StartupPace pace = scope.firstRound().pace();
    if (mayBeSeedOfUnknownPeers(settings) && !scope.firstRound().followsIdChange()) {
      scope.firstRound().expectRedials();
      later(
          "redials",
          settings.peers().redialMax().plus(pace.extend(FIRST_STREAM)),
          scope.firstRound()::redialsAreOver);
    }
    scope.directory().view().rows().keySet().stream()
        .filter(node -> !node.equals(scope.self()))
        .forEach(scope.firstRound()::expectFormerPeer);
    scope.firstRound().expectLooks(scope.finders().size());
    scope.listen((finder, found) -> runner.tell(nodes -> nodes.looked(finder, found, null)));
    later(
        "first round",
        pace.extend(settings.restore().firstRoundTimeout()),
        this::firstRoundTimedOut);
    Duration noticeDelay = pace.extend(settings.discovery().noPeerNotice());
    later("no peer yet", noticeDelay, () -> noPeerYet(noticeDelay));
    runner.tellEvery("look", settings.discovery().interval(), NodesCore::lookAgain);
    dialling.remembered(scope.before());
    later("those of before", PATIENCE_WITH_OLD_ADDRESSES, () -> dialling.settled(scope.before()));
    if (scope.firstRound().followsHandover()) {
      later("handover", PREDECESSORS_DIALS, scope.firstRound()::forgetHandover);
    }
    look(true);
  }

  public static Function<Runner<Consumer<NodesCore>>, Core<Consumer<NodesCore>>> of(
      OverlayScope scope) {
    return runner -> new NodesCore(scope, runner);
  }

  /** Other nodes may name this one as their seed. Without storage or a lookup of the service, it finds them only if they dial again. */
  private static boolean mayBeSeedOfUnknownPeers(NodeSettings settings) {
    int peerPort = settings.security().isOn() ? settings.security().port() : settings.grpcPort();
    return settings.storage().mode() == NodeSettings.Storage.Mode.NONE
        && peerPort != 0
        && Set.of(DiscoveryMethod.MDNS, DiscoveryMethod.CONFIG)
            .containsAll(settings.discovery().methods());
  }

  @Override
  public void handle(Consumer<NodesCore> message) {
    message.accept(this);
  }

  /** Handles the nodes that a peer has reported. */
  public void introduced(KnownNodes nodes) {
    dialling.introduced(nodes);
  }

  /** Records that a peer's membership record was merged. */
  public void rowReceived(PeerIdentity peer) {
    SiteLink uplink = peer.uplink();
    if (uplink == null) {
      membership.rowReceived(peer.id());
      hasMetPeer = true;
      scope.firstRound().met(peer.id());
    } else if (uplink.isToParent() && parent != null) {
      parent.rowReceived();
    }
  }

  /** See {@link Dialling#dialSeeds}. */
  public void dialSeeds(Runnable settled) {
    dialling.dialSeeds(settled);
  }

  /** Removes a peer that has left permanently. */
  public void departed(PeerIdentity peer) {
    // A removed node also departs if it takes a new id, and then needs this node's positions.
    if (!scope.directory().view().isGone(peer.id())) {
      scope.recovery().tell(recovery -> recovery.departed(peer.id()));
    }
    membership.departed(peer);
  }

  /** Sends a Goodbye to every peer and stops the finders, then runs the action. */
  public void leave(Runnable left) {
    leaving = true;
    membership.leave();
    children.leave();
    if (parent != null) {
      parent.leave();
    }
    scope.leaveFinders().thenRun(left);
  }

  /** Leaves because the node takes a new id. Operations that wait for the first round continue. */
  public void giveUpId() {
    leave(() -> {});
    scope.firstRound().timeOut();
  }

  private void lookAgain() {
    if (!leaving) {
      look(false);
    }
  }

  private void look(boolean isFirst) {
    for (PeerFinder finder : scope.finders()) {
      var unused = finder.look().handle((candidates, failure) -> {
        runner.tell(nodes -> {
          nodes.looked(finder, failure == null ? candidates : List.of(), failure);
          if (isFirst) {
            scope.firstRound().looked();
          }
        });
        return null;
      });
    }
  }

  private void looked(PeerFinder finder, List<Candidate> candidates, @Nullable Throwable failure) {
    notices.looked(finder, failure);
    if (failure != null) {
      scope.firstRound().noteUnanswered();
    }
    for (Candidate candidate : candidates) {
      dialling.found(candidate, finder.configured());
    }
    // A seed that never responds is given up like a peer that never returns.
    long uptimeMs = scope.clock().steadyMillis() - startedMs;
    scope
        .directory()
        .topology()
        .setExpectsPeers(book.hasConfiguredPeers()
            && uptimeMs < scope.settings().peers().forgetAfter().toMillis());
  }

  /** Stops the finders' threads, because {@link #leave} is not called after a failure. */
  @Override
  public void stopped() {
    var unused = scope.leaveFinders();
  }

  private Seed advertise(Seed own) {
    advertised = own;
    return own;
  }

  private void startHandshakeTimer(StreamLink link) {
    later(link, scope.firstRound().timeout(scope.settings().peers().handshakeTimeout()), () -> {
      scope.firstRound().noteUnanswered();
      if (membership.timedOut(link)) {
        startHandshakeTimer(link);
      }
    });
  }

  private void firstRoundTimedOut() {
    scope.firstRound().timeOut();
    if (!hasMetPeer && !hasUplinks()) {
      notices.firstRoundOver(streams.peers(), scope.finders());
    }
  }

  private void noPeerYet(Duration waited) {
    if (!hasMetPeer && streams.peers().isEmpty() && !hasUplinks()) {
      notices.noPeerYet(scope.settings().discovery(), waited);
    }
  }

  /** A site may consist of one node, which is then not alone. */
  private boolean hasUplinks() {
    return parent != null || !children.isEmpty();
  }

  private void stillUnreachable(Seed address, String cause) {
    if (dialling.stillUnreachable(address)) {
      notices.unreachable(address, cause);
    }
  }

  /** Schedules an action, replacing any pending action for the same subject. */
  private void later(Object subject, Duration delay, Runnable action) {
    runner.tellAfter(subject, delay, nodes -> action.run());
  }

  /** Receives the first frame and the end of streams that no peer's actor has taken over yet. */
  private final class NewStreams implements StreamLink.Receiver {
    /** Handles an incoming stream. */
    private StreamLink accepted(PeerStream stream) {
      StreamLink link = new StreamLink(false, this);
      link.bind(stream);
      runner.tell(nodes -> {
        if (membership.opened(link)) {
          startHandshakeTimer(link);
        }
      });
      return link;
    }

    @Override
    public void frame(StreamLink link, PeerFrame frame, Runnable handled) {
      runner.tell(nodes -> {
        runner.cancel(link);
        if (frame.getHello().hasUplink() && membership.release(link)) {
          children.opened(link, frame, handled);
        } else {
          membership.firstFrame(link, frame, handled);
        }
      });
    }

    @Override
    public void closed(StreamLink link, @Nullable Throwable cause) {
      runner.tell(nodes -> {
        runner.cancel(link);
        membership.ended(link, cause);
        children.ended(link, cause);
      });
    }
  }

  private final class Dials implements Dialling.Effects {
    @Override
    public void dial(Seed address) {
      StreamLink link = new StreamLink(true, newStreams);
      long number = streams.dialled(link, address);
      startHandshakeTimer(link);
      link.bind(
          scope.transport().dial(address, own -> handshake.hello(advertise(own), number), link));
    }

    @Override
    public void dialLater(Seed address, Duration delay) {
      NodesCore.this.later(address, delay, () -> dialling.due(address));
    }

    @Override
    public void remember(Seed address, @Nullable Throwable cause) {
      String why = Causes.describe(cause);
      later(
          List.of("unreachable", address),
          UNREACHABLE_NOTICE,
          () -> stillUnreachable(address, why));
    }
  }

  private final class Peers implements Membership.Effects {
    @Override
    public Seed ownAddressTowards(Seed peer) {
      return advertise(scope.transport().ownAddressTowards(peer));
    }

    @Override
    public Optional<SitePermit> ownPermit() {
      return scope.transport().ownPermit();
    }

    @Override
    public void attach(PeerIdentity peer, StreamLink link, Runnable attached) {
      lostDisks.met(peer, scope.directory().view()).ifPresent(former -> {
        notices.replaced(former, peer);
        remove(former, true);
      });
      if (peer.uplink() == null) {
        Seed own = Objects.requireNonNull(advertised);
        scope.recovery().tell(recovery -> recovery.attachPeer(peer, own, link, attached));
      } else {
        scope.recovery().tell(recovery -> recovery.attach(peer, link, attached));
      }
    }

    @Override
    public void introduce(PeerFrame knownNodes) {
      scope.recovery().tell(recovery -> recovery.introduce(knownNodes));
    }

    @Override
    public void remove(NodeId id, boolean forGood) {
      scope.peers().tell(peers -> peers.remove(id));
      scope.functions().tell(new DiscoveryCommand.PeerRemoved(id, forGood));
    }

    @Override
    public void nodeIdIsCopied() {
      scope.functions().tell(new DiscoveryCommand.ChangeId());
    }

    @Override
    public void later(Object subject, Duration delay, Runnable action) {
      NodesCore.this.later(subject, delay, action);
    }
  }
}
