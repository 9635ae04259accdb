package io.miso.node.relay;

/** Makes a router short of memory, without allocating any. */
public final class RouterMemory {
  private RouterMemory() {}

  public static void fill(Router router) {
    router.memory.add(router.memory.maxBytes() + (1 << 20));
  }
}
