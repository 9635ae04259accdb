package io.miso.redis.keys;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.ElementList;
import io.miso.crdt.HyperLogLog;
import io.miso.crdt.PagedState;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.redis.hashes.HashValue;
import io.miso.redis.hll.HyperLogLogCommands;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import io.miso.redis.sets.SetValue;
import io.miso.redis.stream.StreamCommands;
import io.miso.redis.strings.Strings;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A key's value and expiry time, to be written under another key. The copy consists of assignments and additions, never of increments, so concurrent
 * copies of a counter do not add up. It has the CRDT that Redis clients create for its type.
 *
 * @param size the number of writes that a copy takes
 * @param content creates the value under a key that does not exist
 */
record Snapshot(int size, long expiryMs, BiConsumer<Database, Key> content) {

  /** Reads a key. Returns null if it does not exist, and throws if a copy would lose data. */
  static @Nullable Snapshot of(Database db, Key key) {
    Crdt<?> state = db.find(key);
    if (state == null) {
      return null;
    }
    // The delta of a copy has all elements.
    PagedState.requireDecodable(state);
    long expiryMs = state.endMs();
    return switch (RedisType.of(state.type())) {
      case STRING -> new Snapshot(1, expiryMs, string(state));
      case HASH -> {
        HashValue hash = completeHash(db, key);
        yield new Snapshot(hash.size(), expiryMs, (to, at) -> copyHash(to, at, hash));
      }
      case SET -> {
        SetValue set = SetValue.of(db, key);
        yield new Snapshot(
            set.size(), expiryMs, (to, at) -> SetValue.create(to, at, set.members()));
      }
      case LIST -> {
        List<Value> elements = ((ElementList) state).elements();
        yield new Snapshot(elements.size(), expiryMs, (to, at) -> writeList(to, at, elements));
      }
      case ZSET -> {
        List<ScoredSet.Scored> members = ((ScoredSet) state).members();
        yield new Snapshot(members.size(), expiryMs, (to, at) -> writeSortedSet(to, at, members));
      }
      case STREAM -> {
        AppendLog log = (AppendLog) state;
        yield new Snapshot(log.size(), expiryMs, (to, at) -> StreamCommands.copy(to, at, log));
      }
    };
  }

  /** Returns the hash under a key, or throws if it is an SDK's map with more content. */
  static HashValue completeHash(Database db, Key key) {
    HashValue hash = HashValue.of(db, key);
    if (hash.hiddenSize() > 0) {
      throw new RedisException("ERR cannot copy a map with fields that a hash does not show");
    }
    return hash;
  }

  /** Replaces the value and the TTL of a key. */
  void writeTo(Database db, Key key) {
    db.requireValid(key);
    db.delete(key);
    content.accept(db, key);
    db.expireAt(key, expiryMs);
  }

  private static BiConsumer<Database, Key> string(Crdt<?> state) {
    if (state instanceof HyperLogLog sketch) {
      return (to, at) -> HyperLogLogCommands.copy(to, at, sketch);
    }
    Value value = Objects.requireNonNull(Strings.valueOrNull(state));
    return (to, at) -> Strings.create(to, at, Values.normalized(value));
  }

  private static void copyHash(Database db, Key key, HashValue source) {
    HashValue hash = HashValue.of(db, key);
    for (CountingMap.Entry entry : source.entries()) {
      byte[] field = Values.bytes(entry.key());
      hash.put(field, Values.normalized(entry.value()), source.expiryMs(field), db.nowMs());
    }
  }

  static void writeList(Database db, Key key, List<Value> elements) {
    for (Value element : elements) {
      db.edit(
          key, ElementList.empty(), (list, writer) -> list.pushLast(writer, db.stamp(), element));
    }
  }

  static void writeSortedSet(Database db, Key key, List<ScoredSet.Scored> members) {
    for (ScoredSet.Scored each : members) {
      db.edit(
          key,
          ScoredSet.empty(),
          (set, writer) -> set.put(writer, db.stamp(), each.member(), each.score()));
    }
  }
}
