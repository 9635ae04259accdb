package io.miso.redis.unsafe;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * For each function and pattern, the keys with the lowest hashes. Two nodes that use many of the same keys thus sample the same ones (Broder, "On the
 * resemblance and containment of documents", 1997).
 */
final class KeySample {

  static final int MAX_GROUPS = 128;
  static final int KEYS_PER_GROUP = 16;

  private static final int MAX_KEY_BYTES = 200;

  /** The keys of a function with one pattern. */
  record Group(String function, Pattern pattern) {}

  /** @param key at most its first {@link #MAX_KEY_BYTES} */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Use(Group group, byte[] key) {}

  private final Map<Group, NavigableMap<Long, Use>> groups = new HashMap<>();

  void add(Group group, long hash, byte[] key) {
    if (groups.size() >= MAX_GROUPS && !groups.containsKey(group)) {
      return;
    }
    NavigableMap<Long, Use> lowest = groups.computeIfAbsent(group, same -> new TreeMap<>());
    if (lowest.size() < KEYS_PER_GROUP || hash < lowest.lastKey()) {
      lowest.computeIfAbsent(
          hash, same -> new Use(group, Arrays.copyOf(key, Math.min(key.length, MAX_KEY_BYTES))));
      if (lowest.size() > KEYS_PER_GROUP) {
        lowest.pollLastEntry();
      }
    }
  }

  void removeIf(Predicate<String> isFunction) {
    groups.keySet().removeIf(group -> isFunction.test(group.function()));
  }

  void forEach(BiConsumer<Long, Use> visitor) {
    groups.values().forEach(lowest -> lowest.forEach(visitor));
  }
}
