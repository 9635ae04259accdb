package io.miso.redis.rdb;

import io.miso.redis.resp.Numbers;

/** Reads the strings and integers of one compact sequence in order. An integer is returned as decimal text. */
abstract class PackedStrings {

  static final int TERMINATOR = 0xFF;

  final Input in;

  /** The first byte of the next entry. */
  private int first;

  PackedStrings(byte[] bytes, int headerBytes) {
    in = new Input(bytes);
    in.skip(headerBytes);
    first = in.next();
  }

  /** Reads the rest of an entry. */
  abstract byte[] entry(int firstByte);

  final boolean hasNext() {
    return first != TERMINATOR;
  }

  final byte[] next() {
    if (!hasNext()) {
      throw RdbException.damaged("a packed value is incomplete");
    }
    byte[] entry = entry(first);
    first = in.next();
    return entry;
  }

  final long nextNumber() {
    return Numbers.parseLong(next())
        .orElseThrow(
            () -> RdbException.damaged("a packed value has a string in place of a number"));
  }
}
