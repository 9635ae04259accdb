package io.miso.redis.merge;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A command on {@code $key}, and its meaning in the terms of the merge table.
 *
 * @param commands the command, between those that create and delete its source key
 * @param expiry the expiry time that the command sets in Unix seconds, {@link #NO_TTL} or {@link #KEEP_TTL}
 */
record Write(
    List<String> commands, Kind kind, Effect effect, String element, long number, long expiry) {
  static final long NO_TTL = Long.MAX_VALUE;
  static final long KEEP_TTL = 0;

  enum Effect {
    NONE,
    PUT,
    INCREMENT,
    REMOVE,
    DELETE,
    /** A deletion and then a put. */
    REPLACE
  }

  static long randomExpiry(Random random) {
    return random.nextBoolean() ? NO_TTL : 4_000_000_000L + random.nextInt(1000);
  }

  static String expire(long expiry) {
    return expiry == NO_TTL ? "PERSIST $key" : "EXPIREAT $key " + expiry;
  }

  static <T> T oneOf(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns a command that needs a key of the given kind, or else no key. The number must be unique among the writes to the key. */
  static Write change(Random random, Kind kind, boolean exists, long number) {
    String element = element(random, kind, number);
    List<Write> all = new ArrayList<>();
    all.add(
        new Write(List.of(kind.put(element, number)), kind, Effect.PUT, element, number, KEEP_TTL));
    if (kind.increment != null) {
      String command = kind.increment.replace("$number", Long.toString(number));
      all.add(new Write(List.of(command), kind, Effect.INCREMENT, Kind.FIRST, number, KEEP_TTL));
    }
    if (kind == Kind.STRING) {
      String command = (exists ? "GETSET $key " : "SETNX $key ") + number;
      all.add(new Write(List.of(command), kind, Effect.REPLACE, element, number, NO_TTL));
    }
    if (exists) {
      long expiry = randomExpiry(random);
      String getEx = "GETEX $key " + (expiry == NO_TTL ? "PERSIST" : "EXAT " + expiry);
      String command = kind == Kind.STRING && random.nextBoolean() ? getEx : expire(expiry);
      all.add(new Write(List.of(command), kind, Effect.NONE, "", 0, expiry));
      String delete = oneOf(random, List.of("DEL $key", "UNLINK $key", "EXPIRE $key 0"));
      all.add(new Write(List.of(delete), kind, Effect.DELETE, "", 0, KEEP_TTL));
    }
    if (exists && kind.remove != null) {
      all.add(new Write(List.of(kind.remove), kind, Effect.REMOVE, Kind.FIRST, 0, KEEP_TTL));
    }
    return oneOf(random, all);
  }

  /** Returns a command that replaces the value and the TTL of a key of any kind. */
  static Write replacement(Random random, Kind kind, long number) {
    String element = element(random, kind, number);
    long expiry = randomExpiry(random);
    List<String> all = new ArrayList<>(List.of("RENAME $source $key", "COPY $source $key REPLACE"));
    if (kind != Kind.STREAM && kind != Kind.SKETCH) {
      all.add(
          "EVAL \"return redis.call('RESTORE', KEYS[1], ARGV[1], redis.call('DUMP', KEYS[2]), 'REPLACE', 'ABSTTL')\" 2 $key $source "
              + (expiry == NO_TTL ? 0 : 1000 * expiry));
    }
    if (expiry == NO_TTL) {
      all.addAll(withoutTtl(kind, number));
    } else if (kind == Kind.STRING) {
      all.add("SET $key " + number + " EXAT " + expiry);
    }
    String source = "$key-" + number;
    List<String> commands = List.of(
        kind.put(element, number).replace("$key", source),
        expire(expiry).replace("$key", source),
        oneOf(random, all).replace("$source", source),
        "DEL " + source);
    return new Write(commands, kind, Effect.REPLACE, element, number, expiry);
  }

  private static List<String> withoutTtl(Kind kind, long number) {
    return switch (kind) {
      case STRING -> List.of("SET $key " + number, "MSET $key " + number, "BITOP OR $key $source");
      case SET -> List.of("SUNIONSTORE $key $source", "SDIFFSTORE $key $source");
      case ZSET -> List.of("ZINTERSTORE $key 1 $source", "ZRANGESTORE $key $source 0 -1");
      case LIST -> List.of("SORT $source ALPHA STORE $key");
      case HASH, STREAM, SKETCH -> List.of();
    };
  }

  private static String element(Random random, Kind kind, long number) {
    return kind == Kind.STRING || (kind.overwrites() && random.nextBoolean())
        ? Kind.FIRST
        : "e" + number;
  }
}
