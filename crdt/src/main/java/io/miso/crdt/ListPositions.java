package io.miso.crdt;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The positions of an {@link ElementList}, after Logoot (Weiss, Urso and Molli 2009). A position is a series of levels, and positions compare as
 * unsigned bytes. A level has an unsigned offset and a tag that makes it unique, each of 8 bytes.
 *
 * <p>A push has one level, whose offset is its time: above {@link #MIDDLE} at the end of the list, and mirrored below it at the start.
 */
final class ListPositions {

  private static final int LEVEL_BYTES = 16;
  private static final int MAX_LEVELS = 256;
  private static final long MIDDLE = Long.MIN_VALUE;
  private static final long MAX_OFFSET = -1;

  /** An insertion leaves most of a gap free, on the side where the next insertion at the same element goes. */
  private static final long MAX_STEP = 1L << 32;

  private ListPositions() {}

  static boolean isValid(Value position) {
    if (!(position instanceof ByteValue value)) {
      return false;
    }
    byte[] bytes = value.bytes();
    if (bytes.length == 0
        || bytes.length % LEVEL_BYTES != 0
        || bytes.length > MAX_LEVELS * LEVEL_BYTES) {
      return false;
    }
    // There must be room before and after every position.
    ByteBuffer levels = ByteBuffer.wrap(bytes);
    return levels.getLong(bytes.length - LEVEL_BYTES) != 0
        && levels.getLong(0) != 0
        && levels.getLong(0) != MAX_OFFSET;
  }

  /** Returns a position before the first one, which is null in an empty list. */
  static Value first(long clock, @Nullable ByteValue first, Dot dot) {
    long byTime = MIDDLE - 1 - clock;
    long below = first == null ? byTime : ByteBuffer.wrap(first.bytes()).getLong() - 1;
    return push(Long.compareUnsigned(byTime, below) < 0 ? byTime : below, dot);
  }

  /** Returns a position after the last one, which is null in an empty list. */
  static Value last(long clock, @Nullable ByteValue last, Dot dot) {
    long byTime = MIDDLE + clock;
    long above = last == null ? byTime : ByteBuffer.wrap(last.bytes()).getLong() + 1;
    return push(Long.compareUnsigned(byTime, above) > 0 ? byTime : above, dot);
  }

  private static Value push(long offset, Dot dot) {
    if (offset == 0 || offset == MAX_OFFSET) {
      throw exhausted();
    }
    return Value.of(
        ByteBuffer.allocate(LEVEL_BYTES).putLong(offset).putLong(Hash.of(dot)).array());
  }

  /**
   * Returns a position between two others.
   *
   * @param nearUpper true to leave most of the gap below the new position
   */
  static Value between(ByteValue lower, ByteValue upper, boolean nearUpper, Dot dot) {
    ByteBuffer low = ByteBuffer.wrap(lower.bytes());
    ByteBuffer high = ByteBuffer.wrap(upper.bytes());
    ByteBuffer position = ByteBuffer.allocate(Math.max(low.limit(), high.limit()) + LEVEL_BYTES);
    boolean isPrefixOfUpper = true;
    for (int level = 0; level < MAX_LEVELS; level++) {
      long from = low.hasRemaining() ? low.getLong() : 0;
      long fromTag = low.hasRemaining() ? low.getLong() : 0;
      long to = isPrefixOfUpper ? high.getLong() : MAX_OFFSET;
      if (Long.compareUnsigned(to - from, 1) > 0) {
        long step = Math.min((to - from) >>> 1, MAX_STEP);
        position.putLong(nearUpper ? to - step : from + step).putLong(Hash.of(dot));
        byte[] bytes = new byte[position.position()];
        position.get(0, bytes);
        return Value.of(bytes);
      }
      position.putLong(from).putLong(fromTag);
      isPrefixOfUpper = isPrefixOfUpper && high.getLong() == fromTag && to == from;
    }
    throw exhausted();
  }

  private static IllegalStateException exhausted() {
    return new IllegalStateException(
        "no position is left at this place in the list; copy the list to renumber its positions");
  }
}
