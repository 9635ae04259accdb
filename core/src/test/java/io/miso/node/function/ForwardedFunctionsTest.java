package io.miso.node.function;

import static io.miso.node.TestNodes.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.TestNodes;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The choice of node 2, whose peers 3 and 4 run a function. */
final class ForwardedFunctionsTest {
  private final FunctionDirectory directory = KnownRows.running(id(2), "f", id(3), id(4));

  private void connect(int peer, int... itsPeers) {
    directory.topology().setPeer(id(peer), true);
    directory
        .topology()
        .setRoutes(
            id(peer),
            new PeerRoutes(
                1,
                IntStream.of(itsPeers).mapToObj(TestNodes::id).collect(Collectors.toSet()),
                Set.of(),
                Map.of()));
  }

  private Set<String> keptAfterChecks(int checks) {
    for (int i = 0; i < checks; i++) {
      directory.topology().check(Set.of(id(3), id(4)), 0);
    }
    return ForwardedFunctions.of(
        TestNodes.settings("").site(), directory.view(), directory.topology().connections());
  }

  private static FunctionRow witness(int node) {
    return FunctionRow.newBuilder()
        .setNodeId(id(node).toBytes())
        .setIncarnation(1)
        .setVersion(1)
        .addWitnessed("f")
        .build();
  }

  @Test
  void function_isKept_onlyWhileBothPeersHaveMissedEachOtherForACheckInterval() {
    connect(3, 2);
    connect(4, 2, 3);
    assertThat(keptAfterChecks(2)).isEmpty();

    connect(4, 2);
    assertThat(keptAfterChecks(1)).isEmpty();
    assertThat(keptAfterChecks(1)).containsExactly("f");

    connect(3, 2, 4);
    assertThat(keptAfterChecks(0)).isEmpty();
  }

  @Test
  void witness_isNoRelayForItsFunctions() {
    connect(1, 2, 3, 4);
    connect(3, 1, 2);
    connect(4, 1, 2);
    assertThat(keptAfterChecks(2)).as("node 1 is the relay").isEmpty();

    KnownRows.merge(directory, KnownRows.table(witness(1)));
    assertThat(keptAfterChecks(0)).containsExactly("f");

    directory.publish(directory.view().own(witness(2)));
    assertThat(keptAfterChecks(0)).isEmpty();
  }
}
