package io.miso.crdt;

import io.miso.crdt.page.PageLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Adds up the heap of the elements that an operation holds as objects. It is internal. */
public final class DecodedSize {
  /** The objects of one live dot, without the bytes of its values. */
  private static final long LIVE_BYTES = 160;

  private long bytes;

  static long of(int lives, long weight) {
    return LIVE_BYTES * lives + weight;
  }

  /** Estimates the heap of all elements of a state. */
  public static long of(Crdt<?> state) {
    return LIVE_BYTES * state.entryCount() + state.weight();
  }

  /** Returns true if an operation may hold all elements of a state. */
  public static boolean fits(Crdt<?> state) {
    return of(state) <= PageLimits.DECODED_BYTES || !PagedState.appliesTo(state);
  }

  /** Throws a {@link TooLargeException} if so many elements cannot fit, whatever their weights. */
  public static void requireCount(int elements) {
    if (of(elements, 0) > PageLimits.DECODED_BYTES) {
      throw new TooLargeException();
    }
  }

  /** Copies a view of stored elements, or throws a {@link TooLargeException}. */
  public static <T> List<T> copyOf(List<T> view, ToLongFunction<T> weight) {
    requireCount(view.size());
    DecodedSize size = new DecodedSize();
    List<T> copy = new ArrayList<>(view.size());
    for (T element : view) {
      size.reserve(weight.applyAsLong(element));
      copy.add(element);
    }
    return copy;
  }

  /** Counts one element, and throws a {@link TooLargeException} if the total does not fit. */
  public void reserve(long weight) {
    bytes += of(1, weight);
    if (isExcessive()) {
      throw new TooLargeException();
    }
  }

  /** Like {@link #reserve}, and returns the element. */
  public Value hold(Value element) {
    reserve(element.weight());
    return element;
  }

  void add(Live<?> live) {
    bytes += of(1, live.weight());
  }

  boolean isExcessive() {
    return bytes > PageLimits.DECODED_BYTES;
  }
}
