package io.miso.node.transport;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.session.v1.Redirect;
import io.miso.node.replication.stream.StreamHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the events of a dialled gRPC stream on, unless its first frame is a redirect. */
final class RedirectAwareHandler implements StreamHandler {

  private final StreamHandler handler;
  private final Consumer<Redirect> follow;
  private boolean isFirst = true;
  private volatile boolean isRedirected;

  RedirectAwareHandler(StreamHandler handler, Consumer<Redirect> follow) {
    this.handler = handler;
    this.follow = follow;
  }

  @Override
  public CompletionStage<?> onFrame(PeerFrame frame) {
    if (isFirst && frame.hasRedirect()) {
      isRedirected = true;
      follow.accept(frame.getRedirect());
    }
    isFirst = false;
    return isRedirected ? CompletableFuture.completedStage(null) : handler.onFrame(frame);
  }

  @Override
  public void onClosed(@Nullable Throwable cause) {
    if (!isRedirected) {
      handler.onClosed(cause);
    }
  }
}
