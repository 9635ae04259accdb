package io.miso.redis.strings;

import io.miso.redis.command.Call;
import io.miso.redis.command.ExpiryTimes;
import io.miso.redis.keyspace.Database;
import io.miso.redis.resp.RedisException;

/** The options of {@code SET} and {@code GETEX}. */
final class SetOptions {

  /** {@code nx}, {@code xx} or empty. */
  private String condition = "";

  /** The option that concerns the TTL, or empty. */
  private String ttlOption = "";

  private int timeIndex;
  private boolean returnsOld;

  private SetOptions() {}

  static SetOptions ofSet(Call call) {
    return parse(call, 3, true);
  }

  static SetOptions ofGetEx(Call call) {
    return parse(call, 2, false);
  }

  private static SetOptions parse(Call call, int first, boolean isSet) {
    SetOptions options = new SetOptions();
    for (int i = first; i < call.size(); i++) {
      String option = call.option(i);
      boolean isValid;
      switch (option) {
        case "nx", "xx" -> {
          isValid = isSet;
          options.condition = exclusive(options.condition, option);
        }
        case "get" -> {
          isValid = isSet;
          options.returnsOld = true;
        }
        case "keepttl", "persist" -> {
          isValid = isSet == option.equals("keepttl");
          options.ttlOption = exclusive(options.ttlOption, option);
        }
        case "ex", "px", "exat", "pxat" -> {
          options.timeIndex = ++i;
          isValid = i < call.size();
          options.ttlOption = exclusive(options.ttlOption, option);
        }
        default -> isValid = false;
      }
      if (!isValid) {
        throw RedisException.syntax();
      }
    }
    return options;
  }

  /** An option may repeat, but excludes the others of its group. */
  private static String exclusive(String earlier, String option) {
    if (!earlier.isEmpty() && !earlier.equals(option)) {
      throw RedisException.syntax();
    }
    return option;
  }

  boolean returnsOld() {
    return returnsOld;
  }

  boolean keepsTtl() {
    return ttlOption.equals("keepttl");
  }

  /** Returns true if the expiry time is absolute, and so may have passed. */
  boolean mayDelete() {
    return ttlOption.endsWith("at");
  }

  boolean persists() {
    return ttlOption.equals("persist");
  }

  /** Returns true if the write or its reply depends on the earlier state. */
  boolean readsFirst() {
    return returnsOld || keepsTtl() || !condition.isEmpty();
  }

  boolean allows(boolean exists) {
    return !condition.equals(exists ? "nx" : "xx");
  }

  /** Returns the requested expiry time, or {@link Database#NEVER} if there is none. */
  long expiryMs(Call call) {
    return timeIndex == 0 ? Database.NEVER : expiryMs(call, timeIndex, ttlOption);
  }

  /**
   * Parses a positive time.
   *
   * @param unit {@code ex}, {@code px}, {@code exat} or {@code pxat}
   */
  static long expiryMs(Call call, int index, String unit) {
    long time = call.integer(index);
    if (time <= 0) {
      throw ExpiryTimes.invalid(call);
    }
    return ExpiryTimes.of(call, time, unit.startsWith("p"), unit.endsWith("at"));
  }
}
