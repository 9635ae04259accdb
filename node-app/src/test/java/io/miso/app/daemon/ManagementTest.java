package io.miso.app.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.http.javadsl.settings.ServerSettings;
import io.miso.app.console.NodePage;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ManagementTest {
  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "management");
  private final CompletableFuture<Void> firstRound = new CompletableFuture<>();
  private final AtomicBoolean full = new AtomicBoolean();
  private final AtomicBoolean answered = new AtomicBoolean(true);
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
    NodeHealth.of(system.classicSystem()).readyAfter(firstRound, full::get, answered::get);
  }

  @AfterEach
  void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  @Test
  void ready_answers500UntilTheFirstRoundIsOver() throws Exception {
    full.set(true);
    assertThat(get("/ready").statusCode()).isEqualTo(500);
    assertThat(get("/alive").statusCode()).isEqualTo(200);

    firstRound.complete(null);
    full.set(false);
    assertThat(get("/ready").statusCode()).isEqualTo(200);
    assertThat(get("/ready").body()).isEqualTo("OK");
  }

  @Test
  void ready_saysThatTheHeapIsFull_andStaysReady() throws Exception {
    firstRound.complete(null);
    full.set(true);

    assertThat(get("/ready").statusCode()).isEqualTo(200);
    assertThat(get("/ready").body()).startsWith("OK").contains("miso.limits.heap");
    assertThat(get("/alive").body()).isEqualTo("OK");
  }

  @Test
  void ready_answers500_whileNobodyAnswersCallers() throws Exception {
    firstRound.complete(null);
    answered.set(false);

    assertThat(get("/ready").statusCode()).isEqualTo(500);
    assertThat(get("/alive").statusCode()).isEqualTo(200);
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
