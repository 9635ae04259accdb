package io.miso.redis.hashes;

import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingMap.Entry;
import io.miso.crdt.Crdt;
import io.miso.crdt.ORMap;
import io.miso.crdt.ScanPage;
import io.miso.crdt.Value;
import io.miso.redis.command.ScanOptions;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Increments;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A key that clients see as a hash, whatever its CRDT. An instance shows its own writes. A key that does not exist is an empty hash. */
public sealed interface HashValue permits RedisHash, MapHash {

  /** Looks up a key. Throws if it has another type. */
  static HashValue of(Database db, Key key) {
    Crdt<?> state = db.find(key);
    if (state == null || state instanceof CountingMap) {
      return new RedisHash(db, key, state == null ? CountingMap.empty() : (CountingMap) state);
    }
    if (state instanceof ORMap map) {
      return new MapHash(db, key, map);
    }
    throw RedisException.wrongType();
  }

  int size();

  @Nullable
  Value get(byte[] field);

  List<Entry> entries();

  /** Returns the entries by position, in any order. */
  IntFunction<Entry> positions();

  ScanPage<Entry> scan(ScanOptions options);

  /** Returns the number of keys that an SDK's map has in addition to the fields. */
  int hiddenSize();

  /** Returns the expiry time of a field, or {@link Database#NEVER} if it has no TTL or does not exist. */
  long expiryMs(byte[] field);

  /** Sets the expiry time of a field that exists. The time must not have passed; {@link Database#NEVER} removes the TTL. */
  void expireAt(byte[] field, long timeMs);

  /** Assigns a field, and removes its TTL. Returns true if the field is new. */
  boolean put(byte[] field, Value value);

  /** Assigns a field, and sets its expiry time. A time that has passed removes the field. */
  default void put(byte[] field, Value value, long expiryMs, long nowMs) {
    if (expiryMs <= nowMs) {
      remove(field);
      return;
    }
    put(field, value);
    if (expiryMs != Database.NEVER) {
      expireAt(field, expiryMs);
    }
  }

  /** Removes a field. Returns true if it existed. */
  boolean remove(byte[] field);

  /** Adds to a field that is absent or an integer. The field keeps its TTL. */
  void add(byte[] field, long amount);

  /** Makes a field that is absent or a number show the result of a sum. The field keeps its TTL. */
  void add(byte[] field, Increments.FloatSum sum);
}
