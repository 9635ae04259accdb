package io.miso.sdk.remote;

import io.miso.grpc.session.v1.ClientFrame;

/** One stream of a session. Its methods are called with the lock of the {@link SessionThread}. */
interface NodeStream {

  /** Returns true if a frame can be sent without a long delay. */
  boolean isWritable();

  void send(ClientFrame frame);

  /** Writes the frames that {@link #send} has collected. */
  default void flush() {}

  /** Tells the node that no more frames follow. */
  void halfClose();

  /** Closes the stream at once, and reports that to its session like a failure. */
  void cancel(String reason);
}
