package io.miso.node.engine.heap;

import java.util.concurrent.atomic.LongAdder;

/** Whether there is room for more on the heap, as of the last look. Thread-safe; asked by every operation that writes, so it is one volatile read. */
public final class HeapRoom {

  /** What was seen last. */
  public record Seen(HeapUse use, boolean isFull) {}

  private volatile boolean full;
  private volatile boolean tight;
  private volatile boolean emptying;
  private final LongAdder left = new LongAdder();

  private volatile long spareReplicas = Long.MAX_VALUE;
  private volatile Seen seen = new Seen(new HeapUse(0, 0, 0, 0), false);

  /** Whether what would make the heap grow is to be refused. */
  public boolean isFull() {
    return full;
  }

  public Seen seen() {
    return seen;
  }

  /** Whether what nobody uses is to leave memory at once. */
  public boolean isTight() {
    return tight;
  }

  public void tighten(boolean isTight) {
    tight = isTight;
  }

  /** Returns how many small replicas that cannot be evicted, such as unsaved ones, fit into the heap. */
  public long spareReplicas() {
    return spareReplicas;
  }

  public void allow(long replicas) {
    spareReplicas = replicas;
  }

  /** Reports that a replica was evicted, packed or made smaller, so that a collection would free memory. */
  public void left() {
    left.increment();
  }

  /** Whether something {@link #left} lately: who finds the heap full may wait a moment. */
  public boolean isEmptying() {
    return emptying;
  }

  /** How often something left. */
  long leftCount() {
    return left.sum();
  }

  public void emptying(boolean isEmptying) {
    emptying = isEmptying;
  }

  /** The heap was looked at. */
  public void see(HeapUse use, boolean isFull) {
    seen = new Seen(use, isFull);
    full = isFull;
  }
}
