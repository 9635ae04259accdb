package io.miso.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.redis.RedisPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RedisCheckTest {

  @Test
  void portThatIsOff_hasNoFindings() {
    assertThat(lines("port = off", true)).isEmpty();
  }

  @Test
  void portOfANode_isFine() {
    try (MisoNode node = MisoNode.start(settings("port = 0"))) {
      int port = RedisPort.start(node).address().port();

      assertThat(lines("port = " + port, true))
          .singleElement()
          .asString()
          .matches("OK .* a MISO node answers PING .*");
    }
  }

  @Test
  void freePort_isAFault_onlyIfTheNodeRuns() throws IOException {
    int port;
    try (ServerSocket closed = listen()) {
      port = closed.getLocalPort();
    }

    assertThat(lines("port = " + port, false)).singleElement().asString().matches("OK .* is free");
    assertThat(lines("port = " + port, true))
        .singleElement()
        .asString()
        .matches("FAULT .* does not listen .*");
  }

  @ParameterizedTest
  @CsvSource({
    "+PONG, 2, another Redis server",
    "-NOAUTH Authentication required., 1, another Redis server",
    "HTTP/1.1 400 Bad Request, 1, does not answer PING"
  })
  void portOfAnotherProgram_isAFault(String reply, int requests, String finding)
      throws IOException {
    try (ServerSocket other = listen()) {
      CompletableFuture<Void> served =
          CompletableFuture.runAsync(() -> serve(other, reply, requests));

      assertThat(lines("port = " + other.getLocalPort(), true))
          .singleElement()
          .asString()
          .startsWith("FAULT")
          .contains(finding);
      served.join();
    }
  }

  @Test
  void portOnAllInterfacesWithoutTokens_isAWarning() {
    assertThat(lines("port = 0, host = \"0.0.0.0\"", false))
        .last()
        .asString()
        .matches("WARNING .* without a password.*");
  }

  private static void serve(ServerSocket server, String reply, int requests) {
    try (Socket client = server.accept()) {
      client
          .getOutputStream()
          .write((reply + "\r\n").repeat(requests).getBytes(StandardCharsets.UTF_8));
      client.getInputStream().readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  private static List<String> lines(String redis, boolean isRunning) {
    return new RedisCheck(settings(redis), isRunning, Duration.ofSeconds(10))
        .findings().stream().map(Finding::line).toList();
  }

  private static NodeSettings settings(String redis) {
    return NodeSettings.from(ConfigFactory.parseString(
            "miso { grpc.port = 0, discovery.methods = [config], redis { " + redis + " } }")
        .withFallback(ConfigFactory.load()));
  }
}
