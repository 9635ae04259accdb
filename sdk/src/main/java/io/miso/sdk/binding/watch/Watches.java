package io.miso.sdk.binding.watch;

import io.miso.sdk.Watch;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Feed;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The watches of a function, and the threads that call their watchers. Each running callback has
 * its own thread, so a slow watcher delays no other. Idle threads terminate.
 */
public final class Watches {

  private static final int IDLE_SECONDS = 10;

  private final Set<BoundWatch> open = ConcurrentHashMap.newKeySet();
  private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
      0,
      Integer.MAX_VALUE,
      IDLE_SECONDS,
      TimeUnit.SECONDS,
      new SynchronousQueue<>(),
      Watches::thread);

  public Watch begin(Binding binding, Binding.Scope scope, Told<?> told) {
    BoundWatch watch = new BoundWatch(told, binding.watchExecutor(threads));
    watch.begin(binding, scope);
    open.add(watch);
    if (watch.isOver || threads.isShutdown()) { // ended already, or started after close
      watch.close();
    }
    return watch;
  }

  public void close() {
    threads.shutdown();
    open.forEach(BoundWatch::close);
  }

  private static Thread thread(Runnable telling) {
    Thread thread = new Thread(telling, "miso-watch");
    thread.setDaemon(true);
    return thread;
  }

  /** Delivers a feed's events in order, on threads that a watcher may block. */
  private final class BoundWatch implements Watch {

    private final Told<?> told;
    private final Executor executor;

    /**
     * The number of notifications since the feed was last drained. The thread that raises it to 1
     * schedules the next drain.
     */
    private final AtomicInteger calls = new AtomicInteger();

    private @Nullable Feed feed;
    private volatile boolean isOver;

    BoundWatch(Told<?> told, Executor executor) {
      this.told = told;
      this.executor = executor;
    }

    /** Synchronized because the feed may call back from another thread before it is assigned. */
    synchronized void begin(Binding binding, Binding.Scope scope) {
      feed = binding.watch(scope, this::ready);
    }

    @Override
    public void close() {
      isOver = true;
      open.remove(this);
      feed().close();
    }

    private synchronized Feed feed() {
      return Objects.requireNonNull(feed, "not begun");
    }

    private void ready() {
      if (calls.getAndIncrement() == 0) {
        schedule();
      }
    }

    private void schedule() {
      try {
        executor.execute(this::tellAll);
      } catch (RejectedExecutionException clientClosed) {
        isOver = true;
      }
    }

    private void tellAll() {
      boolean isDone = false;
      try {
        Feed from = feed();
        int answered = calls.get();
        while (answered > 0) {
          tellAll(from);
          answered = calls.addAndGet(-answered);
        }
        isDone = true;
      } finally {
        if (!isDone) { // the watcher threw; this thread reports the exception
          schedule();
        }
      }
    }

    private void tellAll(Feed from) {
      while (!isOver) {
        Feed.Event next = from.next();
        if (next == null) {
          return;
        }
        if (next instanceof Feed.Ended) {
          isOver = true;
          open.remove(this);
        }
        told.tell(next);
      }
    }
  }
}
