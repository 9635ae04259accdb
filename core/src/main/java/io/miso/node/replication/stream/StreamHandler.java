package io.miso.node.replication.stream;

import io.miso.grpc.replication.v1.PeerFrame;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Receives the events of one stream, in order, on the transport's threads. */
public interface StreamHandler {

  /**
   * Handles a frame. The next frame is read once the stage completes, which bounds the data that a
   * peer can make this node buffer.
   */
  CompletionStage<?> onFrame(PeerFrame frame);

  /**
   * Called once, after the last frame. The cause is null if the peer closed the stream normally.
   */
  void onClosed(@Nullable Throwable cause);
}
