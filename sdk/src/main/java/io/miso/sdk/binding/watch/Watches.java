package io.miso.sdk.binding.watch;

import io.miso.sdk.Watch;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Feed;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The watches of a function, and the threads that tell their watchers: as many as are told at a time, so that a slow one holds up nobody else.
 * Threads that nobody needs end by themselves.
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
      Watches::thread,
      new ThreadPoolExecutor.DiscardPolicy()); // closed: nobody is told any more

  public Watch begin(Binding binding, Binding.Scope scope, Told<?> told) {
    BoundWatch watch = new BoundWatch(told);
    watch.begin(binding, scope);
    open.add(watch);
    if (watch.isOver || threads.isShutdown()) { // already, or begun too late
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

  /** Takes what there is to tell, one after the other, on threads that a watcher may hold up. */
  private final class BoundWatch implements Watch {

    private final Told<?> told;

    /** How often there was something to take since it was found to be all taken. Whoever makes it 1 has it taken. */
    private final AtomicInteger calls = new AtomicInteger();

    private @Nullable Feed feed;
    private volatile boolean isOver;

    BoundWatch(Told<?> told) {
      this.told = told;
    }

    /** The feed may call before it is known here, from another thread. */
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
        threads.execute(this::tellAll);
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
        if (!isDone) { // what the watcher threw is for the thread to report
          threads.execute(this::tellAll);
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
