package io.miso.app.demo;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.miso.app.terminal.UserFailure;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** The cloud's function in {@link SitesDemo}. A trigger posts each sale to it, and it writes one invoice per event id. */
final class InvoiceFunction implements AutoCloseable {
  private static final JsonFactory JSON = new JsonFactory();

  private final HttpServer server;

  /** The object of each sale, by the id of its event. */
  private final Map<String, String> invoices = new ConcurrentHashMap<>();

  InvoiceFunction() {
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    } catch (IOException e) {
      throw new UserFailure(
          "the function cannot open a port on the loopback address: " + e.getMessage(), e);
    }
    server.createContext("/", this::receive);
    server.start();
  }

  /** Returns the value of {@code MISO_TRIGGERS} that sends the sales of all shops here. */
  String trigger() {
    InetSocketAddress bound = server.getAddress();
    return "{invoices {function = %s, objects = \"shop-*/till\", existing = true, url = \"http://%s/\"}}"
        .formatted(
            Branch.FUNCTION, new Address(bound.getAddress().getHostAddress(), bound.getPort()));
  }

  long invoicesOf(String shop) {
    return invoices.values().stream()
        .filter(object -> object.startsWith(shop + "/"))
        .count();
  }

  private void receive(HttpExchange exchange) throws IOException {
    try (exchange;
        JsonParser event = JSON.createParser(exchange.getRequestBody())) {
      Map<String, String> texts = new HashMap<>();
      while (event.nextToken() != null) {
        if (event.hasToken(JsonToken.VALUE_STRING)) {
          texts.put(event.getParsingContext().pathAsPointer().toString(), event.getText());
        }
      }
      invoices.put(
          Objects.requireNonNull(texts.get("/id")),
          Objects.requireNonNull(texts.get("/data/object")));
      exchange.sendResponseHeaders(204, -1);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
