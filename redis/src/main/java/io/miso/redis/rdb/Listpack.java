package io.miso.redis.rdb;

import io.miso.redis.resp.Numbers;
import java.util.function.Consumer;

/** Decodes a listpack, Redis's compact encoding of a sequence of strings and integers. The leading bits of an entry select its encoding. */
final class Listpack {

  /** The total size and the number of entries. The terminator makes both redundant. */
  private static final int HEADER_BYTES = 6;

  private static final int TERMINATOR = 0xFF;

  /** Each entry ends with its own length, in groups of this many bits. */
  private static final int BITS_PER_LENGTH_BYTE = 7;

  private Listpack() {}

  static void read(Input in, Consumer<byte[]> action) {
    in.skip(HEADER_BYTES);
    for (int first = in.next(); first != TERMINATOR; first = in.next()) {
      int start = in.position() - 1;
      action.accept(entry(in, first));
      in.skip(lengthBytes(in.position() - start));
    }
  }

  private static byte[] entry(Input in, int first) {
    if (first < 0x80) {
      return Numbers.bytes(first);
    } else if (first < 0xC0) {
      return in.next(first & 0x3F);
    } else if (first < 0xE0) {
      int unsigned = ((first & 0x1F) << Byte.SIZE) | in.next();
      return Numbers.bytes(unsigned < 0x1000 ? unsigned : unsigned - 0x2000);
    } else if (first < 0xF0) {
      return in.next(((first & 0x0F) << Byte.SIZE) | in.next());
    }
    return switch (first) {
      case 0xF0 -> in.next(in.signed(Integer.BYTES));
      case 0xF1, 0xF2, 0xF3 -> Numbers.bytes(in.signed(first - 0xF1 + Short.BYTES));
      case 0xF4 -> Numbers.bytes(in.signed(Long.BYTES));
      default -> throw Format.bad();
    };
  }

  /** Beyond one byte, Redis does not use the largest length that would fit. */
  private static int lengthBytes(int length) {
    int count = 1;
    while (length >= (1L << (BITS_PER_LENGTH_BYTE * count)) - (count == 1 ? 0 : 1)) {
      count++;
    }
    return count;
  }
}
