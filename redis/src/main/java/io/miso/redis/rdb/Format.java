package io.miso.redis.rdb;

import io.miso.redis.resp.RedisException;

/** The constants of the RDB format. */
final class Format {

  // The first byte of a value.
  static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;
  static final int HASH = 4;
  static final int SORTED_SET = 5;
  static final int INTEGER_SET = 11;
  static final int HASH_LISTPACK = 16;
  static final int SORTED_SET_LISTPACK = 17;
  static final int QUICKLIST = 18;
  static final int SET_LISTPACK = 20;

  // The first byte of a length or string. A byte below the first of these is the length itself.
  static final int LENGTH_14_BITS = 0x40;
  static final int LENGTH_32_BITS = 0x80;
  static final int INTEGER_8_BITS = 0xC0;
  static final int INTEGER_16_BITS = 0xC1;
  static final int INTEGER_32_BITS = 0xC2;
  static final int COMPRESSED = 0xC3;

  // The kinds of a quicklist's nodes.
  static final int PLAIN_NODE = 1;
  static final int PACKED_NODE = 2;

  private Format() {}

  static RedisException bad() {
    return new RedisException("ERR Bad data format");
  }
}
