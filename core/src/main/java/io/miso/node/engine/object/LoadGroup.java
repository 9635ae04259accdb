package io.miso.node.engine.object;

import io.miso.node.engine.heap.HeapRoom;
import io.miso.node.engine.loop.Countdowns;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Loads several names of one object for an action that needs them in memory together. The size of an evicted replica is unknown until it is read, so the group
 * ends early once it holds too much of the heap, and waits while the heap admits no loads.
 */
public final class LoadGroup {

  /** What waits for the names. */
  public enum Purpose {
    /** A caller or a peer, which would rather have all names together. It stops waiting for that if no memory is being freed. */
    REQUEST,

    /** Maintenance, which never keeps a loaded name from being evicted while it waits. */
    BACKGROUND
  }

  public interface Action {
    /**
     * Uses the names.
     *
     * @param loaded stay in memory during this call
     * @param rest did not fit into memory beside those
     */
    void run(List<String> loaded, List<String> rest);
  }

  private final Backlog backlog;
  private final Shard shard;
  private final HeapRoom heap;
  private final List<String> names;
  private final Purpose purpose;
  private final Action action;

  /** Only the worker writes this. */
  private volatile long bytes;

  private volatile boolean isOverdue;

  public LoadGroup(ObjectCore object, List<String> names, Purpose purpose, Action action) {
    this.backlog = object.backlog();
    this.shard = object.shard();
    this.heap = shard.scope.heap();
    this.names = names;
    this.purpose = purpose;
    this.action = action;
  }

  public void start() {
    List<Runnable> unpins = names.stream().map(backlog::pin).toList();
    attempt(unpins);
  }

  private void attempt(List<Runnable> unpins) {
    Runnable next = Countdowns.of(names.size() + 1, () -> attempted(unpins));
    names.forEach(name -> backlog.tryLoad(name, this, next));
    next.run();
  }

  private void attempted(List<Runnable> unpins) {
    Map<Boolean, List<String>> byPresence =
        names.stream().collect(Collectors.partitioningBy(backlog::isInMemory));
    List<String> loaded = byPresence.getOrDefault(true, List.of());
    List<String> rest = byPresence.getOrDefault(false, List.of());
    boolean takesPart = purpose == Purpose.BACKGROUND || isOverdue || !heap.hasRoomToPin(bytes);
    if (rest.isEmpty() || (takesPart && !loaded.isEmpty())) {
      action.run(loaded, rest);
      unpins.forEach(Runnable::run);
    } else {
      shard.throttle.whenLoadsAreAdmitted(purpose, overdue -> {
        isOverdue = overdue;
        attempt(unpins);
      });
    }
  }

  /** Returns true if the worker may read another name. */
  boolean admitsLoad() {
    return heap.hasRoomToPin(bytes) && (isOverdue ? heap.admitsOverdueLoads() : heap.admitsLoads());
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // there is one writer
  void count(long loadedBytes) {
    bytes += loadedBytes;
  }
}
