package io.miso.bench.collections;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.miso.bench.comparison.Daemon;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Receives a trigger's batches, and checks the content of each sale. A trigger may repeat an event. */
final class SalesReceiver implements AutoCloseable {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final BitSet sales = new BitSet();
  private @Nullable RuntimeException failure;

  SalesReceiver() throws IOException {
    server.createContext("/", this::receive);
    server.start();
  }

  String url() {
    return "http://" + Daemon.LOOPBACK + ":" + server.getAddress().getPort() + "/";
  }

  /** Returns the number of the first sale that has not arrived, or throws if an event was wrong. */
  synchronized int firstMissing() {
    if (failure != null) {
      throw new IllegalStateException("the trigger delivered a wrong event", failure);
    }
    return sales.nextClearBit(0);
  }

  private synchronized void receive(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      for (JsonElement event : JsonParser.parseString(body).getAsJsonArray()) {
        JsonObject value = event.getAsJsonObject().getAsJsonObject("data").getAsJsonObject("value");
        sales.set(
            Entries.numberOf(Base64.getDecoder().decode(value.get("base64").getAsString())));
      }
      exchange.sendResponseHeaders(204, -1);
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
