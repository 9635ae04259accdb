package io.miso.node.endpoint.call;

import akka.grpc.GrpcServiceException;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;

/**
 * The total bytes that requests in flight may hold across all connections, both as received and
 * decompressed. A request that arrives as one small frame, without its own stream, counts only if
 * it is compressed.
 */
final class RequestBudget {
  private final LimitCounts counts;
  private final ClientMemory.Account memory;

  /**
   * Creates an unused budget.
   *
   * @param percent the share of the bytes that one function's requests may hold
   */
  RequestBudget(long bytes, int percent, LimitCounts counts) {
    this.counts = counts;
    this.memory = counts.clientMemory().open(bytes, bytes / 100 * percent);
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
            .formatted(
                memory.maxBytesPerOwner(), counts.refusedBy(Limit.REQUEST_BYTES_PER_FUNCTION)));
  }

  private GrpcServiceException exceeded() {
    return Statuses.busy(
        "request: the requests in flight on this node would exceed their limit of %d bytes %s; the call was not applied, retry later"
            .formatted(memory.maxBytes(), counts.refusedBy(Limit.REQUEST_BYTES_IN_FLIGHT)));
  }

  private GrpcServiceException exceededByAllClients() {
    return Statuses.busy("request: the call was not applied, because " + ClientMemory.EXHAUSTED
        + " " + counts.refusedBy(Limit.HEAP));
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
      reserved += switch (memory.take(function, more)) {
        case TAKEN -> more;
        case OWNER_LIMIT -> throw exceededByFunction();
        case ACCOUNT_LIMIT -> throw exceeded();
        case NODE_LIMIT -> throw exceededByAllClients();
      };
    }

    boolean isEmpty() {
      return reserved == 0;
    }

    /** Releases all reserved bytes. */
    void release() {
      memory.give(function, reserved);
      reserved = 0;
    }
  }
}
