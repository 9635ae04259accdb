package io.miso.redis.rdb;

import io.miso.redis.resp.RedisException;
import java.util.List;

/** Counts the parts of a value that is held whole, and throws a {@link RedisException} once they exceed the limits of an {@link RdbValue}. */
final class ValueLimits implements ValueVisitor {

  private long items;
  private long bytes;

  static RedisException exceeded() {
    return new RedisException("ERR a serialized value can have at most " + RdbValue.MAX_ITEMS
        + " strings and " + RdbValue.MAX_BYTES + " bytes");
  }

  @Override
  public void element(List<byte[]> strings) {
    strings.forEach(string -> add(1, string.length));
  }

  @Override
  public void field(byte[] name, byte[] value, long expiryMs) {
    element(List.of(name, value));
  }

  @Override
  public void entry(StreamValue.Entry entry) {
    element(entry.fields());
  }

  @Override
  public void group(StreamValue.Group group) {
    add(1 + group.pending().size(), group.name().length());
    group.consumers().forEach(consumer -> add(1, consumer.name().length()));
  }

  private void add(int moreItems, int moreBytes) {
    items += moreItems;
    bytes += moreBytes;
    if (items > RdbValue.MAX_ITEMS || bytes > RdbValue.MAX_BYTES) {
      throw exceeded();
    }
  }
}
