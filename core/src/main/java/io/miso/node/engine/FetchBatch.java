package io.miso.node.engine;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/** The initial fetches that a shard starts together, after its queued operations. Thread-safe. */
final class FetchBatch {

  private final Executor shard;
  private final List<Runnable> starts = new ArrayList<>();
  private final Set<Runnable> flushes = new LinkedHashSet<>();

  FetchBatch(Executor shard) {
    this.shard = shard;
  }

  /** See {@link io.miso.node.engine.table.Replication.FetchEnd#inBatch}. */
  synchronized void add(Runnable start, List<Runnable> thenOnce) {
    starts.add(start);
    flushes.addAll(thenOnce);
    if (starts.size() == 1) {
      shard.execute(() -> take().forEach(Runnable::run));
    }
  }

  private synchronized List<Runnable> take() {
    List<Runnable> steps = new ArrayList<>(starts);
    steps.addAll(flushes);
    starts.clear();
    flushes.clear();
    return steps;
  }
}
