package io.miso.crdt;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes one replica's contribution to 64 adjacent registers of a {@link HyperLogLog}.
 *
 * <p>Each register has an entry of one byte: its value in the low six bits, and a generation in the high two. An entry counts unless it equals the one
 * that a reset has seen. A replica that sets a cancelled register again may write the same or a lower value, so it also advances the generation. The
 * generation can wrap around, because it advances only once per reset, and only the latest reset applies.
 *
 * <p>A contribution is either all 64 entries, or, if that is shorter, pairs of an offset and a nonzero entry in ascending order.
 */
final class RegisterBlock {

  static final int SIZE = 64;
  static final int MAX_VALUE = 63;
  static final Value EMPTY = Value.of(new byte[0]);

  private static final int GENERATION_STEP = MAX_VALUE + 1;

  private RegisterBlock() {}

  /** Returns the maximum of each register over the shares of a slot. */
  static byte[] values(@Nullable Slot slot) {
    byte[] values = new byte[SIZE];
    if (slot != null) {
      for (Slot.Share share : slot.shares()) {
        byte[] entries = decode(share.total());
        byte[] cancelled = decode(share.cancelled());
        for (int i = 0; i < SIZE; i++) {
          if (entries[i] != cancelled[i]) {
            values[i] = (byte) Math.max(values[i], entries[i] & MAX_VALUE);
          }
        }
      }
    }
    return values;
  }

  /**
   * Returns a contribution with each wanted value that exceeds the current one.
   *
   * @param total the previous contribution of the run, or null
   * @param current the result of {@link #values}
   */
  static Value raised(@Nullable Value total, byte[] current, byte[] wanted) {
    byte[] entries = decode(total);
    for (int i = 0; i < SIZE; i++) {
      if (wanted[i] > current[i]) {
        boolean isCancelled = (entries[i] & MAX_VALUE) > current[i];
        int generation = (entries[i] & ~MAX_VALUE) + (isCancelled ? GENERATION_STEP : 0);
        entries[i] = (byte) (generation | wanted[i]);
      }
    }
    return encode(entries);
  }

  /** Returns true if a value is a contribution in its shortest form. */
  static boolean isValid(Value total) {
    if (!(total instanceof ByteValue value)) {
      return false;
    }
    byte[] bytes = value.bytes();
    if (bytes.length != SIZE) {
      for (int i = 0; i < bytes.length; i += 2) {
        if (i + 1 == bytes.length || bytes[i] < 0 || bytes[i] >= SIZE) {
          return false;
        }
      }
    }
    return encode(decode(total)).equals(total);
  }

  private static Value encode(byte[] entries) {
    byte[] pairs = new byte[SIZE];
    int length = 0;
    for (int i = 0; i < SIZE && length < SIZE; i++) {
      if (entries[i] != 0) {
        pairs[length++] = (byte) i;
        pairs[length++] = entries[i];
      }
    }
    return Value.of(length == SIZE ? entries : Arrays.copyOf(pairs, length));
  }

  private static byte[] decode(@Nullable Value total) {
    if (total == null) {
      return new byte[SIZE];
    }
    byte[] bytes = ((ByteValue) total).bytes();
    if (bytes.length == SIZE) {
      return bytes;
    }
    byte[] entries = new byte[SIZE];
    for (int i = 0; i < bytes.length; i += 2) {
      entries[bytes[i]] = bytes[i + 1];
    }
    return entries;
  }
}
