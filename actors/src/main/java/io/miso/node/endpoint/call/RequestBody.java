package io.miso.node.endpoint.call;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akka.stream.Materializer;
import akka.stream.javadsl.Sink;
import akka.util.ByteString;
import java.util.Base64;
import java.util.concurrent.CompletionStage;

/**
 * The body of a unary request, checked before a service sees it: its size as it comes and after expansion, its encoding, its frame. What
 * generated services do with a compressed message is to expand all of it, so they get none.
 */
record RequestBody(RequestLimit limit, RequestBudget budget, Materializer materializer) {

  /**
   * What a handler answers to the request, which is checked before; its bytes count as held until then.
   *
   * @param function whose bytes they are; empty where nobody knows
   */
  CompletionStage<HttpResponse> answered(
      HttpRequest request,
      String function,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    RequestBudget.Share share = budget.share(function);
    CompletionStage<HttpResponse> answer = request.entity().isStrict()
        ? Calls.applied(read -> handler.apply(checked(read, share)), request)
        : gathered(request, share).thenCompose(read -> Calls.applied(handler, read));
    // Small requests hold nothing, unless a stream may be gathering still.
    return request.entity().isStrict() && share.isEmpty()
        ? answer
        : answer.whenComplete((response, failure) -> share.release());
  }

  /**
   * The request with all of its one message, which came in several frames. Decoding a message while it comes resets the stream where it
   * is found to be bad, and the reset overtakes the status.
   */
  private CompletionStage<HttpRequest> gathered(HttpRequest request, RequestBudget.Share share) {
    return request
        .entity()
        .getDataBytes()
        .runWith(Sink.fromGraph(new GatheringSink(limit, share)), materializer)
        .thenApply(bytes -> checked(
            request.withEntity(
                HttpEntities.create(request.entity().getContentType(), bytes.compact())),
            share));
  }

  /**
   * The request where its body is well; mostly the very same.
   *
   * @param request whose body is there
   * @param share holds what the body expands to
   */
  HttpRequest checked(HttpRequest request, RequestBudget.Share share) {
    ByteString bytes = ((HttpEntity.Strict) request.entity()).getData();
    if (limit.isExceededBy(bytes.length())) {
      throw limit.exceeded("as received");
    }
    String encoding = request.getHeader("grpc-encoding").map(HttpHeader::value).orElse("identity");
    boolean gzip = encoding.equals("gzip");
    if (!gzip && !encoding.equals("identity")) {
      throw Statuses.unimplemented(
          "unsupported grpc-encoding '" + encoding + "'; use gzip or identity");
    }
    if (!MessageFrame.isWhole(bytes)) {
      return otherThanFramed(request, bytes, gzip);
    }
    if (!MessageFrame.isCompressed(bytes)) {
      return request;
    }
    if (!gzip) {
      throw Statuses.invalid(
          "request", "is flagged as compressed, but grpc-encoding names no compression");
    }
    return request.withEntity(HttpEntities.create(
        request.entity().getContentType(), MessageFrame.expanded(bytes, limit, share)));
  }

  /** Base64 for browsers, and what is no gRPC, which the services answer; frames that are broken. */
  private static HttpRequest otherThanFramed(HttpRequest request, ByteString bytes, boolean gzip) {
    ContentType type = request.entity().getContentType();
    String subType = type.mediaType().subType();
    if (subType.startsWith("grpc-web-text")) {
      if (gzip) {
        throw Statuses.unimplemented(
            "compressed requests in base64 (grpc-web-text) are not supported");
      }
      if (!isFramedInBase64(bytes)) {
        throw Statuses.invalid("request", "must be one complete, uncompressed message in base64");
      }
      return request;
    }
    if (subType.startsWith("grpc")) {
      throw MessageFrame.broken(bytes);
    }
    return request;
  }

  private static boolean isFramedInBase64(ByteString bytes) {
    try {
      ByteString frame = ByteString.fromArrayUnsafe(Base64.getDecoder().decode(bytes.toArray()));
      return MessageFrame.isWhole(frame) && !MessageFrame.isCompressed(frame);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
