package io.miso.node.membership;

import io.miso.grpc.replication.v1.Goodbye;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.Handshake.Verdict;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Discovery;
import io.miso.node.settings.NodeSettings.Seed;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The log messages of node discovery. They say what to do, and repetitions are suppressed. */
public final class Notices {
  /** One logger for all of node discovery, because operators do not know its classes. */
  static final String LOGGER_NAME = "io.miso.node.discovery.NodeDiscovery";

  private static final Logger LOG = LoggerFactory.getLogger(LOGGER_NAME);

  /** The maximum number of messages per reason and remote host. */
  private static final int LINES_PER_HOST = 10;

  private final int maxRemembered;
  private final Map<String, Set<String>> said = new HashMap<>();
  private final Set<String> failing = new HashSet<>();
  private boolean saidForgotten;
  private final Arrivals arrivals;
  private final LongSupplier nowMs;

  /**
   * Creates the log.
   *
   * @param maxRemembered the maximum number of subjects that are tracked, and so reported
   * @param nowMs a monotonic clock
   */
  public Notices(int maxRemembered, LongSupplier nowMs) {
    this.maxRemembered = maxRemembered;
    this.arrivals = new Arrivals(maxRemembered);
    this.nowMs = nowMs;
  }

  /** Logs a node that connected for the first time. One machine may run several. */
  void connected(PeerIdentity peer) {
    int untold = arrivals.came(peer.address().host(), peer.id(), LINES_PER_HOST, nowMs.getAsLong());
    if (untold >= 0) {
      LOG.info("peer {} connected{}", peer, besides(untold));
    }
  }

  /** Logs a peer that reconnected under the same id. */
  void back(PeerIdentity peer) {
    LOG.info("peer {} reconnected", peer);
  }

  void lost(PeerIdentity peer, String cause) {
    if (arrivals.wasAnnounced(peer.id())) {
      LOG.info("peer {} is unreachable ({}); retrying until it reconnects", peer, cause);
    }
  }

  /** Logs at debug level only, because the replacement stream is expected in a moment. */
  void betweenStreams(PeerIdentity peer) {
    LOG.debug("replacing a duplicate stream to peer {}", peer);
  }

  void left(PeerIdentity peer) {
    if (arrivals.wasAnnounced(peer.id())) {
      LOG.info("peer {} left", peer);
    }
  }

  void replaced(NodeId old, PeerIdentity by) {
    int untold = arrivals.came(by.address().toString(), by.id(), 1, nowMs.getAsLong());
    if (untold >= 0) {
      LOG.info(
          "peer {} reconnected as a new node: id {} replaces {}{}",
          by,
          by.id(),
          old,
          besides(untold));
    }
  }

  private static String besides(int untold) {
    return untold == 0
        ? ""
        : "; " + untold
            + " more connected from there since the last such message, each with a new id. A node without its"
            + " data directory gets a new id at every start.";
  }

  /** Warns that two live nodes advertise the same address. */
  void sameAddress(PeerIdentity one, PeerIdentity other) {
    boolean ordered = one.id().compareTo(other.id()) < 0;
    PeerIdentity first = ordered ? one : other;
    PeerIdentity second = ordered ? other : one;
    if (isNew("same address", first.id() + " " + second.id())) {
      LOG.warn(
          "nodes {} ({}) and {} ({}) both advertise the address {}, so only one of them is reachable there."
              + " Give each node its own address with MISO_NODE_IP and MISO_GRPC_PORT.",
          first.id(),
          first.name(),
          second.id(),
          second.name(),
          first.address());
    }
  }

  /** Logs a duplicate name, which is harmless because names are only labels. */
  void sameName(PeerIdentity one, String other) {
    if (isNew("same name", one.name())) {
      LOG.info(
          "{} and {} have the same name. This is harmless, but logs and status output cannot distinguish them;"
              + " give each node its own MISO_NODE_NAME.",
          one,
          other);
    }
  }

  /** Warns that a peer's stream is closed for a protocol violation. */
  void misbehaved(PeerIdentity peer, String fault, Duration pause) {
    LOG.warn(
        "peer {} {}; closing its stream and rejecting new ones for {} s. Check that both nodes run the same release.",
        peer,
        fault,
        pause.toSeconds());
  }

  /** Warns of a protocol violation by a client that has not passed the handshake. */
  void strangerMisbehaved(String remote, String fault) {
    if (isNew("stranger " + host(remote), fault)) {
      LOG.warn("{} opened a stream and {}; closing it", remote, fault);
    }
  }

  void forgotten(PeerIdentity peer, int maxGone) {
    if (!saidForgotten) {
      LOG.warn(
          "more than {} peers are offline (miso.peers.max-disconnected): dropping {}, which has been offline longest."
              + " Further peers will be dropped in the same way without a message.",
          maxGone,
          peer);
    }
    saidForgotten = true;
  }

  /** Logs a finder's failure, once until the finder succeeds again. */
  public void looked(PeerFinder finder, @Nullable Throwable failure) {
    if (failure == null) {
      failing.remove(finder.name());
    } else if (failing.add(finder.name())) {
      LOG.warn(
          "peer discovery via {} failed: {}. Retrying; check miso.discovery.",
          finder.name(),
          Causes.describe(failure));
    }
  }

  /** Warns that this node rejected another. */
  void refused(String remote, Verdict.Rejected rejected) {
    boolean first = rejected.reason() == Goodbye.Reason.TOO_MANY_PEERS
        // Logged only once, because a different node exceeds the limit each time.
        ? isNew(rejected.reason().name(), "")
        : isNew(rejected.reason() + host(remote), rejected.who());
    if (first) {
      LOG.warn("rejected {} at {}: {}", rejected.who(), remote, rejected.detail());
    }
  }

  void notReady(ParentReadiness.Obstacle obstacle) {
    if (isNew("not ready", obstacle.detail())) {
      LOG.atLevel(obstacle.isBrief() ? Level.INFO : Level.WARN)
          .log("not accepting child sites yet: {}", obstacle.detail());
    }
  }

  void refusedBy(String remote, Goodbye goodbye) {
    if (isNew("refused by " + host(remote), remote + goodbye.getReason())) {
      LOG.warn(
          "{} rejected this node, reporting: {} ({}); {}",
          remote,
          shortened(goodbye.getDetail()),
          goodbye.getReason(),
          switch (goodbye.getReason()) {
            case TOO_MANY_PEERS -> "retrying";
            case OTHER_SITE -> "check MISO_SITE and the certificates of both nodes";
            case COPIED_NODE_ID -> "this node takes a new id, and keeps its data";
            default -> "check MISO_CLUSTER_NAME and the releases of both nodes";
          });
    }
  }

  /** Returns true if the subject has not been logged yet and can still be tracked. */
  private boolean isNew(String kind, String subject) {
    Set<String> subjects = said.get(kind);
    if (subjects == null) {
      if (said.size() >= maxRemembered) {
        return false;
      }
      subjects = new HashSet<>();
      said.put(kind, subjects);
    }
    return subjects.size() < LINES_PER_HOST && subjects.add(subject);
  }

  /** Strips the port, which differs for every connection. */
  private static String host(String remote) {
    int colon = remote.lastIndexOf(':');
    return colon < 0 ? remote : remote.substring(0, colon);
  }

  private static String shortened(String text) {
    return text.length() <= NodeSettings.LONGEST_NODE_NAME
        ? text
        : text.substring(0, NodeSettings.LONGEST_NODE_NAME) + "...";
  }

  /**
   * Logs if the first round timed out without a peer. A node without finders is standalone on
   * purpose and waits to be dialled, so it logs nothing.
   */
  public void firstRoundOver(List<PeerIdentity> peers, List<PeerFinder> finders) {
    if (peers.isEmpty() && !finders.isEmpty()) {
      LOG.info(
          "no peer reached yet: until one connects, reads return only this node's data, which may be stale");
    }
  }

  public void noPeerYet(Discovery discovery, Duration waited) {
    NoPeerNotice notice = NoPeerNotice.of(discovery, waited);
    LOG.atLevel(notice.level()).log(notice.text());
  }

  public void unreachable(Seed address, String cause) {
    LOG.warn(
        "seed {} is unreachable ({}). Retrying; check MISO_SEEDS and that a node runs there.",
        address,
        cause);
  }
}
