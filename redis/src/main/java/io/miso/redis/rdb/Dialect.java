package io.miso.redis.rdb;

import java.util.Locale;

/** The servers for which a file is written. Redis and Valkey encode the TTLs of hash fields differently, and each refuses the other's files. */
public enum Dialect {
  /** Redis 7.0 and newer, and all releases of Valkey. It has no TTLs for hash fields. */
  PORTABLE(Format.REDIS_MAGIC, Format.REDIS_7),
  /** Redis 7.4 and newer. */
  REDIS(Format.REDIS_MAGIC, Format.REDIS_7_4),
  /** Valkey 9 and newer. */
  VALKEY(Format.VALKEY_MAGIC, Format.VALKEY_9);

  private final String magic;
  private final int version;

  Dialect(String magic, int version) {
    this.magic = magic;
    this.version = version;
  }

  /** Returns the first bytes of a file. */
  String header() {
    String digits = "%0" + (Format.HEADER_BYTES - magic.length()) + "d";
    return magic + String.format(Locale.ROOT, digits, version);
  }
}
