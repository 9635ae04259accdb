package io.miso.node.failover;

import com.google.protobuf.UnsafeByteOperations;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.journal.JournalEntry;
import java.util.ArrayDeque;
import java.util.Deque;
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

  private final CrdtTable table;
  private final ChangeCursor cursor;
  private final Deque<CrdtKey> keys = new ArrayDeque<>();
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

  /** Returns the next states, as they are on disk. */
  FeedItem nextPage() {
    if (keys.isEmpty()) {
      keys.addAll(cursor.next(PAGE_KEYS, CURSOR_WORK));
    }
    JournalEntry page = new JournalEntry();
    for (long weight = 0; weight < PAGE_WEIGHT && !keys.isEmpty(); ) {
      CrdtKey key = keys.remove();
      Published state = read(key);
      if (state != null && state.version() > 0) {
        page.addForPeers(key, state, true);
        weight += state.weight() + key.name().length();
      }
    }
    isDone = keys.isEmpty() && cursor.isDone();
    return FeedItem.newBuilder()
        .setKind(FeedItem.Kind.SCAN_PAGE)
        .setRecords(UnsafeByteOperations.unsafeWrap(page.encode()))
        .build();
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
