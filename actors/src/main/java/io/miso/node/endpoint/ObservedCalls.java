package io.miso.node.endpoint;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.Trailer;
import akka.http.scaladsl.model.HttpEntity.ChunkStreamPart;
import akka.http.scaladsl.model.HttpEntity.Chunked;
import akka.http.scaladsl.model.HttpEntity.LastChunk;
import akka.stream.javadsl.Source;
import io.grpc.Status;
import io.miso.node.endpoint.http.HttpApi;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;

/** Reports calls to a {@link CallObserver}, if there is one. Thread-safe. */
final class ObservedCalls {
  private static final String STATUS = "grpc-status";

  private volatile @Nullable CallObserver observer;

  /** Sets the observer, or removes it if null. */
  void tell(@Nullable CallObserver told) {
    observer = told;
  }

  /**
   * Reports the start of a call. Its response must pass through the result, unless that is null.
   */
  @Nullable
  UnaryOperator<HttpResponse> began(HttpRequest request) {
    @Nullable CallObserver told = observer;
    if (told == null) {
      return null;
    }
    Consumer<String> ended = told.began(request.getUri().path().substring(1), headers(request));
    return response -> ending(response, ended);
  }

  /** Lets the HTTP API answer a request, and reports its start and end. */
  CompletionStage<HttpResponse> answer(HttpApi api, HttpRequest request) {
    @Nullable CallObserver told = observer;
    if (told == null) {
      return api.answer(request);
    }
    IntConsumer ended =
        told.beganHttp(request.method().value(), api.routeOf(request), headers(request));
    return api.answer(request).thenApply(response -> {
      ended.accept(response.status().intValue());
      return response;
    });
  }

  private static Function<String, @Nullable String> headers(HttpRequest request) {
    return name -> request.getHeader(name).map(HttpHeader::value).orElse(null);
  }

  /** The status may be in the headers, the trailer or the last chunk, depending on the handler. */
  private static HttpResponse ending(HttpResponse response, Consumer<String> ended) {
    if (((akka.http.scaladsl.model.HttpResponse) response).entity() instanceof Chunked body) {
      return atTheEnd(response, body, ended);
    }
    ended.accept(response
        .getHeader(STATUS)
        .map(HttpHeader::value)
        .or(() -> response.getAttribute(AttributeKeys.trailer).flatMap(ObservedCalls::status))
        .map(ObservedCalls::name)
        .orElse(Status.Code.UNKNOWN.name()));
    return response;
  }

  private static HttpResponse atTheEnd(
      HttpResponse response, Chunked body, Consumer<String> ended) {
    AtomicReference<String> status = new AtomicReference<>(Status.Code.CANCELLED.name());
    Source<ChunkStreamPart, Object> chunks = Source.fromGraph(body.chunks())
        .map(chunk -> {
          if (chunk instanceof LastChunk last) {
            last.getTrailerHeaders().forEach(header -> {
              if (header.is(STATUS)) {
                status.set(name(header.value()));
              }
            });
          }
          return chunk;
        })
        .watchTermination((value, done) -> {
          var unused = done.whenComplete((ok, failure) -> ended.accept(status.get()));
          return value;
        });
    return response.withEntity(new Chunked(body.contentType(), chunks.asScala()));
  }

  private static Optional<String> status(Trailer trailer) {
    return CollectionConverters.asJava(((akka.http.scaladsl.model.Trailer) trailer).headers())
        .stream()
        .filter(header -> header._1().equals(STATUS))
        .map(Tuple2::_2)
        .findFirst();
  }

  private static String name(String code) {
    return Status.fromCodeValue(Integer.parseInt(code)).getCode().name();
  }
}
