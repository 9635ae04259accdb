package io.miso.redis.strings;

import io.miso.redis.keyspace.Database;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import java.util.Arrays;

/** Addresses the bits of a string. Bit 0 is the most significant bit of the first byte, and bits beyond the end are 0. */
final class Bits {

  /** Redis's limit. A write is also bounded by the size of a value. */
  private static final long MAX_OFFSET = (1L << 32) - 1;

  private Bits() {}

  /**
   * Parses an offset.
   *
   * @param width the unit of an offset that starts with {@code #}; 0 if that form is not allowed
   */
  static long offset(byte[] text, int width) {
    boolean isScaled = width > 0 && text.length > 0 && text[0] == '#';
    long number = Numbers.parseLong(isScaled ? Arrays.copyOfRange(text, 1, text.length) : text)
        .orElse(-1);
    int unit = isScaled ? width : 1;
    if (number < 0 || number > MAX_OFFSET / unit) {
      throw new RedisException("ERR bit offset is not an integer or out of range");
    }
    return number * unit;
  }

  /** Returns the bytes, padded if necessary so that they contain a bit. */
  static byte[] covering(Database db, byte[] bytes, long offset) {
    return offset / Byte.SIZE < bytes.length
        ? bytes
        : Arrays.copyOf(bytes, Strings.checkedLength(db, offset / Byte.SIZE, 1));
  }

  static boolean get(byte[] bytes, long offset) {
    return offset / Byte.SIZE < bytes.length && (bytes[index(offset)] & mask(offset)) != 0;
  }

  static void set(byte[] bytes, long offset, boolean bit) {
    int before = bytes[index(offset)];
    bytes[index(offset)] = (byte) (bit ? before | mask(offset) : before & ~mask(offset));
  }

  /** Returns the number of ones in a range of bits. */
  static long count(byte[] bytes, Range bits) {
    long count = 0;
    for (long at = bits.first(); at <= bits.last(); ) {
      if (startsWholeByte(at, bits)) {
        count += Integer.bitCount(Byte.toUnsignedInt(bytes[index(at)]));
        at += Byte.SIZE;
      } else {
        count += get(bytes, at++) ? 1 : 0;
      }
    }
    return count;
  }

  /** Returns the first position of a bit in a range of bits, or -1. */
  static long find(byte[] bytes, Range bits, boolean bit) {
    byte without = (byte) (bit ? 0 : -1);
    for (long at = bits.first(); at <= bits.last(); ) {
      if (startsWholeByte(at, bits) && bytes[index(at)] == without) {
        at += Byte.SIZE;
      } else if (get(bytes, at) == bit) {
        return at;
      } else {
        at++;
      }
    }
    return -1;
  }

  private static boolean startsWholeByte(long offset, Range bits) {
    return offset % Byte.SIZE == 0 && offset + Byte.SIZE - 1 <= bits.last();
  }

  private static int index(long offset) {
    return (int) (offset / Byte.SIZE);
  }

  private static int mask(long offset) {
    return 0x80 >>> (offset % Byte.SIZE);
  }
}
