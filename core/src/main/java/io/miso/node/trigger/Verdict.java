package io.miso.node.trigger;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Set;

/**
 * The outcome of a request.
 *
 * @param error has no part of the URL, and nothing that the receiver has sent but its status
 * @param pauseMs for how long the receiver wants no request
 */
public record Verdict(Kind kind, String error, long pauseMs) {
  /** With these statuses, the receiver asks the node to try again later. */
  private static final Set<Integer> TRY_LATER = Set.of(429, 503);

  private static final long MAX_PAUSE_MS = 3_600_000;

  /** The classes of outcomes, which decide how a request is retried. */
  public enum Kind {
    DELIVERED,
    /** The request has not reached the receiver. */
    UNAVAILABLE,
    /** The request was sent, but has no response. */
    BROKEN,
    /** A status that is neither a success nor a deferral. An event may be the cause, or an outage. */
    REJECTED,
    /** The receiver wants the request later. */
    DEFERRED
  }

  /**
   * Judges a response.
   *
   * @param retryAfter the header, or empty
   * @param timeMs the Unix time
   */
  public static Verdict of(int status, String retryAfter, long timeMs) {
    if (status / 100 == 2) {
      return new Verdict(Kind.DELIVERED, "", 0);
    }
    String error = "the receiver responded with status " + status;
    if (status / 100 == 3) {
      return unavailable(error + ", but triggers follow no redirect");
    }
    return new Verdict(
        TRY_LATER.contains(status) ? Kind.DEFERRED : Kind.REJECTED,
        error,
        Math.max(0, Math.min(MAX_PAUSE_MS, pauseMs(retryAfter.strip(), timeMs))));
  }

  public static Verdict unavailable(String error) {
    return new Verdict(Kind.UNAVAILABLE, error, 0);
  }

  static Verdict broken(String error) {
    return new Verdict(Kind.BROKEN, error, 0);
  }

  /** Returns true if an outage is a far more likely cause than an event. */
  boolean suggestsOutage() {
    return kind == Kind.UNAVAILABLE || kind == Kind.DEFERRED;
  }

  private static long pauseMs(String retryAfter, long timeMs) {
    if (retryAfter.matches("[0-9]{0,15}")) {
      return 1_000 * Long.parseLong("0" + retryAfter);
    }
    try {
      return DateTimeFormatter.RFC_1123_DATE_TIME
              .parse(retryAfter, Instant::from)
              .toEpochMilli()
          - timeMs;
    } catch (DateTimeException invalid) {
      return 0;
    }
  }
}
