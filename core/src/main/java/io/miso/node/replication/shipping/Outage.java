package io.miso.node.replication.shipping;

import io.miso.node.operation.KeyHash;
import io.miso.node.replication.log.LogEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides when the node stops queueing a function's changes for a peer that is offline. A CRDT whose change is queued needs a tombstone until the peer returns, so
 * a queue of short-lived CRDTs would fill the disk. A scan replaces the changes.
 */
public final class Outage {
  private final long maxShortLived;

  /** The key hashes of the queued short-lived CRDTs, by function. */
  private final Map<String, Set<Long>> shortLived = new HashMap<>();

  private final Set<String> suspended = ConcurrentHashMap.newKeySet();

  /** Limits the {@linkplain LogEntry#isShortLived short-lived} CRDTs that each function may queue during one outage */
  public Outage(long maxShortLived) {
    this.maxShortLived = maxShortLived;
  }

  /** Counts an entry that the peer misses. Returns false if it must not be queued. */
  public boolean admits(LogEntry entry) {
    String function = entry.function();
    for (int i = 0; i < entry.size() && !isSuspended(function); i++) {
      if (entry.isShortLived(i)) {
        Set<Long> keys = shortLived.computeIfAbsent(function, same -> new HashSet<>());
        keys.add(KeyHash.of(entry.key(i)));
        if (keys.size() > maxShortLived) {
          shortLived.remove(function);
          suspended.add(function);
        }
      }
    }
    return !isSuspended(function);
  }

  /** Returns true if the function's changes are not queued. Thread-safe. */
  public boolean isSuspended(String function) {
    return suspended.contains(function);
  }

  /** Resumes all queueing. This must precede the scans, so that they read every change that was not queued. */
  public void end() {
    shortLived.clear();
    suspended.clear();
  }
}
