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

  boolean hasFullDisk() {
    for (CommitFeed feed : feeds.values()) {
      if (feed.report().getIsDiskFull()) {
        return true;
      }
    }
    return false;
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
  void start(Predicate<NodeId> isAwaited, @Nullable NodeId successor) {
    for (boolean scans : List.of(false, true)) {
      for (CommitFeed feed : feeds.values()) {
        if (feed.canStart() && feed.needsScan() == scans) {
          boolean isWanted = feed.node().equals(successor) || countTailing() < COPIES;
          if (scans
              ? isWanted
                  && !isAwaited.test(feed.node())
                  && countHealthy(CommitFeed::isScanning) == 0
              : isWanted || isAwaited.test(feed.node())) {
            feed.start(scans);
          }
        }
      }
    }
    for (CommitFeed feed : feeds.values()) {
      // The node that this scan was to replace has returned.
      if (feed.isScanning() && !feed.node().equals(successor) && countTailing() >= COPIES) {
        feed.cancel();
      }
    }
  }

  private long countTailing() {
    return countHealthy(feed -> feed.saved() != CommitFeed.NO_POSITION);
  }

  /** Returns the last commit that no node will ask for; 0 while a node that may return with its copy has not been replaced. */
  long discardable() {
    long sequence = role.copy.recent.head().getSequence();
    boolean isAnyUnknown = false;
    for (CommitFeed feed : feeds.values()) {
      sequence = Math.min(
          sequence, feed.saved() == CommitFeed.NO_POSITION ? feed.queuedUpTo() : feed.saved());
      isAnyUnknown |= !feed.isStarted() && !feed.keepsNoCopy();
    }
    boolean isAnyMissing =
        isAnyUnknown || feeds.size() + 1 < role.scope.host().view().rows().size();
    return isAnyMissing && countTailing() < COPIES ? 0 : sequence;
  }

  private long countHealthy(Predicate<CommitFeed> test) {
    return feeds.values().stream()
        .filter(feed -> test.test(feed) && feed.fault().isEmpty())
        .count();
  }

  /**
   * Returns the last commit that the standby can get without leaving the candidate behind, which would prolong a failover. A node that has failed,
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
          && (!feed.isFarBehind() || feed.saved() >= confirmed)
          && recent.bytesAfter(feed.saved()) - recent.bytesAfter(confirmed)
              <= MAX_READY_LAG_BYTES) {
        ready.add(feed);
      }
    }
    return ready;
  }
}
