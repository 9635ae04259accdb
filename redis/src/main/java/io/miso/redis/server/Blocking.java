package io.miso.redis.server;

import io.miso.redis.context.Statistics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The commands that wait for keys to change, in the order of their arrival. */
final class Blocking {

  private final Map<DatabaseKey, Set<Execution>> waiting = new HashMap<>();
  private final Set<DatabaseKey> ready = new LinkedHashSet<>();

  /** The number of blocked {@code XREADGROUP} commands by key. */
  private final Map<DatabaseKey, Integer> groupReaders = new HashMap<>();

  private final Statistics statistics;

  Blocking(Statistics statistics) {
    this.statistics = statistics;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  void add(Execution execution, List<DatabaseKey> keys) {
    int before = waiting.size();
    keys.forEach(
        key -> waiting.computeIfAbsent(key, absent -> new LinkedHashSet<>()).add(execution));
    statistics.blockingKeys.add((long) waiting.size() - before);
    countGroupReader(execution, keys, 1);
  }

  void remove(Execution execution, List<DatabaseKey> keys) {
    for (DatabaseKey key : keys) {
      Set<Execution> executions = waiting.get(key);
      if (executions != null && executions.remove(execution) && executions.isEmpty()) {
        waiting.remove(key);
        statistics.blockingKeys.add(-1);
      }
    }
    countGroupReader(execution, keys, -1);
  }

  private void countGroupReader(Execution execution, List<DatabaseKey> keys, int change) {
    if (execution.command().name().equals("xreadgroup")) {
      int before = groupReaders.size();
      keys.forEach(key -> groupReaders.merge(key, change, (a, b) -> a + b == 0 ? null : a + b));
      statistics.requiredBlockingKeys.add((long) groupReaders.size() - before);
    }
  }

  /** Marks a key for {@link #serveReadyKeys}. Returns true if it is the first marked key. */
  boolean signal(DatabaseKey key) {
    return waiting.containsKey(key) && ready.add(key) && ready.size() == 1;
  }

  /** Runs the commands whose keys have changed, including the keys that those commands change. */
  void serveReadyKeys() {
    while (!ready.isEmpty()) {
      DatabaseKey key = ready.iterator().next();
      ready.remove(key);
      serve(List.copyOf(waiting.getOrDefault(key, Set.of())));
    }
  }

  /** If a pop blocks again, the key has nothing for later pops of that type either. Each reader of a stream has its own position. */
  private static void serve(List<Execution> executions) {
    Set<String> exhaustedGroups = new HashSet<>();
    for (Execution execution : executions) {
      String group = execution.command().group();
      if (execution.waitsForKeys() && !exhaustedGroups.contains(group)) {
        execution.run();
        if (execution.waitsForKeys() && !group.equals("stream")) {
          exhaustedGroups.add(group);
        }
      }
    }
  }
}
