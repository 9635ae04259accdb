package io.miso.redis.keys;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A map that drops its least recently used entry when it is full. */
final class Recent<K, V> {

  private final Map<K, V> entries = new LinkedHashMap<>();
  private final int capacity;
  private final ToLongFunction<V> weigher;
  private long weight;

  Recent(int capacity) {
    this(capacity, value -> 1);
  }

  Recent(int capacity, ToLongFunction<V> weigher) {
    this.capacity = capacity;
    this.weigher = weigher;
  }

  /** Returns the total weight of the values. */
  long weight() {
    return weight;
  }

  Collection<V> values() {
    return Collections.unmodifiableCollection(entries.values());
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
    V value = entries.remove(key);
    weight -= value == null ? 0 : weigher.applyAsLong(value);
    return value;
  }

  void put(K key, V value) {
    remove(key);
    entries.put(key, value);
    weight += weigher.applyAsLong(value);
    if (entries.size() > capacity) {
      removeOldest();
    }
  }

  void removeOldest() {
    remove(entries.keySet().iterator().next());
  }

  /** Returns a copy of the most recently used entries, up to a total weight. */
  Map<K, V> newest(long maxWeight) {
    Recent<K, V> copy = new Recent<>(capacity, weigher);
    entries.forEach(copy::put);
    while (copy.weight > maxWeight) {
      copy.removeOldest();
    }
    return copy.entries;
  }
}
