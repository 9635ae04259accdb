package io.miso.bench.collections;

import io.miso.bench.comparison.Daemon;
import java.io.IOException;

/** The settings of this experiment's daemons. */
final class SmallDaemons {
  private SmallDaemons() {}

  /** Returns a daemon with a heap of 256 MB, which has not started yet. */
  static Daemon named(String name) throws IOException {
    return new Daemon()
        .named(name)
        .withRedisPort()
        // The time of a compiler thread that has ended could not be subtracted from the CPU time.
        .withJavaOptions("-Xmx256m -XX:-UseDynamicNumberOfCompilerThreads")
        // The warm-up would add a constant to both sides of each ratio.
        .withoutWarmUp();
  }
}
