package io.miso.redis.rdb;

import io.miso.redis.resp.Numbers;

/** Decodes a ziplist, the compact sequence of Redis 6. An entry has the length of the previous one, an encoding, and its content. */
final class Ziplist extends PackedStrings {

  /** The total size, the offset of the last entry, and the number of entries. */
  private static final int HEADER_BYTES = 10;

  /** This first byte means that the previous entry's length follows in four bytes. */
  private static final int LONG_PREVIOUS = 0xFE;

  // The encodings of integers. The lower ones are the lengths of strings, as in the rest of a file.
  private static final int INTEGER_16_BITS = 0xC0;
  private static final int INTEGER_32_BITS = 0xD0;
  private static final int INTEGER_64_BITS = 0xE0;
  private static final int INTEGER_24_BITS = 0xF0;
  private static final int ZERO = 0xF1;
  private static final int INTEGER_8_BITS = 0xFE;

  Ziplist(byte[] bytes) {
    super(bytes, HEADER_BYTES);
  }

  @Override
  byte[] entry(int first) {
    in.skip(first == LONG_PREVIOUS ? Integer.BYTES : 0);
    int encoding = in.next();
    if (encoding <= Format.LENGTH_32_BITS) {
      return in.next(in.length(encoding));
    }
    if (encoding >= ZERO && encoding < INTEGER_8_BITS) {
      return Numbers.bytes(encoding - ZERO);
    }
    int width = switch (encoding) {
      case INTEGER_8_BITS -> Byte.BYTES;
      case INTEGER_16_BITS -> Short.BYTES;
      case INTEGER_24_BITS -> Short.BYTES + 1;
      case INTEGER_32_BITS -> Integer.BYTES;
      case INTEGER_64_BITS -> Long.BYTES;
      default -> throw RdbException.damaged("a ziplist has an unknown encoding");
    };
    return Numbers.bytes(in.signed(width));
  }
}
