package io.miso.node.endpoint.http1;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.japi.function.Function;
import akka.stream.Attributes;
import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.stream.TLSProtocol.SslTlsOutbound;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.TLSPlacebo;
import akka.util.ByteString;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import scala.concurrent.duration.FiniteDuration;

/** Akka's plain HTTP/1 server, without a socket. */
public final class Http1Layer {
  /** As in Akka's bound servers, this lets an error response overtake the cancelled request. */
  private static final Attributes DELAYED_CANCELLATION = Attributes.apply(
      new Attributes.CancellationStrategy(Attributes.cancellationStrategyAfterDelay(
          FiniteDuration.create(100, TimeUnit.MILLISECONDS),
          Attributes.cancellationStrategyFailStage())));

  private Http1Layer() {}

  /** Returns a flow from the bytes of a client's requests to the bytes of the responses. */
  public static Flow<ByteString, ByteString, NotUsed> flow(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler,
      Optional<InetSocketAddress> client,
      ServerSettings settings,
      ActorSystem system) {
    return Flow.of(HttpRequest.class)
        .mapAsync(1, handler)
        .join(Http.get(system)
            .serverLayer(settings, client)
            .atop(BidiFlow.fromFlows(
                Flow.of(SslTlsOutbound.class),
                Flow.<SessionBytes, SslTlsInbound>fromFunction(bytes -> bytes)))
            .atop(TLSPlacebo.getInstance()))
        .addAttributes(DELAYED_CANCELLATION);
  }
}
