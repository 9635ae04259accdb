package io.miso.node.endpoint.call;

import akka.grpc.GrpcServiceException;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.Shares;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that all requests under way may hold at a time, over all connections: as they came and, where they were compressed, what
 * they expand to. A request without a stream of its own, which is one small frame, holds nothing unless it is compressed.
 */
final class RequestBudget {
  private final long bytes;
  private final LimitCounts counts;
  private final AtomicLong held = new AtomicLong();
  private final Shares ofFunction;

  /**
   * Nothing is held.
   *
   * @param percent of the bytes that requests of one function may hold
   */
  RequestBudget(long bytes, int percent, LimitCounts counts) {
    this.counts = counts;
    this.bytes = bytes;
    this.ofFunction = new Shares(bytes / 100 * percent);
  }

  /**
   * What a request holds, nothing to begin with.
   *
   * @param function empty where nobody knows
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

  /** Of one request. Its steps follow each other and so use it one at a time; none reserves after the release. */
  final class Share {
    private final String function;
    private long reserved;

    private Share(String function) {
      this.function = function;
    }

    /**
     * Holds so many bytes more.
     *
     * @throws GrpcServiceException where the budget has no more; what was held before still is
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

    /** Gives everything back. */
    void release() {
      held.addAndGet(-reserved);
      ofFunction.give(function, reserved);
      reserved = 0;
    }
  }
}
