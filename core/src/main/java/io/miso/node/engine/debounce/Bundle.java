package io.miso.node.engine.debounce;

import io.miso.node.engine.debounce.Debounce.Delta;
import io.miso.node.operation.CrdtKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What CRDTs that a batch has changed hand over, to leave in one go once all have: thread-safe. Bundles of one object leave one after the other,
 * so that nobody is told of a later change of one CRDT before the earlier one of another.
 */
public final class Bundle {
  private final Map<CrdtKey, Delta> deltas = new ConcurrentHashMap<>();
  private final AtomicInteger toCome;
  private final CompletableFuture<Void> gathered = new CompletableFuture<>();
  private final CompletableFuture<Void> left;

  /**
   * Nothing is in it.
   *
   * @param from whose deltas it is to have
   * @param before what has to leave first; null for the first of an object
   * @param leave hands the deltas on, in the order of {@code from}
   */
  public Bundle(List<CrdtKey> from, @Nullable Bundle before, Consumer<Map<CrdtKey, Delta>> leave) {
    this.toCome = new AtomicInteger(from.size());
    CompletableFuture<Void> earlier =
        before == null ? CompletableFuture.completedFuture(null) : before.left;
    this.left = earlier.thenCombine(gathered, (first, then) -> {
      Map<CrdtKey, Delta> ordered = new LinkedHashMap<>();
      for (CrdtKey key : from) {
        Delta delta = deltas.get(key);
        if (delta != null) {
          ordered.put(key, delta);
        }
      }
      deltas.clear();
      if (!ordered.isEmpty()) {
        leave.accept(ordered);
      }
      return null;
    });
  }

  /** One of the CRDTs hands over what it has. */
  void handOver(CrdtKey key, Delta delta) {
    deltas.put(key, delta);
    handOverNothing();
  }

  /** Nothing is pending of one of the CRDTs. */
  public void handOverNothing() {
    if (toCome.decrementAndGet() == 0) {
      gathered.complete(null);
    }
  }

  /** Whether everything is handed on. */
  boolean hasLeft() {
    return left.isDone();
  }

  /** Runs the action, which must only send a message, once everything is handed on. */
  @SuppressWarnings("FutureReturnValueIgnored") // sending a message does not fail
  void whenLeft(Runnable action) {
    left.thenRun(action);
  }
}
