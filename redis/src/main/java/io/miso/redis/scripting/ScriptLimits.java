package io.miso.redis.scripting;

import io.miso.node.identity.NodeClock;
import io.miso.redis.command.TimeLimit;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The limits of scripts.
 *
 * @param memoryBytes for one running script. The scripts and libraries that all functions keep between calls have the same limit together.
 */
record ScriptLimits(LongSupplier nanoTime, long memoryBytes, BooleanSupplier isHeapFull) {

  static final Duration RUN_TIME = TimeLimit.MAX;
  static final Duration LOAD_TIME = Duration.ofMillis(500);

  private static final long MAX_MEMORY_BYTES = 256L << 20;

  /** Returns the limits for this JVM's heap. */
  static ScriptLimits standard(BooleanSupplier isHeapFull) {
    NodeClock clock = NodeClock.system();
    return new ScriptLimits(
        () -> clock.steadyMicros() * 1000,
        Math.min(MAX_MEMORY_BYTES, Runtime.getRuntime().maxMemory() / 8),
        isHeapFull);
  }

  /** Returns the limit for a script that starts now. The rest of a full heap must also hold the clients' buffers. */
  long runBytes() {
    return isHeapFull.getAsBoolean() ? memoryBytes / 2 : memoryBytes;
  }

  /** Returns the limit for one function's cached scripts, which also applies to its libraries. */
  long retainedBytes() {
    return memoryBytes / 4;
  }
}
