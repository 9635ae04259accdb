package io.miso.node.replication.antientropy;

import io.miso.grpc.replication.v1.Fingerprint;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Skips the rounds of anti-entropy on an uplink while this node's replicas stay as they were in the last round. If that round did not find both nodes equal,
 * the pause doubles with each further one. Pure.
 */
final class IdleRounds {
  private final long intervalMs;
  private final long idleMs;
  private @Nullable Fingerprint compared;
  private long comparedAtMs;
  private long pauseMs;

  IdleRounds(Duration interval, Duration idle) {
    this.intervalMs = interval.toMillis();
    this.idleMs = idle.toMillis();
  }

  void roundBegan(Fingerprint own, long nowMs) {
    pauseMs = own.equals(compared) ? Math.min(idleMs, Math.max(intervalMs, 2 * pauseMs)) : 0;
    compared = own;
    comparedAtMs = nowMs;
  }

  /** Notes that the peer has the same replicas. */
  void equal(Fingerprint own) {
    compared = own;
    pauseMs = idleMs;
  }

  /** Notes that earlier rounds say nothing about the peer any more. */
  void reset() {
    compared = null;
  }

  boolean skips(Fingerprint own, long nowMs) {
    return own.equals(compared) && nowMs - comparedAtMs < pauseMs;
  }
}
