package io.miso.node.replication.antientropy;

import io.miso.node.replication.exchange.Copies;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Defers work that reads digests while another thread updates them. After many changes the update
 * takes seconds, during which the peer's actor would send no deltas. Pure.
 */
public final class DigestUpdates {
  private final Copies copies;
  private final Consumer<List<String>> startUpdate;
  private final Map<Object, LongConsumer> deferred = new LinkedHashMap<>();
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
    List<String> stale = isResuming
        ? List.of()
        : functions.stream().filter(copies::areDigestsStale).toList();
    if (stale.isEmpty()) {
      work.accept(nowMs);
      return;
    }
    if (deferred.isEmpty()) {
      startUpdate.accept(stale);
    }
    deferred.put(key, work);
  }

  /** Runs the deferred work even if the digests are stale again. Under constant load it would otherwise never run. */
  public void updated(long nowMs) {
    List<LongConsumer> due = List.copyOf(deferred.values());
    deferred.clear();
    isResuming = true;
    due.forEach(work -> work.accept(nowMs));
    isResuming = false;
  }
}
