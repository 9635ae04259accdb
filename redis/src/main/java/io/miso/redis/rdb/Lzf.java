package io.miso.redis.rdb;

/** Expands a raw LZF block, which consists of literal runs and references to earlier output. */
final class Lzf {

  /** A control byte has a reference's length above these bits. A length of 0 marks a literal run. */
  private static final int LOW_BITS = 5;

  private static final int LOW_MASK = (1 << LOW_BITS) - 1;
  private static final int EXTENDED_LENGTH = 7;
  private static final int MIN_REFERENCE = 2;

  /** The longest reference takes 3 bytes, and stands for 264. */
  private static final int MAX_EXPANSION = 88;

  private Lzf() {}

  static byte[] expand(byte[] block, int length) {
    if (length > (long) block.length * MAX_EXPANSION) {
      throw damaged();
    }
    Input in = new Input(block);
    byte[] out = new byte[length];
    int position = 0;
    while (in.hasMore()) {
      int control = in.next();
      int high = control >> LOW_BITS;
      int count = high == 0
          ? control + 1
          : MIN_REFERENCE + high + (high == EXTENDED_LENGTH ? in.next() : 0);
      int distance = high == 0 ? 0 : (((control & LOW_MASK) << Byte.SIZE) | in.next()) + 1;
      if (count > length - position || distance > position) {
        throw damaged();
      }
      for (int end = position + count; position < end; position++) {
        out[position] = distance == 0 ? (byte) in.next() : out[position - distance];
      }
    }
    if (position != length) {
      throw damaged();
    }
    return out;
  }

  private static RdbException damaged() {
    return RdbException.damaged("a compressed string is invalid");
  }
}
