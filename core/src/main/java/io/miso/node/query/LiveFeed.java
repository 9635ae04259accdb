package io.miso.node.query;

import io.miso.node.operation.Watched;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The reader's side of a live query. It has at most one page of events. An event without a state means that the document has left the result. Thread-safe. */
public final class LiveFeed implements Watched {
  private final Runnable ready;
  private final Runnable pageTaken;
  private final Runnable closed;
  private final Deque<Seen> page = new ArrayDeque<>();
  private boolean hasLastInitialPage;
  private boolean isComplete;
  private boolean isClosed;
  private @Nullable Throwable failure;

  /** The callbacks must only send messages. */
  LiveFeed(Runnable ready, Runnable pageTaken, Runnable closed) {
    this.ready = ready;
    this.pageTaken = pageTaken;
    this.closed = closed;
  }

  /** @param completes true if the page has the last documents of the initial result */
  void add(List<Seen> events, boolean completes) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      assert page.isEmpty() : "a live query has two pages";
      page.addAll(events);
      hasLastInitialPage |= completes;
      if (page.isEmpty()) {
        finishPage();
      }
    }
    ready.run();
  }

  @Override
  public synchronized @Nullable Seen take() {
    Seen next = page.poll();
    if (next != null && page.isEmpty()) {
      finishPage();
    }
    return next;
  }

  private void finishPage() {
    isComplete = hasLastInitialPage;
    pageTaken.run();
  }

  @Override
  public synchronized boolean isComplete() {
    return isComplete;
  }

  @Override
  public synchronized @Nullable Throwable failure() {
    return failure;
  }

  /** Ends the live query, and notifies the reader. */
  public void end(Throwable cause) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      failure = cause;
      close();
    }
    ready.run();
  }

  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      page.clear();
      closed.run();
    }
  }
}
