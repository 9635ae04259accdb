package io.miso.node.endpoint.call;

import akka.grpc.GrpcServiceException;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The maximum size of one request, and the time within which it must arrive.
 *
 * @param sizeRejection counts a rejection for size, and names the limit for its message
 */
record RequestLimit(long bytes, Supplier<String> sizeRejection, Duration time, LimitCounts counts) {

  RequestLimit(long bytes, Duration time, LimitCounts counts) {
    this(bytes, () -> counts.refusedBy(Limit.REQUEST_BYTES), time, counts);
  }

  /**
   * Returns whether a message exceeds the limit, given its size including the gRPC frame header.
   */
  boolean isExceededBy(long framed) {
    return framed > bytes + MessageFrame.HEADER_BYTES;
  }

  /**
   * Returns the status for an oversized request.
   *
   * @param when "as received" or "after decompression"
   */
  GrpcServiceException exceeded(String when) {
    return new CallLimitException(
        CallLimitException.Kind.BODY_SIZE,
        Statuses.tooLarge(
            "request",
            "exceeds the limit of %d bytes %s %s".formatted(bytes, when, sizeRejection.get())));
  }

  GrpcServiceException late() {
    return new CallLimitException(
        CallLimitException.Kind.TIME,
        Statuses.tooLarge(
            "request",
            "did not arrive completely within the limit of %d ms %s"
                .formatted(time.toMillis(), counts.refusedBy(Limit.REQUEST_TIME))));
  }
}
