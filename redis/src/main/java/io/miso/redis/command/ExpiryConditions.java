package io.miso.redis.command;

import io.miso.redis.keyspace.Database;
import io.miso.redis.resp.RedisException;
import java.util.HashSet;
import java.util.Set;

/** The options {@code NX}, {@code XX}, {@code GT} and {@code LT} of the commands that set a TTL. */
public record ExpiryConditions(Set<String> options) {

  private static final ExpiryConditions NONE = new ExpiryConditions(Set.of());
  private static final Set<String> ALL = Set.of("nx", "xx", "gt", "lt");

  /** Parses the arguments from one position up to, but not including, another. */
  public static ExpiryConditions of(Call call, int from, int until) {
    if (from == until) {
      return NONE;
    }
    Set<String> options = new HashSet<>();
    for (int i = from; i < until; i++) {
      if (!ALL.contains(call.option(i))) {
        throw new RedisException("ERR Unsupported option " + call.text(i));
      }
      options.add(call.option(i));
    }
    if (options.contains("nx") && options.size() > 1) {
      throw new RedisException(
          "ERR NX and XX, GT or LT options at the same time are not compatible");
    }
    if (options.contains("gt") && options.contains("lt")) {
      throw new RedisException("ERR GT and LT options at the same time are not compatible");
    }
    return new ExpiryConditions(options);
  }

  public boolean isEmpty() {
    return options.isEmpty();
  }

  /** Returns true if one expiry time may replace another. */
  public boolean allow(long currentMs, long nextMs) {
    return !options.contains(currentMs == Database.NEVER ? "xx" : "nx")
        && (!options.contains("gt") || nextMs > currentMs)
        && (!options.contains("lt") || nextMs < currentMs);
  }
}
