package io.miso.node.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.miso.node.security.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The method {@code kubernetes-api} in a process of its own, against a server over TLS that answers as the API does. */
final class KubernetesFinderTest {
  private static final String PODS = """
      {"kind": "PodList", "apiVersion": "v1", "metadata": {"resourceVersion": "1"}, "items": [
        {"metadata": {"name": "a"},
         "spec": {"containers": [{"name": "node", "ports": [
           {"name": "grpc", "containerPort": 5001, "protocol": "TCP"},
           {"name": "management", "containerPort": 8558, "protocol": "TCP"}]}]},
         "status": {"phase": "Running", "podIP": "10.1.0.1"}},
        {"metadata": {"name": "b"},
         "spec": {"containers": [{"name": "node", "ports": [
           {"name": "grpc", "containerPort": 6001, "protocol": "TCP"}]}]},
         "status": {"phase": "Running", "podIP": "10.1.0.2"}},
        {"metadata": {"name": "leaving", "deletionTimestamp": "2026-01-01T00:00:00Z"},
         "spec": {"containers": [{"name": "node", "ports": [
           {"name": "grpc", "containerPort": 5001, "protocol": "TCP"}]}]},
         "status": {"phase": "Running", "podIP": "10.1.0.3"}},
        {"metadata": {"name": "no address yet"},
         "spec": {"containers": [{"name": "node"}]},
         "status": {"phase": "Pending"}}]}
      """;

  @TempDir
  Path directory;

  private final BlockingQueue<String> asked = new LinkedBlockingQueue<>();
  private HttpsServer server;
  private volatile String replaced = "";

  @BeforeEach
  void start() throws Exception {
    TestAuthority authority = new TestAuthority(directory);
    Files.writeString(directory.resolve("token"), "the-token");
    Files.writeString(directory.resolve("namespace"), "edge");

    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(authority.server("localhost")));
    server.createContext("/", this::answer);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void
      podsOfTheService_areFoundAtTheNamedPort_orAtThatOfThisNode_withoutThoseThatLeaveOrHaveNoAddress()
          throws Exception {
    assertThat(probe(
            "discovery.service { name = miso-node, port-name = grpc }",
            "discovery.service.name = miso-node"))
        .containsSubsequence(
            KubernetesProbe.FOUND + "[10.1.0.1:5001, 10.1.0.2:6001]",
            KubernetesProbe.FOUND + "[10.1.0.1:5001, 10.1.0.2:5001]");

    assertThat(asked.poll())
        .isEqualTo("/api/v1/namespaces/edge/pods?labelSelector=app.kubernetes.io/name%3Dmiso-node"
            + " Bearer the-token");
  }

  /** The server replaces the token when it is asked for the first time, as Kubernetes does every hour. */
  @Test
  @Tag("long")
  void tokenThatIsReplaced_isTheOneThatIsUsedNext() throws Exception {
    replaced = "the-next-token";

    assertThat(probe(KubernetesProbe.LOOK_AGAIN, "discovery.service.name = miso-node"))
        .containsSubsequence(KubernetesProbe.FOUND + "[10", KubernetesProbe.FOUND + "[10");

    assertThat(asked.poll()).endsWith(" Bearer the-token");
    assertThat(asked.poll()).endsWith(" Bearer the-next-token");
  }

  private void answer(HttpExchange exchange) throws IOException {
    if (!replaced.isEmpty()) {
      Files.writeString(directory.resolve("token"), replaced);
    }
    asked.add(
        exchange.getRequestURI() + " " + exchange.getRequestHeaders().getFirst("Authorization"));
    byte[] body = PODS.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(200, body.length);
    try (var out = exchange.getResponseBody()) {
      out.write(body);
    }
  }

  private String probe(String... settings) throws Exception {
    String kubernetes = "-Dakka.discovery.kubernetes-api.";
    List<String> command = new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        kubernetes + "api-ca-path=" + directory.resolve("ca.crt"),
        kubernetes + "api-token-path=" + directory.resolve("token"),
        kubernetes + "pod-namespace-path=" + directory.resolve("namespace"),
        "-cp",
        System.getProperty("java.class.path"),
        KubernetesProbe.class.getName()));
    command.addAll(List.of(settings));
    Path output = directory.resolve("output");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.redirectErrorStream(true).redirectOutput(output.toFile());
    builder
        .environment()
        .putAll(Map.of(
            "KUBERNETES_SERVICE_HOST",
            "localhost",
            "KUBERNETES_SERVICE_PORT",
            "" + server.getAddress().getPort()));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("the probe ends").isTrue();
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(output);
  }
}
