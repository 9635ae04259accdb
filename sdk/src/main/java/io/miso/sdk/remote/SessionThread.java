package io.miso.sdk.remote;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The event loop of a session, and the lock that protects the session's state. The thread runs every
 * task with that lock. A caller may take it instead while it is free, but never waits for it.
 */
final class SessionThread {

  /** Keeps busy callers from starving the socket and the timers. */
  private static final int MAX_TASKS_PER_ROUND = 64;

  /** Keeps the difference of two deadlines from overflowing. */
  private static final long MAX_DELAY_NANOS = Long.MAX_VALUE / 2;

  private record Timer(long dueNanos, Runnable task) implements Comparable<Timer> {
    @Override
    public int compareTo(Timer other) {
      return Long.signum(dueNanos - other.dueNanos);
    }
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final Thread thread = new Thread(this::loop, "miso-session");
  private final Selector selector;
  private final Consumer<Throwable> onFailure;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Consumer<SelectionKey> onSelected = this::serve;

  /** Set before the thread's last check for tasks, so that a later task always wakes it up. */
  private final AtomicBoolean needsWakeUp = new AtomicBoolean();

  /** Confined to the thread. */
  private final Queue<Timer> timers = new PriorityQueue<>();

  private volatile boolean hasEnded;

  private SessionThread(Selector selector, Consumer<Throwable> onFailure) {
    this.selector = selector;
    this.onFailure = onFailure;
  }

  /**
   * Starts a daemon thread.
   *
   * @param onFailure receives the exception of a task; the thread then runs the next task
   */
  static SessionThread start(Consumer<Throwable> onFailure) {
    try {
      SessionThread started = new SessionThread(Selector.open(), onFailure);
      started.thread.setDaemon(true);
      started.thread.start();
      return started;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open a selector: " + e.getMessage(), e);
    }
  }

  boolean isCurrent() {
    return Thread.currentThread() == thread;
  }

  /** Runs a task whenever the channel is ready for the key's interest set, which starts empty. */
  SelectionKey register(SelectableChannel channel, Runnable onReady) throws ClosedChannelException {
    return channel.register(selector, 0, onReady);
  }

  /** Makes the selector notice a key that a caller has changed or cancelled. */
  void keyChanged() {
    if (!isCurrent()) {
      selector.wakeup();
    }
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

  /** Queues a task. Returns true if it will run, and false if the thread has ended. */
  boolean tryExecute(Runnable task) {
    tasks.add(task);
    if (hasEnded && tasks.remove(task)) {
      return false;
    }
    if (needsWakeUp.compareAndSet(true, false)) {
      selector.wakeup();
    }
    return true;
  }

  /** Queues a task that is obsolete once the session has ended. */
  void executeUnlessEnded(Runnable task) {
    var unused = tryExecute(task);
  }

  /** The task cannot be cancelled, so it must check whether it is still needed. */
  void schedule(Runnable task, Duration delay) {
    long delayNanos = Math.min(TimeUnit.NANOSECONDS.convert(delay), MAX_DELAY_NANOS);
    Timer timer = new Timer(System.nanoTime() + delayNanos, task);
    executeUnlessEnded(() -> timers.add(timer));
  }

  /** Ends the thread after its queued tasks, and discards its timers. */
  void end() {
    executeUnlessEnded(() -> hasEnded = true);
  }

  /** Waits for the thread to end, because its class loader may be closed next. */
  void awaitEnd(Duration timeout) {
    try {
      thread.join(timeout.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void loop() {
    try (selector) {
      while (!hasEnded) {
        select();
        runTimers();
        runTasks(MAX_TASKS_PER_ROUND);
      }
    } catch (IOException e) {
      onFailure.accept(e);
    } finally {
      hasEnded = true;
      runTasks(Integer.MAX_VALUE);
    }
  }

  private void select() throws IOException {
    // If a user's callback left the thread interrupted, the selector would never block again.
    Thread.interrupted();
    Timer next = timers.peek();
    long waitNanos = next == null ? MAX_DELAY_NANOS : next.dueNanos() - System.nanoTime();
    needsWakeUp.set(true);
    if (waitNanos > 0 && tasks.isEmpty()) {
      selector.select(onSelected, TimeUnit.NANOSECONDS.toMillis(waitNanos) + 1);
    } else {
      selector.selectNow(onSelected);
    }
    needsWakeUp.set(false);
  }

  private void serve(SelectionKey key) {
    needsWakeUp.set(false);
    runLocked((Runnable) key.attachment());
  }

  private void runTimers() {
    long nowNanos = System.nanoTime();
    while (!timers.isEmpty() && timers.element().dueNanos() - nowNanos <= 0) {
      runLocked(timers.remove().task());
    }
  }

  private void runTasks(int max) {
    for (int i = 0; i < max; i++) {
      Runnable task = tasks.poll();
      if (task == null) {
        return;
      }
      runLocked(task);
    }
  }

  private void runLocked(Runnable task) {
    lock.lock();
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      onFailure.accept(e);
    } finally {
      lock.unlock();
    }
  }
}
