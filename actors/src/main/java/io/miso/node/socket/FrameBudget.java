package io.miso.node.socket;

import io.miso.node.settings.ClientMemory;

/** The heap that the incomplete frames of direct connections may take. Thread-safe. */
final class FrameBudget {

  /** Connections that hold at most this have their own account, so that large frames cannot displace ordinary traffic. */
  private static final int SMALL_BYTES = 80 * 1024;

  private final ClientMemory.Account small;
  private final ClientMemory.Account large;

  FrameBudget(ClientMemory memory, long maxBytes) {
    this.small = memory.open(maxBytes);
    this.large = memory.open(maxBytes);
  }

  long maxBytes() {
    return large.maxBytes();
  }

  /** Changes one connection's share. Returns false if that connection has to release it. */
  boolean change(int fromBytes, int toBytes) {
    accountFor(fromBytes).add(-fromBytes);
    accountFor(toBytes).add(toBytes);
    return toBytes <= fromBytes || !accountFor(toBytes).isExceeded();
  }

  private ClientMemory.Account accountFor(int bytes) {
    return bytes <= SMALL_BYTES ? small : large;
  }
}
