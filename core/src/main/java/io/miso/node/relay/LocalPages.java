package io.miso.node.relay;

import io.miso.node.engine.read.WatchEvent;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import io.miso.node.primary.Route;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a watch's states from this node's engine, and holds each page at the gate. */
final class LocalPages implements Pages {
  private static final int MAX_EVENTS = 256;
  static final long FULL_BYTES = 64 << 10;

  private final RouterCore core;
  private final Route route;
  private final String function;
  private final Reader reader;
  private final Watched watched;
  private boolean isDue = true;
  private boolean allowsEmpty;
  private boolean wasComplete;
  private boolean isClosed;

  LocalPages(
      RouterCore core,
      Route route,
      ObjectKey object,
      WatchedNames names,
      @Nullable RestoreMode mode,
      Reader reader) {
    this.core = core;
    this.route = route;
    this.function = object.function();
    this.reader = reader;
    this.watched = core.router
        .watchOwnCopy(object, names, mode, () -> core.execute(this::poll))
        .watched();
  }

  @Override
  public void next() {
    next(false);
  }

  /** @param allowsEmpty true to deliver the page even if nothing has changed */
  void next(boolean allowsEmpty) {
    this.allowsEmpty = allowsEmpty;
    isDue = true;
    poll();
  }

  /** Takes a page if one is due, and there is anything to report. */
  void poll() {
    if (!isDue || isClosed) {
      return;
    }
    Page page = take();
    Throwable failure = isCurrent() ? watched.failure() : new MisdirectedException();
    if (failure != null) {
      isDue = false;
      reader.failed(CallFailures.cause(failure));
    } else if (allowsEmpty || !page.events().isEmpty() || page.isComplete() != wasComplete) {
      isDue = false;
      wasComplete = page.isComplete();
      core.whenReadable(function, route, isValid -> deliver(page, isValid));
    }
  }

  private Page take() {
    List<WatchEvent> events = new ArrayList<>();
    long bytes = 0;
    while (events.size() < MAX_EVENTS && bytes < FULL_BYTES) {
      Watched.Seen seen = watched.take();
      if (seen == null) {
        break;
      }
      events.add(WatchEvent.of(seen));
      bytes += seen.state() == null ? 0 : seen.state().weight();
    }
    return new Page(events, watched.isComplete());
  }

  private void deliver(Page page, boolean isValid) {
    if (isClosed) {
      return;
    }
    if (isValid) {
      reader.page(page);
    } else {
      reader.failed(new MisdirectedException());
    }
  }

  @Override
  public boolean isCurrent() {
    return core.isSameCopy(function, route);
  }

  @Override
  public void close() {
    isClosed = true;
    watched.close();
  }
}
