package io.miso.node.relay;

import io.miso.node.engine.read.EventSource;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Route;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A watch of a function with failover. It follows the primary, and waits while there is none. The methods of {@link Watched} belong to the reader, and the others to the actor. */
final class RoutedWatch implements EventSource {
  private static final Duration RETRY = Duration.ofMillis(200);

  private final Router router;
  private final ObjectKey object;
  private final WatchedNames names;
  private final @Nullable RestoreMode mode;
  private final Runnable ready;
  private final WatchEventQueue events;

  /** Set after a page is queued, and cleared by the reader when it has taken all of it. */
  private final AtomicBoolean isUnread = new AtomicBoolean();

  private volatile @Nullable Throwable failure;
  private @Nullable Pages source;

  /** The actor's view of {@link #isUnread}. No page is due meanwhile. */
  private boolean awaitsReader;

  RoutedWatch(
      Router router,
      ObjectKey object,
      WatchedNames names,
      @Nullable RestoreMode mode,
      Runnable ready) {
    this.router = router;
    this.object = object;
    this.names = names;
    this.mode = mode;
    this.ready = ready;
    this.events = new WatchEventQueue(router.memory);
  }

  @Override
  public @Nullable Seen take() {
    WatchEvent event = takeEvent();
    if (event != null && event.isExcerpt()) {
      failure = new LimitException(WatchEvent.TOO_LARGE);
      events.clear();
      close();
      return null;
    }
    return event == null ? null : event.seen();
  }

  @Override
  public @Nullable WatchEvent takeEvent() {
    boolean hadPage = isUnread.get();
    WatchEvent seen = events.poll();
    if (seen == null && hadPage) {
      isUnread.set(false);
      router.core.tell(this::pageRead);
    }
    return seen;
  }

  @Override
  public boolean isComplete() {
    return events.isComplete();
  }

  @Override
  public @Nullable Throwable failure() {
    return failure;
  }

  @Override
  public void close() {
    router.core.tell(this::release);
  }

  void start(RouterCore core) {
    core.watches.add(this);
    follow(core);
  }

  private void pageRead(RouterCore core) {
    awaitsReader = false;
    if (source == null) {
      follow(core);
    } else {
      source.next();
    }
  }

  /** Moves the watch to the present primary. */
  void follow(RouterCore core) {
    if (source != null && !source.isCurrent()) {
      closeSource();
    }
    if (source != null || awaitsReader || !core.watches.contains(this)) {
      return;
    }
    events.restart();
    Route route = router.route(object.function());
    PeerLink link = route.link();
    if (route.isLocal() || !route.hasFailover()) {
      source = new LocalPages(core, route, object, names, mode, reader(core));
    } else if (link != null && !link.isClosed()) {
      source = new RemotePages(core, link, object, names, reader(core));
    }
  }

  private Pages.Reader reader(RouterCore core) {
    return new Pages.Reader() {
      @Override
      public void page(Pages.Page page) {
        events.add(page, source instanceof LocalPages);
        if (router.memory.isExceeded()) {
          end(
              core,
              new LimitException(
                  "the watches of functions with failover take too much of this node's heap; watch less, or raise the node's -Xmx"));
        } else {
          awaitsReader = true;
          isUnread.set(true);
          ready.run();
        }
      }

      @Override
      public void failed(Throwable cause) {
        if (cause instanceof MisdirectedException) {
          closeSource();
          core.later(RoutedWatch.this, RETRY, () -> follow(core));
        } else {
          end(core, cause);
        }
      }
    };
  }

  void end(RouterCore core, Throwable cause) {
    release(core);
    failure = cause;
    ready.run();
  }

  private void release(RouterCore core) {
    core.watches.remove(this);
    closeSource();
    events.clear();
  }

  private void closeSource() {
    if (source != null) {
      source.close();
      source = null;
    }
  }
}
