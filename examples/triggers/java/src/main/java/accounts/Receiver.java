package accounts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cloudevents.CloudEvent;
import io.cloudevents.jackson.JsonFormat;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.time.Duration;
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

  private int receive(HttpExchange request) throws IOException {
    byte[] body = request.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    if (body.length > MAX_BODY_BYTES) {
      return 413;
    }
    try {
      HttpHeaders headers = HttpHeaders.of(request.getRequestHeaders(), (name, value) -> true);
      webhook.verify(new String(body, UTF_8), headers.map());
      for (CloudEvent event : EVENTS.readValue(body, CloudEvent[].class)) {
        if (event.getType().equals("io.miso.entry.added")) {
          ledger.book(event);
        }
      }
      return 204;
    } catch (WebhookVerificationException e) {
      return 401;
    } catch (IOException | RuntimeException e) {
      System.err.println("cannot book a sale: " + e);
      // The trigger retries after 503 without a limit. After 422, the sale becomes a dead letter.
      return e instanceof MisoException ? 503 : 422;
    }
  }
}
