package accounts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cloudevents.CloudEvent;
import io.cloudevents.http.HttpMessageFactory;
import io.cloudevents.jackson.JsonFormat;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;

/** Verifies the requests of a trigger, and books their sales. */
public record Receiver(Webhook webhook, Ledger ledger) {
  private static final int MAX_BODY_BYTES = 4 << 20;
  private static final ObjectMapper EVENTS = new ObjectMapper()
      .registerModule(JsonFormat.getCloudEventJacksonModule())
      .enable(DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY);

  public static void main(String[] arguments) throws Exception {
    Webhook webhook = new Webhook(System.getenv("WEBHOOK_SECRET"));
    Miso miso = Miso.builder().connectTimeout(Duration.ofMinutes(1)).connect();
    Receiver receiver = new Receiver(webhook, new Ledger(miso.statefulObject("ledger")));
    int port = Integer.parseInt(System.getenv().getOrDefault("PORT", "8080"));
    HttpServer server = HttpServer.create(new InetSocketAddress(port), 0);
    server.setExecutor(Executors.newFixedThreadPool(8));
    server.createContext("/", exchange -> {
      try (exchange) {
        boolean isProbe = exchange.getRequestMethod().equals("GET");
        exchange.sendResponseHeaders(isProbe ? 200 : receiver.receive(exchange), -1);
      }
    });
    server.start();
  }

  /** Prefers the attributes of binary mode, which also pass through a broker. */
  private static Map<String, List<String>> signature(Headers headers) {
    return Map.of(
        "webhook-id", either(headers, "ce-id", "webhook-id"),
        "webhook-timestamp", either(headers, "ce-webhooktimestamp", "webhook-timestamp"),
        "webhook-signature", either(headers, "ce-webhooksignature", "webhook-signature"));
  }

  private static List<String> either(Headers headers, String name, String otherwise) {
    return headers.getOrDefault(name, headers.getOrDefault(otherwise, List.of("")));
  }

  private static List<CloudEvent> events(Headers headers, byte[] body) throws IOException {
    return headers.containsKey("ce-id")
        ? List.of(HttpMessageFactory.createReaderFromMultimap(headers, body).toEvent())
        : List.of(EVENTS.readValue(body, CloudEvent[].class));
  }

  private int receive(HttpExchange request) throws IOException {
    byte[] body = request.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    if (body.length > MAX_BODY_BYTES) {
      return 413;
    }
    try {
      Headers headers = request.getRequestHeaders();
      webhook.verify(new String(body, UTF_8), signature(headers));
      for (CloudEvent event : events(headers, body)) {
        if (event.getType().equals("io.miso.entry.added")) {
          ledger.book(event);
        }
      }
      return 204;
    } catch (WebhookVerificationException e) {
      return 401;
    } catch (IOException | RuntimeException e) {
      System.err.println("cannot book a sale: " + e);
      // 503 asks the trigger to try again later. After 422, the sale becomes a dead letter.
      return e instanceof MisoException ? 503 : 422;
    }
  }
}
