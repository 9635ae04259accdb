package io.miso.redis.keys;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A map that drops its least recently used entry when it is full. */
final class Recent<K, V> {

  private final Map<K, V> entries = new LinkedHashMap<>();
  private final int capacity;

  Recent(int capacity) {
    this.capacity = capacity;
  }

  @Nullable
  V get(K key) {
    V value = entries.remove(key);
    if (value != null) {
      entries.put(key, value);
    }
    return value;
  }

  @Nullable
  V remove(K key) {
    return entries.remove(key);
  }

  void put(K key, V value) {
    entries.remove(key);
    entries.put(key, value);
    if (entries.size() > capacity) {
      entries.remove(entries.keySet().iterator().next());
    }
  }
}
