package io.miso.redis.keys;

import io.miso.crdt.Crdt;
import io.miso.crdt.Value;
import io.miso.redis.hashes.HashValue;
import io.miso.redis.keyspace.Database;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.RedisType;
import io.miso.redis.keyspace.Values;
import io.miso.redis.keyspace.WorkingMemory;
import io.miso.redis.strings.Strings;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@code BY} or {@code GET} pattern of {@code SORT}. Its first star stands for an element, and {@code ->field} after that selects a hash field. */
final class SortPattern {

  private final String text;
  private final WorkingMemory memory;
  private final int star;
  private final int keyEnd;
  private final byte @Nullable [] field;

  /** Equal elements share the bytes of their value. */
  private final Map<Key, Optional<byte[]>> values = new HashMap<>();

  /** The text has one character per byte. */
  SortPattern(String text, WorkingMemory memory) {
    this.memory = memory;
    this.text = text;
    this.star = text.indexOf('*');
    int arrow = text.indexOf("->", star + 1);
    boolean hasField = arrow >= 0 && arrow + 2 < text.length();
    this.keyEnd = hasField ? arrow : text.length();
    this.field = hasField ? text.substring(arrow + 2).getBytes(StandardCharsets.ISO_8859_1) : null;
  }

  boolean hasStar() {
    return star >= 0;
  }

  /** Returns the keys that the pattern reads for some elements. */
  Stream<Key> keys(Database db, List<byte[]> elements) {
    return elements.stream().flatMap(element -> Stream.ofNullable(key(db, element)));
  }

  /** Returns the value for an element, or null if the key is missing or has another type. */
  byte @Nullable [] lookup(Database db, byte[] element) {
    if (text.equals("#")) {
      return element;
    }
    Key key = key(db, element);
    return key == null
        ? null
        : values
            .computeIfAbsent(key, same -> Optional.ofNullable(read(db, key)).map(this::copy))
            .orElse(null);
  }

  private byte[] copy(Value value) {
    memory.reserve(1, value.weight());
    return Values.bytes(value);
  }

  private @Nullable Value read(Database db, Key key) {
    Crdt<?> state = db.find(key);
    if (field == null) {
      return Strings.valueOrNull(state);
    }
    return state != null && RedisType.of(state.type()) == RedisType.HASH
        ? HashValue.of(db, key).get(field)
        : null;
  }

  private @Nullable Key key(Database db, byte[] element) {
    if (!hasStar() || (long) keyEnd - 1 + element.length > db.maxKeyBytes()) {
      return null;
    }
    memory.reserve(1, (long) keyEnd + element.length);
    String name = text.substring(0, star)
        + new String(element, StandardCharsets.ISO_8859_1)
        + text.substring(star + 1, keyEnd);
    return Key.of(name.getBytes(StandardCharsets.ISO_8859_1));
  }
}
