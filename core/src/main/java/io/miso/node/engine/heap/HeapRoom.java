package io.miso.node.engine.heap;

import io.miso.node.settings.ClientMemory;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The heap's headroom as of the last measurement. Thread-safe. Every write checks it, so the check
 * is one volatile read.
 */
public final class HeapRoom {

  /** The last measurement. */
  public record Seen(HeapUse use, boolean isFull) {}

  /** Without free memory, loads may still take this fraction of the heap, and at least the minimum. */
  private static final int SHARE_OF_LOADS = 20;

  private static final long MIN_LOADED_BYTES = 2 << 20;

  /** Changes may take this fraction of the free heap, because their commit makes several copies. */
  private static final int SHARE_OF_COMMIT = 10;

  private static final long MIN_COMMIT_BYTES = 1 << 20;
  private static final int SHARE_OF_PINS = 8;

  /** The heap that loads have taken since their allowance was renewed, less what evictions and drops have freed. */
  private final AtomicLong loadedBytes = new AtomicLong();

  /** The free memory for loads when their allowance was last renewed; 0 if there is none. */
  private volatile long freeForLoads = Long.MAX_VALUE;

  private volatile boolean full;
  private volatile boolean tight;
  private volatile long otherBytes;
  private volatile boolean ample;
  private volatile boolean emptying;
  private final LongAdder left = new LongAdder();
  private volatile ReplicaHeap replicas = Map::of;

  private volatile long spareReplicas = Long.MAX_VALUE;
  private volatile Seen seen = new Seen(new HeapUse(0, 0, 0, 0), false);
  private final ClientMemory clients;
  private final FunctionRoom functions = new FunctionRoom();

  public HeapRoom() {
    this(new ClientMemory());
  }

  public HeapRoom(ClientMemory clients) {
    this.clients = clients;
  }

  /** Returns the budget for the memory that clients hold, which follows the measurements. */
  public ClientMemory clients() {
    return clients;
  }

  public FunctionRoom functions() {
    return functions;
  }

  /** Returns true if the heap is above its limit. {@link #functions} tells whose writes are refused. */
  public boolean isFull() {
    return full;
  }

  /**
   * Returns false if evicted replicas must stay on disk for now, because loads would outrun eviction. A full heap still admits some, so that reads and removals
   * continue. But a loaded replica may be unable to leave again, for example as a tombstone.
   */
  public boolean admitsLoads() {
    return hasFreeMemoryForLoads() || loadedBytes.get() < minAllowance();
  }

  /** Like {@link #admitsLoads}, with a second allowance for the work that has waited for evictions in vain. */
  public boolean admitsOverdueLoads() {
    return hasFreeMemoryForLoads() || loadedBytes.get() < 2 * minAllowance();
  }

  private long minAllowance() {
    return Math.max(MIN_LOADED_BYTES, seen.use().most() / SHARE_OF_LOADS);
  }

  /** Returns true if further loads depend on no eviction. */
  public boolean hasFreeMemoryForLoads() {
    return !full && loadedBytes.get() < freeForLoads;
  }

  /** Renews the allowance of loads if enough memory is free for them. Otherwise only evictions renew it. */
  public void allowLoads(long freeBytes) {
    boolean isEnough = !full && freeBytes > minAllowance();
    freeForLoads = isEnough ? freeBytes : 0;
    if (isEnough) {
      loadedBytes.set(0);
    }
  }

  /** Counts a replica that was read from disk to enter memory. */
  public void loaded(long replicaBytes) {
    loadedBytes.addAndGet(replicaBytes);
  }

  /** Sets the source of {@link #replicaBytes}. It replaces that of the node's previous id. */
  public void measureReplicasBy(ReplicaHeap source) {
    replicas = source;
  }

  /** Returns the estimated heap of the replicas in memory. */
  public long replicaBytes() {
    return replicas.heapBytesByFunction().values().stream()
        .mapToLong(Long::longValue)
        .sum();
  }

  ReplicaHeap replicas() {
    return replicas;
  }

  /** Returns the estimated heap that is in use, without garbage. */
  public long liveBytes() {
    return Math.max(0, otherBytes + replicaBytes());
  }

  /** Sets how much more heap is live than the {@link #replicaBytes}. It is negative if those are overestimated. */
  void setOtherBytes(long bytes) {
    otherBytes = bytes;
  }

  /** Counts a replica that was evicted or dropped. */
  public void unloaded(long replicaBytes) {
    if (loadedBytes.get() > 0) {
      loadedBytes.updateAndGet(bytes -> Math.max(0, bytes - replicaBytes));
    }
  }

  public Seen seen() {
    return seen;
  }

  /** Returns true if idle replicas should be evicted immediately. */
  public boolean isTight() {
    return tight;
  }

  /** Returns true if so much of the heap is free that evicting an idle replica gains nothing. */
  public boolean isAmple() {
    return ample;
  }

  public void setAmple(boolean isAmple) {
    ample = isAmple;
  }

  public void tighten(boolean isTight) {
    tight = isTight;
  }

  /** Returns how many small replicas that cannot be evicted, such as unsaved ones, fit into the heap. */
  public long spareReplicas() {
    return spareReplicas;
  }

  /** Returns true if the free heap can hold changes of this size while they are encoded for one commit. */
  public boolean hasRoomToCommit(long bytes) {
    if (bytes <= MIN_COMMIT_BYTES) {
      return true;
    }
    HeapUse use = seen.use();
    return use.most() == 0 || bytes <= (use.most() - use.live()) / SHARE_OF_COMMIT;
  }

  /** Returns true if one transaction may keep loaded replicas of this weight from being evicted. */
  public boolean hasRoomToPin(long bytes) {
    long most = seen.use().most();
    return most == 0 || bytes <= most / SHARE_OF_PINS;
  }

  public void allow(long replicas) {
    spareReplicas = replicas;
  }

  /** Reports that a replica was evicted, packed or made smaller, so that a collection would free memory. */
  public void left() {
    left.increment();
  }

  /**
   * Returns true if {@link #left} was called recently, so a caller that finds the heap full may
   * wait briefly.
   */
  public boolean isEmptying() {
    return emptying;
  }

  /** Returns the number of calls to {@link #left}. */
  long leftCount() {
    return left.sum();
  }

  public void emptying(boolean isEmptying) {
    emptying = isEmptying;
  }

  /** Records a measurement that affects all functions alike. */
  public void see(HeapUse use, boolean isFull) {
    see(use, isFull ? Fullness.ALL : Fullness.NONE);
  }

  /** Records a measurement of the heap, and the functions that it refuses. */
  public void see(HeapUse use, Fullness refused) {
    boolean isFull = refused.isFull();
    functions.setHeap(refused);
    seen = new Seen(use, isFull);
    if (isFull != full) {
      loadedBytes.set(0);
    }
    full = isFull;
  }
}
