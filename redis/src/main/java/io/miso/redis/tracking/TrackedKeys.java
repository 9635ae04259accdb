package io.miso.redis.tracking;

import io.miso.redis.command.Client;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.Reply;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The keys that the clients of one function have read, oldest first. As in Redis, equal keys of different databases share an entry. */
final class TrackedKeys {

  /** The estimated heap usage of a key's entry, without its name and its readers. */
  private static final int KEY_BYTES = 200;

  /** The same for a reader, which may be the last reference to a tracker. */
  private static final int READER_BYTES = 160;

  private final Map<Key, Set<Tracker>> readers = new LinkedHashMap<>();
  private long items;
  private long keyBytes;

  int size() {
    return readers.size();
  }

  /** Returns the number of readers, summed over the keys. */
  long items() {
    return items;
  }

  long heapBytes() {
    return keyBytes + items * READER_BYTES;
  }

  void add(Key key, Tracker reader) {
    Set<Tracker> trackers = readers.computeIfAbsent(key, absent -> new HashSet<>(2));
    keyBytes += trackers.isEmpty() ? bytes(key) : 0;
    items += trackers.add(reader) ? 1 : 0;
  }

  /** Notifies and forgets the readers of a key. A writer that ignores its own changes stays a reader. */
  void invalidate(Key key, @Nullable Client writer) {
    Set<Tracker> trackers = readers.remove(key);
    if (trackers == null) {
      return;
    }
    keyBytes -= bytes(key);
    items -= trackers.size();
    Reply keys = Reply.array(Reply.bulk(key.bytes()));
    for (Tracker each : trackers) {
      if (each.ignores(writer)) {
        add(key, each);
      } else {
        each.invalidate(keys);
      }
    }
  }

  void invalidateOldest() {
    invalidate(readers.keySet().iterator().next(), null);
  }

  private static long bytes(Key key) {
    return KEY_BYTES + (long) Character.BYTES * key.name().length();
  }
}
