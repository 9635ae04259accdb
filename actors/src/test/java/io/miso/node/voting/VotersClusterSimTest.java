package io.miso.node.voting;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.VoterStatus;
import io.miso.grpc.node.v1.VotersStatus;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.storage.MemoryDisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The voters in complete nodes, with their storage and their peer connections. */
final class VotersClusterSimTest {
  private final SimulatedCluster cluster = SimulatedCluster.of(
      3,
      1,
      Map.of(
          "miso.storage.mode",
          "async",
          "miso.storage.directory",
          "unused",
          "miso.failover.voters",
          List.of("node-0", "node-1", "node-2")));

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theGroupSurvivesTheLossOfItsLeader_andARestartOfAllNodes() {
    awaitAllVoting();
    String first = status(0).getLeader();
    int leader = Integer.parseInt(first.substring("node-".length()));
    cluster.crash(leader);
    cluster.advance(Duration.ofMillis(1_500));
    VotersStatus second = status((leader + 1) % 3);
    assertThat(second.getLeader()).isNotEmpty().isNotEqualTo(first);

    cluster.restart(leader);
    IntStream.range(0, 3).forEach(cluster::crash);
    IntStream.range(0, 3).forEach(cluster::restart);
    awaitAllVoting();
    assertThat(status(0).getTerm()).isGreaterThan(second.getTerm());
  }

  @ParameterizedTest
  @ValueSource(strings = {"wiped", "restored", "rolled back", "copied"})
  void aVoterWithAnotherDisk_completesNoMajority_untilItIsReadmitted(String kind) {
    awaitAllVoting();
    MemoryDisk backup = cluster.disk(1).copied();
    cluster.crash(1);
    cluster.restart(1);
    awaitAllVoting();
    cluster.crash(1);
    cluster.crash(2);
    if (kind.equals("restored")) {
      backup.markRestored();
    }
    switch (kind) {
      case "wiped" -> cluster.replaceDisk(1);
      case "copied" -> cluster.copyDisk(0, 1);
      default -> cluster.replaceDisk(1, backup);
    }
    cluster.restart(1);
    cluster.advance(Duration.ofSeconds(10));
    assertThat(status(0).getFault()).endsWith("not voting: node-1, node-2");

    cluster.restart(2);
    awaitAllVoting();
  }

  @Test
  void aNodeWithoutStorage_reachesTheLeader() {
    cluster.startNode(Map.of(
        "miso.storage.mode",
        "none",
        "miso.discovery.seeds",
        List.of(SimulatedCluster.addressOf(0).toString())));
    awaitAllVoting();
  }

  private void awaitAllVoting() {
    cluster.advance(Duration.ofSeconds(10));
    for (int node = 0; node < cluster.nodes().size(); node++) {
      assertThat(status(node).getFault()).isEmpty();
      assertThat(status(node).getVotersList())
          .hasSize(3)
          .allMatch(voter -> voter.getState() == VoterStatus.State.VOTING);
    }
  }

  private VotersStatus status(int node) {
    return cluster.await(cluster.node(node).operations().status()).getVoters();
  }
}
