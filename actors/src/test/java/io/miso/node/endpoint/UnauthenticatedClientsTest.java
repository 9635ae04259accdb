package io.miso.node.endpoint;

import static io.miso.node.endpoint.ServedNode.PNCOUNTERS;
import static io.miso.node.endpoint.WireConnection.CONTINUATION;
import static io.miso.node.endpoint.WireConnection.HEADERS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.miso.node.MisoNode;
import io.miso.node.TestNodes;
import io.miso.node.security.TestAuthority;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client without a token or certificate can make a node hold. */
final class UnauthenticatedClientsTest {
  private static final String HEALTH = "grpc.health.v1.Health/Check";
  private static final int MAX_CONNECTIONS = 20;

  @TempDir
  static Path directory;

  private static MisoNode node;
  private static Map<String, String> token;

  @BeforeAll
  static void start() throws Exception {
    TestAuthority authority = new TestAuthority(directory.resolve("ca"));
    token = Map.of(
        "authorization", "Bearer " + authority.tokens().function("f", List.of(), List.of(), null));
    node = MisoNode.start(TestNodes.settings(String.join(
        "\n",
        "grpc.port = 0",
        "discovery.methods = [config]",
        "connections.max = " + MAX_CONNECTIONS,
        "security.peer-port = 0",
        "security.peer-host = 127.0.0.1",
        "security.directory = \"" + authority.node("one") + "\"")));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static void add(WireConnection connection) throws IOException {
    connection.call(PNCOUNTERS + "Add", new WireRequests("f").amount(1).toByteArray(), token);
  }

  private static Socket connect(int port) throws IOException {
    Socket socket = new Socket(node.host(), port);
    socket.setSoTimeout(20_000);
    return socket;
  }

  @Test
  void endlessHeaderBlock_closesTheConnection() throws IOException {
    try (WireConnection connection = new WireConnection(node)) {
      connection.send(HEADERS, 0, 1, new byte[16_384]);
      for (int i = 0; i < 62; i++) {
        connection.send(CONTINUATION, 0, 1, new byte[16_384]);
      }
      connection.announce(CONTINUATION, 1, 16_384);

      assertThatThrownBy(connection::awaitEnd)
          .hasMessageContaining("error 11")
          .hasMessageMatching(".*(miso.connections.header-bytes|use too many resources).*");
    }
  }

  @Test
  void oversizedFrame_closesTheConnectionBeforeItsPayloadArrives() throws IOException {
    try (WireConnection connection = new WireConnection(node)) {
      connection.announce(HEADERS, 1, 16_000_000);

      assertThatThrownBy(connection::awaitEnd).hasMessageContaining("error 6");
    }
  }

  @Test
  void idleConnections_displaceNeitherAuthenticatedNorNewClients() throws IOException {
    List<Socket> idle = new ArrayList<>();
    try (WireConnection before = new WireConnection(node)) {
      add(before);
      for (int i = 0; i < MAX_CONNECTIONS + 5; i++) {
        idle.add(connect(node.port()));
        if (i >= MAX_CONNECTIONS / 2) {
          byte[] last = idle.get(i - MAX_CONNECTIONS / 2).getInputStream().readAllBytes();
          assertThat(new String(last, US_ASCII)).contains("reconnect and send a token");
        }
      }
      try (WireConnection after = new WireConnection(node)) {
        add(after);
      }
      add(before);
    } finally {
      for (Socket each : idle) {
        each.close();
      }
    }
  }

  @Test
  void unfinishedHandshakes_areClosedOldestFirst() throws IOException {
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i <= MAX_CONNECTIONS / 2; i++) {
        idle.add(connect(node.peerPort()));
      }
      assertThat(idle.get(0).getInputStream().read()).isEqualTo(-1);
    } finally {
      for (Socket each : idle) {
        each.close();
      }
    }
  }

  @Test
  void healthChecker_isAskedToReconnect_andLosesNoCall() throws IOException {
    try (WireConnection connection = new WireConnection(node)) {
      assertThatThrownBy(() -> {
            for (int i = 0; i < 200; i++) {
              connection.call(HEALTH, new byte[0], Map.of());
            }
          })
          .hasMessageContaining("error 0");
    }
    try (WireClient client = WireClient.plain(node)) {
      for (int i = 0; i < 200; i++) {
        assertThat(client.call(HEALTH, new byte[0])).isNotEmpty();
      }
    }
  }

  @Test
  void largeHealthRequest_isRejected() {
    byte[] request =
        HealthCheckRequest.newBuilder().setService("x".repeat(5_000)).build().toByteArray();
    try (WireClient client = WireClient.plain(node)) {
      assertThat(client.refusal(HEALTH, request).getCode())
          .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }
  }

  @Test
  void http1_andItsUpgradeToHttp2_areServed() throws Exception {
    for (HttpClient.Version version : HttpClient.Version.values()) {
      HttpClient client = HttpClient.newBuilder()
          .version(version)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port())).build();
      for (int i = 0; i < 2; i++) {
        HttpResponse<Void> response = client.send(request, HttpResponse.BodyHandlers.discarding());
        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.version()).isEqualTo(version);
      }
    }
  }
}
