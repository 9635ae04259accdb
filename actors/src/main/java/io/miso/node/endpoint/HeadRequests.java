package io.miso.node.endpoint;

import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.ResponseEntity;
import akka.japi.function.Function;
import akka.stream.javadsl.Source;
import java.util.concurrent.CompletionStage;

/** Answers HEAD like GET, without the body (RFC 9110, 9.3.2). Akka can do that only for HTTP/1. */
public final class HeadRequests {
  private HeadRequests() {}

  public static Function<HttpRequest, CompletionStage<HttpResponse>> asGet(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return request -> request.method().equals(HttpMethods.HEAD)
        ? handler
            .apply(request.withMethod(HttpMethods.GET))
            .thenApply(response -> response.withEntity(withoutBody(response.entity())))
        : handler.apply(request);
  }

  /** Keeps the type and the length, and never starts a stream. */
  private static ResponseEntity withoutBody(ResponseEntity entity) {
    if (entity.isKnownEmpty()) {
      return entity;
    }
    return entity.getContentLengthOption().isPresent()
        ? HttpEntities.create(
            entity.getContentType(), entity.getContentLengthOption().getAsLong(), Source.empty())
        : HttpEntities.createCloseDelimited(entity.getContentType(), Source.empty());
  }
}
