package io.miso.openfaas;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.openfaas.model.IHandler;
import com.openfaas.model.IRequest;
import com.openfaas.model.IResponse;
import com.openfaas.model.Request;
import com.openfaas.model.Response;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.miso.sdk.MisoException;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Passes HTTP requests to the function's handler and sends its responses. */
final class Requests implements HttpHandler {

  private static final Pattern NON_ASCII = Pattern.compile("[\\x80-\\xff]");

  private final IHandler handler;
  private final int maxBodyBytes;
  private final AtomicInteger inFlight = new AtomicInteger();

  Requests(IHandler handler, int maxBodyBytes) {
    this.handler = handler;
    this.maxBodyBytes = maxBodyBytes;
  }

  boolean areInFlight() {
    return inFlight.get() > 0;
  }

  /** If the caller aborts the request, throws without calling the handler; the server then closes the connection. */
  @Override
  public void handle(HttpExchange exchange) throws IOException {
    inFlight.incrementAndGet();
    try (exchange) {
      respond(exchange);
    } finally {
      inFlight.decrementAndGet();
    }
  }

  private void respond(HttpExchange exchange) throws IOException {
    String length = exchange.getRequestHeaders().getFirst("Content-Length");
    if (length != null && Long.parseLong(length) > maxBodyBytes) {
      send(exchange, tooLarge());
      return;
    }
    byte[] body = exchange.getRequestBody().readNBytes(maxBodyBytes + 1);
    if (body.length > maxBodyBytes) {
      send(exchange, tooLarge());
      return;
    }
    try {
      IResponse response = handler.Handle(request(exchange, body));
      send(exchange, Objects.requireNonNull(response, "the handler returned null"));
    } catch (MisoException.Unavailable e) {
      System.err.println(e.getMessage());
      send(exchange, failure(503, "the function's state cannot be reached\n"));
    } catch (RuntimeException | Error e) {
      e.printStackTrace();
      send(exchange, failure(500, "the function failed\n"));
    }
  }

  private static IRequest request(HttpExchange exchange, byte[] body) {
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    exchange.getRequestHeaders().forEach((name, values) -> headers.put(name, decode(values.get(0))));
    URI uri = uri(exchange.getRequestURI().toString());
    return new Request(new String(body, UTF_8), headers, uri.getRawQuery(), uri.getPath());
  }

  /** Parses a request target, which the server provides with one character per byte. */
  private static URI uri(String target) {
    String escaped = NON_ASCII
        .matcher(target)
        .replaceAll(match -> String.format("%%%02X", (int) match.group().charAt(0)));
    // Without a host in front of it, the "a" of "//a/b" would be taken for the host.
    return URI.create(escaped.startsWith("/") ? "http://function" + escaped : escaped);
  }

  /** Decodes a header value (one character per byte) as UTF-8 if it is valid UTF-8, and as Latin-1 otherwise. */
  private static String decode(String value) {
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(value.getBytes(ISO_8859_1))).toString();
    } catch (CharacterCodingException e) {
      return value;
    }
  }

  /** The server sends each character of a header as one byte, so this returns one character per byte of UTF-8. */
  private static String encode(String value) {
    return new String(value.getBytes(UTF_8), ISO_8859_1);
  }

  /** Sends a response. If a header is invalid, throws before anything is sent. */
  private static void send(HttpExchange exchange, IResponse response) throws IOException {
    Headers headers = exchange.getResponseHeaders();
    headers.clear();
    // The server closes the connection if the caller asks for that, but does not announce it, so
    // the watchdog would try to reuse the connection.
    if ("close".equalsIgnoreCase(exchange.getRequestHeaders().getFirst("Connection"))) {
      headers.set("Connection", "close");
    }
    String text = response.getBody();
    byte[] body = text == null ? new byte[0] : text.getBytes(UTF_8);
    response.getHeaders().forEach((name, value) -> headers.set(name, encode(value)));
    String type = response.getContentType();
    if (type != null && !type.isEmpty()) {
      headers.set("Content-Type", encode(type));
    }
    boolean bare = body.length == 0 || exchange.getRequestMethod().equals("HEAD");
    exchange.sendResponseHeaders(response.getStatusCode(), bare ? -1 : body.length);
    if (!bare) {
      exchange.getResponseBody().write(body);
      // Newer JDKs hold the response back until the rest of the request has arrived.
      exchange.getResponseBody().flush();
    }
  }

  private IResponse tooLarge() {
    Response response = failure(
        413, "the request body is larger than " + maxBodyBytes + " bytes (MAX_BODY_BYTES)\n");
    response.setHeader("Connection", "close");
    return response;
  }

  private static Response failure(int status, String text) {
    Response response = new Response();
    response.setStatusCode(status);
    response.setBody(text);
    return response;
  }
}
