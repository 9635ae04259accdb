package io.miso.node.replication.outbox;

import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of a log entry that must not be sent as they are. A state from before a deletion
 * would resurrect the CRDT on a peer that has dropped the tombstone meanwhile.
 */
public final class LogReview {

  /** The current state of this node's replicas. */
  public interface Replicas {
    boolean isHere(CrdtKey key);

    boolean isTombstone(CrdtKey key);

    Outbox.@Nullable Snapshot snapshot(CrdtKey key);

    /** Returns the tombstones of other types under the name of a live replica. */
    default List<CrdtKey> predecessors(CrdtKey key) {
      return List.of();
    }
  }

  private static final long MAX_RECENT_MS = 5_000;

  private final Replicas replicas;

  /** No node drops a tombstone that is this young, even if messages take their longest. */
  private final long recentMs;

  public LogReview(Replicas replicas, Duration tombstoneRetention) {
    this.replicas = replicas;

    this.recentMs = Math.min(MAX_RECENT_MS, tombstoneRetention.toMillis() / 8);
  }

  /** Returns false if no record can be outdated. A deletion of a recent change is younger than the change, but a bulk state may be much older. */
  boolean isNeeded(LogEntry entry, long nowMs) {
    return entry.isBulk() || !isRecent(entry, nowMs);
  }

  private boolean isRecent(LogEntry entry, long nowMs) {
    return nowMs - entry.oldestMs() < recentMs;
  }

  /** Returns the indexes of the records whose replicas may have been deleted since, here or on the peer. */
  BitSet outdated(LogEntry entry, long nowMs) {
    BitSet outdated = new BitSet(0);
    if (!isNeeded(entry, nowMs)) {
      return outdated;
    }
    boolean isRecent = isRecent(entry, nowMs);
    for (int i = 0; i < entry.size(); i++) {
      CrdtKey key = entry.key(i);
      if (entry.kind(i) != LogRecord.Kind.TOMBSTONE
          && (isRecent
              ? replicas.isTombstone(key)
              : !isUsableLate(key, entry.versions(i), entry.expires(i)))) {
        outdated.set(i);
      }
    }
    return outdated;
  }

  /**
   * Returns the replicas to send for a key's current state, with the key last. Without the others, the peer could see a type conflict, and delete the new value
   * when the old one expires.
   */
  List<CrdtKey> withPredecessors(CrdtKey key) {
    List<CrdtKey> keys = new ArrayList<>(replicas.predecessors(key));
    keys.add(key);
    return keys;
  }

  /**
   * Returns true if a late record can be sent as it is. One with a deadline must be the current state: a delta may renew data that the peer has purged, and
   * the peer would drop an earlier state that has expired, although a renewal may have followed.
   */
  private boolean isUsableLate(CrdtKey key, Versions versions, boolean hasDeadline) {
    Outbox.Snapshot latest = replicas.isHere(key) ? replicas.snapshot(key) : null;
    return latest != null
        && latest.isLive()
        && versions.areOfOneCopy(Versions.upTo(latest.version()))
        && (!hasDeadline || versions.equals(Versions.upTo(latest.version())));
  }
}
