package io.miso.node.engine.heap;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;

/** Whether there is room for more on the heap, as of the last look. Thread-safe; asked by every operation that writes, so it is one volatile read. */
public final class HeapRoom {

  /** How long anybody waits while it {@link #isCrowded}. */
  public static final long CROWDED_PATIENCE_MS = 1_000;

  /** After how long who waits for room looks again. */
  public static final Duration LOOK_AGAIN = Duration.ofMillis(50);

  /** What was seen last. */
  public record Seen(HeapUse use, boolean isFull) {}

  private volatile boolean full;
  private volatile boolean tight;
  private volatile boolean emptying;
  private final LongAdder left = new LongAdder();
  private final LongAdder came = new LongAdder();
  private volatile long reserved;
  private volatile long mostActors = Long.MAX_VALUE;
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

  /** So many bytes will be needed at once, and count as being in use when it is judged whether the heap is full. */
  public void reserve(long bytes) {
    reserved = bytes;
  }

  long reserved() {
    return reserved;
  }

  /** A CRDT got an actor. */
  public void came() {
    came.increment();
  }

  /** Whether more actors of CRDTs would fill the heap, and some are ending: who needs another one does well to wait a moment. */
  public boolean isCrowded() {
    return emptying && hasTooManyActors();
  }

  /** Whether there are more actors of CRDTs than the last collection left room for. */
  public boolean hasTooManyActors() {
    return actors() > mostActors;
  }

  long actors() {
    return came.sum() - left.sum();
  }

  /** There is room for so many actors of CRDTs. */
  public void allow(long actors) {
    mostActors = actors;
  }

  /** The actor of a CRDT is gone, so that a collection finds more room. */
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
