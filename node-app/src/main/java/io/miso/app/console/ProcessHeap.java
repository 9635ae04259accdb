package io.miso.app.console;

/** The heap of this process right now. The status of a node has only the figure of the last full collection, which may be hours old. */
final class ProcessHeap {
  private ProcessHeap() {}

  /** Includes garbage that has not been collected yet. */
  static long usedBytes() {
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  static long maxBytes() {
    return Runtime.getRuntime().maxMemory();
  }
}
