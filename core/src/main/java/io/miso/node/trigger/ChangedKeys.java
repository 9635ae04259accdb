package io.miso.node.trigger;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a trigger has not looked at yet. While this node delivers, it lists their keys up to a limit. Of all other changes it keeps only the point from which a scan
 * finds them. Thread-safe.
 */
final class ChangedKeys {
  static final int MAX_KEYS = 10_000;

  /** @param isLog false if the key has another type, or if that is unknown */
  record Change(Key key, boolean isLog, Since since) {}

  private final Map<Key, Change> listed = new LinkedHashMap<>();
  private Since unlisted = Since.NEVER;
  private @Nullable Runnable wake;

  /** @param action runs when the list stops being empty, and must only send a message */
  synchronized void startListing(Runnable action) {
    wake = action;
  }

  synchronized void stopListing() {
    wake = null;
    unlisted = oldest();
    listed.clear();
  }

  synchronized void add(Change change) {
    Change known = listed.get(change.key());
    if (known != null) {
      if (change.since().number() < known.since().number()) {
        listed.put(
            known.key(), new Change(known.key(), known.isLog(), known.since().min(change.since())));
      }
    } else if (wake == null || listed.size() >= MAX_KEYS) {
      addUnlisted(change.since());
    } else {
      listed.put(change.key(), change);
      if (listed.size() == 1) {
        wake.run();
      }
    }
  }

  synchronized void addUnlisted(Since since) {
    unlisted = unlisted.min(since);
  }

  /** Removes and returns the oldest listed changes. */
  synchronized List<Change> take(int max) {
    List<Change> taken = new ArrayList<>();
    for (Iterator<Change> all = listed.values().iterator();
        taken.size() < max && all.hasNext();
        all.remove()) {
      taken.add(all.next());
    }
    return taken;
  }

  synchronized Since takeUnlisted() {
    Since taken = unlisted;
    unlisted = Since.NEVER;
    return taken;
  }

  synchronized boolean hasListed() {
    return !listed.isEmpty();
  }

  synchronized long count(Predicate<Key> counts) {
    return listed.keySet().stream().filter(counts).count();
  }

  synchronized Since oldest() {
    return listed.values().stream().map(Change::since).reduce(unlisted, Since::min);
  }
}
