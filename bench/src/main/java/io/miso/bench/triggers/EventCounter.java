package io.miso.bench.triggers;

import com.google.gson.stream.JsonReader;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.miso.bench.report.Report;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The receiver. It parses each batch, and counts the distinct events. */
final class EventCounter implements AutoCloseable {
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Set<String> ids = ConcurrentHashMap.newKeySet();
  private final Semaphore arrived = new Semaphore(0);

  EventCounter() throws IOException {
    server.createContext("/", this::receive);
    server.start();
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
  }

  int count() {
    return ids.size();
  }

  /** Waits for the events of a turn, and fails if one is repeated. */
  void await(int events) throws InterruptedException {
    if (!arrived.tryAcquire(events, 2, TimeUnit.MINUTES)) {
      throw new IllegalStateException(
          "only " + ids.size() + " of " + events + " events have arrived");
    }
    Report.require("the number of distinct events", ids.size(), events);
    Report.require("the number of further events", arrived.availablePermits(), 0);
    ids.clear();
  }

  private void receive(HttpExchange exchange) throws IOException {
    int events = 0;
    try (exchange) {
      JsonReader json = new JsonReader(new StringReader(
          new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
      for (json.beginArray(); json.hasNext(); events++) {
        readEvent(json);
      }
      exchange.sendResponseHeaders(204, -1);
    }
    arrived.release(events);
  }

  private void readEvent(JsonReader json) throws IOException {
    json.beginObject();
    while (json.hasNext()) {
      if (json.nextName().equals("id")) {
        ids.add(json.nextString());
      } else {
        json.skipValue();
      }
    }
    json.endObject();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
