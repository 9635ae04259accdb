package io.miso.node.engine;

import static java.util.Objects.requireNonNull;

import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.object.Backlog;
import io.miso.node.engine.object.LoadGroup.Purpose;
import io.miso.node.engine.object.ObjectCore;
import io.miso.node.engine.object.Shard;
import io.miso.node.engine.table.StoredName;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.WatchedNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Loads the evicted replicas of a new watch. It completes its future on the event loop, at a time when none of them is evicted. */
final class WatchLoad {
  /** A watch may load this many evicted replicas however little heap is free. */
  private static final int MIN_WATCHED = 10_000;

  private final ObjectCore object;
  private final HeapRoom heap;
  private final CompletableFuture<Void> done;

  /** The pin of the whole object stops evictions from it. */
  private final Runnable unpin;

  WatchLoad(ObjectCore object, CompletableFuture<Void> done) {
    this.object = object;
    this.heap = object.scope().heap();
    this.done = done;
    this.unpin = object.backlog().pin(Backlog.WHOLE_OBJECT);
  }

  void start(WatchedNames names) {
    if (names instanceof WatchedNames.One one) {
      load(List.of(one.name()));
    } else if (object.replicas.evicted() == 0) {
      load(List.of());
    } else {
      list(names instanceof WatchedNames.Prefix some ? some.prefix() : "");
    }
  }

  private void list(String prefix) {
    Shard shard = object.shard();
    long max = Math.min(Integer.MAX_VALUE, Math.max(MIN_WATCHED, heap.spareReplicas()));
    shard.offload(
        shard.workers.scanner(),
        () -> object.scope().table().scans().evictedNames(object.key(), prefix, max + 1),
        evicted -> {
          if (evicted.size() <= max) {
            load(evicted);
          } else {
            refuse("more than " + max);
          }
        });
  }

  private void load(List<String> names) {
    object.whenLoaded(names, Purpose.REQUEST, (loaded, rest) -> {
      for (String name : loaded) {
        StoredName damaged = object.backlog().damaged(name);
        if (damaged != null) {
          fail(requireNonNull(damaged.damage()));
          return;
        }
      }
      if (rest.isEmpty()) {
        done.complete(null);
        unpin.run();
      } else if (heap.hasFreeMemoryForLoads()) {
        load(rest);
      } else {
        refuse("these");
      }
    });
  }

  private void refuse(String which) {
    fail(new LimitException("cannot watch " + which
        + " evicted CRDTs, because they would not fit into this node's heap; use a longer prefix"));
  }

  private void fail(RuntimeException reason) {
    done.completeExceptionally(reason);
    unpin.run();
  }
}
