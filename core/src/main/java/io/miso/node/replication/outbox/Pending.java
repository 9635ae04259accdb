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

/** Deltas that wait to be sent, joined by CRDT, and marks "send the full state": pure. Past a bound in bytes a delta gives way to the mark. */
final class Pending {
  private final long mostBytes;

  /** Deltas joined, and which changes of the copy they are. */
  record Changes(Crdt<?> state, Versions versions) {
    private Changes and(Changes more) {
      return new Changes(Crdt.join(state, more.state), versions.and(more.versions));
    }
  }

  /** By key, oldest first; an empty value marks the full state. */
  private final Map<CrdtKey, Optional<Changes>> entries = new LinkedHashMap<>();

  /** Whose deltas go in one batch, by each of them; they share the set. */
  private final Map<CrdtKey, Set<CrdtKey>> bound = new HashMap<>();

  /** What is too large to go as it is: the peer is asked first what it has of it. */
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

  /** The full state is to be sent, as it is when its turn comes, whatever else does. */
  void mark(CrdtKey key) {
    if (!large.contains(key)) {
      unbind(key);
      put(key, Optional.empty());
    }
  }

  /** The full state, as it is when its turn comes, is too large to go at once. */
  void markLarge(CrdtKey key) {
    large.add(key);
  }

  /** Of {@link #entries}. */
  int size() {
    return entries.size();
  }

  int largeCount() {
    return large.size();
  }

  /** One of which the peer is to be asked, which does not wait any more. */
  Optional<CrdtKey> takeLarge(Predicate<CrdtKey> matches) {
    Optional<CrdtKey> next = large.stream().filter(matches).findFirst();
    next.ifPresent(large::remove);
    return next;
  }

  /** The deltas of these, and of those that they are bound to already, were changed together. */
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

  /** The others whose deltas go in the same batch. */
  List<CrdtKey> boundTo(CrdtKey key) {
    return bound.getOrDefault(key, Set.of()).stream()
        .filter(other -> !other.equals(key))
        .toList();
  }

  /** It goes by itself. */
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

  /** Which changes of a copy wait; those that come until its turn included, where its full state is to be sent. */
  Versions versions(CrdtKey key) {
    Optional<Changes> entry = entries.get(key);
    return entry == null
        ? Versions.UNKNOWN
        : entry.map(Changes::versions).orElse(Versions.upTo(Long.MAX_VALUE));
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

  /** Modifiable. */
  Set<CrdtKey> keys() {
    Set<CrdtKey> keys = new HashSet<>(entries.keySet());
    keys.addAll(large);
    return keys;
  }

  /** Those of which the full state is to be sent; modifiable. */
  Set<CrdtKey> marked() {
    Set<CrdtKey> marked = new HashSet<>(large);
    entries.forEach((key, delta) -> {
      if (delta.isEmpty()) {
        marked.add(key);
      }
    });
    return marked;
  }

  /** Of the deltas. */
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
