package io.miso.node.failover;

import io.miso.node.identity.NodeId;
import io.miso.node.primary.PeerLink;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A primary's feeds. It decides which nodes get the data: the standby, one candidate, and the target of a move. The others get only heartbeats. */
final class Followers {
  private static final int COPIES = 2;

  /** A candidate with a longer backlog would delay replies if it became the standby. */
  private static final long MAX_READY_LAG_BYTES = 4 * FeedWindow.BYTES;

  /** The standby leads the candidate by at most this fraction of the commits that it keeps. */
  private static final int LEAD_DIVISOR = 4;

  private final FailoverRole role;
  private final Map<NodeId, CommitFeed> feeds = new TreeMap<>();
  private long lastSession;

  Followers(FailoverRole role) {
    this.role = role;
  }

  Collection<CommitFeed> all() {
    return feeds.values();
  }

  @Nullable
  CommitFeed of(@Nullable NodeId node) {
    return node == null ? null : feeds.get(node);
  }

  /** Gives each open stream a session. */
  void refresh() {
    feeds.values().removeIf(CommitFeed::isOver);
    for (PeerLink link : role.scope.primaries().links()) {
      if (!feeds.containsKey(link.identity().id())) {
        feeds.put(link.identity().id(), new CommitFeed(role, link, ++lastSession));
      }
    }
  }

  /** Starts the feeds that are needed. Scans run one at a time, so that not all other copies are erased at once, and never to a node that may be promoted. */
  void start(@Nullable NodeId awaited, @Nullable NodeId successor) {
    for (boolean mayScan : List.of(false, true)) {
      for (CommitFeed feed : feeds.values()) {
        boolean isAwaited = feed.node().equals(awaited);
        if (feed.canStart()
            && (isAwaited
                || feed.node().equals(successor)
                || countHealthy(CommitFeed::isStarted) < COPIES)
            && (!feed.needsScan()
                || (mayScan && !isAwaited && countHealthy(CommitFeed::isScanning) == 0))) {
          feed.start();
        }
      }
    }
  }

  private long countHealthy(Predicate<CommitFeed> test) {
    return feeds.values().stream()
        .filter(feed -> test.test(feed) && feed.fault().isEmpty())
        .count();
  }

  /**
   * Returns the last commit that the standby can get without leaving the candidate behind, which would then need a scan after a failover. A node that has failed,
   * or is already further behind, sets no limit.
   */
  long paceOf(CommitFeed standby) {
    RecentCommits recent = role.copy.recent;
    return feeds.values().stream()
        .filter(feed -> !feed.equals(standby)
            && feed.saved() != CommitFeed.NO_POSITION
            && feed.fault().isEmpty())
        .mapToLong(feed -> recent.lastWithin(feed.saved(), role.retainedBytes() / LEAD_DIVISOR))
        .filter(limit -> limit >= standby.queuedUpTo())
        .max()
        .orElse(recent.head().getSequence());
  }

  /** Returns the other nodes that could become the standby at once. */
  List<CommitFeed> candidates(@Nullable NodeId awaited, long confirmed) {
    RecentCommits recent = role.copy.recent;
    List<CommitFeed> ready = new ArrayList<>(COPIES);
    for (CommitFeed feed : feeds.values()) {
      if (!feed.node().equals(awaited)
          && feed.saved() != CommitFeed.NO_POSITION
          && feed.fault().isEmpty()
          && recent.bytesAfter(feed.saved()) - recent.bytesAfter(confirmed)
              <= MAX_READY_LAG_BYTES) {
        ready.add(feed);
      }
    }
    return ready;
  }
}
