package io.miso.redis.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miso.redis.keyspace.RedisType;
import io.miso.redis.resp.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Generates values of all types. Some strings have the lengths at which their encoding changes. */
final class RandomValues {

  private static final List<RedisType> TYPES = List.of(RedisType.values());
  private static final List<Integer> LENGTHS = List.of(63, 64, 122, 123, 16_378, 16_384, 70_000);

  private RandomValues() {}

  static byte[] string(Random random) {
    boolean isLong = random.nextInt(100) == 0;
    byte[] string =
        new byte[isLong ? LENGTHS.get(random.nextInt(LENGTHS.size())) : random.nextInt(4)];
    random.nextBytes(string);
    return string;
  }

  static RdbValue value(Random random) {
    RedisType type = TYPES.get(random.nextInt(TYPES.size()));
    int size = 1 + random.nextInt(4);
    return switch (type) {
      case STRING -> new RdbValue(type, strings(random, 1));
      case LIST, SET -> new RdbValue(type, strings(random, size));
      case HASH ->
        new RdbValue(type, strings(random, 2 * size))
            .withFieldExpiries(random
                .longs(size, 1, 1L << 45)
                .mapToObj(timeMs -> timeMs % 3 == 0 ? timeMs : ValueVisitor.PERMANENT)
                .toList());
      case ZSET ->
        new RdbValue(
            type,
            List.of(string(random), Numbers.format(random.nextGaussian()).getBytes(ISO_8859_1)));
      case STREAM -> new RdbValue(stream(random));
    };
  }

  private static List<byte[]> strings(Random random, int count) {
    return Stream.generate(() -> string(random)).limit(count).toList();
  }

  private static StreamValue stream(Random random) {
    List<EntryId> ids = Stream.generate(() -> new EntryId(number(random) | 1, number(random)))
        .limit(random.nextInt(random.nextInt(10) == 0 ? 150 : 5))
        .distinct()
        .sorted()
        .toList();
    List<StreamValue.Entry> entries = new ArrayList<>();
    List<StreamValue.Pending> pending = new ArrayList<>();
    for (EntryId id : ids) {
      entries.add(new StreamValue.Entry(id, strings(random, 2 + 2 * random.nextInt(2))));
      if (random.nextBoolean()) {
        String owner = random.nextBoolean() ? "a" : "b";
        pending.add(new StreamValue.Pending(id, owner, random.nextInt(1000), random.nextInt(1000)));
      }
    }
    List<StreamValue.Consumer> consumers =
        List.of(new StreamValue.Consumer("a", 5, 5), new StreamValue.Consumer("b", 7, 7));
    StreamValue.Group group =
        new StreamValue.Group("g", new EntryId(-1, -1), random.nextInt(3) - 1L, consumers, pending);
    return new StreamValue(
        entries,
        new StreamValue.Counters(new EntryId(-1, -1), ids.size(), new EntryId(number(random), 0)),
        random.nextBoolean() ? List.of(group) : List.of());
  }

  /** Returns an unsigned number of any width. */
  private static long number(Random random) {
    return random.nextLong() >>> random.nextInt(Long.SIZE);
  }
}
