package io.miso.app.redisimport;

import io.miso.app.process.Stopwatch;
import io.miso.app.redisclient.Request;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.rdb.StreamValue;
import io.miso.redis.rdb.ValueVisitor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Converts one value of an RDB file to the pages of commands that write it. */
final class ValueCommands implements ValueVisitor {

  /** A page ends with the part that reaches this {@linkplain KeyBatch#weight weight}, so it has at most 2,048 arguments besides that part. */
  private static final int PAGE_WEIGHT = 64 << 10;

  private final SourceKey key;
  private final @Nullable RedisType type;
  private final KeyBatch batch;
  private final Consumer<String> deviations;
  private final List<Request> page = new ArrayList<>();
  private final HashWrites fields;
  private long weight;
  private boolean hasEntries;

  /**
   * @param type null if the value is unsupported
   * @param deviations receives the reason if the key lacks a detail
   */
  ValueCommands(
      SourceKey key, @Nullable RedisType type, KeyBatch batch, Consumer<String> deviations) {
    this.key = key;
    this.type = type;
    this.fields = new HashWrites(key.name);
    this.batch = batch;
    this.deviations = deviations;
  }

  @Override
  public void element(List<byte[]> strings) {
    if (page.isEmpty()) {
      page.add(Request.of(commandForElements(), key.name));
    }
    List<byte[]> words = type == RedisType.ZSET ? List.of(strings.get(1), strings.get(0)) : strings;
    page.get(0).add(words.toArray());
    count(words);
  }

  private String commandForElements() {
    return switch (Objects.requireNonNull(type)) {
      case STRING -> "SET";
      case LIST -> "RPUSH";
      case SET -> "SADD";
      case ZSET -> "ZADD";
      case HASH, STREAM ->
        throw new IllegalStateException("a " + type.label() + " has no elements");
    };
  }

  @Override
  public void field(byte[] name, byte[] value, long expiryMs) {
    if (expiryMs == PERMANENT || expiryMs > Stopwatch.now().toEpochMilli()) {
      fields.add(name, value, expiryMs);
      count(List.of(name, value));
    }
  }

  @Override
  public void memberExpiry(byte[] member, long expiryMs) {
    boolean hasExpired = expiryMs <= Stopwatch.now().toEpochMilli();
    if (type == RedisType.HASH) {
      page.addAll(fields.take());
      add(Request.of("HPEXPIREAT", key.name, expiryMs, "FIELDS", 1, member));
    } else if (hasExpired && (type == RedisType.SET || type == RedisType.ZSET)) {
      add(Request.of(type == RedisType.SET ? "SREM" : "ZREM", key.name, member));
    } else {
      key.loseMemberTtl(deviations);
    }
  }

  @Override
  public void entry(StreamValue.Entry entry) {
    hasEntries = true;
    add(Request.of("XADD", key.name, entry.id()).add(entry.fields().toArray()));
  }

  @Override
  public void counters(StreamValue.Counters counters) {
    if (!hasEntries) {
      StreamState.emptyStream(key).forEach(this::add);
    }
    add(Request.of("XSETID", key.name, counters.lastId())
        .add("ENTRIESADDED", counters.entriesAdded(), "MAXDELETEDID", counters.maxDeletedId()));
  }

  @Override
  public void group(StreamValue.Group group) {
    byte[] name = bytes(group.name());
    add(Request.of("XGROUP", "CREATE", key.name, name, group.lastRead())
        .add("ENTRIESREAD", group.entriesRead()));
    for (StreamValue.Consumer consumer : group.consumers()) {
      add(Request.of("XGROUP", "CREATECONSUMER", key.name, name, bytes(consumer.name())));
    }
    for (StreamValue.Pending pending : group.pending()) {
      add(Request.of("XCLAIM", key.name, name, bytes(pending.consumer()), 0, pending.id())
          .add("TIME", pending.deliveredMs(), "RETRYCOUNT", pending.deliveries())
          .add("FORCE", "JUSTID"));
    }
  }

  @Override
  public void unsupported(String reason) {
    batch.fail(key, reason);
  }

  @Override
  public void inexact(String reason) {
    deviations.accept(reason);
  }

  @Override
  public void end() {
    endPage();
    batch.end(key);
  }

  private void add(Request command) {
    page.add(command);
    count(command.words());
  }

  private void count(List<byte[]> words) {
    weight += KeyBatch.weight(words);
    if (weight >= PAGE_WEIGHT) {
      endPage();
    }
  }

  private void endPage() {
    page.addAll(fields.take());
    batch.write(key, List.copyOf(page));
    page.clear();
    weight = 0;
  }

  private static byte[] bytes(String name) {
    return name.getBytes(StandardCharsets.ISO_8859_1);
  }
}
