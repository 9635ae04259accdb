package alarms;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.miso.sdk.MisoException;
import io.miso.sdk.QueryPage;
import io.miso.sdk.Watch;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

/** Serves the page, passes its commands to the chosen site's function, and streams live queries. */
final class Server {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MAX_BODY_BYTES = 4096;
  private static final int MAX_TEXT_LENGTH = 100;
  private static final int MAX_PAGES = 16;

  private final Map<String, Fleet> fleets;
  private final Links links;
  private final Semaphore pages = new Semaphore(MAX_PAGES);

  Server(Map<String, Fleet> fleets, Links links) {
    this.fleets = fleets;
    this.links = links;
  }

  /** Listens on a free port of this machine, and returns the address of the page. */
  String start() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setExecutor(Executors.newFixedThreadPool(MAX_PAGES + 4));
    server.createContext("/", this::route);
    server.start();
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  private void route(HttpExchange http) throws IOException {
    try {
      switch (http.getRequestMethod() + " " + http.getRequestURI()) {
        case "GET /" -> sendFile(http, "index.html", "text/html");
        case "GET /page.css" -> sendFile(http, "page.css", "text/css");
        case "GET /page.js" -> sendFile(http, "page.js", "text/javascript");
        case "GET /events" -> stream(http, false);
        case "GET /events?alarms" -> stream(http, true);
        case "POST /commands" -> sendJson(http, 200, perform(readJson(http)));
        default -> sendJson(http, 404, "no such page");
      }
    } catch (IllegalArgumentException | JacksonException | MisoException.InvalidRequest e) {
      sendJson(http, 400, e.getMessage());
    } catch (NoSuchElementException e) {
      sendJson(http, 404, "this site does not have that device");
    } catch (MisoException e) {
      sendJson(http, 503, e.getMessage());
    } finally {
      http.close();
    }
  }

  private Object perform(JsonNode command) {
    String at = text(command, "at");
    Fleet fleet = fleets.get(at);
    require(fleet != null, "at must be one of " + fleets.keySet());
    switch (text(command, "action")) {
      case "report" -> {
        JsonNode temperature = command.path("temperature");
        require(temperature.isInt(), "temperature must be an integer");
        return fleet.report(text(command, "id"), text(command, "report"), temperature.intValue());
      }
      case "acknowledge" -> {
        return fleet.acknowledge(text(command, "id"), text(command, "alarm"), at);
      }
      case "hottest" -> {
        QueryPage<Device> page = fleet.hottest(text(command, "site"));
        return Map.of(
            "matches", page.matches(), "index", page.index(), "examined", page.examined());
      }
      case "note" -> fleet.setNote(text(command, "id"), text(command, "note"));
      case "inspect" -> fleet.countInspection(text(command, "id"));
      case "clear" -> fleet.clearAcknowledged(text(command, "id"));
      case "cut" -> links.set(at, false);
      case "restore" -> links.set(at, true);
      default -> throw new IllegalArgumentException("unknown action");
    }
    return true;
  }

  /** Sends server-sent events until the browser leaves. A slow browser skips intermediate values. */
  private void stream(HttpExchange http, boolean onlyWithAlarms) throws IOException {
    if (!pages.tryAcquire()) {
      sendJson(http, 503, MAX_PAGES + " pages are already open");
      return;
    }
    List<Watch> watches = new ArrayList<>();
    try {
      http.getResponseHeaders().set("Content-Type", "text/event-stream");
      http.sendResponseHeaders(200, 0);
      PrintStream out = new PrintStream(http.getResponseBody(), true, UTF_8);
      fleets.forEach((at, fleet) -> watches.add(fleet.watch(
          onlyWithAlarms, change -> sendEvent(out, "device", Map.of("at", at, "change", change)))));
      while (!out.checkError()) {
        sendEvent(out, "links", links.states()); // also detects that the browser has left
        Thread.sleep(250);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      watches.forEach(Watch::close);
      pages.release();
    }
  }

  private static void sendEvent(PrintStream out, String name, Object data) {
    out.print("event: " + name + "\ndata: " + JSON.valueToTree(data) + "\n\n");
  }

  /** Requires the JSON media type, which a browser does not let other origins send. */
  private static JsonNode readJson(HttpExchange http) throws IOException {
    String type = http.getRequestHeaders().getFirst("Content-Type");
    require("application/json".equals(type), "Content-Type must be application/json");
    byte[] body = http.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    require(body.length <= MAX_BODY_BYTES, "the body exceeds " + MAX_BODY_BYTES + " bytes");
    return JSON.readTree(body);
  }

  private static String text(JsonNode command, String name) {
    String text = command.path(name).textValue();
    require(
        text != null && text.length() <= MAX_TEXT_LENGTH,
        name + " must be a string of at most " + MAX_TEXT_LENGTH + " characters");
    return text;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  private static void sendFile(HttpExchange http, String name, String type) throws IOException {
    try (InputStream file = Server.class.getResourceAsStream("/page/" + name)) {
      send(http, 200, type, file.readAllBytes());
    }
  }

  private static void sendJson(HttpExchange http, int status, Object value) throws IOException {
    send(http, status, "application/json", JSON.writeValueAsBytes(value));
  }

  private static void send(HttpExchange http, int status, String type, byte[] body)
      throws IOException {
    http.getResponseHeaders().set("Content-Type", type + "; charset=utf-8");
    http.getResponseHeaders().set("Content-Security-Policy", "default-src 'self'; img-src data:");
    http.sendResponseHeaders(status, body.length);
    http.getResponseBody().write(body);
  }
}
