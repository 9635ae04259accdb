package io.miso.node.relay;

import io.miso.crdt.Crdt;
import io.miso.crdt.PagedState;
import io.miso.crdt.page.PageLimits;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Watched;
import io.miso.node.settings.ClientMemory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The events that a {@link RoutedWatch} has for its reader, and what the reader has been told. Thread-safe. */
final class WatchEventQueue {
  /** The estimated heap usage of a reported CRDT, without its name and state. */
  private static final int KEY_BYTES = 160;

  /** A CRDT that has content, as far as the reader knows. */
  private static final class Reported {
    private int source;
    private long bytes;

    /** Null until the CRDT is so large that readers ask for differences. */
    private @Nullable Versions versions;
  }

  /** The confirmed states of a large CRDT. The engine's own supplier would read an unconfirmed one. */
  private static final class Versions {
    private Crdt<?> latest;
    private @Nullable Crdt<?> taken;

    private Versions(Crdt<?> first) {
      this.latest = first;
    }

    private synchronized void set(Crdt<?> state) {
      latest = state;
    }

    private synchronized Watched.Since since() {
      Watched.Since since = new Watched.Since(taken, latest);
      taken = latest;
      return since;
    }
  }

  private record Queued(WatchEvent seen, long bytes) {}

  private final ClientMemory.Account memory;
  private final Map<CrdtKey, Reported> reported = new LinkedHashMap<>();
  private final Deque<Queued> events = new ArrayDeque<>();
  private int source;
  private int completeSource = -1;
  private boolean isComplete;
  private long bytes;

  WatchEventQueue(ClientMemory.Account memory) {
    this.memory = memory;
  }

  /** Notes that the next pages report all CRDTs again. Those that they omit have been deleted meanwhile. */
  synchronized void restart() {
    source++;
  }

  /** @param isLocal true if the states are those of this node's engine */
  synchronized void add(Pages.Page page, boolean isLocal) {
    page.events().forEach(seen -> add(seen, weight(seen, isLocal)));
    if (page.isComplete() && completeSource != source) {
      completeSource = source;
      reported.entrySet().stream()
          .filter(entry -> entry.getValue().source != source)
          .map(Map.Entry::getKey)
          .toList()
          .forEach(key -> add(WatchEvent.ofState(key, null), 0));
    }
  }

  private void add(WatchEvent seen, long weight) {
    CrdtKey key = seen.key();
    Crdt<?> state = seen.state();
    Reported known = Objects.requireNonNullElseGet(reported.remove(key), Reported::new);
    charge(-known.bytes);
    charge(weight);
    if (!seen.exists()) {
      events.add(new Queued(WatchEvent.ofState(key, null), weight));
      return;
    }
    if (state == null) {
      known.versions = null;
    } else if (known.versions != null && known.versions.latest.type() == state.type()) {
      known.versions.set(state);
    } else {
      known.versions = seen.needsDifferences() ? new Versions(state) : null;
    }
    known.source = source;
    known.bytes = KEY_BYTES + key.name().length() + (known.versions == null ? 0 : weight);
    charge(known.bytes);
    reported.put(key, known);
    Watched.Seen confirmed = known.versions == null
        ? new Watched.Seen(key, state)
        : new Watched.Seen(key, state, known.versions::since);
    events.add(new Queued(new WatchEvent(confirmed, seen.page(), seen.part()), weight));
  }

  synchronized @Nullable WatchEvent poll() {
    Queued next = events.poll();
    if (next == null) {
      return null;
    }
    charge(-next.bytes());
    return next.seen();
  }

  synchronized boolean isComplete() {
    isComplete = isComplete || (completeSource >= 0 && events.isEmpty());
    return isComplete;
  }

  synchronized void clear() {
    events.clear();
    reported.clear();
    completeSource = -1;
    charge(-bytes);
  }

  /** The pages of a local state count towards the engine's memory, if they are in the heap at all. */
  private static long weight(WatchEvent seen, boolean isLocal) {
    if (seen.part() != null) {
      return seen.part().weight();
    }
    if (seen.page() != null) {
      return seen.page().items().stream()
          .mapToLong(item -> item.element().weight() + item.id().length())
          .sum();
    }
    Crdt<?> state = seen.state();
    if (state == null) {
      return 0;
    }
    return isLocal && PagedState.appliesTo(state) ? PageLimits.PAGED_WEIGHT : state.weight();
  }

  private void charge(long more) {
    bytes += more;
    memory.add(more);
  }
}
