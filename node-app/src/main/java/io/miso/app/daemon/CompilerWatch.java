package io.miso.app.daemon;

import io.miso.app.process.Stopwatch;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Paces a load by the work of the JIT compilers, and detects when they have caught up with it. Not thread-safe. */
final class CompilerWatch {
  /** A compilation counts only when it ends, so a window must be longer than the longest one. */
  private static final long WINDOW_MS = 2_000;

  /** The compilers never stop entirely, because rare code keeps reaching their thresholds. */
  private static final int QUIET_PERCENT = 10;

  /** Half of the time between two polls of {@link Stopwatch#await}. */
  private static final long BUSY_MS = 10;

  private static final Duration MAX_PAUSE = Duration.ofMillis(200);

  private final LongSupplier compiledMs;
  private long windowStartMs;
  private long takenMs;
  private long compiledBeforeMs;

  /** @param compiledMs returns the total time that the compilers have worked */
  CompilerWatch(LongSupplier compiledMs) {
    this.compiledMs = compiledMs;
    this.compiledBeforeMs = compiledMs.getAsLong();
  }

  /** If the JVM has no compiler, or does not time it, the first window is quiet. */
  static CompilerWatch ofThisJvm() {
    CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    return new CompilerWatch(
        compilers != null && compilers.isCompilationTimeMonitoringSupported()
            ? compilers::getTotalCompilationTime
            : () -> 0);
  }

  /** Returns true if a window ends now in which the compilers were nearly idle. The time counts from the creation of this object. */
  boolean isQuiet(long elapsedMs) {
    long windowMs = elapsedMs - windowStartMs;
    if (windowMs < WINDOW_MS) {
      return false;
    }
    long busyMs = compiledMs.getAsLong() - compiledBeforeMs;
    windowStartMs = elapsedMs;
    compiledBeforeMs += busyMs;
    return busyMs * 100 < QUIET_PERCENT * windowMs;
  }

  /** Pauses while compilations keep ending. More requests would only run slow code, and take the compilers' CPU time. */
  void yieldToCompilers() {
    var unused = Stopwatch.await(MAX_PAUSE, () -> takeRecentMs() < BUSY_MS);
  }

  /** Returns the time of the compilations that have ended since the last call. */
  private long takeRecentMs() {
    long recentMs = compiledMs.getAsLong() - takenMs;
    takenMs += recentMs;
    return recentMs;
  }
}
