package io.miso.sdk.remote;

import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.IoHandle;
import io.grpc.netty.shaded.io.netty.channel.IoRegistration;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The I/O thread of a session, and the lock that protects the session's state. The thread runs every
 * task with that lock. A caller may take it instead while it is free, but never waits for it.
 */
final class SessionThread {

  /** Whether gRPC's copy of Netty reports its buffers to the flight recorder. */
  private static final String RECORDER_EVENTS = "io.grpc.netty.shaded.io.netty.jfr.enabled";

  static {
    // Registering those events takes a large part of a short function's startup.
    if (System.getProperty(RECORDER_EVENTS) == null) {
      System.setProperty(RECORDER_EVENTS, "false");
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable Thread started;
  private final IoEventLoopGroup group =
      new MultiThreadIoEventLoopGroup(1, this::newThread, NioIoHandler.newFactory());

  private Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "miso-session");
    thread.setDaemon(true);
    started = thread;
    return thread;
  }

  EventLoopGroup group() {
    return group;
  }

  boolean isCurrent() {
    return Thread.currentThread() == started;
  }

  /** Must run on this thread, where Netty registers at once. */
  IoRegistration register(IoHandle handle) {
    return group.next().register(handle).syncUninterruptibly().getNow();
  }

  /** Takes the lock for a caller. Returns false if it is held, also by the caller. */
  boolean tryEnter() {
    return !lock.isHeldByCurrentThread() && lock.tryLock();
  }

  boolean isEntered() {
    return lock.isHeldByCurrentThread();
  }

  void exit() {
    lock.unlock();
  }

  /** Queues a task. Returns false if the thread has ended. */
  boolean tryExecute(Runnable task) {
    try {
      group.execute(() -> runLocked(task));
      return true;
    } catch (RejectedExecutionException ended) {
      return false;
    }
  }

  /** Queues a task that is obsolete once the session has ended. */
  void executeUnlessEnded(Runnable task) {
    var unused = tryExecute(task);
  }

  /** Runs a task at once if this is the thread, and otherwise queues it. */
  void run(Runnable task) {
    if (isCurrent()) {
      runLocked(task);
    } else {
      executeUnlessEnded(task);
    }
  }

  /** The task cannot be cancelled, so it must check whether it is still needed. */
  void schedule(Runnable task, Duration delay) {
    Future<?> unused = group.schedule(() -> runLocked(task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void runLocked(Runnable task) {
    lock.lock();
    try {
      task.run();
    } finally {
      lock.unlock();
    }
  }

  /** Ends the thread after its queued tasks. */
  void end() {
    Future<?> unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  /** Waits for the thread to end, because its class loader may be closed next. */
  void awaitEnd(Duration timeout) throws InterruptedException {
    Thread thread = started;
    if (thread != null) {
      thread.join(timeout.toMillis());
    }
  }
}
