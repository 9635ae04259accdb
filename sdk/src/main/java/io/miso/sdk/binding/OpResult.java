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
 * The result of an operation, corresponding to {@code Result} in the session protocol. Writes to
 * sets, registers, flags and maps return {@link Done}, and writes to counters return a
 * {@link Count}. A refused operation has no result: its stage completes exceptionally.
 */
public sealed interface OpResult {

  /** The operation was applied and has no return value. */
  record Done() implements OpResult {}

  /** The value of a counter, or another number such as a size. */
  record Count(long count) implements OpResult {}

  /** The value of a flag, or another boolean result. */
  record Flag(boolean flag) implements OpResult {}

  /** The distinct elements of a set or values of a register. The list may be empty. */
  record Values(List<Element> values) implements OpResult {}

  /**
   * One page of a set's elements or a map's keys, in order.
   *
   * @param next the start of the next page, or its exclusive end in a reversed range; null if this is the last
   * @param hasDisplacedTimes false if the node knows that all times in the collection sort by time
   */
  record Range(List<Element> values, @Nullable Element next, boolean hasDisplacedTimes)
      implements OpResult {}

  /**
   * One page of a sorted set, list or log.
   *
   * @param more true if the read selected further items that did not fit
   * @param size the number of items in the whole CRDT
   */
  record Items(List<Item> items, boolean more, int size) implements OpResult {
    static final Items NONE = new Items(List.of(), false, 0);

    @Override
    public Items page() {
      return this;
    }

    /** A partial page does not show whether the rest of the CRDT has changed. */
    @Override
    public boolean isUnchangedFrom(@Nullable OpResult before) {
      return items.size() == size && equals(before);
    }
  }

  /**
   * One element of a sorted set, list or log.
   *
   * @param score for a sorted set
   * @param id for a log
   * @param rank the position in a sorted set or list, counted in the direction of the read
   */
  record Item(Element element, double score, String id, int rank) {}

  /** The entries of a map. */
  record Entries(List<Entry> entries) implements OpResult {}

  /**
   * Replaces one value that cannot be returned, such as a counter in a map that exceeds 64 bits. It
   * is never the result of a whole call.
   */
  record Refused(MisoException failure) implements OpResult {
    @Override
    public OpResult told() {
      throw failure;
    }
  }

  /** One value of a map. */
  record Entry(Op.Field field, OpResult value) {}

  /**
   * Returns this result.
   *
   * @throws MisoException if it is {@link Refused}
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

  default Items page() {
    throw unexpected("items");
  }

  /** Returns true if a watcher that has received the earlier value need not receive this one. */
  default boolean isUnchangedFrom(@Nullable OpResult before) {
    return equals(before);
  }

  private IllegalStateException unexpected(String asked) {
    return new IllegalStateException(
        "unexpected response from the node: expected " + asked + ", got " + this);
  }

  /**
   * A future for a result, or for a value derived from one. A wait that would deadlock fails
   * immediately, both on this stage and on dependent stages.
   */
  class Stage<T extends @Nullable Object> extends CompletableFuture<T> {

    /** Detects waits that would deadlock. */
    public interface Guard {

      /** Returns the reason why the calling thread must not wait now, or null if it may. */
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
