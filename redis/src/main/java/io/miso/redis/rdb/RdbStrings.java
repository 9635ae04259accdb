package io.miso.redis.rdb;

import io.miso.redis.resp.Numbers;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Decodes strings, which are stored plainly, compressed, or as integers. */
final class RdbStrings {

  private RdbStrings() {}

  /**
   * Reads a string, or skips it and returns null if it is too long.
   *
   * @param fits decides on a length before any memory is allocated; it is not asked about an integer
   */
  static byte @Nullable [] read(Input in, LongPredicate fits) {
    int first = in.next();
    return switch (first) {
      case Format.INTEGER_8_BITS -> Numbers.bytes(in.signed(Byte.BYTES));
      case Format.INTEGER_16_BITS -> Numbers.bytes(in.signed(Short.BYTES));
      case Format.INTEGER_32_BITS -> Numbers.bytes(in.signed(Integer.BYTES));
      case Format.COMPRESSED -> compressed(in, fits);
      default -> plain(in, in.length(first), fits);
    };
  }

  /** Reads a string that must not be longer than a limit. */
  static byte[] require(Input in, long maxBytes) {
    byte[] string = read(in, length -> length <= maxBytes);
    if (string == null) {
      throw new RdbException(
          "it has a name or library of more than " + maxBytes + " bytes, which is the limit");
    }
    return string;
  }

  static void skip(Input in) {
    read(in, length -> false);
  }

  private static byte @Nullable [] plain(Input in, long length, LongPredicate fits) {
    if (fits.test(length)) {
      return in.next(length);
    }
    in.skip(length);
    return null;
  }

  private static byte @Nullable [] compressed(Input in, LongPredicate fits) {
    long compressed = in.length();
    long expanded = in.length();
    if (!fits.test(Math.max(compressed, expanded))) {
      in.skip(compressed);
      return null;
    }
    return Lzf.expand(in.next(compressed), Math.toIntExact(expanded));
  }
}
