package io.miso.crdt;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/** Requests the JVM's full garbage collections for all parts of a node, so that none repeats a collection that another has just paid for. It is internal. */
public final class FullCollections {
  private static final AtomicLong COUNT = new AtomicLong();

  /** The heap in use after the last requested collection. Any later collection clears it, which also makes the figure outdated. */
  private static volatile WeakReference<AtomicLong> liveBytes = new WeakReference<>(null);

  private FullCollections() {}

  /** Collects in any case. */
  public static void run() {
    System.gc();
    liveBytes = new WeakReference<>(new AtomicLong(usedBytes()));
    COUNT.incrementAndGet();
  }

  /**
   * Collects, unless that is known to be in vain.
   *
   * @param isEnough tests the heap that the last collection has left in use; it gets 0 if that is unknown
   */
  static void runIfUseful(LongPredicate isEnough) {
    AtomicLong known = liveBytes.get();
    if (isEnough.test(known == null ? 0 : known.get())) {
      run();
    }
  }

  /** Collects, unless another caller has done so since an earlier {@link #count}. */
  public static void runUnlessSince(long count) {
    if (count() == count) {
      run();
    }
  }

  /** Returns the number of requested collections so far. */
  public static long count() {
    return COUNT.get();
  }

  /** Returns the heap in use, including garbage. */
  public static long usedBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
