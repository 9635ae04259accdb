package io.miso.redis.server;

import io.miso.redis.context.Statistics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The keys that clients have passed to {@code WATCH}. */
final class WatchedKeys {

  private final Map<DatabaseKey, Set<Session>> watchers = new HashMap<>();
  private final Map<Session, Set<DatabaseKey>> keys = new HashMap<>();
  private final Set<Session> dirty = new HashSet<>();
  private final Statistics statistics;

  WatchedKeys(Statistics statistics) {
    this.statistics = statistics;
  }

  boolean isEmpty() {
    return watchers.isEmpty();
  }

  void watch(Session session, DatabaseKey key) {
    if (keys.computeIfAbsent(session, absent -> new HashSet<>()).add(key)) {
      watchers.computeIfAbsent(key, absent -> new HashSet<>()).add(session);
      session.retain(key.heapBytes());
      updateGauges();
    }
  }

  void unwatch(Session session) {
    for (DatabaseKey key : keysOf(session)) {
      session.retain(-key.heapBytes());
      watchers.computeIfPresent(
          key,
          (same, sessions) -> sessions.remove(session) && sessions.isEmpty() ? null : sessions);
    }
    keys.remove(session);
    dirty.remove(session);
    updateGauges();
  }

  Set<DatabaseKey> keysOf(Session session) {
    return keys.getOrDefault(session, Set.of());
  }

  /** Returns true if one of the client's keys has changed since it was watched. */
  boolean isDirty(Session session) {
    return dirty.contains(session);
  }

  /** Makes the client's next {@code EXEC} fail. */
  void markDirty(Session session) {
    dirty.add(session);
  }

  void changed(DatabaseKey key) {
    dirty.addAll(watchers.getOrDefault(key, Set.of()));
  }

  private void updateGauges() {
    statistics.watchingClients.add(keys.size() - statistics.watchingClients.get());
    statistics.watchedKeys.add(watchers.size() - statistics.watchedKeys.get());
  }
}
