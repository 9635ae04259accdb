package io.miso.node.failover;

import io.miso.grpc.replication.v1.CommitPosition;
import io.miso.grpc.replication.v1.FeedItem;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The latest commits of a copy, without gaps, in memory. Older ones are in the commit log on disk. Followers keep both too, for the time after their promotion. */
final class RecentCommits {
  /** The heap of an entry beside its records. */
  private static final int OVERHEAD_BYTES = 256;

  /** @param offset the size of all earlier commits */
  private record Entry(FeedItem commit, long offset) {}

  private final Map<Long, Entry> byPrevious = new HashMap<>();
  private CommitPosition head = CommitPosition.getDefaultInstance();
  private long endOffset;

  void restartAt(CommitPosition position) {
    byPrevious.clear();
    head = position;
  }

  CommitPosition head() {
    return head;
  }

  void add(FeedItem commit) {
    assert commit.getPrevious().equals(head) : "a commit does not follow its predecessor";
    byPrevious.put(head.getSequence(), new Entry(commit, endOffset));
    endOffset += commit.getRecords().size() + OVERHEAD_BYTES;
    head = commit.getPosition();
  }

  /** Returns true if a copy at this position is a prefix of this one, and all later commits are here. */
  boolean continues(CommitPosition position) {
    FeedItem next = after(position.getSequence());
    return position.equals(next == null ? head : next.getPrevious());
  }

  /** Returns true if all commits after a sequence number are here. */
  boolean reachesBackTo(long sequence) {
    return sequence >= first();
  }

  /** Returns the commit that follows a sequence number; null if there is none, or if it was discarded. */
  @Nullable
  FeedItem after(long sequence) {
    Entry entry = byPrevious.get(sequence);
    return entry == null ? null : entry.commit();
  }

  /** Returns the size of the commits after a sequence number, as far as they are here. */
  long bytesAfter(long sequence) {
    Entry entry = byPrevious.get(Math.max(sequence, first()));
    return entry == null ? 0 : endOffset - entry.offset();
  }

  /** Returns the last commit that begins within so many bytes after a sequence number; that number itself if its successor is not here. */
  long lastWithin(long sequence, long bytes) {
    if (after(sequence) == null) {
      return sequence;
    }
    long excess = bytesAfter(sequence) - bytes;
    long low = sequence + 1;
    long high = head.getSequence();
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (bytesAfter(middle) > excess) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Discards the oldest commits, at most up to a sequence number, until the rest fits. */
  void trim(long maxBytes, long upTo) {
    while (first() < upTo && bytesAfter(first()) > maxBytes) {
      byPrevious.remove(first());
    }
  }

  private long first() {
    return head.getSequence() - byPrevious.size();
  }
}
