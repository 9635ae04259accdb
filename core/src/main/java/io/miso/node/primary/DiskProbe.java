package io.miso.node.primary;

import java.util.OptionalLong;

/** Detects a disk whose commits neither end nor fail, such as a detached network volume. */
final class DiskProbe {
  private static final long MAX_COMMIT_MS = 10_000;

  private final PrimaryHost host;
  private OptionalLong waitingSinceMs = OptionalLong.empty();

  DiskProbe(PrimaryHost host) {
    this.host = host;
  }

  /** Returns true if the commit that an earlier call has requested is overdue. */
  boolean isStalled() {
    if (waitingSinceMs.isEmpty()) {
      waitingSinceMs = OptionalLong.of(host.nowMs());
      host.whenStored(() -> waitingSinceMs = OptionalLong.empty());
    }
    return host.nowMs() - waitingSinceMs.getAsLong() >= MAX_COMMIT_MS;
  }
}
