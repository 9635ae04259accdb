package io.miso.node.engine.object;

import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.heap.Shortage;
import io.miso.node.engine.object.LoadGroup.Purpose;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Delays writes while memory is short and relief is near: a commit of the unsaved replicas, evictions, or the expiry of evicted replicas. */
final class Throttle {
  /** Bounds the size and duration of one commit, whatever the heap. */
  private static final long MAX_UNSAVED = 100_000;

  private static final long WAIT_FOR_COMMIT_MS = 1_000;

  /** Longer, because the write is refused if the heap is still full afterwards. */
  private static final long WAIT_FOR_HEAP_MS = 5_000;

  private static final Duration POLL = Duration.ofMillis(20);

  /** @param maxWaitMs returns 0 once the reason for the wait has gone */
  private record Waiting(LongSupplier maxWaitMs, Runnable release, long sinceMs) {}

  private final Shard shard;
  private final HeapRoom heap;
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  Throttle(Shard shard) {
    this.shard = shard;
    this.heap = shard.scope.heap();
  }

  /** Returns false if no write has to wait. */
  boolean mayHold() {
    return isStorageBehind() || heap.isFull() || shard.scope.durability().hasTooManyUnsavedPages();
  }

  boolean holds(ObjectCore object, String name) {
    return maxWaitMs(object, name) > 0;
  }

  /** Returns true if the name may be evicted, and the heap has no room to load it. Reads wait for this too. */
  boolean holdsLoad(ObjectCore object, String name) {
    return !heap.admitsLoads() && object.any(name) == null && Backlog.isOffHeap(object, name);
  }

  private long maxWaitMs(ObjectCore object, String name) {
    if (holdsLoad(object, name)) {
      return WAIT_FOR_HEAP_MS;
    }
    CrdtHandle replica = object.any(name);
    if (heap.functions().shortage(object.function.name) == Shortage.HEAP
        && heap.isEmptying()
        && (replica == null || !replica.hasContent())) {
      return WAIT_FOR_HEAP_MS;
    }
    if (replica != null
        && shard.scope.durability().hasTooManyUnsavedPages()
        && replica.published().isPaged()) {
      return WAIT_FOR_COMMIT_MS;
    }
    // A replica that is unsaved already needs no more memory for another small change.
    boolean mayNeedMemory = replica == null || replica.isSaved() || hasTooManyUnsavedBytes();
    return isStorageBehind() && mayNeedMemory ? WAIT_FOR_COMMIT_MS : 0;
  }

  boolean isStorageBehind() {
    Durability durability = shard.scope.durability();
    return (durability.unsaved() > Math.min(MAX_UNSAVED, heap.spareReplicas())
            || hasTooManyUnsavedBytes()
            || shard.eviction.isBehind()
            || shard.scope.table().isExpiryBehind())
        && durability.refusal().isEmpty();
  }

  private boolean hasTooManyUnsavedBytes() {
    return !heap.hasRoomToCommit(shard.scope.durability().unsavedBytes());
  }

  void add(ObjectCore object, String name) {
    add(() -> maxWaitMs(object, name), () -> object.backlog().release(name));
  }

  /** @param action receives true if the wait has ended although the heap still admits no loads */
  void whenLoadsAreAdmitted(Purpose purpose, Consumer<Boolean> action) {
    long sinceMs = shard.clock.steadyMillis();
    BooleanSupplier isOverdue = () -> purpose == Purpose.REQUEST
        && shard.clock.steadyMillis() - sinceMs >= WAIT_FOR_HEAP_MS
        && !heap.isEmptying();
    add(
        () -> heap.admitsLoads() || isOverdue.getAsBoolean() ? 0 : Long.MAX_VALUE,
        () -> action.accept(isOverdue.getAsBoolean()));
  }

  private void add(LongSupplier maxWaitMs, Runnable release) {
    if (waiting.isEmpty()) {
      shard.actor.tellAfter(this, POLL, this::poll);
    }
    waiting.add(new Waiting(maxWaitMs, release, shard.clock.steadyMillis()));
  }

  private void poll() {
    for (int left = waiting.size(); left > 0; left--) {
      Waiting first = waiting.remove();
      if (shard.clock.steadyMillis() - first.sinceMs() < first.maxWaitMs().getAsLong()) {
        waiting.add(first);
      } else {
        first.release().run();
      }
    }
    if (!waiting.isEmpty()) {
      shard.actor.tellAfter(this, POLL, this::poll);
    }
  }
}
