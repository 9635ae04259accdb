package io.miso.node.endpoint.call;

import akka.grpc.GrpcServiceException;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.scaladsl.model.HttpHeader;
import akka.http.scaladsl.model.headers.RawHeader;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import java.util.Set;
import scala.collection.Iterator;

/**
 * Limits the headers and the response of one call, so that only that call fails and its client
 * learns the outcome.
 */
record CallLimits(long headerBytes, long replyBytes, long requestBytes, LimitCounts refusals) {

  /** The size above which gRPC libraries reject a response by default. */
  private static final long CLIENT_DEFAULT_BYTES = 4 << 20;

  /** The size that HTTP/2 adds for each header (RFC 9113, 6.5.2). */
  private static final int HEADER_OVERHEAD = 32;

  /** The method names of read-only calls. */
  private static final Set<String> READS =
      Set.of("GetValue", "Get", "Has", "Keys", "List", "Status", "getFunctionInstanceMap", "Check");

  /**
   * Checks the total size of a request's headers.
   *
   * @throws GrpcServiceException if they are too large
   */
  void checkHeaders(HttpRequest request) {
    long bytes = 0;
    Iterator<HttpHeader> headers =
        ((akka.http.scaladsl.model.HttpRequest) request).headers().iterator();
    while (headers.hasNext()) {
      if (headers.next() instanceof RawHeader header) {
        bytes += header.name().length() + header.value().length() + HEADER_OVERHEAD;
      }
    }
    if (bytes > headerBytes) {
      throw new CallLimitException(
          CallLimitException.Kind.HEADER_SIZE,
          Statuses.tooLarge(
              "headers",
              bytes + " bytes exceed the limit of " + headerBytes + " bytes "
                  + refusals.refusedBy(Limit.HEADER_BYTES)));
    }
  }

  /**
   * Checks the size of a unary response. gRPC libraries reject oversized responses without saying
   * that the change was applied.
   *
   * @throws GrpcServiceException if the response is too large; the message says if a change was
   *     applied
   */
  HttpResponse checked(HttpRequest request, HttpResponse response) {
    long bytes = response.entity() instanceof HttpEntity.Strict reply
        ? reply.getData().length() - MessageFrame.HEADER_BYTES
        : 0;
    if (bytes <= replyBytes) {
      return response;
    }
    String path = request.getUri().path();
    boolean isRead = READS.contains(path.substring(path.lastIndexOf('/') + 1));
    long limit = isRead ? readReplyBytes() : replyBytes;
    if (bytes <= limit) {
      return response;
    }
    throw Statuses.tooLarge(
        "reply",
        (isRead ? "" : "the change was applied, so do not repeat it; ") + "the response has "
            + bytes + " bytes, which exceeds the limit of " + limit + " bytes "
            + refusals.refusedBy(Limit.REPLY_BYTES));
  }

  /**
   * Returns the limit for the response to a read. It holds any value that a client can write, unless
   * the operator lowered the limit. A client that rejects the response loses nothing.
   */
  private long readReplyBytes() {
    return replyBytes < CLIENT_DEFAULT_BYTES ? replyBytes : Math.max(replyBytes, requestBytes);
  }
}
