package io.miso.node.failover;

import com.google.protobuf.UnsafeByteOperations;
import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.node.codec.record.Encodable;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeReader;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.journal.JournalEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads all replicas that a function had when this was created. The methods that return some use the disk, so they run on a worker, one after the other. */
final class ScanPages {
  private static final Logger LOG = LoggerFactory.getLogger(FailoverCore.class);
  private static final int PAGE_KEYS = 2_000;
  private static final long PAGE_WEIGHT = 256 * 1024;
  private static final int CURSOR_WORK = 50_000;

  /** The remaining chunks of a state that is heavier than a page. */
  private record LargeState(CrdtKey key, Iterator<? extends Crdt<?>> chunks) {}

  private final CrdtTable table;
  private final ChangeReader reader;
  private volatile @Nullable LargeState unfinished;
  private volatile boolean isDone;

  ScanPages(CrdtTable table, String function, long nowMs) {
    this.table = table;
    this.reader = new ChangeReader(ChangeCursor.ofAll(table, function, nowMs), CURSOR_WORK);
  }

  boolean isDone() {
    return isDone;
  }

  List<CrdtKey> nextKeys(int max) {
    List<CrdtKey> next = reader.keys(max);
    updateDone();
    return next;
  }

  /**
   * Notes a commit that the follower gets before the next page. No page may be in progress.
   *
   * <p>The commit's deltas commute with the remaining chunks of a state. If it replaces or removes that state, the chunks would bring old content back. They are
   * then dropped: the replacement and the later commits give the follower the exact state.
   */
  void skipReplacedBy(FeedItem commit) {
    LargeState large = unfinished;
    if (large != null && replaces(commit, large.key())) {
      unfinished = null;
      updateDone();
    }
  }

  private static boolean replaces(FeedItem commit, CrdtKey replica) {
    AtomicBoolean found = new AtomicBoolean();
    try {
      JournalEntry.decode(commit.getRecords().toByteArray(), (life, key, kind, body) -> {
        if (kind != JournalEntry.Kind.DELTA && key.equals(replica)) {
          found.set(true);
        }
      });
    } catch (IOException e) {
      throw new UncheckedIOException("a commit of this node is invalid", e);
    }
    return found.get();
  }

  private void updateDone() {
    isDone = unfinished == null && reader.isDone();
  }

  /** Returns the next states, as they are on disk, or the next chunk of one. Returns nothing if a state has lost a page, which ends the scan. */
  Optional<FeedItem> nextPage() {
    try {
      return Optional.of(readPage());
    } catch (DamagedReplicaException lostPage) {
      LOG.warn("a copy for a new standby starts over: {}", lostPage.getMessage());
      return Optional.empty();
    }
  }

  private FeedItem readPage() {
    JournalEntry page = new JournalEntry();
    LargeState large = unfinished;
    if (large == null) {
      reader.read(PAGE_KEYS, PAGE_WEIGHT, (key, room) -> addState(key, page));
    } else {
      addChunk(large, false, page);
    }
    updateDone();
    return FeedItem.newBuilder()
        .setKind(FeedItem.Kind.SCAN_PAGE)
        .setRecords(UnsafeByteOperations.unsafeWrap(page.encode()))
        .build();
  }

  /** Returns the weight that the replica takes. The first chunk of a large state ends the page. */
  private long addState(CrdtKey key, JournalEntry page) {
    Published state = read(key);
    if (state == null || state.version() <= 0) {
      return 0;
    }
    if (state.weight() > PAGE_WEIGHT) {
      addChunk(new LargeState(key, state.transientState().chunks(PAGE_WEIGHT)), true, page);
      return PAGE_WEIGHT;
    }
    page.addForPeers(key, state, true);
    return state.weight() + key.name().length();
  }

  /** The first chunk replaces the follower's replica, and the others are joined into it. */
  private void addChunk(LargeState state, boolean isFirst, JournalEntry page) {
    page.addForPeers(state.key(), Encodable.of(state.chunks().next()), isFirst);
    unfinished = state.chunks().hasNext() ? state : null;
  }

  private @Nullable Published read(CrdtKey key) {
    try {
      CrdtHandle replica = table.get(key);
      return replica == null ? null : replica.durable();
    } catch (DamagedReplicaException damage) {
      LOG.error("{} is damaged on its primary, so a new standby will lack it", key);
      return null;
    }
  }
}
