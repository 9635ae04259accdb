package io.miso.redis.hashes;

import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingMap.Entry;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.ScanPage;
import io.miso.crdt.Value;
import io.miso.node.engine.types.ComputedList;
import io.miso.redis.command.ScanOptions;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Increments;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A hash that Redis clients have created. */
final class RedisHash implements HashValue {

  private final Database db;
  private final Key key;
  private CountingMap map;

  RedisHash(Database db, Key key, CountingMap map) {
    this.db = db;
    this.key = key;
    this.map = map;
  }

  @Override
  public int size() {
    return map.size();
  }

  @Override
  public @Nullable Value get(byte[] field) {
    return map.get(Values.of(field));
  }

  @Override
  public List<Entry> entries() {
    return DecodedSize.fits(map) ? map.entries() : new ComputedList<>(size(), map::entryAt);
  }

  @Override
  public IntFunction<Entry> positions() {
    DecodedSize held = new DecodedSize();
    return index -> {
      Entry entry = map.entryAt(index);
      held.reserve(entry.key().weight() + entry.value().weight());
      return entry;
    };
  }

  @Override
  public ScanPage<Entry> scan(ScanOptions options) {
    return ScanOptions.isOnePage(map, size())
        ? new ScanPage<>(entries(), 0)
        : options.limitedFor(map).page(map::scan);
  }

  @Override
  public int hiddenSize() {
    return 0;
  }

  @Override
  public long expiryMs(byte[] field) {
    return map.expiryMs(Values.of(field));
  }

  @Override
  public void expireAt(byte[] field, long timeMs) {
    Value name = Values.of(field);
    map =
        db.editCurrent(key, map, (state, writer) -> state.expire(writer, db.nowMs(), name, timeMs));
  }

  @Override
  public boolean put(byte[] field, Value value) {
    int before = size();
    Value name = Values.of(field);
    map = db.editCurrent(key, map, (state, writer) -> state.put(writer, db.stamp(), name, value));
    return size() > before;
  }

  @Override
  public boolean remove(byte[] field) {
    Value name = Values.of(field);
    if (map.get(name) == null) {
      return false;
    }
    map = db.editCurrent(key, map, (state, writer) -> state.remove(writer, name));
    return true;
  }

  @Override
  public void add(byte[] field, long amount) {
    increment(Values.of(field), Value.of(amount));
  }

  @Override
  public void add(byte[] field, Increments.FloatSum sum) {
    if (sum.amount() == null) {
      put(field, sum.result(), expiryMs(field), db.nowMs());
    } else {
      increment(Values.of(field), sum.amount());
    }
  }

  private void increment(Value name, Value amount) {
    map = db.editCurrent(
        key, map, (state, writer) -> state.increment(writer, db.nowMs(), name, amount));
  }
}
