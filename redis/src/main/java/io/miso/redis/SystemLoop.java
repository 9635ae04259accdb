package io.miso.redis;

import io.miso.node.identity.NodeClock;
import io.miso.node.socket.SocketLoop;
import io.miso.redis.context.ServerLoop;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The databases' event loop, with the system's clock. */
record SystemLoop(SocketLoop loop, ScheduledThreadPoolExecutor timers, NodeClock clock)
    implements ServerLoop {
  static SystemLoop of(SocketLoop loop) {
    ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(
        1,
        task -> {
          Thread thread = new Thread(task, "miso-redis-timer");
          thread.setDaemon(true);
          return thread;
        },
        new ThreadPoolExecutor.DiscardPolicy());
    timers.setRemoveOnCancelPolicy(true);
    // If the actor system ends first, nothing cancels the timers.
    timers.setKeepAliveTime(1, TimeUnit.MINUTES);
    timers.allowCoreThreadTimeOut(true);
    return new SystemLoop(loop, timers, NodeClock.system());
  }

  @Override
  public void execute(Runnable task) {
    loop.tryExecute(task);
  }

  @Override
  public Future<?> schedule(long delayMs, Runnable task) {
    return timers.schedule(() -> execute(task), delayMs, TimeUnit.MILLISECONDS);
  }

  @Override
  public void cancelTimers() {
    timers.shutdownNow();
  }

  @Override
  public void servePeers() {
    loop.runInterrupts();
  }
}
