package io.miso.crdt;

import io.miso.crdt.page.PageLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Adds up the heap of the elements that an operation holds as objects. Beyond {@link PageLimits#DECODED_BYTES}, the operation continues only while the
 * heap has room for it. It is internal.
 */
public final class DecodedSize {
  /** The objects of one live dot, without the bytes of its values. */
  private static final long LIVE_BYTES = 160;

  /** The heap that the caller needs for each element after decoding, such as an entry in a hash set. */
  private static final long LATER_BYTES = 56;

  /** The buffer of a reply is copied when it grows. */
  private static final int REPLY_COPIES = 2;

  /** The growth between two measurements of the heap. */
  private static final long STEP_BYTES = PageLimits.DECODED_BYTES / 8;

  private final boolean isEncoded;
  private long bytes;
  private long elements;
  private long allowedBytes = PageLimits.DECODED_BYTES;

  /** Counts elements that will be encoded in a reply or a delta. */
  public DecodedSize() {
    this(true);
  }

  private DecodedSize(boolean isEncoded) {
    this.isEncoded = isEncoded;
  }

  /** Counts elements that stay objects, so that their bytes are not copied again. */
  public static DecodedSize ofObjects() {
    return new DecodedSize(false);
  }

  static long of(int lives, long weight) {
    return LIVE_BYTES * lives + weight;
  }

  /** Estimates the heap of all elements of a state. */
  public static long of(Crdt<?> state) {
    return LIVE_BYTES * state.entryCount() + state.weight();
  }

  /** Returns true if an operation may hold all elements of a state without measuring the heap. */
  public static boolean fits(Crdt<?> state) {
    return of(state) <= PageLimits.DECODED_BYTES || !PagedState.appliesTo(state);
  }

  /** Throws a {@link TooLargeException} if so many elements cannot fit, whatever their weights. */
  public static void requireCount(int elements) {
    require(elements, 0);
  }

  /** Throws a {@link TooLargeException} if elements of this number and total weight cannot fit. */
  static void require(int elements, long weight) {
    if (of(elements, weight) > PageLimits.DECODED_BYTES) {
      FreeHeap.require(of(elements, weight));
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
    elements++;
    if (bytes > PageLimits.DECODED_BYTES) {
      requireRoom();
    }
  }

  private void requireRoom() {
    long encodedBytes = isEncoded ? bytes - LIVE_BYTES * elements : 0;
    if (encodedBytes > PageLimits.DECODED_BYTES) {
      throw new TooLargeException();
    }
    if (bytes > allowedBytes) {
      FreeHeap.require(LATER_BYTES * elements + REPLY_COPIES * encodedBytes);
      allowedBytes = bytes + STEP_BYTES;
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
    return exceeds(PageLimits.DECODED_BYTES);
  }

  boolean exceeds(long maxBytes) {
    return bytes > maxBytes;
  }
}
