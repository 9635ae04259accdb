package io.miso.crdt;

/** Measures whether the heap can take an unusually large operation. */
final class FreeHeap {
  /** Stays free for the other threads. */
  private static final long MARGIN_BYTES = Runtime.getRuntime().maxMemory() / 6;

  private FreeHeap() {}

  /** Throws a {@link TooLargeException} unless so many bytes are free. Garbage is collected before it can cause a refusal. */
  static void require(long bytes) {
    long maxUsedBytes = Runtime.getRuntime().maxMemory() - MARGIN_BYTES - bytes;
    if (FullCollections.usedBytes() > maxUsedBytes) {
      FullCollections.runIfUseful(liveBytes -> liveBytes < maxUsedBytes);
    }
    if (FullCollections.usedBytes() > maxUsedBytes) {
      throw new TooLargeException();
    }
  }
}
