package io.miso.node.storage;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.UnsafeByteOperations;
import io.miso.grpc.replication.v1.CommitLogExtent;
import io.miso.grpc.replication.v1.CommitPosition;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.grpc.replication.v1.StoredCopy;
import io.miso.node.engine.table.OrderedCopies;
import io.miso.node.engine.table.OrderedCopy;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.journal.JournalEntry;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Stores the {@link OrderedCopies} with their {@link CommitLog}s, and takes each recorded function's share out of a commit. Only the thread that commits calls it. */
final class OrderedCommits {
  /** A copy at the end of a commit, and its records in that commit. */
  private static final class Share {
    private final OrderedCopy copy;
    private final StoredCopy state;
    private final OrderedCopy.@Nullable Recording recording;
    private final List<FeedItem> applied;
    private @Nullable JournalEntry records;
    private boolean isBroken;

    private Share(OrderedCopy copy) {
      this.copy = copy;
      this.state = copy.state();
      this.recording = copy.recording();
      this.applied = copy.takeApplied();
    }
  }

  final OrderedCopies copies;
  private final long incarnation;
  private final Runnable commitSoon;
  private final Map<String, StoredCopy> written = new TreeMap<>();
  private final Map<String, Share> shares = new TreeMap<>();

  OrderedCommits(long incarnation, Runnable commitSoon) {
    this.incarnation = incarnation;
    this.commitSoon = commitSoon;
    this.copies = new OrderedCopies(commitSoon);
  }

  /** Reads the copies. It skips those that the previous start has not renewed, because that release may have changed their replicas. */
  OrderedCopies load(KeyValueStore store, long previousIncarnation) throws IOException {
    store.scan(Keys.ORDERED_COPIES, (key, value) -> {
      StoredCopy stored = StoredCopy.parseFrom(value);
      if (stored.getIncarnation() == previousIncarnation) {
        var unused = copies.obtain(stored);
      }
      return true;
    });
    return copies;
  }

  /** Reads the states that belong to the commit that is being closed. No transaction may run meanwhile. */
  void closeCommit() {
    copies.all().forEach((function, copy) -> shares.put(function, new Share(copy)));
  }

  /** Starts to collect the closed commit's records, possibly again. */
  void beginStaging() {
    shares.forEach(
        (function, share) -> share.records = share.recording == null ? null : new JournalEntry());
  }

  /** Returns where a replica's record is copied to; null if its function is not being recorded. */
  @Nullable
  JournalEntry recordsFor(CrdtKey key) {
    Share share = shares.get(key.object().function());
    return share == null ? null : share.records;
  }

  /**
   * Gives up a recorded function's copy, because a replica's record cannot be encoded. The followers get neither this commit nor a later one. Returns false, and
   * does nothing, if no standby can take over.
   */
  boolean giveUp(CrdtKey key) {
    Share share = requireNonNull(shares.get(key.object().function()));
    share.isBroken = share.state.getRoles().hasStandby();
    return share.isBroken;
  }

  /** Adds the changed states to the commit. The replicas' effects must precede this, so that a scan sees each commit that was handed on. */
  void stage(KeyValueStore store, PendingWrite write) throws IOException {
    long logBytes = 0;
    for (StoredCopy state : written.values()) {
      logBytes += state.getLog().getBytes();
    }
    for (Map.Entry<String, Share> each : shares.entrySet()) {
      stage(each.getKey(), each.getValue(), CommitLog.MAX_BYTES - logBytes, store, write);
    }
  }

  /** @param spareBytes the room for commit logs. If it is negative, the logs above an equal share shrink. */
  private void stage(
      String function, Share share, long spareBytes, KeyValueStore store, PendingWrite write)
      throws IOException {
    FeedItem recorded = recordedCommit(share, write);
    assert recorded == null || share.applied.isEmpty() : "a primary has applied commits";
    List<FeedItem> commits = recorded == null ? share.applied : List.of(recorded);
    CommitPosition position = recorded == null ? share.state.getPosition() : recorded.getPosition();

    CommitLogExtent stored = written.getOrDefault(function, share.state).getLog();
    CommitLog log = new CommitLog(function, stored, write.batch);
    long discardable = share.copy.discardable();
    long maxBytes = Math.max(CommitLog.MAX_BYTES / shares.size(), stored.getBytes() + spareBytes);
    if (log.needsTrimming(discardable, maxBytes)) {
      log.trim(store, discardable, maxBytes, CommitLog.cost(commits));
    }
    commits.forEach(log::append);
    log.moveTo(share.state.getIsReleased() ? CommitPosition.getDefaultInstance() : position);
    share.copy.setLogWorthTrimming(log.isWorthTrimming());
    if (log.needsTrimming(share.copy.discardable(), maxBytes)) {
      write.whenWritten(commitSoon);
    }

    StoredCopy state = share.state.toBuilder()
        .setPosition(position)
        .setLog(log.extent())
        .setIsComplete(share.state.getIsComplete() && !share.isBroken)
        .build();
    if (!state.equals(written.get(function))) {
      put(function, state, write);
      write.whenWritten(() -> written.put(function, state));
    }
  }

  /** Returns a primary's commit, which is handed on once it is written; null if there is none. */
  private static @Nullable FeedItem recordedCommit(Share share, PendingWrite write) {
    OrderedCopy.Recording recording = share.recording;
    JournalEntry records = share.records;
    share.records = null;
    if (recording == null
        || records == null
        || !share.state.getIsComplete()
        || (records.isEmpty() && !share.isBroken)) {
      return null;
    }
    if (share.isBroken) {
      write.whenWritten(() -> {
        share.copy.update(state -> state.setIsComplete(false));
        recording.broken().run();
      });
      return null;
    }
    CommitPosition previous = share.state.getPosition();
    FeedItem commit = FeedItem.newBuilder()
        .setPrevious(previous)
        .setPosition(CommitPosition.newBuilder()
            .setTerm(recording.term())
            .setSequence(previous.getSequence() + 1))
        .setRecords(UnsafeByteOperations.unsafeWrap(records.encode()))
        .build();
    write.whenWritten(() -> {
      share.copy.advanceTo(commit.getPosition());
      recording.sink().accept(commit);
    });
    return commit;
  }

  /** Writes all states again, because damage may have cost some. It may also have revived commits of an erased copy, so the logs are deleted. */
  void rewrite(PendingWrite write) {
    if (!written.isEmpty()) {
      write.batch.deleteRange(Keys.COMMIT_LOGS);
      written.replaceAll((function, state) -> state.toBuilder().clearLog().build());
    }
    written.forEach((function, state) -> put(function, state, write));
  }

  private void put(String function, StoredCopy state, PendingWrite write) {
    write.batch.put(
        Keys.orderedCopy(function),
        state.toBuilder().setIncarnation(incarnation).build().toByteArray());
  }
}
