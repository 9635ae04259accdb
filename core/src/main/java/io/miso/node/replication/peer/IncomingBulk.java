package io.miso.node.replication.peer;

import io.miso.grpc.node.v1.BulkTransfer;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BulkProgress;
import io.miso.grpc.replication.v1.EncodedStates;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The progress of the scan that a peer is sending. Pure. */
final class IncomingBulk {

  /** A sender does not announce that it cancelled a scan. */
  private static final long MAX_SILENCE_MS = 20_000;

  private @Nullable BulkProgress latest;
  private long receivedAtMs;

  void received(Batch batch, long nowMs) {
    for (EncodedStates range : batch.getEncodedList()) {
      if (range.hasBulk()) {
        latest = range.getBulk().getLast() ? null : range.getBulk();
        receivedAtMs = nowMs;
      }
    }
  }

  void streamLost() {
    latest = null;
  }

  /** Returns nothing unless a scan is running. */
  Optional<BulkTransfer> status(long nowMs) {
    return Optional.ofNullable(latest)
        .filter(progress -> nowMs - receivedAtMs < MAX_SILENCE_MS)
        .map(progress -> BulkTransfer.newBuilder()
            .setFunction(progress.getFunction())
            .setIncoming(true)
            .setDone(progress.getSent())
            .setTotal(progress.getTotal())
            .build());
  }
}
