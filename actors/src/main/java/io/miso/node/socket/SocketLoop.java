package io.miso.node.socket;

import io.miso.node.identity.NodeClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An executor with one thread that also serves sockets. It opens its selector only for the first socket. */
public final class SocketLoop extends AbstractExecutorService {

  /** The owner of a registered channel. Its methods run on the loop. */
  public interface Handler {

    void ready(SelectionKey key);

    /** Closes the channel, because the loop ends. */
    void abort();
  }

  /** Work that uses none of the loop's other state, and so may run in the middle of a long task; see {@link #runInterrupts}. */
  public interface Interrupt extends Runnable {}

  /** Brackets all work of the loop, so that other threads can do such work while the loop has none. */
  public interface Gate {

    /** For a loop whose work no other thread does. */
    Gate NONE = Runnable::run;

    /** Counts work that will be passed to {@link #run}. Any thread calls this. */
    default void announce() {}

    /** Undoes {@link #announce}. */
    default void withdraw() {}

    void run(Runnable work);
  }

  /** The sockets are polled after this many tasks, even if more are queued. */
  private static final int TASKS_PER_POLL = 32;

  /** They are also polled once tasks have run for this long. */
  private static final long MAX_MICROS_PER_POLL = 1_000;

  private static final int SCRATCH_BYTES = 64 * 1024;

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isSleeping = new AtomicBoolean();
  private final CountDownLatch terminated = new CountDownLatch(1);
  private final Consumer<SelectionKey> dispatch;
  private final Consumer<SelectionKey> dispatchAwake = this::dispatchAwake;
  private final NodeClock clock = NodeClock.system();
  private final Set<Interrupt> polls = new LinkedHashSet<>();
  private final Gate gate;
  private final Thread thread;
  private volatile @Nullable Selector selector;
  private volatile boolean isShutDown;
  private byte[] readScratch = {};

  private SocketLoop(ThreadFactory threads, Gate gate) {
    this.gate = gate;
    this.dispatch = key -> runIo(() -> ((Handler) key.attachment()).ready(key));
    this.thread = threads.newThread(this::run);
  }

  /** Starts a loop on a daemon thread of its own. */
  static SocketLoop start(String name) {
    return start(
        task -> {
          Thread thread = new Thread(task, name);
          thread.setDaemon(true);
          return thread;
        },
        Gate.NONE);
  }

  public static SocketLoop start(ThreadFactory threads, Gate gate) {
    SocketLoop loop = new SocketLoop(threads, gate);
    loop.thread.start();
    return loop;
  }

  @Override
  public void execute(Runnable task) {
    gate.announce();
    tasks.add(task);
    if (isShutDown && tasks.remove(task)) {
      gate.withdraw();
      throw new RejectedExecutionException("the event loop has stopped");
    }
    if (isSleeping.get() && isSleeping.compareAndSet(true, false)) {
      wake();
    }
  }

  /** Queues a task. Returns false if the loop has stopped. */
  public boolean tryExecute(Runnable work) {
    try {
      execute(work);
      return true;
    } catch (RejectedExecutionException stopped) {
      return false;
    }
  }

  /** Must run on the loop. */
  public SelectionKey register(SelectableChannel channel, int operations, Handler handler)
      throws IOException {
    Selector present = selector;
    if (present == null) {
      present = Selector.open();
      selector = present;
    }
    return channel.register(present, operations, handler);
  }

  /** Adds a poll of a socket to {@link #runInterrupts}. Must run on the loop. */
  void addPoll(Interrupt poll) {
    polls.add(poll);
  }

  void removePoll(Interrupt poll) {
    polls.remove(poll);
  }

  /** Runs the polls and the queued interrupts. A task that occupies the loop for long calls this from time to time. */
  public void runInterrupts() {
    List.copyOf(polls).forEach(Runnable::run);
    for (Runnable task : tasks.stream().filter(Interrupt.class::isInstance).toList()) {
      if (tasks.remove(task)) {
        gate.withdraw();
        task.run();
      }
    }
  }

  /** Returns the buffer that all readers of this loop share. */
  byte[] readScratch() {
    readScratch = readScratch.length == 0 ? new byte[SCRATCH_BYTES] : readScratch;
    return readScratch;
  }

  private void wake() {
    Selector present = selector;
    if (present == null) {
      LockSupport.unpark(thread);
    } else {
      present.wakeup();
    }
  }

  private void run() {
    try {
      while (!isShutDown || !tasks.isEmpty()) {
        runTasks();
        poll();
      }
      closeSockets();
    } catch (IOException e) {
      throw new UncheckedIOException("the selector of an event loop failed", e);
    } finally {
      terminated.countDown();
    }
  }

  private void runTasks() {
    if (tasks.isEmpty()) {
      return;
    }
    long endMicros = clock.steadyMicros() + MAX_MICROS_PER_POLL;
    for (int left = TASKS_PER_POLL; left > 0; left--) {
      Runnable task = tasks.poll();
      if (task == null) {
        return;
      }
      runAnnounced(task);
      if (tasks.isEmpty() || clock.steadyMicros() >= endMicros) {
        return;
      }
    }
  }

  private void runIo(Runnable work) {
    gate.announce();
    runAnnounced(work);
  }

  private void runAnnounced(Runnable work) {
    try {
      gate.run(work);
    } catch (RuntimeException | Error e) {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
    }
  }

  private void poll() throws IOException {
    Selector present = selector;
    // An interrupt that a task left behind would end every wait at once.
    var unused = Thread.interrupted();
    isSleeping.set(true);
    if (!tasks.isEmpty() || isShutDown) {
      isSleeping.set(false);
      if (present != null) {
        present.selectNow(dispatch);
      }
    } else if (present == null) {
      LockSupport.park(this);
    } else {
      present.select(dispatchAwake);
    }
    isSleeping.set(false);
  }

  /** Tasks that a handler submits need no wake-up. */
  private void dispatchAwake(SelectionKey key) {
    isSleeping.set(false);
    dispatch.accept(key);
  }

  private void closeSockets() throws IOException {
    Selector present = selector;
    if (present != null) {
      for (SelectionKey key : List.copyOf(present.keys())) {
        if (key.isValid()) {
          runIo(((Handler) key.attachment())::abort);
        }
      }
      present.close();
    }
  }

  /** Runs the queued tasks, and then closes the sockets. */
  @Override
  public void shutdown() {
    isShutDown = true;
    wake();
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return isShutDown;
  }

  @Override
  public boolean isTerminated() {
    return terminated.getCount() == 0;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return terminated.await(timeout, unit);
  }
}
