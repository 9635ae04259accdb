package io.miso.node;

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

  private static final int CALLS_PER_CHECK = 256;
  private static final int DEEP_STACK = 500;

  /** The calls of each thread since its stack was last found to be shallow. */
  private static final ThreadLocal<int[]> CALLS = ThreadLocal.withInitial(() -> new int[1]);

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
    if (stage.toCompletableFuture().isDone() && !isRecursing()) {
      return stage;
    }
    CompletableFuture<T> relayed = new CompletableFuture<>();
    incomplete.incrementAndGet();
    stage.whenComplete((result, failure) -> add(() -> {
      if (failure == null) {
        relayed.complete(result);
      } else {
        relayed.completeExceptionally(failure);
      }
    }));
    return relayed;
  }

  /**
   * Returns true if the caller's stack is deep. A callback that starts the next operation recurses
   * as long as it gets completed stages, and must continue on a fresh stack before this one overflows.
   */
  private static boolean isRecursing() {
    int[] calls = CALLS.get();
    if (calls[0] < CALLS_PER_CHECK) {
      calls[0]++;
      return false;
    }
    boolean deep = StackWalker.getInstance()
        .walk(frames -> frames.skip(DEEP_STACK).findAny().isPresent());
    if (!deep) {
      calls[0] = 0;
    }
    return deep;
  }

  /**
   * While many results are outstanding, they are delivered in batches. That saves thread wake-ups.
   */
  private void add(Runnable completion) {
    queue.add(completion);
    boolean due = incomplete.decrementAndGet() < PIPELINED || added.incrementAndGet() % BATCH == 0;
    if (due && drainer.get() == null) {
      takeOver(null);
    }
    if (!watching.get() && watching.compareAndSet(false, true)) {
      watch(null, 0);
    }
  }

  private void takeOver(@Nullable Drainer previous) {
    Drainer next = new Drainer();
    if (drainer.compareAndSet(previous, next)) {
      threads.execute(() -> drain(next));
    }
  }

  private void drain(Drainer self) {
    while (drainer.get() == self) {
      Runnable completion = queue.poll();
      self.running = completion;
      if (completion == null) {
        if (drainer.compareAndSet(self, null) && !queue.isEmpty()) {
          takeOver(null);
        }
        return;
      }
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
