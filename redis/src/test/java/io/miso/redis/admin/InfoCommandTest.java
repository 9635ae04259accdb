package io.miso.redis.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.redis.TestClient;
import io.miso.redis.TestNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class InfoCommandTest {
  private final String function = TestNode.newFunction();
  private final TestClient client = TestNode.shared().connect(function);

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void defaultSections_haveTheFieldsThatClientsRead() {
    assertThat(client.call("INFO").lines())
        .contains(
            "redis_version:7.2.4",
            "loading:0",
            "blocked_clients:0",
            "maxmemory_policy:noeviction",
            "connected_slaves:0",
            "cluster_enabled:0",
            "miso_function:" + function,
            "miso_peers:0")
        .doesNotContain("# Commandstats");
  }

  @Test
  void sections_areSelectedByName() {
    assertThat(client.call("INFO Modules nothing cluster"))
        .isEqualTo("# Modules\r\n\r\n# Cluster\r\ncluster_enabled:0\r\n");
    assertThat(client.call("INFO all"))
        .containsPattern(
            "\ncmdstat_info:calls=\\d+,usec=\\d+,usec_per_call=[\\d.]+,rejected_calls=0,failed_calls=0\r");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void exportersFields_areReported() {
    client.call("ECHO a");

    assertThat(client.call("INFO all"))
        .containsPattern("\nused_cpu_user:\\d+\\.\\d\\d\r")
        .containsPattern("\nused_cpu_sys:\\d+\\.\\d\\d\r")
        .containsPattern("\nused_memory_rss:\\d{8,}\r")
        .containsPattern("\nused_memory_peak:\\d+\r")
        .containsPattern("\nlatency_percentiles_usec_echo:p50=\\d+,p99=\\d+,p99.9=\\d+\r");
    assertThat(client.call("LATENCY HISTOGRAM ECHO nothing"))
        .matches("\\[echo, \\[calls, \\d+, histogram_usec, \\[[\\d, ]+]]]");
  }

  @Test
  void keyspace_countsTheKeysOfTheClientsFunction() {
    client.call("RPUSH a x");
    client.call("SELECT 9");
    client.call("RPUSH a x");
    client.call("RPUSH b x");

    assertThat(client.call("INFO keyspace").lines())
        .containsExactly(
            "# Keyspace", "db0:keys=1,expires=0,avg_ttl=0", "db9:keys=2,expires=0,avg_ttl=0");
    try (TestClient other = TestClient.isolated()) {
      assertThat(other.call("INFO keyspace")).isEqualTo("# Keyspace\r\n");
    }
  }

  @Test
  void keyspace_countsTheKeysWithATtl() {
    client.call("SET a 1 EX 1000");
    client.call("SET b 1 EX 500");
    client.call("PERSIST b");

    assertThat(client.call("INFO keyspace"))
        .containsPattern("db0:keys=2,expires=1,avg_ttl=\\d{6,7}\r");
  }

  @Test
  void keyThatTwoNodesCreatedWithDifferentTypes_isCountedUntilItIsDeleted() {
    try (TestNode one = TestNode.start(Map.of());
        TestNode two = TestNode.start(Map.of());
        TestClient first = one.connect();
        TestClient second = two.connect()) {
      first.call("SET k 1");
      second.call("RPUSH k 1");
      List<String> seeds = List.of(
          "127.0.0.1:" + one.node().peerPort(), "127.0.0.1:" + two.node().peerPort());
      try (TestNode link = TestNode.start(Map.of("miso.discovery.seeds", seeds));
          TestClient third = link.connect()) {
        third.callUntil("INFO miso", info -> info.contains("miso_type_conflicts:1"));
        assertThat(third.call("INFO miso")).contains("miso_peers:2", "miso_peer1:name=");

        third.call("DEL k");
        assertThat(third.call("INFO miso")).contains("miso_type_conflicts:0");
      }
    }
  }

  @Test
  void info_worksInsideATransaction() {
    client.call("MULTI");
    client.call("INFO");
    assertThat(client.call("EXEC")).contains("miso_type_conflicts:0");
  }

  @Test
  void memoryUsage_growsWithTheValue_andIsNullWithoutAKey() {
    client.call("RPUSH", "k", "x".repeat(1000));

    assertThat(Long.parseLong(client.call("MEMORY USAGE k SAMPLES 0"))).isBetween(1000L, 2000L);
    client.call("SADD members "
        + IntStream.range(0, 100).mapToObj(i -> "member:" + i).collect(Collectors.joining(" ")));
    assertThat(Long.parseLong(client.call("MEMORY USAGE members"))).isBetween(4_000L, 15_000L);
    assertThat(client.call("MEMORY USAGE nothing")).isEqualTo("nil");
    assertThat(client.call("MEMORY USAGE k SAMPLES")).isEqualTo("ERR syntax error");
  }

  @Test
  void whoAmI_returnsTheFunction() {
    assertThat(client.call("ACL WHOAMI")).isEqualTo(function);
  }
}
