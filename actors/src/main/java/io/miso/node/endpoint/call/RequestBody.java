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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Checks the body of a unary request before a service sees it: its size before and after
 * decompression, its encoding and its framing. Generated services would decompress a message
 * without a limit, so they receive only uncompressed ones.
 */
record RequestBody(RequestLimit limit, RequestBudget budget, Materializer materializer) {

  /**
   * Checks the request and calls the handler. The request's bytes count towards the budget until
   * the response is ready.
   *
   * @param function the function that is charged for the bytes; empty if it is unknown
   */
  CompletionStage<HttpResponse> answered(
      HttpRequest request,
      String function,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    RequestBudget.Share share = budget.share(function);
    CompletionStage<HttpResponse> answer = request.entity().isStrict()
        ? Calls.applied(read -> handler.apply(checked(read, share)), request)
        : gathered(request, share).thenCompose(read -> Calls.applied(handler, read));
    // A small request reserves nothing, unless its stream may still be collecting bytes.
    return request.entity().isStrict() && share.isEmpty()
        ? answer
        : answer.whenComplete((response, failure) -> share.release());
  }

  /** Like {@link #answered}, for a body without gRPC's framing, which the handler receives as it is. */
  CompletionStage<HttpResponse> answeredUnframed(
      HttpRequest request,
      String function,
      java.util.function.Function<ByteString, CompletionStage<HttpResponse>> handler) {
    RequestBudget.Share share = budget.share(function);
    CompletionStage<ByteString> body = request.entity() instanceof HttpEntity.Strict strict
        ? CompletableFuture.completedStage(strict.getData())
        : request
            .entity()
            .withoutSizeLimit()
            .getDataBytes()
            .runWith(Sink.fromGraph(new GatheringSink(limit, share)), materializer);
    return body.thenCompose(bytes -> {
          if (bytes.length() > limit.bytes()) {
            throw limit.exceeded("as received");
          }
          return handler.apply(bytes);
        })
        .whenComplete((response, failure) -> share.release());
  }

  /**
   * Collects a message that arrives in several frames. Decoding it while it arrives would reset the
   * stream on an error, and the reset would overtake the status.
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
   * Checks the body and returns the request, usually the same instance.
   *
   * @param request a request whose body is complete
   * @param share is charged for the decompressed body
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

  /**
   * Handles a body that is not one frame. Base64 from browsers and non-gRPC requests are passed to
   * the services, and broken frames are rejected.
   */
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
