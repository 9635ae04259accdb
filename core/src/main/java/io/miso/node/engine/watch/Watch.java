package io.miso.node.engine.watch;

import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The queue of a watch's marks, in the order in which they were set. Any thread may add marks; one
 * reader takes them.
 */
public final class Watch implements Watched {
  // The estimated heap usage of a watch with its reader's state, of a mark, and of a dropped
  // replica.
  static final int WATCH_BYTES = 640;
  static final int MARK_BYTES = 128;
  private static final int REPLICA_BYTES = 600;

  private static final long ENDED = -1;

  private final ObjectKey object;
  private final WatchedNames names;
  private final Watches watches;
  private final Runnable ready;

  /** An entry of the queue. */
  sealed interface Entry permits Mark, Begun, Dropped {}

  /** Follows the initial marks in the queue. */
  private record Begun() implements Entry {}

  /** Follows the mark of a dropped replica, which only this queue keeps in memory. */
  private record Dropped() implements Entry {}

  /** The estimated heap usage, or {@link #ENDED}. */
  private final AtomicLong bytes = new AtomicLong();

  private final Queue<Entry> marked = new ConcurrentLinkedQueue<>();

  /** Whether the reader has been notified since it last found the queue empty. */
  private final AtomicBoolean told = new AtomicBoolean();

  private volatile boolean closed;
  private volatile @Nullable Throwable failure;

  /** Accessed only by the reader. */
  private boolean complete;

  /**
   * Creates a watch that has not started.
   *
   * @param ready called from any thread when there is something to take or the watch has ended, and
   *     not again until {@link #take} has found nothing. It must only send a message
   */
  Watch(ObjectKey object, WatchedNames names, Watches watches, Runnable ready) {
    this.object = object;
    this.names = names;
    this.watches = watches;
    this.ready = ready;
  }

  public ObjectKey object() {
    return object;
  }

  public WatchedNames names() {
    return names;
  }

  /** Marks the existing CRDTs after the initial fetch, and reports changes from then on. */
  public void beginAfter(CompletionStage<Void> restored) {
    restored.thenRun(() -> watches.begin(this)).exceptionally(failure -> {
      end(failure);
      return null;
    });
  }

  /** Records that all initial CRDTs are marked. */
  void begun() {
    marked.add(new Begun());
    wake();
  }

  /** Ends the watch and reports the cause to the reader. */
  public void end(Throwable why) {
    failure = why;
    watches.end(this);
    wake();
  }

  /** Ends the watch, and frees its queue without waiting for the reader. */
  void evict(Throwable why) {
    end(why);
    // A reader that misses initial marks must not see the watch as complete.
    marked.remove(new Begun());
    marked.clear();
  }

  long bytes() {
    return bytes.get();
  }

  /** Counts a change in the heap usage, unless the watch has ended. */
  void account(long growth) {
    if (bytes.getAndUpdate(before -> before == ENDED ? ENDED : before + growth) != ENDED) {
      watches.account(growth);
    }
  }

  /** Stops counting the heap usage. */
  void release() {
    watches.account(-Math.max(0, bytes.getAndSet(ENDED)));
  }

  /** Stops counting the mark of a dropped replica, as soon as the reader has taken it. */
  void dropped(boolean isQueued) {
    if (isQueued) {
      account(REPLICA_BYTES);
      marked.add(new Dropped());
    } else {
      account(-MARK_BYTES);
    }
  }

  boolean isOver() {
    return closed || failure != null;
  }

  /** Queues a mark that was just set. */
  void add(Mark mark) {
    marked.add(mark);
    wake();
  }

  @Override
  public @Nullable Seen take() {
    while (true) {
      @Nullable Entry next = marked.poll();
      if (next instanceof Mark mark) {
        @Nullable Seen seen = mark.take();
        if (seen != null) {
          return seen;
        }
      } else if (next instanceof Dropped) {
        account(-MARK_BYTES - REPLICA_BYTES);
      } else if (next == null) {
        told.set(false);
        // A mark added since the poll did not notify the reader, because the flag was still set.
        if (marked.isEmpty() || !told.compareAndSet(false, true)) {
          return null;
        }
      } else {
        complete = true;
      }
    }
  }

  @Override
  public boolean isComplete() {
    if (!complete && marked.peek() instanceof Begun) {
      complete = marked.remove(new Begun());
    }
    return complete;
  }

  @Override
  public @Nullable Throwable failure() {
    return failure;
  }

  @Override
  public void close() {
    closed = true;
    watches.end(this);
  }

  private void wake() {
    if (told.compareAndSet(false, true)) {
      ready.run();
    }
  }
}
