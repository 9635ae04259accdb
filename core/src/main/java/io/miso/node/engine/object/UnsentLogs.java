package io.miso.node.engine.object;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogProgress;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ParentSite;
import io.miso.node.operation.CrdtKey;

/** Accounts for the logs that end before the parent site has them. A trigger there counts their entries from the tombstone. If none will arrive, this node counts them. */
final class UnsentLogs {
  /** With this many tombstones of a function, a log that no other node has seen leaves none. */
  private static final int MAX_TOMBSTONES = 10_000;

  /** Beside the intervals, an uplink takes less than this to count as behind after a write that it fails to send. */
  private static final long DETECTION_MS = 20_000;

  private UnsentLogs() {}

  /** Runs before a log's deletion or expiry is published. */
  static void beforeEmptied(Replica replica, CrdtKey key, Published before) {
    EngineScope scope = replica.object().scope();
    ParentSite parent = scope.replication().parentSite(key);
    if (parent == null) {
      return;
    }
    if (parent.isKnown() && (replica.isShared() || hasRoomForTombstone(scope, key))) {
      replica.share();
    } else if (parent.isKnown() || scope.settings().site().prefixes().matches(key)) {
      count(scope, key, ((AppendLog) before.shown()).size());
    }
  }

  /** A node without storage has no separate count of its tombstones. */
  private static boolean hasRoomForTombstone(EngineScope scope, CrdtKey key) {
    String function = key.object().function();
    return (scope.durability().keeps()
            ? scope.table().countEvictedTombstones(function)
            : scope.table().count(function))
        < MAX_TOMBSTONES;
  }

  /** Counts the purged entries of those writers whose last write the parent may lack. */
  static void purging(EngineScope scope, CrdtKey key, AppendLog before, AppendLog after) {
    ParentSite parent = scope.replication().parentSite(key);
    if (parent != null && parent.isKnown()) {
      long sentUntilMs = parent.currentAtMs()
          - DETECTION_MS
          - scope.intervals().of(key).toMillis()
          - scope.settings().site().terms().interval().toMillis();
      count(scope, key, LogProgress.purgedEntries(before, after, sentUntilMs));
    }
  }

  private static void count(EngineScope scope, CrdtKey key, long entries) {
    scope.table().discardedEntries().add(key, entries, scope.clock().steadyMillis());
  }
}
