package io.miso.node.engine.watch;

import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** What a watch has marked, in the order in which it came. Any thread marks, one reader takes. */
public final class Watch implements Watched {
  private final ObjectKey object;
  private final WatchedNames names;
  private final Watches watches;
  private final Runnable ready;

  /** What stands in the queue. */
  sealed interface Entry permits Mark, Begun {}

  /** Stands behind the marks of the beginning. */
  private record Begun() implements Entry {}

  private final Queue<Entry> marked = new ConcurrentLinkedQueue<>();

  /** Whether the reader was told since it found nothing. */
  private final AtomicBoolean told = new AtomicBoolean();

  private volatile boolean closed;
  private volatile @Nullable Throwable failure;

  /** Only the reader's. */
  private boolean complete;

  /**
   * A watch that has not begun.
   *
   * @param ready called from any thread where there is something to take, or the watch is over: once, until {@link #take} found nothing. It
   *     only sends a message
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

  /** Marks what there is once that is restored; from then on changes are told. */
  public void beginAfter(CompletionStage<Void> restored) {
    restored.thenRun(() -> watches.begin(this)).exceptionally(failure -> {
      end(failure);
      return null;
    });
  }

  /** All that there is at the beginning is marked. */
  void begun() {
    marked.add(new Begun());
    wake();
  }

  /** Ends the watch, and tells the reader why. */
  public void end(Throwable why) {
    failure = why;
    watches.end(this);
    wake();
  }

  boolean isOver() {
    return closed || failure != null;
  }

  /** A mark was set. */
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
      } else if (next == null) {
        told.set(false);
        // What came in between would find that the reader was told.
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
      marked.remove();
      complete = true;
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
