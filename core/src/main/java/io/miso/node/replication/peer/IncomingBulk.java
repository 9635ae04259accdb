package io.miso.node.replication.peer;

import io.miso.grpc.node.v1.BulkTransfer;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BulkProgress;
import io.miso.grpc.replication.v1.EncodedStates;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The progress of the bulk transfer that a peer is sending. Pure. */
final class IncomingBulk {

  /** A sender does not announce that it cancelled a transfer. */
  private static final long MAX_SILENCE_MS = 20_000;

  private @Nullable BulkProgress latest;
  private long receivedAtMs;

  /** Returns true if the batch has the last range of a transfer. */
  boolean received(Batch batch, long nowMs) {
    boolean isLast = false;
    for (EncodedStates range : batch.getEncodedList()) {
      if (range.hasBulk()) {
        latest = range.getBulk().getLast() ? null : range.getBulk();
        receivedAtMs = nowMs;
        isLast |= range.getBulk().getLast();
      }
    }
    return isLast;
  }

  void streamLost() {
    latest = null;
  }

  /** Returns nothing unless a transfer is running. */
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
