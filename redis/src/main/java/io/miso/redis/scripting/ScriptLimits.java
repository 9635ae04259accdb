package io.miso.redis.scripting;

import io.miso.node.identity.NodeClock;
import io.miso.node.settings.ClientMemory;
import io.miso.redis.command.TimeLimit;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The limits of scripts.
 *
 * @param memoryBytes for one running script. The scripts and libraries that all functions keep between calls have the same limit together.
 * @param clients is available once the server has started
 */
record ScriptLimits(LongSupplier nanoTime, long memoryBytes, Supplier<ClientMemory> clients) {

  static final Duration RUN_TIME = TimeLimit.MAX;
  static final Duration LOAD_TIME = Duration.ofMillis(500);

  private static final long MAX_MEMORY_BYTES = 256L << 20;

  /** Returns the limits for this JVM's heap. */
  static ScriptLimits standard(Supplier<ClientMemory> clients) {
    NodeClock clock = NodeClock.system();
    return new ScriptLimits(
        () -> clock.steadyMicros() * 1000,
        Math.min(MAX_MEMORY_BYTES, Runtime.getRuntime().maxMemory() / 8),
        clients);
  }

  /** Returns the limit for a script that starts now. The rest of a full heap must also hold the clients' buffers. */
  long runBytes() {
    ClientMemory memory = clients.get();
    return memory.limitFor(memory.isHeapFull() ? memoryBytes / 2 : memoryBytes);
  }

  /** Returns the limit for one function's cached scripts, which also applies to its libraries. */
  long retainedBytes() {
    return memoryBytes / 4;
  }
}
