package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.security.Authority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** The only test whose daemons warm up. */
final class WarmUpIT {
  /** Of this test alone, because a daemon logs its ports only when it is ready. */
  private static final String ADDRESS = "127.91.3.8";

  private static final int REDIS_PORT = 16379;

  @TempDir
  private Path directory;

  private MisoProcess node(String warmUp, Map<String, String> more) {
    Map<String, String> variables = new HashMap<>(Map.of(
        "MISO_WARM_UP",
        warmUp,
        "MISO_GRPC_PORT",
        "0",
        "MISO_MANAGEMENT_PORT",
        "0",
        "MISO_REDIS_PORT",
        "0",
        "MISO_OVERLAY_DISCOVERY_NODE_TYPE",
        "config"));
    variables.putAll(more);
    return MisoProcess.start(directory, variables, "node");
  }

  private List<Path> scratchDirectories() {
    try (Stream<Path> files = Files.list(directory.resolve("temporary"))) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("miso-rehearsal"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitScratchNodes() {
    MisoProcess.await(
        "scratch nodes",
        () -> scratchDirectories().stream()
            .anyMatch(each -> Files.exists(each.resolve("miso-rehearsal-1"))));
  }

  private static String get(String path) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://" + ADDRESS + ":8558" + path))
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  @Test
  void earlyClient_isServed_andEndsTheWarmUp_whichLeavesNoTrace() throws Exception {
    Path abandoned = Files.createDirectories(directory.resolve("temporary/miso-rehearsal1"));
    Files.setLastModifiedTime(abandoned, FileTime.fromMillis(0));
    Path ofAnotherDaemon = Files.createDirectories(directory.resolve("temporary/miso-rehearsal2"));
    try (MisoProcess daemon = node(
        "1 minute",
        Map.of(
            "MISO_GRPC_HOST",
            ADDRESS,
            "MISO_MANAGEMENT_PORT",
            "8558",
            "MISO_REDIS_HOST",
            ADDRESS,
            "MISO_REDIS_PORT",
            "" + REDIS_PORT))) {
      awaitScratchNodes();
      try (Jedis client = new Jedis(ADDRESS, REDIS_PORT, 60_000)) {
        assertThat(client.incr("early")).isEqualTo(1);
        assertThat(get("/ready")).contains("Not Healthy", "warming up");
        for (int i = 0; i < 1_000; i++) {
          client.incr("early");
        }

        daemon.awaitOutput("is ready");

        assertThat(get("/ready")).isEqualTo("OK");
        assertThat(client.keys("*")).containsExactly("early");
        assertThat(client.info("commandstats"))
            .contains("cmdstat_incr:calls=1001,")
            .doesNotContain("cmdstat_expire");
      }
      assertThat(get("/metrics")).contains("miso_").doesNotContain("rehearsal");
      assertThat(daemon.output()).doesNotContain("rehearsal", "WARN", "ERROR");
      assertThat(scratchDirectories()).containsExactly(ofAnotherDaemon);
    }
  }

  @Test
  @Tag("long")
  void sigterm_endsTheWarmUp_andRemovesItsData() throws Exception {
    try (MisoProcess daemon = node("1 minute", Map.of())) {
      awaitScratchNodes();
      daemon.terminate();
      assertThat(daemon.awaitExit()).isZero();
      assertThat(daemon.output()).doesNotContain("is ready", "WARN", "ERROR");
      assertThat(scratchDirectories()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "off"})
  @Tag("long")
  void nodeWithCertificates_warmsUpWithOrWithoutARedisPort(String redisPort) throws Exception {
    Path files = Authority.create(directory.resolve("ca"), "miso").node("edge");
    try (MisoProcess daemon = node(
        "1 s",
        Map.of(
            "MISO_REDIS_PORT",
            redisPort,
            "MISO_SECURITY_DIR",
            files.toString(),
            "MISO_PEER_HOST",
            "127.0.0.1",
            "MISO_PEER_PORT",
            "0"))) {
      daemon.awaitOutput("warming up(?s:.*) is ready");
      MisoProcess.await("the end of the warm-up", () -> scratchDirectories().isEmpty());
      assertThat(daemon.output()).doesNotContain("rehearsal", "WARN", "ERROR");
    }
  }

  @Test
  @Tag("long")
  void smallHeap_skipsTheWarmUp() {
    try (MisoProcess daemon = node("1 minute", Map.of("JAVA_TOOL_OPTIONS", "-Xmx96m"))) {
      daemon.awaitOutput("is ready");
      assertThat(daemon.output()).doesNotContain("warming up");
    }
  }

  @Test
  void byDefault_aDaemonIsReadyWithoutAWarmUp() {
    try (MisoProcess daemon = node("", Map.of())) {
      daemon.awaitOutput("is ready");
      assertThat(daemon.output()).doesNotContain("warming up");
    }
  }
}
