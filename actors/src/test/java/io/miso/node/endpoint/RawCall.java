package io.miso.node.endpoint;

import akka.http.javadsl.Http;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import com.google.protobuf.Message;
import io.miso.node.MisoNode;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** One call over HTTP/2 as it is on the wire, for what gRPC libraries do by themselves, such as ending a call at its deadline. */
final class RawCall {
  private RawCall() {}

  /** The status that the node answers to a call with this header {@code grpc-timeout}: in a header where nothing else is told, else in the trailer. */
  static String status(MisoNode node, String method, Message request, String timeout)
      throws Exception {
    return Source.single(HttpRequest.POST("http://" + node.host() + "/" + method)
            .addHeader(RawHeader.create("te", "trailers"))
            .addHeader(RawHeader.create("grpc-timeout", timeout))
            .withEntity(HttpEntities.create(
                ContentTypes.APPLICATION_GRPC_PROTO, framed(request.toByteArray()))))
        .via(Http.get(node.system())
            .connectionTo(node.host())
            .toPort(node.port())
            .http2WithPriorKnowledge())
        // Within this stream, whose end closes the connection.
        .mapAsync(1, response -> status(node, response))
        .runWith(Sink.head(), node.system())
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);
  }

  private static CompletionStage<String> status(MisoNode node, HttpResponse response) {
    Optional<HttpHeader> status = response.getHeader("grpc-status");
    return status.isPresent()
        ? CompletableFuture.completedFuture(status.get().value())
        : ((HttpEntity.Chunked) response.entity())
            .getChunks()
            .runWith(Sink.last(), node.system())
            .thenApply(RawCall::trailing);
  }

  private static String trailing(HttpEntity.ChunkStreamPart last) {
    for (HttpHeader header : last.getTrailerHeaders()) {
      if (header.is("grpc-status")) {
        return header.value();
      }
    }
    throw new AssertionError("no status in " + last);
  }

  private static ByteString framed(byte[] message) {
    return ByteString.fromArray(ByteBuffer.allocate(5 + message.length)
        .put((byte) 0)
        .putInt(message.length)
        .put(message)
        .array());
  }
}
