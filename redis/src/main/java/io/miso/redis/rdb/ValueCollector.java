package io.miso.redis.rdb;

import io.miso.redis.resp.RedisException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Builds an {@link RdbValue} from its parts. Throws a {@link RedisException} if the value exceeds a limit, or would lose data. */
final class ValueCollector implements ValueVisitor {

  private final ValueLimits limits = new ValueLimits();
  private final List<byte[]> items = new ArrayList<>();
  private final List<Long> fieldExpiriesMs = new ArrayList<>();
  private final List<StreamValue.Entry> entries = new ArrayList<>();
  private final List<StreamValue.Group> groups = new ArrayList<>();
  private final Set<String> groupNames = new HashSet<>();
  private final LongConsumer reserve;
  private StreamValue.@Nullable Counters counters;
  private long decodedBytes;

  ValueCollector(LongConsumer reserve) {
    this.reserve = reserve;
  }

  /** Counts a string before it is decoded, so that a short payload cannot expand without a limit. The limit leaves as much again for encodings. */
  boolean admitsString(long length) {
    if (length > RdbValue.MAX_BYTES || decodedBytes + length > 2L * RdbValue.MAX_BYTES) {
      throw ValueLimits.exceeded();
    }
    decodedBytes += length;
    reserve.accept(length);
    return true;
  }

  @Override
  public void element(List<byte[]> strings) {
    limits.element(strings);
    items.addAll(strings);
  }

  @Override
  public void field(byte[] name, byte[] value, long expiryMs) {
    element(List.of(name, value));
    fieldExpiriesMs.add(expiryMs);
  }

  @Override
  public void entry(StreamValue.Entry entry) {
    limits.entry(entry);
    entries.add(entry);
  }

  @Override
  public void counters(StreamValue.Counters given) {
    counters = given;
  }

  @Override
  public void group(StreamValue.Group group) {
    limits.group(group);
    if (!groupNames.add(group.name())) {
      throw RdbException.damaged("a stream has two groups of one name");
    }
    groups.add(group);
  }

  @Override
  public void unsupported(String reason) {
    throw new RedisException("ERR the value cannot be restored: " + reason);
  }

  @Override
  public void inexact(String reason) {
    unsupported(reason);
  }

  RdbValue value(Encoding encoding) {
    if (counters != null) {
      return new RdbValue(new StreamValue(entries, counters, groups));
    }
    if (items.isEmpty()) {
      throw RdbException.damaged("a collection is empty");
    }
    return new RdbValue(Objects.requireNonNull(encoding.type), items, null, fieldExpiriesMs);
  }
}
