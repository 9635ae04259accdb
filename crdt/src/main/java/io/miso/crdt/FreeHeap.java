package io.miso.crdt;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicLong;

/** Measures whether the heap can take an unusually large operation. */
final class FreeHeap {
  /** Stays free for the other threads. */
  private static final long MARGIN_BYTES = Runtime.getRuntime().maxMemory() / 6;

  /** The heap in use after the last requested collection. Any later collection clears it. Until then, a repeated request needs no other. */
  private static volatile WeakReference<AtomicLong> measured = new WeakReference<>(null);

  private FreeHeap() {}

  /** Throws a {@link TooLargeException} unless so many bytes are free. Garbage is collected before it can cause a refusal. */
  static void require(long bytes) {
    long maxUsedBytes = Runtime.getRuntime().maxMemory() - MARGIN_BYTES - bytes;
    AtomicLong known = measured.get();
    if (maxUsedBytes > (known == null ? 0 : known.get()) && usedBytes() > maxUsedBytes) {
      System.gc();
      measured = new WeakReference<>(new AtomicLong(usedBytes()));
    }
    if (usedBytes() > maxUsedBytes) {
      throw new TooLargeException();
    }
  }

  private static long usedBytes() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
