package io.miso.node.operation;

import io.miso.node.identity.NodeClock;

/**
 * The time until which a caller waits. An operation that has not started by then is not applied.
 *
 * @param steadyMs the time on the node's monotonic clock
 */
public record Deadline(long steadyMs) {

  /** No deadline. */
  public static final Deadline NONE = new Deadline(Long.MAX_VALUE);

  /** Returns a deadline this many milliseconds from now. */
  public static Deadline after(long millis, NodeClock clock) {
    return new Deadline(clock.steadyMillis() + millis);
  }

  public boolean isPast(NodeClock clock) {
    return steadyMs != Long.MAX_VALUE && clock.steadyMillis() >= steadyMs;
  }
}
