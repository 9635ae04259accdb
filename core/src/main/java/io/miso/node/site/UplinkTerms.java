package io.miso.node.site;

import io.miso.grpc.replication.v1.Uplink;
import java.time.Duration;

/**
 * How both ends use an uplink; see {@code miso.site.uplink} in {@code reference.conf}.
 *
 * @param bytesPerSecond 0 for no limit
 */
public record UplinkTerms(
    Duration interval,
    Duration heartbeatInterval,
    Duration timeout,
    long bytesPerSecond,
    boolean compresses) {
  public static final Duration MIN_HEARTBEAT_INTERVAL = Duration.ofSeconds(1);
  public static final Duration MIN_TIMEOUT = Duration.ofSeconds(2);
  public static final Duration MAX_DURATION = Duration.ofHours(1);
  public static final long MIN_BYTES_PER_SECOND = 1024;

  public static final long MIN_BATCH_BYTES = 16 * 1024;
  private static final long MAX_BATCH_BYTES = 64 * 1024;

  /** Decodes a peer's terms. A value that is out of range becomes the nearest valid one. */
  public static UplinkTerms of(Uplink encoded) {
    long bandwidth = encoded.getBytesPerSecond();
    return new UplinkTerms(
        clamp(encoded.getIntervalMs(), Duration.ZERO),
        clamp(encoded.getHeartbeatMs(), MIN_HEARTBEAT_INTERVAL),
        clamp(encoded.getTimeoutMs(), MIN_TIMEOUT),
        bandwidth <= 0 ? 0 : Math.max(MIN_BYTES_PER_SECOND, bandwidth),
        encoded.getCompresses());
  }

  private static Duration clamp(int millis, Duration min) {
    return Duration.ofMillis(Math.min(
        MAX_DURATION.toMillis(), Math.max(min.toMillis(), Integer.toUnsignedLong(millis))));
  }

  /** Returns the size of a batch. A batch that takes long on a slow link looks like a failure of that link. */
  public long batchBytes() {
    return bytesPerSecond == 0
        ? MAX_BATCH_BYTES
        : Math.max(MIN_BATCH_BYTES, Math.min(MAX_BATCH_BYTES, bytesPerSecond));
  }

  public Uplink encode(Grant grant) {
    return Uplink.newBuilder()
        .setGrant(grant.encode())
        .setIntervalMs((int) interval.toMillis())
        .setHeartbeatMs((int) heartbeatInterval.toMillis())
        .setTimeoutMs((int) timeout.toMillis())
        .setBytesPerSecond(bytesPerSecond)
        .setCompresses(compresses)
        .build();
  }
}
