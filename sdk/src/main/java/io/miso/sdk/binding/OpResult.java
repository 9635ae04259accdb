package io.miso.sdk.binding;

import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * What an operation is answered with: the {@code Result} of the session protocol. Changes of sets, registers, flags and maps are
 * answered with {@link Done}, those of counters with their {@link Count}. An operation that is refused as a whole has no answer: its stage
 * completes exceptionally.
 */
public sealed interface OpResult {

  /** It is applied; there is nothing to tell. */
  record Done() implements OpResult {}

  /** The value of a counter, or how many there are. */
  record Count(long count) implements OpResult {}

  /** The value of a flag, or whether something is so. */
  record Flag(boolean flag) implements OpResult {}

  /** The elements of a set, or the values of a register, each once: one, several, or none. */
  record Values(List<Element> values) implements OpResult {}

  /**
   * Some of the elements of a set, or keys of a map, in order.
   *
   * @param next where to go on; null where there is no more
   */
  record Range(List<Element> values, @Nullable Element next) implements OpResult {}

  /** What a map holds. */
  record Entries(List<Entry> entries) implements OpResult {}

  /** One value of a map that cannot be told, such as a counter beyond 64 bits; never the whole answer. */
  record Refused(MisoException failure) implements OpResult {
    @Override
    public OpResult told() {
      throw failure;
    }
  }

  /** One value of a map. */
  record Entry(Op.Field field, OpResult value) {}

  /**
   * This.
   *
   * @throws MisoException if it cannot be told
   */
  default OpResult told() {
    return this;
  }

  default long count() {
    throw unexpected("a count");
  }

  default boolean flag() {
    throw unexpected("a flag");
  }

  default List<Element> values() {
    throw unexpected("values");
  }

  default List<Entry> entries() {
    throw unexpected("entries");
  }

  private IllegalStateException unexpected(String asked) {
    return new IllegalStateException(
        "unexpected response from the node: expected " + asked + ", got " + this);
  }

  /**
   * Tells a result, or what is made of it. To wait for it where nothing could complete it meanwhile would be to wait for ever: that is refused
   * at once, and so are waits for what depends on it.
   */
  class Stage<T extends @Nullable Object> extends CompletableFuture<T> {

    /** Who knows when a stage cannot be waited for. */
    public interface Guard {

      /** Why the calling thread cannot wait now; null where it can. */
      @Nullable
      String obstacle();

      /** Lets a thread that is about to wait for a stage do the work that completes it. May return before that. */
      default void help(Future<?> stage, long timeoutNanos) {}
    }

    private final Guard guard;

    public Stage(Guard guard) {
      this.guard = guard;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      return new Stage<>(guard);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
      requireHope();
      return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      requireHope();
      long beganNanos = System.nanoTime();
      guard.help(this, unit.toNanos(timeout));
      return isDone()
          ? super.get()
          : super.get(
              Math.max(0, unit.toNanos(timeout)) - (System.nanoTime() - beganNanos),
              TimeUnit.NANOSECONDS);
    }

    @Override
    public T join() {
      requireHope();
      return super.join();
    }

    private void requireHope() {
      String obstacle = isDone() ? null : guard.obstacle();
      if (obstacle != null) {
        throw new IllegalStateException(obstacle);
      }
    }
  }
}
