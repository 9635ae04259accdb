package io.miso.node.engine.heap;

import io.miso.crdt.FullCollections;
import io.miso.crdt.page.PageCache;
import io.miso.node.identity.NodeClock;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls the heap usage of this process and reports it to a {@link HeapRoom}. */
public final class HeapWatch implements Runnable {

  /**
   * The interval between calls to {@link #run}. At its full write rate, a node fills several
   * percent of a small heap per second.
   */
  public static final Duration INTERVAL = Duration.ofMillis(100);

  /**
   * The heap counts as emptying for this long after an eviction, because idle replicas are evicted
   * one by one.
   */
  private static final long LEAVING_MS = 2_000;

  /** The heap that a small replica needs until it is written, including its share of the commit. */
  private static final long UNSAVED_REPLICA_BYTES = 2_048;

  /** This many fit into the part of the heap above the limit. */
  private static final long MIN_SPARE_REPLICAS = 2_000;

  /**
   * The old generation of the serial collector, which waits until it is full and then pauses the
   * process anyway.
   */
  private static final String FILLED_POOL = "Tenured Gen";

  /** The old generations that the JVM collects only as a whole: those of the serial and the parallel collector. */
  private static final Set<String> WHOLE_POOLS = Set.of(FILLED_POOL, "PS Old Gen");

  /** Unsaved replicas may use this fraction of the heap that is free below the limit. */
  private static final int SHARE_OF_FREE_HEAP = 4;

  private static final Logger LOG = LoggerFactory.getLogger(HeapWatch.class);

  private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
      .filter(pool -> pool.getType() == MemoryType.HEAP)
      .filter(MemoryPoolMXBean::isUsageThresholdSupported)
      .toList();
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getGarbageCollectorMXBeans().stream()
          .filter(collector -> pools.stream()
              .anyMatch(pool -> List.of(collector.getMemoryPoolNames()).contains(pool.getName())))
          .toList();
  private final HeapRoom room;
  private final HeapGauge gauge;
  private final NodeClock clock;
  private final int percent;
  private final MemoryBudget budget;
  private final HeapShares shares = new HeapShares();

  private long left;
  private long leftMs;

  /**
   * Creates a monitor for this process.
   *
   * @param percent the share of the maximum heap that may be in use after a collection
   * @param budget the usage in bytes above which the heap is tight, or 0 to derive it from the
   *     percentage
   */
  public HeapWatch(HeapRoom room, int percent, long budget, NodeClock clock) {
    this.room = room;
    this.gauge = new HeapGauge(
        percent,
        pools.stream().anyMatch(pool -> pool.getName().equals(FILLED_POOL)),
        pools.stream().noneMatch(pool -> WHOLE_POOLS.contains(pool.getName())));
    this.clock = clock;
    this.percent = percent;
    this.budget = new MemoryBudget(room, budget);
  }

  @Override
  public void run() {
    measure(false);
  }

  /** @param isUrgent whether the calling thread is about to refuse a client memory, which garbage must not cause */
  private synchronized void measure(boolean isUrgent) {
    lookForLeaving();
    gauge.setMinDataBytes(room.replicaBytes());
    gauge.setEvictedPages(PageCache.SHARED.evictions());
    HeapUse use = use();
    if (gauge.look(use, clock.steadyMillis(), room.isEmptying())
        || (isUrgent && gauge.askIfWorthwhile())) {
      FullCollections.run();
      use = use();
      gauge.look(use, clock.steadyMillis(), room.isEmptying());
    }
    HeapUse conclusive = gauge.conclusive();
    boolean wasFull = room.isFull();
    long allowed = use.most() / 100 * percent;
    if (use.most() > 0) {
      long spareBytes = gauge.freeBytes() / SHARE_OF_FREE_HEAP;
      room.allow(Math.max(MIN_SPARE_REPLICAS, spareBytes / UNSAVED_REPLICA_BYTES));
      resizeClientMemory(allowed - use.used());
    }
    room.see(
        conclusive,
        gauge.isFull()
            ? shares.whenFull(conclusive, room.replicas().heapBytesByFunction())
            : shares.withRoom());
    budget.update(use, allowed);
    if (gauge.isFull() && !wasFull) {
      LOG.warn(
          "heap limit exceeded: {} MB live after GC, limit is {}% of {} MB (miso.limits.heap). Rejecting writes that need more memory, those of large functions first;"
              + " reads and removals continue. Delete data or raise -Xmx.",
          use.live() >> 20, percent, use.most() >> 20);
    } else if (!gauge.isFull() && wasFull) {
      LOG.info("heap usage is below the limit again; accepting all writes");
    }
  }

  private void resizeClientMemory(long freeBytes) {
    if (gauge.isFull()) {
      room.clients().measuredFull();
    } else {
      room.clients().measured(freeBytes, gauge.mayHoldGarbage() ? () -> measure(true) : null);
    }
  }

  private void lookForLeaving() {
    long count = room.leftCount();
    long nowMs = clock.steadyMillis();
    if (count != left) {
      left = count;
      leftMs = nowMs;
    }
    room.emptying(left > 0 && nowMs - leftMs < LEAVING_MS);
  }

  private HeapUse use() {
    long used = 0;
    long live = 0;
    long most = 0;
    for (MemoryPoolMXBean pool : pools) {
      MemoryUsage now = pool.getUsage();
      MemoryUsage collected = pool.getCollectionUsage();
      used += now.getUsed();
      live += collected == null ? now.getUsed() : collected.getUsed();
      most += Math.max(0, now.getMax());
    }
    long collections = collectors.stream()
        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
        .sum();
    return new HeapUse(used, live, most, collections);
  }
}
