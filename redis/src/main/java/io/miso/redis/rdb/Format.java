package io.miso.redis.rdb;

/** The constants of the RDB format, other than the {@link Encoding}s of values. */
final class Format {

  // A file starts with one of these words and its version in decimal digits.
  static final String REDIS_MAGIC = "REDIS";
  static final String VALKEY_MAGIC = "VALKEY";
  static final int HEADER_BYTES = 9;

  // The versions that Redis 5, 7.0 and 7.4, and Valkey 9.0 write.
  static final int REDIS_5 = 9;
  static final int REDIS_7 = 10;
  static final int REDIS_7_4 = 12;
  static final int VALKEY_9 = 80;

  // The stored expiry time of a field without a TTL.
  static final long REDIS_NO_TTL = 0;
  static final long VALKEY_NO_TTL = -1;

  /** The latest expiry time that Redis accepts for a field. */
  static final long REDIS_MAX_FIELD_EXPIRY_MS = (1L << 46) - 1;

  // The first byte of a file's record, unless the record is a key.
  static final int REDIS_KEY_METADATA = 243;
  static final int VALKEY_SLOT_IMPORT = 243;
  static final int SLOT_SIZES = 244;
  static final int LIBRARY = 245;
  static final int MODULE_DATA = 247;
  static final int IDLE_TIME = 248;
  static final int FREQUENCY = 249;
  static final int PROPERTY = 250;

  /** The name of the property that marks an export which lacks data. Servers ignore unknown properties. */
  static final String INCOMPLETE = "miso-incomplete";

  static final int DATABASE_SIZES = 251;
  static final int EXPIRY_MS = 252;
  static final int EXPIRY_SECONDS = 253;
  static final int DATABASE = 254;
  static final int END = 255;

  // The first byte of a length or string. A byte below the first of these is the length itself.
  static final int LENGTH_14_BITS = 0x40;
  static final int LENGTH_32_BITS = 0x80;
  static final int LENGTH_64_BITS = 0x81;
  static final int INTEGER_8_BITS = 0xC0;
  static final int INTEGER_16_BITS = 0xC1;
  static final int INTEGER_32_BITS = 0xC2;
  static final int COMPRESSED = 0xC3;

  // The kinds of a quicklist's nodes.
  static final int PLAIN_NODE = 1;
  static final int PACKED_NODE = 2;

  // The flags of a stream's entry.
  static final int DELETED_ENTRY = 1;
  static final int SAME_FIELDS = 2;

  private Format() {}
}
