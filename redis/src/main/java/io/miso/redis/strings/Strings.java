package io.miso.redis.strings;

import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.HyperLogLog;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Value;
import io.miso.node.operation.Update;
import io.miso.redis.hll.SketchFormat;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Scalars;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.RedisException;
import org.jspecify.annotations.Nullable;

/** Reads and writes the keys that clients see as strings, whatever their CRDT. */
public final class Strings {

  private static final byte[] EMPTY = {};

  private Strings() {}

  /** Returns the string of a state, or null if the state is null or not a string. */
  public static @Nullable Value valueOrNull(@Nullable Crdt<?> state) {
    if (state instanceof CountingRegister register) {
      return register.value();
    }
    if (state instanceof HyperLogLog sketch) {
      return Value.of(SketchFormat.render(sketch));
    }
    return state == null ? null : Scalars.valueOf(state);
  }

  /** Returns the string of a state, or null if the state is null. Throws for another type. */
  static @Nullable Value valueOf(@Nullable Crdt<?> state) {
    Value value = valueOrNull(state);
    if (value == null && state != null) {
      throw RedisException.wrongType();
    }
    return value;
  }

  /** Returns the bytes of a state, which are empty if the state is null. The caller may modify them. Throws for another type. */
  static byte[] bytesOf(@Nullable Crdt<?> state) {
    Value value = valueOf(state);
    return value == null ? EMPTY : Values.bytes(value);
  }

  /** Like {@link #bytesOf}, for a command that goes on to {@link #modify} the string. */
  static byte[] bytesToModify(@Nullable Crdt<?> state) {
    if (state != null
        && !(state instanceof CountingRegister
            || state instanceof LWWRegister
            || state instanceof HyperLogLog)) {
      throw RedisException.wrongType();
    }
    return bytesOf(state);
  }

  /** Returns a length, or throws if a string cannot be that long. */
  static int checkedLength(Database db, long offset, int added) {
    if (offset > (long) db.maxValueBytes() - added) {
      throw new RedisException("ERR string exceeds maximum allowed size (miso.limits.value-bytes)");
    }
    return (int) offset + added;
  }

  /** Replaces a key's value, whatever its type, by a string without a TTL. */
  public static void set(Database db, Key key, Value value) {
    set(db, key, db.find(key), value, Database.NEVER);
  }

  /** Creates a string under a key that does not exist, and leaves its TTL to the caller. */
  public static void create(Database db, Key key, Value value) {
    assign(db, key, CountingRegister.empty(), value);
  }

  /** Replaces the current value of a key by a string, and keeps the TTL. */
  static void modify(Database db, Key key, @Nullable Crdt<?> current, byte[] bytes) {
    replace(db, key, current, Values.of(bytes));
    db.keepExpiry(key, current == null ? Database.NEVER : current.endMs());
  }

  /** Replaces the current value of a key by a string with an expiry time. */
  static void set(Database db, Key key, @Nullable Crdt<?> current, Value value, long expiryMs) {
    replace(db, key, current, value);
    db.expireAt(key, expiryMs);
  }

  /** An LWWRegister keeps its type. */
  private static void replace(Database db, Key key, @Nullable Crdt<?> current, Value value) {
    if (current instanceof CountingRegister register) {
      assign(db, key, register, value);
    } else if (current instanceof LWWRegister) {
      db.update(key, CrdtType.LWW_REGISTER, new Update.RegisterAssign(value));
    } else {
      if (current != null) {
        db.delete(key);
      }
      create(db, key, value);
    }
  }

  private static void assign(Database db, Key key, CountingRegister current, Value value) {
    db.editCurrent(key, current, (state, writer) -> state.assign(writer, db.stamp(), value));
  }
}
