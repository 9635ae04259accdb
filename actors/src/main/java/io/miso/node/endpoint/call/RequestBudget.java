package io.miso.node.endpoint.call;

import akka.grpc.GrpcServiceException;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.Shares;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The total bytes that requests in flight may hold across all connections, both as received and
 * decompressed. A request that arrives as one small frame, without its own stream, counts only if
 * it is compressed.
 */
final class RequestBudget {
  private final long bytes;
  private final LimitCounts counts;
  private final AtomicLong held = new AtomicLong();
  private final Shares ofFunction;

  /**
   * Creates an unused budget.
   *
   * @param percent the share of the bytes that one function's requests may hold
   */
  RequestBudget(long bytes, int percent, LimitCounts counts) {
    this.counts = counts;
    this.bytes = bytes;
    this.ofFunction = new Shares(bytes / 100 * percent);
  }

  /**
   * Returns an empty reservation for a request.
   *
   * @param function empty if the function is unknown
   */
  Share share(String function) {
    return new Share(function);
  }

  private GrpcServiceException exceededByFunction() {
    return Statuses.busy(
        "request: this function's requests in flight would exceed their limit of %d bytes %s; the call was not applied, retry later"
            .formatted(ofFunction.most(), counts.refusedBy(Limit.REQUEST_BYTES_PER_FUNCTION)));
  }

  private GrpcServiceException exceeded() {
    return Statuses.busy(
        "request: the requests in flight on this node would exceed their limit of %d bytes %s; the call was not applied, retry later"
            .formatted(bytes, counts.refusedBy(Limit.REQUEST_BYTES_IN_FLIGHT)));
  }

  /**
   * The reservation of one request. The request's steps run in sequence, so they never use it
   * concurrently, and none reserves after the release.
   */
  final class Share {
    private final String function;
    private long reserved;

    private Share(String function) {
      this.function = function;
    }

    /**
     * Reserves more bytes.
     *
     * @throws GrpcServiceException if the budget is exhausted; earlier reservations remain
     */
    void reserve(long more) {
      if (!ofFunction.take(function, more)) {
        throw exceededByFunction();
      }
      long before = held.getAndUpdate(now -> now + more > bytes ? now : now + more);
      if (before + more > bytes) {
        ofFunction.give(function, more);
        throw exceeded();
      }
      reserved += more;
    }

    boolean isEmpty() {
      return reserved == 0;
    }

    /** Releases all reserved bytes. */
    void release() {
      held.addAndGet(-reserved);
      ofFunction.give(function, reserved);
      reserved = 0;
    }
  }
}
