package io.miso.sdk.remote;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoHandler;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.miso.sdk.binding.OpResult;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The one thread of a session: it reads and writes the socket, keeps the core, and answers callers. So an operation passes from one thread to
 * another twice, once on its way out and once on its way back, and no lock is taken in between.
 */
final class SessionThread implements Executor, OpResult.Stage.Guard {

  /** Whether Netty, the copy that gRPC brings, tells the flight recorder of its buffers. */
  private static final String RECORDER_EVENTS = "io.grpc.netty.shaded.io.netty.jfr.enabled";

  static {
    // Registering them takes a good part of a short function's start. Who wants them says so.
    if (System.getProperty(RECORDER_EVENTS) == null) {
      System.setProperty(RECORDER_EVENTS, "false");
    }
  }

  private volatile @Nullable Thread made;
  private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, this::make, sockets());

  private Thread make(Runnable task) {
    Thread thread = new Thread(task, "miso-session");
    thread.setDaemon(true);
    made = thread;
    return thread;
  }

  EventLoopGroup group() {
    return group;
  }

  Class<? extends Channel> channelType() {
    return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  boolean isCurrent() {
    return Thread.currentThread() == made;
  }

  /** It answers all calls, so that none is answered while it waits. */
  @Override
  public @Nullable String obstacle() {
    return isCurrent()
        ? "blocking call in a callback on the SDK's I/O thread; run the callback on your own executor (thenApplyAsync)"
        : null;
  }

  /** @throws java.util.concurrent.RejectedExecutionException if it has ended */
  @Override
  public void execute(Runnable task) {
    group.execute(task);
  }

  /** At once where this is the thread, else in its turn. */
  void run(Runnable task) {
    if (isCurrent()) {
      task.run();
    } else {
      execute(task);
    }
  }

  /** What is scheduled checks itself whether it is still wanted. */
  void schedule(Runnable task, Duration delay) {
    Future<?> unused = group.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** What was handed over before is still done. */
  void end() {
    Future<?> unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  /** Waits until it is gone, for a moment: its class loader may be closed next. */
  void awaitEnd(Duration longest) throws InterruptedException {
    Thread thread = made;
    if (thread != null) {
      thread.join(longest.toMillis());
    }
  }

  private static IoHandlerFactory sockets() {
    return Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }
}
