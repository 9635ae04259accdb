package io.miso.app.daemon;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.http.javadsl.settings.ServerSettings;
import io.miso.app.console.NodePage;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ManagementTest {
  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "management");
  private final AtomicBoolean full = new AtomicBoolean();
  private String address;

  @BeforeEach
  void start() {
    address = Management.start(
        system,
        ServerSettings.create(system.classicSystem()),
        "127.0.0.1",
        0,
        new Metrics(true),
        new NodePage(NodeSettings.defaults()));
  }

  private void nodeHas(Optional<String> livenessFailure, Optional<String> readinessFailure) {
    NodeHealth.of(system.classicSystem())
        .follow(() -> livenessFailure, () -> readinessFailure, full::get);
  }

  @AfterEach
  void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  @Test
  void ready_answers500UntilTheNodeHasStarted() throws Exception {
    full.set(true);
    assertThat(get("/ready").statusCode()).isEqualTo(500);
    assertThat(get("/ready?or=restarting").statusCode()).isEqualTo(500);

    NodeHealth.of(system.classicSystem()).setRestarting(true);
    assertThat(get("/ready").statusCode()).isEqualTo(500);
    assertThat(get("/ready?or=restarting").statusCode()).isEqualTo(200);
    NodeHealth.of(system.classicSystem()).setRestarting(false);
    assertThat(get("/alive").statusCode()).isEqualTo(200);

    nodeHas(Optional.empty(), Optional.empty());
    full.set(false);
    assertThat(get("/ready").statusCode()).isEqualTo(200);
    assertThat(get("/ready").body()).isEqualTo("OK");
  }

  @Test
  void ready_saysThatTheHeapIsFull_andStaysReady() throws Exception {
    nodeHas(Optional.empty(), Optional.empty());
    full.set(true);

    assertThat(get("/ready").statusCode()).isEqualTo(200);
    assertThat(get("/ready").body()).startsWith("OK").contains("miso.limits.heap");
    assertThat(get("/alive").body()).isEqualTo("OK");
  }

  @Test
  void probes_failIndependently_andSayWhy() throws Exception {
    full.set(true);
    nodeHas(Optional.empty(), Optional.of("no disk"));
    assertThat(halfClosed("GET /ready")).startsWith("HTTP/1.1 500").endsWith("no disk");
    assertThat(halfClosed("GET /alive")).startsWith("HTTP/1.1 200");

    nodeHas(Optional.of("stuck"), Optional.empty());
    assertThat(halfClosed("GET /alive")).startsWith("HTTP/1.1 500").endsWith("stuck");
  }

  @Test
  void head_hasTheStatusOfGet_andNoBody() throws Exception {
    for (String path : new String[] {"/alive", "/ready", "/metrics", "/console"}) {
      assertThat(halfClosed("HEAD " + path))
          .startsWith("HTTP/1.1 " + get(path).statusCode())
          .endsWith("\r\n\r\n");
    }
  }

  private String halfClosed(String request) throws IOException {
    URI server = URI.create("http://" + address);
    try (Socket socket = new Socket(server.getHost(), server.getPort())) {
      socket
          .getOutputStream()
          .write((request + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(UTF_8));
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void oversizedRequest_isAborted_andOthersAreServed() throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/alive"));
    HttpClient client = HttpClient.newHttpClient();
    for (int i = 0; i < 4; i++) {
      request.header("padding-" + i, "x".repeat(8_000));
      assertThat(client.send(request.build(), BodyHandlers.ofString()).body()).isEqualTo("OK");
    }
    request.header("padding", "x".repeat(8_000));

    assertThatThrownBy(() -> client.send(request.build(), BodyHandlers.ofString()))
        .isInstanceOf(IOException.class);
    assertThat(get("/alive").body()).isEqualTo("OK");
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + path)).build();
    return HttpClient.newHttpClient().send(request, BodyHandlers.ofString());
  }
}
