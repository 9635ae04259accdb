package io.miso.node;

import io.miso.node.engine.replica.Reply;
import io.miso.node.identity.NodeClock;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Completes an application's stages away from the event loops, where a slow or blocking callback
 * would stall every object. One thread completes them in order. If a callback blocks, another
 * thread takes over the rest, so that a callback can wait for a later result. Thread-safe.
 */
final class Callbacks {
  private static final long STALLED_AFTER_MS = 10;

  private static final int BATCH = 128;
  private static final long BATCH_MS = 5;

  /** With this many incomplete stages, the application is taken to be pipelining. */
  private static final int PIPELINED = 32;

  /** The thread that is in charge of the queue. */
  private static final class Drainer {
    private volatile @Nullable Runnable running;
  }

  /**
   * Not a dispatcher: blocked callbacks would use up its threads and stop its actors. Idle threads
   * end, so the pool needs no shutdown.
   */
  private final Executor threads = new ThreadPoolExecutor(
      0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
        Thread thread = new Thread(task, "miso-callbacks");
        thread.setDaemon(true);
        return thread;
      });

  private final NodeClock clock;
  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();

  private final AtomicReference<@Nullable Drainer> drainer = new AtomicReference<>();

  private final AtomicInteger incomplete = new AtomicInteger();
  private final AtomicInteger added = new AtomicInteger();
  private final AtomicBoolean watching = new AtomicBoolean();

  Callbacks(NodeClock clock) {
    this.clock = clock;
  }

  /** Returns a stage with the same outcome whose callbacks never run on the thread that completes the given one. */
  <T> CompletionStage<T> relay(CompletionStage<T> stage) {
    if (stage.toCompletableFuture().isDone() && !Recursion.ofThisThread().isDeep()) {
      return stage;
    }
    Relay<T> relay = newRelay();
    relay.caller = null;
    incomplete.incrementAndGet();
    relay.completeWith(stage);
    return relay;
  }

  /** Returns the reply for an operation that this thread is about to start. {@link Relay#release} must follow. */
  <T> Relay<T> newRelay() {
    return new Relay<>();
  }

  /** The reply to an operation and the application's stage, in one object. */
  final class Relay<T> extends CompletableFuture<T> implements Reply<T>, Runnable {
    /** The thread that starts the operation, until {@link #release}. Other threads never see themselves here. */
    private @Nullable Thread caller = Thread.currentThread();

    /** True if the operation completed on the caller's thread. Only that thread uses this. */
    private boolean inline;

    private @Nullable T value;
    private @Nullable Throwable failure;

    @Override
    public void succeed(T result) {
      value = result;
      deliver();
    }

    @Override
    public void fail(Throwable cause) {
      failure = cause;
      deliver();
    }

    private void deliver() {
      if (Thread.currentThread().equals(caller)) {
        inline = true;
      } else {
        add(this);
      }
    }

    /** Returns the stage for the application. It is complete if the operation ran on this thread. */
    CompletionStage<T> release() {
      caller = null;
      if (inline && !Recursion.ofThisThread().isDeep()) {
        run();
      } else {
        incomplete.incrementAndGet();
        if (inline) {
          add(this);
        }
      }
      return this;
    }

    @Override
    public void run() {
      if (failure == null) {
        complete(value);
      } else {
        completeExceptionally(failure);
      }
    }
  }

  /**
   * While many results are outstanding, they are delivered in batches. That saves thread wake-ups.
   */
  private void add(Runnable completion) {
    queue.add(completion);
    boolean due = incomplete.decrementAndGet() < PIPELINED || added.incrementAndGet() % BATCH == 0;
    if (due && drainer.get() == null && takeOver(null)) {
      // Only an earlier completion could stall this one, and its sender starts the timer.
      return;
    }
    if (!watching.get() && watching.compareAndSet(false, true)) {
      watch(null, 0);
    }
  }

  /** Returns false if another thread has replaced the previous drainer. */
  private boolean takeOver(@Nullable Drainer previous) {
    Drainer next = new Drainer();
    boolean isInCharge = drainer.compareAndSet(previous, next);
    if (isInCharge) {
      threads.execute(() -> drain(next));
    }
    return isInCharge;
  }

  private void drain(Drainer self) {
    Recursion recursion = Recursion.ofThisThread();
    while (drainer.get() == self) {
      Runnable completion = queue.poll();
      self.running = completion;
      if (completion == null) {
        if (drainer.compareAndSet(self, null) && !queue.isEmpty()) {
          takeOver(null);
        }
        return;
      }
      recursion.unwound();
      completion.run();
    }
  }

  /** Ends a batch, and replaces a thread that has been in the same callback for too long. */
  private void watch(@Nullable Runnable before, long runningMs) {
    var unused = clock.after(BATCH_MS, () -> {
      Drainer current = drainer.get();
      Runnable running = current == null ? null : current.running;
      long sameForMs = running != null && running == before ? runningMs + BATCH_MS : 0;
      if ((current == null || sameForMs >= STALLED_AFTER_MS) && !queue.isEmpty()) {
        takeOver(current);
      }
      watching.set(false);
      if (!queue.isEmpty() && watching.compareAndSet(false, true)) {
        watch(running, sameForMs);
      }
    });
  }
}
