package io.miso.redis.tracking;

import static java.util.Objects.requireNonNull;

import io.miso.redis.command.Client;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The prefixes that the clients of one function track in mode {@code BCAST}. They have one character per byte. */
final class TrackedPrefixes {
  private final NavigableMap<String, Set<Tracker>> trackers = new TreeMap<>();

  int size() {
    return trackers.size();
  }

  void add(String prefix, Tracker tracker) {
    trackers.computeIfAbsent(prefix, absent -> new HashSet<>()).add(tracker);
  }

  void remove(String prefix, Tracker tracker) {
    trackers.computeIfPresent(
        prefix, (same, all) -> all.remove(tracker) && all.isEmpty() ? null : all);
  }

  /** Sends one message for each prefix that matches any of the keys. */
  void invalidate(Collection<Key> keys, @Nullable Client writer) {
    if (trackers.isEmpty()) {
      return;
    }
    Map<String, List<Reply>> matches = new TreeMap<>();
    for (Key key : keys) {
      byte[] bytes = key.bytes();
      for (String prefix :
          prefixesOf(new String(bytes, StandardCharsets.ISO_8859_1), trackers.navigableKeySet())) {
        matches.computeIfAbsent(prefix, absent -> new ArrayList<>()).add(Reply.bulk(bytes));
      }
    }
    matches.forEach((prefix, matching) -> requireNonNull(trackers.get(prefix)).stream()
        .filter(each -> !each.ignores(writer))
        .forEach(each -> each.invalidate(new Reply.Array(matching))));
  }

  /** Returns the tracked prefixes of a text, longest first. Each lookup shortens the text, so there is at most one per character. */
  static List<String> prefixesOf(String text, NavigableSet<String> tracked) {
    List<String> found = new ArrayList<>(1);
    String candidate = tracked.floor(text);
    while (candidate != null) {
      int shared = sharedLength(candidate, text);
      if (shared == candidate.length()) {
        found.add(candidate);
        shared--;
      }
      candidate = shared < 0 ? null : tracked.floor(text.substring(0, shared));
    }
    return found;
  }

  private static int sharedLength(String one, String other) {
    int limit = Math.min(one.length(), other.length());
    int length = 0;
    while (length < limit && one.charAt(length) == other.charAt(length)) {
      length++;
    }
    return length;
  }
}
