package io.miso.bench.memory;

import java.util.Map;
import java.util.function.ObjIntConsumer;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.SetParams;

/** The kinds of data whose memory is compared. */
enum KeyShape {
  STRING("string", 2.5, (pipeline, i) -> pipeline.set(name("str", i), value(i))),
  STRING_WITH_TTL(
      "string with a TTL",
      2.5,
      (pipeline, i) ->
          pipeline.set(name("ttl", i), value(i), SetParams.setParams().ex(3_600))),
  HASH(
      "hash of five fields",
      2.5,
      (pipeline, i) ->
          pipeline.hset(name("hsh", i), Map.of("a", "1", "b", "2", "c", "3", "d", "4", "e", "5"))),
  SET_MEMBER("member of a large set", 2.5, (pipeline, i) -> pipeline.sadd("set", name("mem", i))),
  SORTED_SET_MEMBER(
      "member of a large sorted set",
      2.5,
      (pipeline, i) -> pipeline.zadd("sorted", i, name("mem", i)));

  private static final int PIPELINE = 1_000;

  final String label;
  final double target;

  @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
  private final ObjIntConsumer<Pipeline> write;

  KeyShape(String label, double target, ObjIntConsumer<Pipeline> write) {
    this.label = label;
    this.target = target;
    this.write = write;
  }

  /** Writes the keys or members with the numbers in a range. Throws the first error reply. */
  void write(Jedis server, int from, int to) {
    for (int first = from; first < to; first += PIPELINE) {
      Pipeline pipeline = server.pipelined();
      for (int i = first; i < Math.min(to, first + PIPELINE); i++) {
        write.accept(pipeline, i);
      }
      for (Object reply : pipeline.syncAndReturnAll()) {
        if (reply instanceof JedisDataException error) {
          throw error;
        }
      }
    }
  }

  private static String name(String prefix, int number) {
    return "%s:%07d".formatted(prefix, number);
  }

  private static String value(int number) {
    return "value-%010d".formatted(number);
  }
}
