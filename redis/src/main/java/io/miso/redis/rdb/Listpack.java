package io.miso.redis.rdb;

import io.miso.redis.resp.Numbers;

/** Decodes a listpack, the compact sequence of Redis 7 and of all streams. The leading bits of an entry select its encoding. */
final class Listpack extends PackedStrings {

  /** The total size and the number of entries. The terminator makes both redundant. */
  static final int HEADER_BYTES = 6;

  /** Each entry ends with its own length, in groups of this many bits. */
  static final int BITS_PER_LENGTH_BYTE = 7;

  // The first byte of an entry. A byte below the first of these is an integer.
  static final int STRING_6_BITS = 0x80;
  static final int INTEGER_13_BITS = 0xC0;
  static final int STRING_12_BITS = 0xE0;
  static final int STRING_32_BITS = 0xF0;
  static final int INTEGER_16_BITS = 0xF1;
  static final int INTEGER_24_BITS = 0xF2;
  static final int INTEGER_32_BITS = 0xF3;
  static final int INTEGER_64_BITS = 0xF4;

  Listpack(byte[] bytes) {
    super(bytes, HEADER_BYTES);
  }

  @Override
  byte[] entry(int first) {
    long start = in.position() - 1;
    byte[] content = content(first);
    int width = lengthBytes(in.position() - start);
    boolean hasLeadingZero = in.next() == 0;
    in.skip(hasLeadingZero ? width : width - 1);
    return content;
  }

  private byte[] content(int first) {
    if (first < STRING_6_BITS) {
      return Numbers.bytes(first);
    } else if (first < INTEGER_13_BITS) {
      return in.next(first - STRING_6_BITS);
    } else if (first < STRING_12_BITS) {
      int unsigned = ((first - INTEGER_13_BITS) << Byte.SIZE) | in.next();
      return Numbers.bytes(unsigned < 0x1000 ? unsigned : unsigned - 0x2000);
    } else if (first < STRING_32_BITS) {
      return in.next(((first - STRING_12_BITS) << Byte.SIZE) | in.next());
    }
    return switch (first) {
      case STRING_32_BITS -> in.next(in.signed(Integer.BYTES));
      case INTEGER_16_BITS, INTEGER_24_BITS, INTEGER_32_BITS ->
        Numbers.bytes(in.signed(first - INTEGER_16_BITS + Short.BYTES));
      case INTEGER_64_BITS -> Numbers.bytes(in.signed(Long.BYTES));
      default -> throw RdbException.damaged("a listpack has an unknown encoding");
    };
  }

  /** Returns the number of bytes in which an entry repeats its length. */
  static int lengthBytes(long length) {
    int count = 1;
    while (length >>> (BITS_PER_LENGTH_BYTE * count) != 0) {
      count++;
    }
    return count;
  }

  /**
   * Returns false if no encoding of a string suits all servers. If an entry's length is the largest that fits into two or more bytes, Redis 7.0 puts
   * a zero before it. Redis 8.8 and Valkey 9.1 do not, and they crash when they read an entry that has the zero.
   */
  static boolean isPortable(byte[] string) {
    long length = 1L + Integer.BYTES + string.length;
    return lengthBytes(length) == 1 || lengthBytes(length) == lengthBytes(length + 1);
  }
}
