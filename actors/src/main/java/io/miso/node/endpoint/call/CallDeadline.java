package io.miso.node.endpoint.call;

import io.miso.node.identity.NodeClock;
import io.miso.node.operation.Deadline;
import java.util.concurrent.TimeUnit;

/**
 * The deadline of the call that this thread handles, from its {@code grpc-timeout} header. A
 * thread-local works because a request is complete before its handler sees it, so the handler calls
 * the service immediately on the same thread. Generated services can expose headers only by copying
 * all of them.
 */
public final class CallDeadline {
  static final String HEADER = "grpc-timeout";

  /** The length of the number, according to the gRPC specification. */
  private static final int MOST_DIGITS = 8;

  private static final ThreadLocal<Deadline> CURRENT = new ThreadLocal<>();

  private CallDeadline() {}

  /** Returns the deadline of this thread's call, or {@link Deadline#NONE}. */
  public static Deadline current() {
    Deadline current = CURRENT.get();
    return current == null ? Deadline.NONE : current;
  }

  /** Sets the deadline of this thread's call, until {@link #ended}. */
  static void begun(Deadline deadline) {
    CURRENT.set(deadline);
  }

  static void ended() {
    CURRENT.remove();
  }

  /**
   * Parses the header: one to eight digits and a unit.
   *
   * @param timeout for example {@code 250m}; a positive value below a millisecond counts as one
   * @throws akka.grpc.GrpcServiceException if the header is malformed
   */
  static Deadline parsed(String timeout, NodeClock clock) {
    int digits = timeout.length() - 1;
    if (digits < 1 || digits > MOST_DIGITS) {
      throw malformed();
    }
    long amount = 0;
    for (int i = 0; i < digits; i++) {
      char digit = timeout.charAt(i);
      if (digit < '0' || digit > '9') {
        throw malformed();
      }
      amount = 10 * amount + digit - '0';
    }
    TimeUnit unit = switch (timeout.charAt(digits)) {
      case 'H' -> TimeUnit.HOURS;
      case 'M' -> TimeUnit.MINUTES;
      case 'S' -> TimeUnit.SECONDS;
      case 'm' -> TimeUnit.MILLISECONDS;
      case 'u' -> TimeUnit.MICROSECONDS;
      case 'n' -> TimeUnit.NANOSECONDS;
      default -> throw malformed();
    };
    return Deadline.after(amount == 0 ? 0 : Math.max(1, unit.toMillis(amount)), clock);
  }

  private static akka.grpc.GrpcServiceException malformed() {
    return Statuses.invalid(
        HEADER, "must be one to eight digits followed by one of the units H, M, S, m, u, n");
  }
}
