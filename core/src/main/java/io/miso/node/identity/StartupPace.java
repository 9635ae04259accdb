package io.miso.node.identity;

import java.time.Duration;

/**
 * How slowly a node has started. A JVM with a fraction of a core needs about as long for its first connection as for its start. With fixed timeouts, it would take its own
 * delay for a partition, and report its peers' data as missing.
 *
 * @param startup the time from the launch until the node's ports were bound
 */
public record StartupPace(Duration startup) {
  public static final StartupPace NORMAL = new StartupPace(Duration.ZERO);

  /** The default timeouts suit a start of this length. */
  private static final long NORMAL_STARTUP_MS = 2_500;

  private static final long MAX_EXTENDED_MS = 60_000;

  /** Extends a timeout for the node's first contacts in proportion to its startup time, up to a minute. Never shortens it. */
  public Duration extend(Duration timeout) {
    double scaledMs = (double) timeout.toMillis() * startup.toMillis() / NORMAL_STARTUP_MS;
    Duration extended = Duration.ofMillis((long) Math.min(scaledMs, MAX_EXTENDED_MS));
    return extended.compareTo(timeout) > 0 ? extended : timeout;
  }
}
