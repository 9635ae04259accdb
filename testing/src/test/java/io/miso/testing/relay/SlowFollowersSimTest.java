package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bulk loads that are faster than the standby or the candidate. */
@Tag("long")
final class SlowFollowersSimTest {
  /** The functions share the memory for recent commits, so that a small load exceeds it. */
  private static final List<String> FUNCTIONS =
      List.of(FailoverCluster.FUNCTION, "s", "t", "u", "v", "w", "x", "y");

  private static final String VALUE = "x".repeat(60_000);
  private static final int KEYS = 120;

  private final FailoverCluster nodes =
      new FailoverCluster(1, index -> Map.of("miso.failover.functions", FUNCTIONS));
  private final int primary = nodes.awaitCopies(2);
  private final int standby = nodes.standby();
  private final int candidate = FailoverCluster.NODES - primary - standby;

  @BeforeEach
  void awaitAllFunctions() {
    nodes.await(
        "all functions",
        () -> nodes.cluster.node(primary).databaseHost().primaries().status().stream()
                .filter(status -> !status.getStandby().isEmpty())
                .count()
            == FUNCTIONS.size());
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  @Test
  void pipeline_pausesUntilTheStandbyCatchesUp() {
    delayReports(standby, Duration.ofMillis(200));
    SimulatedSocket client = nodes.connect(primary);
    for (int key = 0; key < KEYS; key++) {
      client.send("SET " + key + " " + VALUE);
    }
    nodes.pass(Duration.ofMillis(150));

    assertThat(keysOn(primary)).isLessThan(KEYS / 2);
    List<String> replies = new ArrayList<>();
    nodes.await(
        "all replies", () -> replies.addAll(client.takeReplies()) && replies.size() == KEYS);
    assertThat(replies).containsOnly("+OK");
  }

  @Test
  void slowCandidate_needsNoScanAfterAFailover() {
    delayReports(candidate, Duration.ofSeconds(1));
    load();
    int before = keysOn(candidate);
    assertThat(before).isGreaterThan(KEYS / 2);

    nodes.kill(primary);

    nodes.await("a whole copy", () -> {
      assertThat(keysOn(candidate)).isGreaterThanOrEqualTo(before);
      return keysOn(candidate) == KEYS;
    });
    assertThat(nodes.call(nodes.awaitCopies(1), "DBSIZE")).isEqualTo(":" + KEYS);
  }

  @Test
  void stalledCandidate_isLeftBehind_andDelaysNoReplyWhileItCatchesUp() {
    nodes.cluster.pause(candidate);
    load();
    delayReports(candidate, Duration.ofSeconds(1));
    nodes.cluster.resume(candidate);
    nodes.pass(Duration.ofSeconds(3));

    SimulatedSocket client = nodes.connect(primary);
    client.send("INCR ids");
    nodes.pass(Duration.ofMillis(100));

    assertThat(client.takeReplies()).containsExactly(":1");
    assertThat(keysOn(candidate)).isLessThan(KEYS);
  }

  @Test
  void candidateThatIsTooSlowForTheWaitingClients_failsNoCommand() {
    delayReports(candidate, Duration.ofSeconds(2));
    List<SimulatedSocket> clients = new ArrayList<>();
    for (int key = 0; key < KEYS; key++) {
      clients.add(nodes.connect(primary));
      clients.get(key).send("SET " + key + " " + VALUE);
      nodes.pass(Duration.ofMillis(5));
    }
    nodes.pass(Duration.ofSeconds(4));

    assertThat(clients)
        .allSatisfy(client -> assertThat(client.takeReplies()).containsExactly("+OK"));
  }

  private void load() {
    for (int key = 0; key < KEYS; key++) {
      assertThat(nodes.call(primary, "SET " + key + " " + VALUE)).isEqualTo("+OK");
    }
  }

  private void delayReports(int follower, Duration delay) {
    nodes.cluster.network().delay(nodes.cluster.node(follower), nodes.cluster.node(primary), delay);
  }

  private int keysOn(int node) {
    return nodes.cluster.node(node).copies(FailoverCluster.FUNCTION);
  }
}
