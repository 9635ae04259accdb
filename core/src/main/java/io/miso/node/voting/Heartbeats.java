package io.miso.node.voting;

import io.miso.node.settings.NodeSettings;

/**
 * The pace of the voters' leader and of a primary with failover. One that has nothing to do <em>rests</em> between its heartbeats. A rest never counts as silence,
 * so it makes no false suspicion likelier.
 */
public final class Heartbeats {
  public static final long INTERVAL_MS = 250;
  public static final long MAX_REST_MS = 750;

  /** The part of the failover timeout in which the voters replace a silent leader. */
  private static final long ELECTION_MS = 2_250;

  private Heartbeats() {}

  /** Returns the time that a rest adds to the interval, as a multiple of it. A short failover timeout leaves none. */
  public static long restMs(NodeSettings settings) {
    long spareMs = Math.max(0, settings.failover().timeout().toMillis() - ELECTION_MS);
    return Math.min(MAX_REST_MS, spareMs - spareMs % INTERVAL_MS);
  }
}
