package io.miso.sdk.remote.session;

import io.miso.sdk.MisoException;
import io.miso.sdk.WhileAway;
import org.jspecify.annotations.Nullable;

/** The state while there is no stream: the reason, and whether calls wait for the next stream. */
final class Outage {

  private final WhileAway whileAway;
  private final Endings endings;
  private String reason = "no response yet";

  /**
   * True if the last attempt failed and there is no connection for another. Otherwise an attempt is
   * in progress and may succeed.
   */
  private boolean hasFailed;

  /**
   * Set if the node announced that another process takes over. Until this time, a failed attempt is
   * no reason to give up.
   */
  private @Nullable Long expectedUntilNanos;

  /** Set until the first attempt ends. See {@link SessionCore#startsUntil}. */
  private volatile @Nullable Long startupEndsNanos;

  Outage(WhileAway whileAway, Endings endings) {
    this.whileAway = whileAway;
    this.endings = endings;
  }

  void startsUntil(long nanos) {
    startupEndsNanos = nanos;
  }

  /** Returns how much longer the client may need to load its classes. Thread-safe. */
  long startupLeftNanos(long nowNanos) {
    Long endsNanos = startupEndsNanos;
    return endsNanos == null ? 0 : Math.max(0, endsNanos - nowNanos);
  }

  /** Notes that the node has welcomed the client. */
  void end() {
    startupEndsNanos = null;
  }

  /** Notes that the stream was lost. */
  void begin(String why, @Nullable Long untilNanos) {
    reason = why;
    hasFailed = false;
    expectedUntilNanos = untilNanos;
  }

  /** Notes that a connection exists and the handshake is pending. */
  void attempt() {
    hasFailed = false;
  }

  void failed(String why, long nowNanos) {
    reason = why;
    startupEndsNanos = null;
    if (expectedUntilNanos == null || nowNanos - expectedUntilNanos >= 0) {
      hasFailed = true;
      expectedUntilNanos = null;
    }
  }

  boolean isExpected() {
    return expectedUntilNanos != null;
  }

  /** Returns true if calls must fail instead of waiting. */
  boolean isHopeless() {
    return whileAway.untilRefused() && (hasFailed || whileAway.operations() == 0);
  }

  /** Returns the reason why another call cannot be queued, or null if it can. */
  @Nullable
  MisoException refusal(int waiting) {
    if (isHopeless()) {
      return unsent();
    }
    return waiting < whileAway.operations()
        ? null
        : endings.notConnected(reason + "; the queue is full with " + waiting + " operations");
  }

  /** Returns the exception for a call that was never sent. */
  MisoException unsent() {
    return endings.notConnected(reason);
  }
}
