package io.miso.redis.scripting;

import io.miso.redis.resp.RedisException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The compiled scripts of one function. Scripts from {@code SCRIPT LOAD} are evicted only for lack of memory, and after all others. */
final class ScriptCache {

  /** As in Valkey. */
  static final int MAX_EVALUATED = 500;

  private static final int ENTRY_BYTES = 256;

  private record Entry(Script script, long sequence) {}

  private final long maxBytes;
  private final Map<String, Entry> evaluated = leastRecentlyUsedFirst();
  private final Map<String, Entry> loaded = leastRecentlyUsedFirst();
  private long sequence;
  private long bytes;

  ScriptCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  private static Map<String, Entry> leastRecentlyUsedFirst() {
    return new LinkedHashMap<>(16, 0.75f, true);
  }

  @Nullable
  Script get(String sha) {
    Entry entry = loaded.get(sha);
    entry = entry == null ? evaluated.get(sha) : entry;
    return entry == null ? null : entry.script();
  }

  /**
   * Adds a script, or renews it.
   *
   * @param isLoaded true for {@code SCRIPT LOAD}
   */
  void put(Script script, boolean isLoaded) {
    if (script.bytes() + ENTRY_BYTES > maxBytes) {
      throw new RedisException("ERR the compiled script is larger than " + maxBytes + " bytes");
    }
    boolean isKept = isLoaded || loaded.containsKey(script.sha());
    release(evaluated.remove(script.sha()));
    release(loaded.remove(script.sha()));
    bytes += script.bytes() + ENTRY_BYTES;
    while (bytes > maxBytes || (!isKept && evaluated.size() >= MAX_EVALUATED)) {
      Iterator<Entry> oldest =
          (evaluated.isEmpty() ? loaded : evaluated).values().iterator();
      release(oldest.next());
      oldest.remove();
    }
    (isKept ? loaded : evaluated).put(script.sha(), new Entry(script, ++sequence));
  }

  /** Returns an action that removes the current scripts, but keeps those that are added in the meantime. */
  Runnable flushLater() {
    long last = sequence;
    return () -> List.of(evaluated, loaded)
        .forEach(entries -> entries.values().removeIf(entry -> {
          boolean isOld = entry.sequence() <= last;
          release(isOld ? entry : null);
          return isOld;
        }));
  }

  private void release(@Nullable Entry entry) {
    bytes -= entry == null ? 0 : entry.script().bytes() + ENTRY_BYTES;
  }

  /** Returns all scripts, those that are evicted first at the start. */
  List<Script> all() {
    return Stream.concat(evaluated.values().stream(), loaded.values().stream())
        .map(Entry::script)
        .toList();
  }

  int size() {
    return evaluated.size() + loaded.size();
  }

  long bytes() {
    return bytes;
  }
}
