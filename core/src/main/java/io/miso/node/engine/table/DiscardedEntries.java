package io.miso.node.engine.table;

import io.miso.node.operation.CrdtKey;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the entries of logs that the parent site may never learn of, and warns at most once a minute. Thread-safe. */
public final class DiscardedEntries {
  private static final Logger LOG = LoggerFactory.getLogger(DiscardedEntries.class);
  private static final long INTERVAL_MS = 60_000;

  private long total;
  private long nextWarningMs = Long.MIN_VALUE;

  public synchronized void add(CrdtKey log, long entries, long steadyMs) {
    total += entries;
    if (entries > 0 && steadyMs >= nextWarningMs) {
      nextWarningMs = steadyMs + INTERVAL_MS;
      LOG.warn(
          "up to {} stream entries have expired or were deleted before they reached the parent site, most recently in function '{}'. If that site needs them, keep the streams for longer than an outage lasts.",
          total,
          log.object().function());
    }
  }

  public synchronized long total() {
    return total;
  }
}
