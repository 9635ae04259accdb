package io.miso.node.replication.outbox;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.log.LogRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The queued deltas, joined per CRDT, and markers for full states to send. Beyond a size limit, a
 * delta is replaced by a marker. Pure.
 */
final class Pending {
  private final long mostBytes;

  /** Joined deltas, and the replica's versions that they cover. */
  record Changes(Crdt<?> state, Versions versions) {
    private Changes and(Changes more) {
      return new Changes(Crdt.join(state, more.state), versions.and(more.versions));
    }
  }

  /** By key, oldest first; an empty value marks the full state. */
  private final Map<CrdtKey, Optional<Changes>> entries = new LinkedHashMap<>();

  /** Maps each key to the shared set of keys whose deltas must be sent in one batch. */
  private final Map<CrdtKey, Set<CrdtKey>> bound = new HashMap<>();

  /** The states that are too large to send directly. The peer is first asked for a summary. */
  private final Set<CrdtKey> large = new LinkedHashSet<>();

  private long weight;

  Pending(long mostBytes) {
    this.mostBytes = mostBytes;
  }

  void add(CrdtKey key, Changes delta) {
    Optional<Changes> before = entries.get(key);
    if (large.contains(key) || (before != null && before.isEmpty())) {
      return;
    }
    boolean isOfOneCopy = before == null || before.get().versions().areOfOneCopy(delta.versions());
    put(key, Optional.of(before == null ? delta : before.get().and(delta)));
    if (weight > mostBytes || !isOfOneCopy) {
      mark(key);
    }
  }

  /** Queues the full state in place of any deltas. It is read when it is sent. */
  void mark(CrdtKey key) {
    if (!large.contains(key)) {
      unbind(key);
      put(key, Optional.empty());
    }
  }

  /** Queues a full state that is too large to send directly. It is read when its turn comes. */
  void markLarge(CrdtKey key) {
    large.add(key);
  }

  /** Returns the size of {@link #entries}. */
  int size() {
    return entries.size();
  }

  int largeCount() {
    return large.size();
  }

  /** Removes and returns a matching large state, for which the peer is then asked for a summary. */
  Optional<CrdtKey> takeLarge(Predicate<CrdtKey> matches) {
    Optional<CrdtKey> next = large.stream().filter(matches).findFirst();
    next.ifPresent(large::remove);
    return next;
  }

  /**
   * Binds deltas that were changed together into one batch, along with those already bound to them.
   */
  void bind(Collection<CrdtKey> changed) {
    Set<CrdtKey> all = new LinkedHashSet<>();
    for (CrdtKey key : changed) {
      if (entries.getOrDefault(key, Optional.empty()).isPresent()) {
        all.add(key);
        all.addAll(bound.getOrDefault(key, Set.of()));
      }
    }
    all.forEach(key -> bound.put(key, all));
  }

  /** Returns the other keys whose deltas must be sent in the same batch. */
  List<CrdtKey> boundTo(CrdtKey key) {
    return bound.getOrDefault(key, Set.of()).stream()
        .filter(other -> !other.equals(key))
        .toList();
  }

  /** Lets the key be sent on its own. */
  private void unbind(CrdtKey key) {
    Set<CrdtKey> others = bound.remove(key);
    if (others != null) {
      others.remove(key);
    }
  }

  /** Oldest first; an empty value marks the full state. */
  Set<Map.Entry<CrdtKey, Optional<Changes>>> entries() {
    return Collections.unmodifiableSet(entries.entrySet());
  }

  Optional<Changes> get(CrdtKey key) {
    return entries.getOrDefault(key, Optional.empty());
  }

  void remove(CrdtKey key) {
    unbind(key);
    Optional<Changes> removed = entries.remove(key);
    weight -= removed == null ? 0 : weight(key, removed);
  }

  void drop(Predicate<CrdtKey> matches) {
    entries.keySet().stream().filter(matches).toList().forEach(this::remove);
    large.removeIf(matches);
  }

  /** Returns a modifiable copy of all queued keys. */
  Set<CrdtKey> keys() {
    Set<CrdtKey> keys = new HashSet<>(entries.keySet());
    keys.addAll(large);
    return keys;
  }

  /** Returns the total weight of the deltas. */
  long weight() {
    return weight;
  }

  private void put(CrdtKey key, Optional<Changes> delta) {
    Optional<Changes> before = entries.put(key, delta);
    weight += weight(key, delta) - (before == null ? 0 : weight(key, before));
  }

  private static long weight(CrdtKey key, Optional<Changes> delta) {
    return delta.map(changes -> LogRecord.weight(key, changes.state())).orElse(0L);
  }
}
