package io.miso.node.transport;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.Connection;
import akka.http.javadsl.settings.ServerSettings;
import akka.japi.function.Function;
import akka.stream.Materializer;
import akka.stream.javadsl.Source;
import io.miso.node.endpoint.http1.Http1Layer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import scala.concurrent.duration.FiniteDuration;

/**
 * Serves one HTTP/1 connection of the function port with Akka's plain HTTP/1 layer. The server that
 * Akka binds for both protocols drops the responses after a half-close, and the body of a request
 * that offers an upgrade to HTTP/2.
 */
public final class Http1Server {
  /** A half-close looks like a disconnect, so an endless response continues only this long. */
  private static final FiniteDuration STREAM_AFTER_INPUT =
      FiniteDuration.create(1, TimeUnit.SECONDS);

  private final Http1Tunnel tunnel;
  private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;
  private final CompletableFuture<Long> bytesToRead;
  private final CompletableFuture<Boolean> streaming = new CompletableFuture<>();
  private boolean isBusy;
  private boolean isTerminating;

  private Http1Server(
      Http1Tunnel tunnel, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    this.tunnel = tunnel;
    this.handler = handler;
    this.bytesToRead = tunnel.inputBytes().copy();
  }

  /** Returns the handler to bind on a guarded port. It unpacks the guard's tunnels. */
  public static Function<HttpRequest, CompletionStage<HttpResponse>> around(
      Function<HttpRequest, CompletionStage<HttpResponse>> handler,
      ConnectionGuard guard,
      ServerSettings settings,
      Materializer streams) {
    return request -> {
      @Nullable Http1Tunnel tunnel = guard.takeTunnel(request);
      return tunnel == null
          ? handler.apply(request)
          : new Http1Server(tunnel, handler).serve(request, settings, streams);
    };
  }

  /** The response to the envelope is never sent. It makes Akka close the connection. */
  private CompletionStage<HttpResponse> serve(
      HttpRequest envelope, ServerSettings settings, Materializer streams) {
    ConnectionGuard.Connection connection = tunnel.connection();
    connection.terminating().thenRun(this::terminate);
    // The parser reports a truncated body only if its input ends before it is cancelled.
    connection.outputEnded().thenRun(() -> bytesToRead.complete(0L));
    var unused = streaming.runAfterBoth(
        tunnel.inputBytes(), () -> streams.scheduleOnce(STREAM_AFTER_INPUT, connection::endOutput));
    envelope
        .entity()
        .withoutSizeLimit()
        .getDataBytes()
        .watchTermination((any, end) -> end.whenComplete((done, reset) -> connection.endOutput()))
        // A reset is ordinary, and Akka would log it as a server error.
        .recoverWithRetries(1, Throwable.class, Source::empty)
        .via(new TunnelInput(bytesToRead))
        .via(Http1Layer.flow(this::respond, connection.address(), settings, streams.system()))
        .runWith(new SocketSink(connection), streams);
    return connection
        .outputEnded()
        .thenApply(ended -> HttpResponse.create().withStatus(StatusCodes.GONE));
  }

  private CompletionStage<HttpResponse> respond(HttpRequest request) throws Exception {
    synchronized (this) {
      isBusy = true;
    }
    return handler.apply(request).thenApply(this::responded);
  }

  private synchronized HttpResponse responded(HttpResponse response) {
    isBusy = false;
    if (!response.entity().isStrict() && !response.entity().isKnownEmpty()) {
      streaming.complete(true);
    }
    return isTerminating ? response.addHeader(Connection.create("close")) : response;
  }

  /** Closes the connection after the request in flight, whose body may still be arriving. */
  private synchronized void terminate() {
    isTerminating = true;
    if (!isBusy) {
      bytesToRead.complete(0L);
    }
  }
}
