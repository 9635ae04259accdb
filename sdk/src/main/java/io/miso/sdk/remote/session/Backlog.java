package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Limits;
import io.miso.sdk.MisoException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The unanswered calls of one kind, both queued and sent. */
interface Backlog {

  /**
   * Passed instead of the offline timeout while there is a stream. Each call then uses its own
   * timeout.
   */
  long CONNECTED = -1;

  /** Returns true if any call is pending. */
  boolean isBusy();

  /** Returns the number of calls that wait to be sent. */
  int waiting();

  /** Returns the weight, in operations, of the calls in flight on this stream. */
  int underWay();

  /**
   * Returns the next frame, or null if nothing can be sent.
   *
   * @param free the remaining window, in operations
   * @param limits the stream's limits, in which the frame size is that of the payload
   */
  @Nullable
  ClientFrame nextFrame(int free, Limits limits);

  /** Handles the loss of the stream. The calls in flight will be resent. */
  void lost();

  /**
   * Starts a new session; called between two streams. Writes that were sent fail with an unknown
   * outcome. The other calls are queued as unsent.
   */
  void restart(String reason);

  /** Resets the deadlines of the calls that were never sent. */
  void newDeadline(long nowNanos, long withoutStreamNanos);

  /**
   * Fails the calls whose deadlines have passed.
   *
   * @param why supplies the exception for calls that were never sent
   */
  void expire(long nowNanos, Supplier<MisoException> why);
}
