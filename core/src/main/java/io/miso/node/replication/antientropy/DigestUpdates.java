package io.miso.node.replication.antientropy;

import io.miso.node.replication.exchange.Copies;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Defers work that reads digests while another thread updates them. After many changes the update
 * takes seconds, during which the peer's actor would send no deltas. Pure.
 */
public final class DigestUpdates {
  /** The second pass applies the changes that were made during the first. Under constant load, further passes would only cost CPU time. */
  private static final int MAX_PASSES = 2;

  private record Deferred(Set<String> functions, LongConsumer work) {}

  private final Copies copies;
  private final Consumer<List<String>> startUpdate;
  private final Map<Object, Deferred> deferred = new LinkedHashMap<>();
  private int passes;
  private boolean isResuming;

  /** @param startUpdate updates the digests of these functions on another thread, and then causes a call of {@link #updated} */
  public DigestUpdates(Copies copies, Consumer<List<String>> startUpdate) {
    this.copies = copies;
    this.startUpdate = startUpdate;
  }

  /**
   * Runs work now, or after the update if the digests of a function are stale.
   *
   * @param key deferred work with an equal key is replaced
   * @param work receives the time at which it runs
   */
  public void run(Object key, Set<String> functions, long nowMs, LongConsumer work) {
    List<String> stale = isResuming ? List.of() : stale(functions.stream());
    if (stale.isEmpty()) {
      work.accept(nowMs);
      return;
    }
    if (deferred.isEmpty()) {
      passes = 1;
      startUpdate.accept(stale);
    }
    deferred.put(key, new Deferred(functions, work));
  }

  boolean isDeferred(Object key) {
    return deferred.containsKey(key);
  }

  /** Starts the next pass, or runs the deferred work. */
  public void updated(long nowMs) {
    List<Deferred> due = List.copyOf(deferred.values());
    List<String> stale = stale(due.stream().flatMap(each -> each.functions().stream()));
    if (!stale.isEmpty() && passes++ < MAX_PASSES) {
      startUpdate.accept(stale);
      return;
    }
    deferred.clear();
    isResuming = true;
    due.forEach(each -> each.work().accept(nowMs));
    isResuming = false;
  }

  private List<String> stale(Stream<String> functions) {
    return functions.distinct().filter(copies::areDigestsStale).toList();
  }
}
