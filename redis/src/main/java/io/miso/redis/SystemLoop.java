package io.miso.redis;

import io.miso.node.identity.ExactTimers;
import io.miso.node.identity.NodeClock;
import io.miso.node.socket.SocketLoop;
import io.miso.redis.context.ServerLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** The databases' event loop, with the system's clock. */
final class SystemLoop implements ServerLoop {
  private final SocketLoop loop;
  private final NodeClock clock = NodeClock.system();
  private volatile boolean areTimersCancelled;

  SystemLoop(SocketLoop loop) {
    this.loop = loop;
  }

  @Override
  public NodeClock clock() {
    return clock;
  }

  @Override
  public void execute(Runnable task) {
    loop.tryExecute(task);
  }

  @Override
  public Future<?> schedule(long delayMs, Runnable task) {
    return ExactTimers.schedule(delayMs, TimeUnit.MILLISECONDS, () -> {
      if (!areTimersCancelled) {
        execute(task);
      }
    });
  }

  @Override
  public void cancelTimers() {
    areTimersCancelled = true;
  }

  @Override
  public void servePeers() {
    loop.runInterrupts();
  }
}
