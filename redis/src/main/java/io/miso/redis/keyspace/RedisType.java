package io.miso.redis.keyspace;

import io.miso.crdt.CrdtType;
import java.util.Locale;

/** The types that Redis clients see. */
public enum RedisType {
  STRING,
  LIST,
  SET,
  ZSET,
  HASH,
  STREAM;

  public static RedisType of(CrdtType type) {
    return switch (type) {
      case COUNTING_REGISTER,
          HYPER_LOG_LOG,
          GCOUNTER,
          PNCOUNTER,
          BOUNDED_COUNTER,
          LWW_REGISTER,
          MV_REGISTER,
          MAX_REGISTER,
          MIN_REGISTER,
          EW_FLAG,
          DW_FLAG,
          DOCUMENT -> STRING;
      case LIST -> LIST;
      case OR_SET, GSET, RW_SET -> SET;
      case SORTED_SET -> ZSET;
      case COUNTING_MAP, OR_MAP -> HASH;
      case LOG -> STREAM;
    };
  }

  /** Returns the name that {@code TYPE} reports. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
