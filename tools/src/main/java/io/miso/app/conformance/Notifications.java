package io.miso.app.conformance;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The values that the watches of one driver have reported. Thread-safe. */
final class Notifications {
  private final Map<Long, Map<String, @Nullable Object>> valuesByWatch = new HashMap<>();
  private final Set<Long> completeWatches = new HashSet<>();

  /** Records a line of the driver, if it is a notification. */
  synchronized void add(Map<String, @Nullable Object> line) {
    if (!(line.get("watch") instanceof Number watch)) {
      return;
    }
    Map<String, @Nullable Object> values =
        valuesByWatch.computeIfAbsent(watch.longValue(), key -> new TreeMap<>());
    if (Boolean.TRUE.equals(line.get("complete"))) {
      completeWatches.add(watch.longValue());
    }
    if (line.get("name") instanceof String name) {
      if (Boolean.TRUE.equals(line.get("deleted"))) {
        values.remove(name);
      } else {
        values.put(name, line.get("value"));
      }
    }
  }

  /** See {@link Driver#told}. */
  synchronized @Nullable Map<String, @Nullable Object> latest(long watch) {
    return completeWatches.contains(watch) ? new TreeMap<>(valuesByWatch.get(watch)) : null;
  }
}
