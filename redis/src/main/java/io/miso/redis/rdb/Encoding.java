package io.miso.redis.rdb;

import io.miso.redis.keyspace.RedisType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The encodings of values that Redis 6 to 8 and Valkey 7 to 9 write. Above code 21, the two projects differ. */
enum Encoding {
  STRING(0, RedisType.STRING),
  LIST(1, RedisType.LIST),
  SET(2, RedisType.SET),
  HASH(4, RedisType.HASH),
  SORTED_SET(5, RedisType.ZSET),
  MODULE(7, null),
  INTEGER_SET(11, RedisType.SET),
  SORTED_SET_ZIPLIST(12, RedisType.ZSET),
  HASH_ZIPLIST(13, RedisType.HASH),
  LIST_ZIPLISTS(14, RedisType.LIST),
  STREAM(15, RedisType.STREAM),
  HASH_LISTPACK(16, RedisType.HASH),
  SORTED_SET_LISTPACK(17, RedisType.ZSET),
  LIST_LISTPACKS(18, RedisType.LIST),
  STREAM_WITH_COUNTERS(19, RedisType.STREAM),
  SET_LISTPACK(20, RedisType.SET),
  STREAM_WITH_ACTIVE_TIMES(21, RedisType.STREAM),
  VALKEY_HASH_WITH_TTLS(22, RedisType.HASH),
  HASH_WITH_TTLS(24, RedisType.HASH),
  HASH_LISTPACK_WITH_TTLS(25, RedisType.HASH),
  STREAM_WITH_PRODUCERS(26, RedisType.STREAM),
  STREAM_WITH_RELEASED_ENTRIES(27, RedisType.STREAM),
  ARRAY(28, null);

  private static final List<Encoding> ALL = List.of(values());

  final int code;

  /** Null if MISO has no such type. */
  final @Nullable RedisType type;

  Encoding(int code, @Nullable RedisType type) {
    this.code = code;
    this.type = type;
  }

  /** Looks up a code. A code keeps its meaning in later versions, so the version only selects the project. */
  static Encoding of(int code, int version) {
    for (Encoding each : ALL) {
      if (each.code == code && each.existsIn(version)) {
        return each;
      }
    }
    throw new RdbException("it is damaged, or from an unsupported release: it has the unknown type "
        + code + " in RDB version " + version);
  }

  private boolean existsIn(int version) {
    return code < VALKEY_HASH_WITH_TTLS.code
        || (this == VALKEY_HASH_WITH_TTLS) == (version >= Format.VALKEY_9);
  }

  /** Compares two encodings of streams. Each has the parts of the earlier ones. */
  boolean includes(Encoding earlier) {
    return code >= earlier.code;
  }
}
