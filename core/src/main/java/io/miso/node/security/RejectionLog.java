package io.miso.node.security;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/** Logs each reason for a rejection once, because rejected clients keep retrying. Thread-safe. */
public final class RejectionLog {
  private static final int MAX_REASONS = 100;
  private static final String CLOCK = "; this node's clock reads ";

  private final Logger log;
  private final String what;
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  /**
   * Creates an empty log.
   *
   * @param what starts each line, for example "rejected a peer"
   */
  public RejectionLog(Logger log, String what) {
    this.log = log;
    this.what = what;
  }

  /** Returns the current time as the end of a reason. Reasons that differ only in it are the same. */
  static String clock(Instant now) {
    return CLOCK + now.truncatedTo(ChronoUnit.SECONDS);
  }

  public void warn(String reason) {
    int clock = reason.lastIndexOf(CLOCK);
    if (logged.size() < MAX_REASONS
        && logged.add(clock < 0 ? reason : reason.substring(0, clock))) {
      log.warn("{}: {}", what, reason);
    }
  }
}
