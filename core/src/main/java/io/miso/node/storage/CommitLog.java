package io.miso.node.storage;

import io.miso.grpc.replication.v1.CommitLogExtent;
import io.miso.grpc.replication.v1.CommitPosition;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The commits of a function with failover that a node keeps on disk, so that a peer that is behind
 * needs no new copy. An instance adds the changes of one local commit to its batch.
 *
 * <p>Invariant: every stored commit belongs to the history of this node's copy. Recovery from damage deletes
 * the commits without changing the extent, so the oldest ones may be missing.
 */
final class CommitLog {
  /** The limit for the logs of all functions together. */
  static final long MAX_BYTES = 256 << 20;

  /** A smaller log is not trimmed, so that most commits read nothing. */
  private static final long MIN_TRIMMED_BYTES = 32 << 10;

  /** One step reads about this much. */
  private static final long STEP_BYTES = 256 << 10;

  /** Accounts for the key, and limits the number of commits in a step. */
  private static final int OVERHEAD_BYTES = 128;

  private final String function;
  private final Batch batch;
  private final CommitLogExtent.Builder extent;

  CommitLog(String function, CommitLogExtent stored, Batch batch) {
    this.function = function;
    this.batch = batch;
    this.extent = stored.toBuilder();
  }

  /** Returns some consecutive commits after a sequence number; none if the first is missing. */
  static List<FeedItem> read(KeyValueStore store, String function, long sequence)
      throws IOException {
    List<FeedItem> commits = new ArrayList<>();
    AtomicLong bytes = new AtomicLong();
    store.scan(Keys.commitsAfter(function, sequence), (key, value) -> {
      if (Keys.sequenceOf(key) != sequence + commits.size()) {
        return false;
      }
      commits.add(FeedItem.parseFrom(value));
      return bytes.addAndGet(cost(value)) < STEP_BYTES;
    });
    return commits;
  }

  CommitLogExtent extent() {
    return extent.build();
  }

  void append(FeedItem commit) {
    moveTo(commit.getPrevious());
    byte[] value = commit.toByteArray();
    batch.put(Keys.commitAfter(function, commit.getPrevious().getSequence()), value);
    extent
        .setHead(commit.getPosition())
        .setCommits(extent.getCommits() + 1)
        .setBytes(extent.getBytes() + cost(value));
  }

  /** Empties the log, unless it ends at this position. */
  void moveTo(CommitPosition position) {
    if (!position.equals(extent.getHead())) {
      if (extent.getCommits() > 0) {
        batch.deleteRange(Keys.commitsAfter(function, 0));
      }
      extent.clear().setHead(position);
    }
  }

  /** Returns true if the log is large enough to be trimmed once its commits are discardable. */
  boolean isWorthTrimming() {
    return extent.getBytes() >= MIN_TRIMMED_BYTES;
  }

  boolean needsTrimming(long discardable, long maxBytes) {
    return isWorthTrimming() && hasSurplus(discardable, maxBytes);
  }

  /**
   * Deletes some of the oldest commits. It must precede the other changes.
   *
   * @param discardable no node needs the commits up to this sequence number
   * @param addedBytes the size of the commits that follow, with which the deletion keeps up
   */
  void trim(KeyValueStore store, long discardable, long maxBytes, long addedBytes)
      throws IOException {
    long before = extent.getBytes();
    store.scan(Keys.commitsAfter(function, first()), (key, value) -> {
      batch.delete(key);
      extent
          .setCommits(extent.getHead().getSequence() - Keys.sequenceOf(key) - 1)
          .setBytes(extent.getBytes() - cost(value));
      return hasSurplus(discardable, maxBytes)
          && before - extent.getBytes() < STEP_BYTES + addedBytes;
    });
    if (extent.getBytes() == before || extent.getCommits() == 0) {
      extent.clearCommits().clearBytes();
    }
  }

  static long cost(List<FeedItem> commits) {
    return commits.stream()
        .mapToLong(each -> (long) each.getSerializedSize() + OVERHEAD_BYTES)
        .sum();
  }

  private static long cost(byte[] value) {
    return (long) value.length + OVERHEAD_BYTES;
  }

  private boolean hasSurplus(long discardable, long maxBytes) {
    return first() < discardable || extent.getBytes() > maxBytes;
  }

  private long first() {
    return extent.getHead().getSequence() - extent.getCommits();
  }
}
