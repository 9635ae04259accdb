package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.miso.node.TestNodes;
import io.miso.node.identity.NodeClock;
import io.miso.node.security.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class HttpWebhooksTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final List<HttpServer> servers = new ArrayList<>();

  @AfterEach
  void stopServers() {
    servers.forEach(server -> server.stop(0));
  }

  @Test
  void redirect_isNotFollowed() throws IOException {
    AtomicInteger requests = new AtomicInteger();
    int port = serve(HttpServer.create(ANY_PORT, 0), exchange -> {
      requests.incrementAndGet();
      exchange.getResponseHeaders().add("Location", "/elsewhere");
      exchange.sendResponseHeaders(307, -1);
    });
    assertThat(post("", "http://127.0.0.1:" + port, PATIENCE).error()).contains("no redirect");
    assertThat(requests).hasValue(1);
  }

  @Test
  void silentReceiver_timesOut() throws IOException {
    int port = serve(HttpServer.create(ANY_PORT, 0), exchange -> {});
    assertThat(post("", "http://127.0.0.1:" + port, Duration.ofMillis(200)).kind())
        .isNotEqualTo(Verdict.Kind.DELIVERED);
  }

  @Test
  @Tag("long")
  void endlessBody_isAbandoned_andItsStatusCounts() throws IOException {
    int port = serve(HttpServer.create(ANY_PORT, 0), exchange -> {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().flush();
    });
    assertThat(post("", "http://127.0.0.1:" + port, Duration.ofSeconds(4)).kind())
        .isEqualTo(Verdict.Kind.DELIVERED);
  }

  @Test
  void certificate_needsATrustedAuthorityAndTheRightName(@TempDir Path directory) throws Exception {
    HttpsServer server = HttpsServer.create(ANY_PORT, 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(new TestAuthority(directory).server("localhost")));
    int port = serve(server, exchange -> exchange.sendResponseHeaders(204, -1));
    String trusting = "triggers.ca-file = \"" + directory.resolve("ca.crt") + "\"";

    assertThat(post(trusting, "https://localhost:" + port, PATIENCE).kind())
        .isEqualTo(Verdict.Kind.DELIVERED);
    assertThat(post(trusting, "https://127.0.0.1:" + port, PATIENCE).error()).contains("TLS");
    assertThat(post("", "https://localhost:" + port, PATIENCE).error()).contains("TLS");
  }

  @Test
  void noContentWithABody_isAccepted() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, ANY_PORT.getAddress())) {
      CompletableFuture<Verdict> verdict = CompletableFuture.supplyAsync(
          () -> post("", "http://127.0.0.1:" + server.getLocalPort(), PATIENCE),
          task -> new Thread(task).start());
      try (Socket socket = server.accept()) {
        socket
            .getOutputStream()
            .write("HTTP/1.1 204 No Content\r\nContent-Length: 2\r\n\r\n{}"
                .getBytes(StandardCharsets.UTF_8));
        assertThat(verdict.join().kind()).isEqualTo(Verdict.Kind.DELIVERED);
      }
    }
  }

  @Test
  void proxyOfTheEnvironment_getsItsPassword_andAHostWithAnUnderscore() throws IOException {
    List<String> seen = new CopyOnWriteArrayList<>();
    int port = serve(HttpServer.create(ANY_PORT, 0), exchange -> {
      String login = exchange.getRequestHeaders().getFirst("Proxy-Authorization");
      seen.add(exchange.getRequestURI() + " " + login);
      exchange.getResponseHeaders().add("Proxy-Authenticate", "Basic realm=\"shop\"");
      exchange.sendResponseHeaders(login == null ? 407 : 204, -1);
    });
    String url = "http://billing_api.test:8080/a%2Fb?code=1+2";

    assertThat(post("", Map.of("HTTP_PROXY", "me:p%40ss@127.0.0.1:" + port), url, PATIENCE)
            .kind())
        .isEqualTo(Verdict.Kind.DELIVERED);
    assertThat(seen).endsWith(url + " Basic bWU6cEBzcw==");
    assertThat(post("", Map.of("http_proxy", "me:hid den@127.0.0.1:" + port), url, PATIENCE)
            .error())
        .contains("http_proxy")
        .doesNotContain("hid");
  }

  private int serve(HttpServer server, HttpHandler handler) {
    servers.add(server);
    server.createContext("/", exchange -> {
      exchange.getRequestBody().readAllBytes();
      handler.handle(exchange);
    });
    server.start();
    return server.getAddress().getPort();
  }

  private static Verdict post(String settings, String url, Duration timeout) {
    return post(settings, Map.of(), url, timeout);
  }

  private static Verdict post(
      String settings, Map<String, String> environment, String url, Duration timeout) {
    Webhooks webhooks =
        new HttpWebhooks(TestNodes.settings(settings).triggers(), NodeClock.system(), environment);
    try {
      CompletableFuture<Verdict> verdict = new CompletableFuture<>();
      webhooks.post(
          new Webhooks.Request(
              URI.create(url), Map.of(), ByteString.copyFromUtf8("{}")::writeTo, 2, timeout),
          verdict::complete);
      return verdict.join();
    } finally {
      webhooks.close();
    }
  }
}
