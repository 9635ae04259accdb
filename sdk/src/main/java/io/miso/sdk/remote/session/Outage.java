package io.miso.sdk.remote.session;

import io.miso.sdk.MisoException;
import io.miso.sdk.WhileAway;
import org.jspecify.annotations.Nullable;

/** The time without a stream: why there is none, and whether calls wait for the next one. */
final class Outage {

  private final WhileAway whileAway;
  private final Endings endings;
  private String reason = "no response yet";

  /** Whether the last attempt has failed, and there is no connection for another one. Otherwise one is under way, and may succeed. */
  private boolean hasFailed;

  /** Until when the node is expected, where it said that it goes on in another process: until then an attempt that fails is no reason to give up. */
  private @Nullable Long expectedUntilNanos;

  Outage(WhileAway whileAway, Endings endings) {
    this.whileAway = whileAway;
    this.endings = endings;
  }

  /** The stream is gone. */
  void begin(String why, @Nullable Long untilNanos) {
    reason = why;
    hasFailed = false;
    expectedUntilNanos = untilNanos;
  }

  /** There is a connection, over which the node has yet to welcome the session. */
  void attempt() {
    hasFailed = false;
  }

  void failed(String why, long nowNanos) {
    reason = why;
    if (expectedUntilNanos == null || nowNanos - expectedUntilNanos >= 0) {
      hasFailed = true;
      expectedUntilNanos = null;
    }
  }

  boolean isExpected() {
    return expectedUntilNanos != null;
  }

  /** Whether nothing may wait now. */
  boolean isHopeless() {
    return whileAway.untilRefused() && (hasFailed || whileAway.operations() == 0);
  }

  /** Why one more may not wait; null where it may. */
  @Nullable
  MisoException refusal(int waiting) {
    if (isHopeless()) {
      return unsent();
    }
    return waiting < whileAway.operations()
        ? null
        : endings.notConnected(reason + "; the queue is full with " + waiting + " operations");
  }

  /** Why something that was never sent ends. */
  MisoException unsent() {
    return endings.notConnected(reason);
  }
}
