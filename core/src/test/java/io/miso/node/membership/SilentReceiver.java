package io.miso.node.membership;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.stream.StreamLink;
import org.jspecify.annotations.Nullable;

/** For links whose events the test tells itself; the link alone notes a goodbye. */
final class SilentReceiver implements StreamLink.Receiver {
  @Override
  public void frame(StreamLink link, PeerFrame frame, Runnable handled) {
    if (!frame.hasGoodbye()) {
      throw new AssertionError(frame);
    }
  }

  @Override
  public void closed(StreamLink link, @Nullable Throwable cause) {
    throw new AssertionError(cause);
  }
}
