package io.miso.node.relay;

import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.Watched;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A watch on this node's own copy. It ends if other nodes give its function failover. */
record PlainWatch(Router router, String function, Watched watch, Consumer<Throwable> end)
    implements Watched {
  /** Returns false if the copy must not be read. Thread-safe. */
  boolean check() {

    boolean hasFailover = router.hasFailover(function);
    if (hasFailover && router.plainWatches.remove(this)) {
      end.accept(new UnavailableException(
          "function '" + function + "' has changed to automatic failover; start the watch again"));
    }
    return !hasFailover;
  }

  @Override
  public @Nullable Seen take() {
    Seen seen = watch.take();
    return check() ? seen : null;
  }

  @Override
  public boolean isComplete() {
    return watch.isComplete() && check();
  }

  @Override
  public @Nullable Throwable failure() {
    Throwable failure = watch.failure();
    if (failure != null) {
      router.plainWatches.remove(this);
    }
    return failure;
  }

  @Override
  public void close() {
    router.plainWatches.remove(this);
    watch.close();
  }
}
