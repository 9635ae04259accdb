package io.miso.node.membership;

import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.NodeSettings.Seed;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the streams to other nodes from the moment they open, and selects one per peer. Performs
 * no I/O. Of several streams between two nodes, the one with the highest {@link StreamRank} is
 * kept. Events of a stream that is no longer tracked are ignored.
 */
public final class PeerStreams {

  /**
   * The origin and stage of a stream.
   *
   * @param dialled the dialled address, or null if the peer opened the stream
   * @param number this node's sequence number for the stream, or 0 if the peer opened it
   */
  private record Opening(@Nullable Seed dialled, long number, Stage stage) {
    Opening at(Stage next) {
      return new Opening(dialled, number, next);
    }
  }

  private enum Stage {
    AWAITS_HANDSHAKE,
    /**
     * The handshake timed out and this node dials again. A late Hello is still accepted, but the
     * stream's end is ignored.
     */
    OVERDUE,
    ADMITTED,
    REFUSED
  }

  private record Kept(
      PeerIdentity peer, StreamLink link, StreamRank rank, long process, Incumbent incumbent) {
    /** Detects a duplicate id. A node that merely restarted has a higher incarnation. */
    boolean isOtherNodeThan(PeerIdentity claimant, long itsProcess) {
      return process != itsProcess && claimant.incarnation() <= peer.incarnation();
    }

    /** A process that took over the address has certainly replaced the node. */
    boolean isContestedBy(PeerIdentity claimant, long itsProcess) {
      return process != itsProcess && !claimant.address().equals(peer.address());
    }

    boolean goesBefore(PeerIdentity claimant, StreamRank itsRank) {
      return claimant.incarnation() <= peer.incarnation() && rank.compareTo(itsRank) > 0;
    }
  }

  /** The decision about a stream whose peer passed the handshake. */
  enum Admission {
    /** It is the only stream to the peer. */
    FIRST,
    /** It replaces another stream. */
    REPLACES,
    /** Another stream is kept instead. */
    DUPLICATE,
    /** Another node uses the same id, and that node's stream is kept. */
    COPIED_ID,
    /** Another process with the same id has a stream, which may be dead. */
    CONTESTED
  }

  /**
   * A tracked stream that ended.
   *
   * @param dialled the dialled address, or null if the peer opened the stream
   * @param peer the peer for which this stream was kept, or null
   */
  record Ended(@Nullable Seed dialled, @Nullable PeerIdentity peer) {}

  private final NodeId self;
  private final Map<StreamLink, Opening> streams = new LinkedHashMap<>();
  private final Map<NodeId, Kept> kept = new HashMap<>();
  private final Set<NodeId> rowsReceived = new HashSet<>();
  private final int maxConnected;
  private long lastNumber;

  /**
   * Creates an empty set of streams.
   *
   * @param maxConnected the maximum number of connected peers
   */
  public PeerStreams(NodeId self, int maxConnected) {
    this.self = self;
    this.maxConnected = maxConnected;
  }

  /** Tracks an incoming stream. */
  void opened(StreamLink link) {
    streams.put(link, new Opening(null, 0, Stage.AWAITS_HANDSHAKE));
  }

  /** Returns whether the number of incoming streams without a Hello has reached the peer limit. */
  boolean crowded() {
    return streams.values().stream()
            .filter(o -> o.dialled() == null && o.stage() == Stage.AWAITS_HANDSHAKE)
            .count()
        >= maxConnected;
  }

  /** Returns whether the peer limit is reached. */
  boolean full() {
    return kept.size() >= maxConnected;
  }

  /** Tracks an outgoing stream and returns its number. */
  public long dialled(StreamLink link, Seed address) {
    long number = ++lastNumber;
    streams.put(link, new Opening(address, number, Stage.AWAITS_HANDSHAKE));
    return number;
  }

  boolean contains(StreamLink link) {
    return streams.containsKey(link);
  }

  /** Returns the dialled address of a stream, or empty if it is incoming or not tracked. */
  Optional<Seed> dialledAddress(StreamLink link) {
    return Optional.ofNullable(streams.get(link)).map(Opening::dialled);
  }

  /**
   * Decides whether to keep a stream whose peer passed the handshake.
   *
   * @param peersNumber the peer's number for the stream, if the peer opened it
   * @param process distinguishes two nodes that use the same id
   */
  Admission admit(StreamLink link, PeerIdentity peer, long peersNumber, long process) {
    StreamRank rank = rank(link, peer, peersNumber);
    Kept other = kept.get(peer.id());
    if (other != null && other.isOtherNodeThan(peer, process)) {
      return Admission.COPIED_ID;
    }
    if (other != null && other.isContestedBy(peer, process)) {
      return other.incumbent().outlives(process) ? Admission.COPIED_ID : Admission.CONTESTED;
    }
    if (other != null && other.goesBefore(peer, rank)) {
      streams.remove(link);
      return Admission.DUPLICATE;
    }
    if (other != null) {
      streams.remove(other.link());
    }
    kept.put(peer.id(), new Kept(peer, link, rank, process, new Incumbent(link)));
    streams.computeIfPresent(link, (l, opening) -> opening.at(Stage.ADMITTED));
    return other == null ? Admission.FIRST : Admission.REPLACES;
  }

  /** Marks a stream whose Hello has timed out. */
  void overdue(StreamLink link) {
    streams.computeIfPresent(link, (l, opening) -> opening.at(Stage.OVERDUE));
  }

  boolean isOverdue(StreamLink link) {
    Opening opening = streams.get(link);
    return opening != null && opening.stage() == Stage.OVERDUE;
  }

  /** Marks a stream as rejected. Its further frames are ignored, but its end is still handled. */
  void refuse(StreamLink link) {
    streams.computeIfPresent(link, (l, opening) -> opening.at(Stage.REFUSED));
  }

  /** Stops tracking a stream before it ends. */
  void drop(StreamLink link) {
    streams.remove(link);
  }

  /** Removes a stream that ended. Returns its description, or empty if the end can be ignored. */
  Optional<Ended> ended(StreamLink link) {
    Opening opening = streams.remove(link);
    if (opening == null || opening.stage() == Stage.OVERDUE) {
      return Optional.empty();
    }
    PeerIdentity peer = peerOf(link);
    if (peer != null) {
      kept.remove(peer.id());
      rowsReceived.remove(peer.id());
    }
    return Optional.of(new Ended(opening.dialled(), peer));
  }

  /** Returns whether the stream is tracked and its first frame has not been validated yet. */
  boolean awaitsHandshake(StreamLink link) {
    Opening opening = streams.get(link);
    return opening != null
        && (opening.stage() == Stage.AWAITS_HANDSHAKE || opening.stage() == Stage.OVERDUE);
  }

  /**
   * Records that a peer's membership record was merged. Returns false if the peer is no longer
   * connected.
   */
  boolean rowReceived(NodeId id) {
    if (!kept.containsKey(id)) {
      return false;
    }
    rowsReceived.add(id);
    return true;
  }

  /** Returns whether the node is connected and its membership record has arrived. */
  boolean hasRowOf(NodeId id) {
    return rowsReceived.contains(id);
  }

  /** Stops tracking a removed node. */
  void forget(NodeId id) {
    rowsReceived.remove(id);
    Kept gone = kept.remove(id);
    if (gone != null) {
      streams.remove(gone.link());
    }
  }

  /** Returns the connected peer with this id. */
  Optional<PeerIdentity> peer(NodeId id) {
    return Optional.ofNullable(kept.get(id)).map(Kept::peer);
  }

  boolean connected(NodeId id) {
    return kept.containsKey(id);
  }

  /** Returns the connected peers. */
  public List<PeerIdentity> peers() {
    return kept.values().stream().map(Kept::peer).toList();
  }

  /** Returns the kept stream of each connected peer. */
  Collection<StreamLink> links() {
    return kept.values().stream().map(Kept::link).toList();
  }

  private StreamRank rank(StreamLink link, PeerIdentity peer, long peersNumber) {
    boolean lowerId = self.compareTo(peer.id()) < 0;
    Opening opening = streams.get(link);
    return opening != null && opening.dialled() != null
        ? new StreamRank(lowerId, opening.number())
        : new StreamRank(!lowerId, peersNumber);
  }

  private @Nullable PeerIdentity peerOf(StreamLink link) {
    return kept.values().stream()
        .filter(peer -> peer.link() == link)
        .map(Kept::peer)
        .findFirst()
        .orElse(null);
  }

  /**
   * Decides which of two streams between two nodes is kept. Both sides compare the same two values,
   * so both keep the same stream.
   *
   * @param dialledByLowerId whether the node with the lower id opened the stream
   * @param number the opener's sequence number for the stream
   */
  record StreamRank(boolean dialledByLowerId, long number) implements Comparable<StreamRank> {
    @Override
    public int compareTo(StreamRank other) {
      int byDialler = Boolean.compare(dialledByLowerId, other.dialledByLowerId);
      return byDialler != 0 ? byDialler : Long.compareUnsigned(number, other.number);
    }
  }
}
