package io.miso.redis.context;

import io.miso.node.identity.NodeClock;
import java.util.concurrent.Future;

/** The event loop and the time of a server, real or simulated. */
public interface ServerLoop {
  NodeClock clock();

  /** See {@link ServerContext#execute}. */
  void execute(Runnable task);

  /** See {@link ServerContext#schedule}. */
  Future<?> schedule(long delayMs, Runnable task);

  /** Cancels the scheduled tasks, and discards later ones. */
  void cancelTimers();

  /** Handles the peers' frames in the middle of a script, which would otherwise hold them up. */
  void servePeers();
}
