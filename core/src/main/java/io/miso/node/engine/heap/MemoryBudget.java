package io.miso.node.engine.heap;

/**
 * Decides whether replicas have to be evicted. It compares their estimated size with a budget, so garbage causes no eviction. Each collection corrects the
 * estimate, and shows how much the rest of the process needs. Not thread-safe.
 */
final class MemoryBudget {

  /** The heap that a few seconds of writes to distinct replicas take. By default, this much stays free below the limit, or half of the limit if that is less. */
  private static final long SPARE_BYTES = 256L << 20;

  /** Eviction continues until the usage is this fraction below the budget, so that it does not start again at once. */
  private static final int HYSTERESIS_PARTS = 8;

  private final HeapRoom room;
  private final long configuredBytes;
  private long live = -1;

  /** @param configuredBytes 0 to derive the budget from the heap limit */
  MemoryBudget(HeapRoom room, long configuredBytes) {
    this.room = room;
    this.configuredBytes = configuredBytes;
  }

  /** Takes a measurement, and tells the {@link HeapRoom} the result. */
  void update(HeapUse use, long limitBytes) {
    // G1 also counts its young collections, which do not measure the live data.
    if (use.live() != live) {
      live = use.live();
      room.setOtherBytes((live == 0 ? use.used() : live) - room.replicaBytes());
    }
    long bytes = Math.min(use.used(), room.liveBytes());
    long budget =
        configuredBytes > 0 ? configuredBytes : limitBytes - Math.min(limitBytes / 2, SPARE_BYTES);
    room.tighten(
        room.isFull() || bytes > (room.isTight() ? budget - budget / HYSTERESIS_PARTS : budget));
    // Loads may use half of the memory between the budget and the limit.
    room.allowLoads(
        use.most() == 0 ? Long.MAX_VALUE : (Math.min(budget, limitBytes) + limitBytes) / 2 - bytes);
    room.setAmple(
        configuredBytes == 0 && limitBytes - bytes > Math.max(limitBytes / 2, 2 * SPARE_BYTES));
  }
}
