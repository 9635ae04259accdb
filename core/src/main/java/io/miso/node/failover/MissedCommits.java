package io.miso.node.failover;

import io.miso.grpc.replication.v1.CommitPosition;
import io.miso.grpc.replication.v1.FeedItem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the commits that one follower lacks: in memory, or else in the commit log, one page at a time. */
final class MissedCommits {
  /** A scan is faster than a replay of more commits than this, plus one for each key. */
  private static final long MAX_REPLAYED = 100_000;

  private static final long NO_PAGE = -1;

  private final FailoverRole role;
  private final RecentCommits recent;
  private List<FeedItem> page = List.of();

  /** The sequence number that precedes the page. */
  private long pageStart = NO_PAGE;

  private boolean isReading;

  MissedCommits(FailoverRole role) {
    this.role = role;
    this.recent = role.copy.recent;
  }

  /** Returns true if the other methods can answer for a sequence number. Otherwise it reads the log, and then advances the role. */
  boolean load(long sequence) {
    if (recent.reachesBackTo(sequence)) {
      page = List.of();
      pageStart = NO_PAGE;
      return true;
    }
    if (sequence == pageStart || isInPage(sequence)) {
      return true;
    }
    if (!isReading) {
      isReading = true;
      role.copy.readLog(sequence, commits -> {
        isReading = false;
        page = commits;
        pageStart = sequence;
        role.advanceSoon();
      });
    }
    return false;
  }

  /** Returns the commit that follows a sequence number; null if this node no longer has it. */
  @Nullable
  FeedItem after(long sequence) {
    return isInPage(sequence) ? page.get((int) (sequence - pageStart)) : recent.after(sequence);
  }

  /** Returns true if a copy at this position is a prefix of this node's, and should get the later commits instead of a scan. */
  boolean continues(CommitPosition position) {
    if (recent.reachesBackTo(position.getSequence())) {
      return recent.continues(position);
    }
    FeedItem next = after(position.getSequence());
    return next != null
        && next.getPrevious().equals(position)
        && recent.head().getSequence() - position.getSequence()
            <= MAX_REPLAYED + role.scope.engine().table().count(role.function);
  }

  private boolean isInPage(long sequence) {
    return sequence >= pageStart && sequence - pageStart < page.size();
  }
}
