package io.miso.bench.failover;

import java.util.Locale;

/** How a primary fails. */
enum Fault {
  /** The process ends, and the kernel closes its connections. */
  KILL,
  /** The process falls silent, as after a power cut. */
  FREEZE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
