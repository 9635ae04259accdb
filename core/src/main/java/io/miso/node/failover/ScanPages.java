package io.miso.node.failover;

import com.google.protobuf.UnsafeByteOperations;
import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.node.codec.record.Encodable;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.journal.JournalEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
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
  private final ChangeCursor cursor;
  private final Deque<CrdtKey> keys = new ArrayDeque<>();
  private volatile @Nullable LargeState unfinished;
  private volatile boolean isDone;

  ScanPages(CrdtTable table, String function, long nowMs) {
    this.table = table;
    this.cursor = ChangeCursor.ofAll(table, function, nowMs);
  }

  boolean isDone() {
    return isDone;
  }

  List<CrdtKey> nextKeys(int max) {
    List<CrdtKey> next = cursor.next(max, CURSOR_WORK);
    isDone = cursor.isDone();
    return next;
  }

  /** Returns true if the next page continues a state that was read earlier. No commit may come before it. */
  boolean isWithinState() {
    return unfinished != null;
  }

  /** Returns the next states, as they are on disk, or the next chunk of one. */
  FeedItem nextPage() {
    JournalEntry page = new JournalEntry();
    LargeState large = unfinished;
    if (large == null) {
      addStates(page);
    } else {
      addChunk(large, false, page);
    }
    isDone = !isWithinState() && keys.isEmpty() && cursor.isDone();
    return FeedItem.newBuilder()
        .setKind(FeedItem.Kind.SCAN_PAGE)
        .setRecords(UnsafeByteOperations.unsafeWrap(page.encode()))
        .build();
  }

  private void addStates(JournalEntry page) {
    if (keys.isEmpty()) {
      keys.addAll(cursor.next(PAGE_KEYS, CURSOR_WORK));
    }
    for (long weight = 0; weight < PAGE_WEIGHT && !keys.isEmpty(); ) {
      CrdtKey key = keys.remove();
      Published state = read(key);
      if (state == null || state.version() <= 0) {
        continue;
      }
      if (state.weight() > PAGE_WEIGHT) {
        addChunk(new LargeState(key, state.transientState().chunks(PAGE_WEIGHT)), true, page);
        return;
      }
      page.addForPeers(key, state, true);
      weight += state.weight() + key.name().length();
    }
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
