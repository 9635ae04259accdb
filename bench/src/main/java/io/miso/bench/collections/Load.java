package io.miso.bench.collections;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.RedisClients;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Table;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.XAddParams;

/** Fills and uses one collection through a Redis port, with one pipeline at a time. */
final class Load {
  private static final int PIPELINE = 100;
  private static final int TIMEOUT_MS = 120_000;
  private static final int ENTRIES_PER_KEPT_ID = 10;
  private static final byte[] LOG_FIELD = bytes("value");

  /** Sends one command, and returns the check of its reply. */
  private interface Request {
    BooleanSupplier send(Pipeline pipeline, int number);
  }

  private final CollectionType type;
  private final byte[] key;
  private final int port;
  private final Progress progress;
  private final List<byte[]> logIds = new ArrayList<>();
  private final Random random = new Random(1);
  private int size;

  Load(CollectionType type, int port, Progress progress) {
    this.type = type;
    this.key = bytes(type.toString());
    this.port = port;
    this.progress = progress;
  }

  int size() {
    return size;
  }

  /** Adds entries up to a size, and returns the rate per second. */
  double fillTo(int target) {
    int[] numbers = IntStream.range(size, target).toArray();
    size = target;
    return run("of " + Table.text(numbers.length) + " further entries added", numbers, this::add);
  }

  /** Reads and checks random entries, and returns the rate per second. */
  double readRandomly(int count) {
    return run("random reads", random.ints(count, 0, size).toArray(), this::read);
  }

  /** Changes random entries, and returns the rate per second. Then undoes the changes. A log grows instead. */
  double writeRandomly(int count) {
    if (type == CollectionType.LOG) {
      return fillTo(size + count);
    }
    int[] numbers = random.ints(0, size).distinct().limit(count).toArray();
    double rate =
        run("random writes", numbers, (pipeline, number) -> overwrite(pipeline, number, ~number));
    run("writes undone", numbers, (pipeline, number) -> overwrite(pipeline, number, number));
    return rate;
  }

  private double run(String what, int[] numbers, Request request) {
    try (Jedis redis = RedisClients.connect(Daemon.LOOPBACK, port, TIMEOUT_MS);
        Pipeline pipeline = redis.pipelined()) {
      long began = System.nanoTime();
      for (int done = 0; done < numbers.length; ) {
        List<BooleanSupplier> checks = Arrays.stream(
                numbers, done, Math.min(numbers.length, done + PIPELINE))
            .mapToObj(number -> request.send(pipeline, number))
            .toList();
        pipeline.sync();
        for (BooleanSupplier check : checks) {
          if (!check.getAsBoolean()) {
            throw new IllegalStateException(
                "wrong reply for entry " + numbers[done] + " after " + done + " " + what);
          }
          done++;
        }
        progress.count(what, done);
      }
      return numbers.length * 1000.0 / Wait.millisSince(began);
    }
  }

  private BooleanSupplier add(Pipeline pipeline, int number) {
    byte[] entry = Entries.entry(number);
    return switch (type) {
      case LOG -> {
        Response<byte[]> id = pipeline.xadd(key, XAddParams.xAddParams(), Map.of(LOG_FIELD, entry));
        yield () -> keepId(number, id.get());
      }
      case LIST -> expect(pipeline.rpush(key, entry), number + 1L);
      case HASH ->
        expect(pipeline.hset(key, bytes(Entries.field(number)), Entries.fieldValue(number)), 1L);
      case SET -> expect(pipeline.sadd(key, entry), 1L);
      case SORTED_SET -> expect(pipeline.zadd(key, Entries.score(number), entry), 1L);
    };
  }

  private boolean keepId(int number, byte[] id) {
    if (number % ENTRIES_PER_KEPT_ID == 0) {
      logIds.add(id);
    }
    return id.length > 0;
  }

  private BooleanSupplier read(Pipeline pipeline, int number) {
    return switch (type) {
      case LOG -> readLog(pipeline, number / ENTRIES_PER_KEPT_ID);
      case LIST -> expect(pipeline.lindex(key, number), Entries.entry(number));
      case HASH ->
        expect(pipeline.hget(key, bytes(Entries.field(number))), Entries.fieldValue(number));
      case SET -> expect(pipeline.sismember(key, Entries.entry(number)), true);
      case SORTED_SET -> expect(pipeline.zscore(key, Entries.entry(number)), Entries.score(number));
    };
  }

  private BooleanSupplier readLog(Pipeline pipeline, int index) {
    Response<List<Object>> range = pipeline.xrange(key, logIds.get(index), logIds.get(index));
    return () -> range.get().size() == 1
        && range.get().get(0) instanceof List<?> entry
        && entry.get(1) instanceof List<?> fields
        && Objects.deepEquals(fields.get(1), Entries.entry(index * ENTRIES_PER_KEPT_ID));
  }

  /** Gives an entry the value or score of {@code source}. A set's member has neither, and is removed or put back. */
  private BooleanSupplier overwrite(Pipeline pipeline, int number, int source) {
    return switch (type) {
      case LOG -> throw new IllegalStateException("the entries of a log cannot change");
      case LIST -> expect(pipeline.lset(key, number, Entries.entry(source)), "OK");
      case HASH ->
        expect(pipeline.hset(key, bytes(Entries.field(number)), Entries.fieldValue(source)), 0L);
      case SET ->
        source == number
            ? add(pipeline, number)
            : expect(pipeline.srem(key, Entries.entry(number)), 1L);
      case SORTED_SET ->
        expect(pipeline.zadd(key, Entries.score(source), Entries.entry(number)), 0L);
    };
  }

  private static <T> BooleanSupplier expect(Response<T> response, T expected) {
    return () -> Objects.deepEquals(response.get(), expected);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
