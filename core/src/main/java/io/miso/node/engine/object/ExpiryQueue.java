package io.miso.node.engine.object;

import io.miso.crdt.Deadlines;
import io.miso.node.engine.loop.LoopClock;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a shard that have a deadline, as a heap.
 *
 * <p>Invariant: a replica is queued for its next expiry event or earlier. Postponing a deadline
 * therefore costs nothing; the replica is queued again when its old time arrives.
 */
final class ExpiryQueue {
  private static final int MIN_CAPACITY = 16;

  /** The purge of a frozen replica stays due until its primary sends the result, or this node takes over. */
  private static final long FROZEN_RETRY_MS = 30_000;

  /** Each level that a replica passes moves another one, which costs a cache miss and work for the collector. The times of siblings are adjacent. */
  private static final int CHILDREN = 16;

  private final LoopClock clock;
  private Replica[] replicas = new Replica[MIN_CAPACITY];
  private long[] timesMs = new long[MIN_CAPACITY];
  private int size;

  ExpiryQueue(LoopClock clock) {
    this.clock = clock;
  }

  void schedule(Replica replica) {
    long dueMs = replica.published().nextMs();
    if (dueMs == Deadlines.NEVER) {
      return;
    }
    long nowMs = clock.millis();
    long atMs = dueMs > nowMs ? dueMs : nowMs + (replica.object().isFrozen() ? FROZEN_RETRY_MS : 1);
    if (replica.expiryIndex < 0) {
      if (size == replicas.length) {
        resize(2 * size);
      }
      place(replica, atMs, size++);
    } else if (atMs < timesMs[replica.expiryIndex]) {
      place(replica, atMs, replica.expiryIndex);
    }
  }

  /** Removes and returns a replica whose time has come; null if there is none. */
  @Nullable
  Replica pollDue() {
    if (size == 0 || timesMs[0] > clock.millis()) {
      return null;
    }
    Replica first = replicas[0];
    remove(first);
    return first;
  }

  void remove(Replica replica) {
    int index = replica.expiryIndex;
    if (index < 0) {
      return;
    }
    replica.expiryIndex = -1;
    Replica last = replicas[--size];
    Arrays.fill(replicas, size, size + 1, null);
    if (index < size) {
      place(last, timesMs[size], index);
    }
    if (replicas.length > MIN_CAPACITY && size < replicas.length / 4) {
      resize(replicas.length / 2);
    }
  }

  /** Puts a replica at a free position, and moves it up or down until the heap is in order. */
  private void place(Replica replica, long atMs, int free) {
    int index = free;
    while (index > 0 && timesMs[(index - 1) / CHILDREN] > atMs) {
      index = move((index - 1) / CHILDREN, index);
    }
    while ((long) CHILDREN * index + 1 < size) {
      int earliest = earliestSibling(CHILDREN * index + 1);
      if (timesMs[earliest] >= atMs) {
        break;
      }
      index = move(earliest, index);
    }
    replicas[index] = replica;
    timesMs[index] = atMs;
    replica.expiryIndex = index;
  }

  private int earliestSibling(int first) {
    int earliest = first;
    for (int i = first + 1; i < Math.min(size, first + CHILDREN); i++) {
      earliest = timesMs[i] < timesMs[earliest] ? i : earliest;
    }
    return earliest;
  }

  private int move(int from, int to) {
    replicas[to] = replicas[from];
    timesMs[to] = timesMs[from];
    replicas[to].expiryIndex = to;
    return from;
  }

  private void resize(int capacity) {
    replicas = Arrays.copyOf(replicas, capacity);
    timesMs = Arrays.copyOf(timesMs, capacity);
  }
}
