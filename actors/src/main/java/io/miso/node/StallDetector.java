package io.miso.node;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects an executor that no longer runs its tasks. It counts checks instead of reading a clock,
 * so a paused process or a suspended machine is no stall.
 */
final class StallDetector {
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Well above the time limit of a Redis script or transaction. */
  static final int MAX_CHECKS = 20;

  private static final Logger LOG = LoggerFactory.getLogger(MisoNode.class);

  private final String name;
  private final Executor executor;
  private final Supplier<String> explanation;
  private volatile boolean isProbeQueued;
  private volatile boolean isStuck;
  private long missedChecks;

  /** @param explanation returns the cause or the remedy of a stall, for the log */
  StallDetector(String name, Executor executor, Supplier<String> explanation) {
    this.name = name;
    this.executor = executor;
    this.explanation = explanation;
  }

  /** One thread calls this once per {@link #CHECK_INTERVAL}. */
  void check() {
    if (!isProbeQueued) {
      if (isStuck) {
        isStuck = false;
        LOG.info("{} runs again after {} s", name, seconds(missedChecks));
      }
      missedChecks = 0;
      isProbeQueued = true;
      executor.execute(() -> isProbeQueued = false);
    } else if (++missedChecks == MAX_CHECKS) {
      isStuck = true;
      LOG.error("{}. {}", description(), explanation.get());
    }
  }

  /** Describes the current stall. Any thread calls this. */
  Optional<String> stall() {
    return isStuck ? Optional.of(description()) : Optional.empty();
  }

  private String description() {
    return name + " has been stuck for at least " + seconds(MAX_CHECKS) + " s";
  }

  private static long seconds(long checks) {
    return CHECK_INTERVAL.multipliedBy(checks).toSeconds();
  }
}
