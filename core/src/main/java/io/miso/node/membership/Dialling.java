package io.miso.node.membership;

import io.miso.grpc.replication.v1.KnownNodes;
import io.miso.grpc.replication.v1.NodeAddress;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.PeerFinder.Candidate;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings.Seed;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which addresses to dial, and when. All I/O goes through {@link Effects}. A connected node
 * is not dialled, and a failed address is retried for as long as the {@link AddressBook} keeps it.
 */
public final class Dialling {

  /** The actions that the owner performs for this class. */
  public interface Effects {
    void dial(Seed address);

    /** Calls {@link #due} after the delay. */
    void dialLater(Seed address, Duration delay);

    /** Calls {@link #stillUnreachable} after a while, and logs the failure if it persists. */
    void remember(Seed address, @Nullable Throwable cause);
  }

  /**
   * How long the node with the higher id waits before it dials. Nodes usually discover each other
   * at the same time. If both dialled, one stream would be closed again, and dialling is expensive
   * for a node that has just started. Shorter than the first round's timeout.
   */
  static final Duration PRECEDENCE = Duration.ofSeconds(2);

  private final NodeId self;
  private final AddressBook book;
  private final FirstRound firstRound;
  private final PeerStreams streams;
  private final Effects effects;

  /** The remembered addresses whose first dial has neither failed nor led to a stream that has lasted. */
  private final Set<Seed> firstDials = new HashSet<>();

  /** The seeds for which {@link #dialSeeds} waits. */
  private final Set<Seed> awaitedSeeds = new HashSet<>();

  private Runnable whenSeedsSettled = () -> {};
  private boolean leaving;

  public Dialling(
      NodeId self, AddressBook book, FirstRound firstRound, PeerStreams streams, Effects effects) {
    this.self = self;
    this.book = book;
    this.firstRound = firstRound;
    this.streams = streams;
    this.effects = effects;
  }

  /** Handles a discovered candidate. */
  public void found(Candidate candidate, boolean configured) {
    note(candidate, configured, !configured);
  }

  private void note(Candidate candidate, boolean configured, boolean mayWait) {
    if (candidate.id().filter(id -> id.equals(self) || streams.connected(id)).isPresent()
        || (streams.full() && !configured)) {
      return;
    }
    boolean waits =
        mayWait && candidate.id().filter(id -> id.compareTo(self) < 0).isPresent();
    for (Seed address : candidate.addresses()) {
      book.note(address, candidate.id(), configured)
          .ifPresent(waits ? this::awaitStream : this::dial);
    }
  }

  /** Handles the nodes that a peer has reported. They count as the result of a lookup, because that peer may hold none of this node's functions. */
  public void introduced(KnownNodes nodes) {
    firstRound.expectAnotherLook();
    note(nodes, true);
    firstRound.looked();
  }

  /** Dials the peers of the previous start at once. They may be backing off, or not know this node's new address. */
  void remembered(KnownNodes nodes) {
    if (firstRound.followsIdChange()) {
      // These peers may be the losing side of a partition, and know only their own removal marks.
      introduced(nodes);
      return;
    }
    note(nodes, false);
    firstDials.addAll(book.beingDialled());
  }

  /**
   * Returns true if this node's first dial goes before a stream that the peer has opened. The calls that have waited for the start would be unconfirmed
   * if that stream replaced theirs. After a handover, it may also lead through the old daemon, and end with it.
   */
  boolean goesBeforeStreamOf(PeerIdentity peer) {
    return firstDials.contains(peer.address())
        && streams
            .peer(peer.id())
            .map(connected -> connected.incarnation() == peer.incarnation())
            .orElseGet(firstRound::followsHandover);
  }

  private void note(KnownNodes nodes, boolean mayWait) {
    for (NodeAddress node : nodes.getNodesList()) {
      if (node.getNodeId().size() == 16 && !node.getHost().isEmpty() && node.getPort() > 0) {
        Seed address = new Seed(node.getHost(), node.getPort());
        note(
            new Candidate(Optional.of(NodeId.of(node.getNodeId())), List.of(address)),
            false,
            mayWait);
      }
    }
  }

  /** Stops the first round from waiting for these nodes. */
  public void settled(KnownNodes nodes) {
    nodes.getNodesList().forEach(node -> settled(new Seed(node.getHost(), node.getPort())));
  }

  /** Dials an address whose delay has elapsed. */
  public void due(Seed address) {
    AddressBook.Entry entry = book.due(address);
    if (entry != null) {
      dial(entry);
    }
  }

  /** Dials the seeds at which no node is known, without their backoff. The action runs once each has failed or has delivered its membership record. */
  void dialSeeds(Runnable settled) {
    List<Seed> seeds = book.unidentifiedSeeds();
    awaitedSeeds.addAll(seeds);
    whenSeedsSettled = settled;
    if (seeds.isEmpty()) {
      settled.run();
    }
    seeds.forEach(this::due);
  }

  private void endWaits(Seed address) {
    firstRound.settled(address);
    if (awaitedSeeds.remove(address) && awaitedSeeds.isEmpty()) {
      whenSeedsSettled.run();
    }
  }

  /** Records that the dial reached a node. */
  void answered(Seed address, NodeId id) {
    book.answered(address, id);
  }

  /** Resets the backoff of a node whose stream has stayed open for a while. */
  void lasted(NodeId id) {
    book.lasted(id);
    book.addressesOf(id).forEach(firstDials::remove);
  }

  /** Records the address that a node advertises. */
  void told(Seed address, NodeId id) {
    book.told(address, id);
  }

  /** Records that the dial reached a node that keeps another stream to this one. */
  void duplicate(Seed address, NodeId id) {
    book.duplicate(address, id);
    firstDials.remove(address);
    if (streams.hasRowOf(id)) {
      endWaits(address);
    }
  }

  /** Marks an address as this node's own. */
  void isSelf(Seed address) {
    book.isSelf(address);
    firstDials.remove(address);
    endWaits(address);
  }

  /**
   * Stops the first round from waiting for a node whose membership record was merged or whose
   * stream ended.
   */
  void met(NodeId id) {
    book.addressesOf(id).forEach(this::endWaits);
  }

  /** Stops the first round and {@link #dialSeeds} from waiting for the address. */
  public void settled(Seed address) {
    endWaits(address);
  }

  /** Handles a failed dial. */
  void failed(Seed address, @Nullable Throwable cause) {
    endWaits(address);
    if (reportable(address)) {
      effects.remember(address, cause);
    }
    again(address);
  }

  /** Schedules a redial after a peer's stream broke. The caller has already logged the loss. */
  void lost(Seed address) {
    AddressBook.Entry entry = book.get(address);
    if (entry != null) {
      entry.reported();
    }
    again(address);
  }

  /** Schedules a redial without reporting a failure. */
  void later(Seed address) {
    endWaits(address);
    again(address);
  }

  private void again(Seed address) {
    firstDials.remove(address);
    if (!leaving) {
      book.failed(address).ifPresent(delay -> effects.dialLater(address, delay));
    }
  }

  /** Stops dialling a removed node, except at configured addresses. */
  void forget(NodeId id) {
    book.forget(id);
  }

  List<Seed> configuredAddressesOf(NodeId id) {
    return book.configuredAddressesOf(id);
  }

  /** Stops all dialling because this node is leaving. Peers would take a dial for its return. */
  void leave() {
    leaving = true;
  }

  /** Returns whether to log a failure. Only the first is logged until the address answers again. */
  boolean reportable(Seed address) {
    AddressBook.Entry entry = book.get(address);
    return entry != null && entry.reportable();
  }

  boolean followsHandover() {
    return firstRound.followsHandover();
  }

  boolean known(Seed address) {
    return book.get(address) != null;
  }

  /** Returns whether the address is still failing and its node is still not connected. */
  public boolean stillUnreachable(Seed address) {
    AddressBook.Entry entry = book.get(address);
    return entry != null
        && entry.failing()
        && entry.id().filter(streams::connected).isEmpty();
  }

  private void dial(AddressBook.Entry entry) {
    if (leaving || entry.id().filter(streams::connected).isPresent()) {
      return;
    }
    if (!book.startDialling(entry)) {
      // Another address of the node is tried first.
      firstRound.settled(entry.address());
      return;
    }
    firstRound.dialling(entry.address());
    effects.dial(entry.address());
  }

  /**
   * Waits for the node at this address to dial first. The first round waits for that stream as it
   * would for a dial.
   */
  private void awaitStream(AddressBook.Entry entry) {
    if (!leaving) {
      book.dialLater(entry);
      firstRound.dialling(entry.address());
      effects.dialLater(entry.address(), PRECEDENCE);
    }
  }
}
