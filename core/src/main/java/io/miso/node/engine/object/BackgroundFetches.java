package io.miso.node.engine.object;

import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.table.Replication;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.RestoreMode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Runs the initial fetches that blind writes have skipped, so that a name's first read need not wait (docs/adr/0035-initial-fetch.md). One batch is in flight at a
 * time, and no request waits for it. A name that is dropped here, or whose fetches get no answer, is fetched by its first read.
 */
final class BackgroundFetches {
  static final int BATCH = 256;

  /** Well below the default replication interval, so that peers rarely answer with this node's own write. */
  static final Duration DELAY = Duration.ofMillis(20);

  /** The pause after a fetch without an answer. */
  static final Duration BACKOFF = Duration.ofMillis(250);

  /** A burst of new names often makes a peer miss one deadline. */
  static final int MAX_ATTEMPTS = 3;

  private static final int MAX_QUEUED = 50_000;

  private record Queued(CrdtKey key, int failures) {}

  private final Shard shard;
  private final Deque<Queued> queue = new ArrayDeque<>();

  /** True while a batch is scheduled or in flight. */
  private boolean isRunning;

  BackgroundFetches(Shard shard) {
    this.shard = shard;
  }

  /** Queues a CRDT that a blind write is about to create. */
  void add(CrdtKey key) {
    add(key, 0);
  }

  private void add(CrdtKey key, int failures) {
    if (queue.size() < MAX_QUEUED
        && !shard.scope.heap().isTight()
        && shard.scope.replication().hasNearTarget(key.object().function())) {
      queue.add(new Queued(key, failures));
      if (!isRunning) {
        scheduleBatch(DELAY);
      }
    }
  }

  private void scheduleBatch(Duration delay) {
    isRunning = !queue.isEmpty();
    if (isRunning) {
      shard.actor.tellAfter(this, delay, this::startBatch);
    }
  }

  private void startBatch() {
    List<Attempt> batch = new ArrayList<>();
    for (int left = BATCH; left > 0 && !queue.isEmpty(); left--) {
      Queued queued = queue.remove();
      CrdtKey key = queued.key();
      ObjectCore object = shard.find(key.object());
      Replica replica = object == null ? null : object.find(key);
      if (replica != null && needsFetch(replica)) {
        batch.add(new Attempt(queued, replica));
      }
    }
    Runnable next = Countdowns.of(batch.size() + 1, () -> shard.tell(() -> endBatch(batch)));
    batch.forEach(attempt -> attempt.start(next));
    next.run();
  }

  private void endBatch(List<Attempt> batch) {
    batch.forEach(Attempt::end);
    if (batch.stream().allMatch(attempt -> attempt.isAnswered)) {
      scheduleBatch(queue.size() < BATCH ? DELAY : Duration.ZERO);
    } else {
      scheduleBatch(BACKOFF);
    }
  }

  /** A pinned name has a request that decides about its fetch, and an incomplete node has to ask all holders. */
  private boolean needsFetch(Replica replica) {
    ObjectCore object = replica.object();
    return object.holds(replica)
        && replica.isOfCurrentEra()
        && !replica.isFetched()
        && !object.isPinned(replica)
        && !shard.scope.durability().isIncomplete();
  }

  /** The fetch of one name. */
  private final class Attempt {
    private final CrdtKey key;
    private final int failures;
    private final Replica replica;
    private final int era;
    private volatile boolean isAnswered;

    private Attempt(Queued queued, Replica replica) {
      this.key = queued.key();
      this.failures = queued.failures();
      this.replica = replica;
      this.era = replica.object().function.era;
    }

    private void start(Runnable ended) {
      shard
          .scope
          .replication()
          .restore(key.object(), key.name(), RestoreMode.NEAR, new Replication.FetchEnd() {
            @Override
            public void run() {
              isAnswered = true;
              ended.run();
            }

            @Override
            public void unanswered() {
              ended.run();
            }
          });
    }

    private void end() {
      if (isAnswered && era == replica.object().function.era && needsFetch(replica)) {
        replica.object().fetched(key.name());
      } else if (!isAnswered && failures + 1 < MAX_ATTEMPTS) {
        add(key, failures + 1);
      }
    }
  }
}
