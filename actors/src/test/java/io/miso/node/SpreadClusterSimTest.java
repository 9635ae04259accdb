package io.miso.node;

import static io.miso.node.ClusterCalls.done;
import static io.miso.node.ClusterCalls.everybodyReads;
import static io.miso.node.ClusterCalls.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CrdtType;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import io.miso.node.operation.Update.Spread.Mode;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Spreading and transferring the rights of a bounded counter between complete nodes. */
final class SpreadClusterSimTest {
  private static final ObjectKey SHOP = ObjectKey.defaultOf("shop");
  private static final CrdtKey STOCK = new CrdtKey(SHOP, "stock", CrdtType.BOUNDED_COUNTER);
  private static final Update SPREAD = new Update.Spread(Mode.ONCE);
  private static final Duration A_WHILE = Duration.ofSeconds(3);
  private static final Map<String, String> ON_DISK =
      Map.of("miso.storage.mode", "sync", "miso.storage.directory", "simulated");

  private long sessions;

  @Test
  void spread_onANodeWithoutRights_letsEachNodeSellItsShareOffline() {
    try (SimulatedCluster cluster = SimulatedCluster.of(3, 1, ON_DISK)) {
      everybodyReads(cluster, STOCK);
      done(cluster, cluster.node(0), STOCK, new Update.CounterAdd(92));
      cluster.advance(A_WHILE);

      assertThat(perform(cluster, 2, SPREAD)).containsExactly(new StepResult.Count(31));
      cluster.nodes().forEach(cluster.network()::isolate);

      assertThat(rights(cluster)).containsExactly(31L, 30L, 31L);
      done(cluster, cluster.node(1), STOCK, new Update.CounterSubtract(30));
      assertThat(refusal(cluster, 1, new Update.CounterSubtract(2)).reason())
          .isEqualTo(Reason.RIGHTS);
    }
  }

  @Test
  void spread_inTheBatchThatCreatesTheCounter_leavesOutANodeThatDoesNotRespond() {
    try (SimulatedCluster cluster = SimulatedCluster.of(3, 1, Map.of())) {
      everybodyReads(cluster, STOCK);
      cluster.network().isolate(cluster.node(2));
      List<BatchStep> steps = List.of(
          new BatchStep(STOCK, new Step.Change(new Update.CounterAdd(90))),
          new BatchStep(STOCK, new Step.Change(SPREAD)));

      assertThat(cluster.await(cluster.node(0).operations().batch(SHOP, steps)))
          .isEqualTo(new BatchOutcome.Applied(
              List.of(new StepResult.Count(90), new StepResult.Count(45))));
      cluster.network().isolate(cluster.node(1));
      assertThat(rights(cluster)).containsExactly(45L, 45L, 0L);
    }
  }

  @Test
  void transferByName_reachesANodeThatHasNeverSeenTheFunction_andSurvivesItsCrash() {
    try (SimulatedCluster cluster = SimulatedCluster.of(2, 1, ON_DISK)) {
      assertThat(perform(cluster, 0, new Update.CounterAdd(10), transfer("node-1", 4)))
          .containsExactly(new StepResult.Count(10), new StepResult.Count(10));
      assertThat(refusal(cluster, 0, transfer("node-9", 7)).message())
          .startsWith("unknown node 'node-9'");
      assertThat(refusal(cluster, 0, transfer("node-0", 1)).message()).contains("to itself");

      cluster.crash(0);
      cluster.crash(1);
      cluster.restart(1);
      done(cluster, cluster.node(1), STOCK, new Update.CounterSubtract(4));
      assertThat(rights(cluster, 1)).isZero();
    }
  }

  @Test
  void continuousSpreading_followsTheStock_outlivesRestarts_andIncludesNewNodes_untilItIsStopped() {
    try (SimulatedCluster cluster = SimulatedCluster.of(2, 1, ON_DISK)) {
      everybodyReads(cluster, STOCK);
      done(cluster, cluster.node(0), STOCK, new Update.Spread(Mode.CONTINUOUSLY));
      done(cluster, cluster.node(1), STOCK, new Update.CounterAdd(90));
      cluster.advance(A_WHILE);
      assertThat(rights(cluster)).containsExactly(45L, 45L);

      cluster.crash(0);
      cluster.crash(1);
      cluster.restart(0);
      cluster.restart(1);
      cluster.startNode();
      everybodyReads(cluster, new CrdtKey(SHOP, "other", CrdtType.GCOUNTER));
      cluster.advance(A_WHILE);
      assertThat(rights(cluster)).containsExactly(30L, 30L, 30L);

      assertThat(perform(cluster, 2, new Update.Spread(Mode.STOP)))
          .containsExactly(StepResult.DONE);
      cluster.advance(A_WHILE);
      done(cluster, cluster.node(0), STOCK, new Update.CounterAdd(90));
      cluster.advance(A_WHILE);
      assertThat(rights(cluster)).containsExactly(120L, 30L, 30L);
    }
  }

  @Test
  void continuousSpreading_needsNoMoreStateOverTime_andLetsOneNodeSellEverything() {
    try (SimulatedCluster cluster = SimulatedCluster.of(3, 1, Map.of())) {
      everybodyReads(cluster, STOCK);
      done(cluster, cluster.node(0), STOCK, new Update.Spread(Mode.CONTINUOUSLY));
      long weight = 0;
      for (int day = 0; day < 18; day++) {
        weight = day == 9 ? read(cluster, cluster.node(0), STOCK).weight() : weight;
        done(cluster, cluster.node(day % 3), STOCK, new Update.CounterAdd(90));
        cluster.advance(Duration.ofSeconds(1));
        assertThat(rights(cluster)).containsExactly(30L, 30L, 30L);
        done(cluster, cluster.node(day / 3 % 3), STOCK, new Update.CounterSubtract(90));
        cluster.advance(Duration.ofSeconds(1));
      }

      BoundedCounter stock = (BoundedCounter) read(cluster, cluster.node(0), STOCK);
      assertThat(stock.value()).isZero();
      assertThat(stock.weight()).isEqualTo(weight);
    }
  }

  @Test
  void continuousSpreading_keepsTheShareOfAnIdleNode_untilItsFunctionUnregisters() {
    try (SimulatedCluster cluster =
        SimulatedCluster.of(2, 1, Map.of("miso.functions.lease", "10 s"))) {
      everybodyReads(cluster, STOCK);
      perform(cluster, 0, new Update.CounterAdd(90), new Update.Spread(Mode.CONTINUOUSLY));
      for (int i = 0; i < 10; i++) {
        cluster.advance(A_WHILE);
        assertThat(rights(cluster, 0)).isEqualTo(45);
      }

      cluster.await(cluster.node(1).operations().register("shop", "till", "", ""));
      cluster.await(cluster.node(1).operations().unregister("shop", "till"));
      cluster.advance(A_WHILE.multipliedBy(3));

      assertThat(rights(cluster, 0)).isEqualTo(90);
    }
  }

  private static Update transfer(String node, long amount) {
    return Update.OfRights.transfer(node, amount);
  }

  private Refused refusal(SimulatedCluster cluster, int node, Update update) {
    return ((StepResult.Refused) perform(cluster, node, update).get(0)).refused();
  }

  private List<StepResult> perform(SimulatedCluster cluster, int node, Update... updates) {
    return perform(
        cluster,
        cluster.node(node),
        Arrays.stream(updates).<Step>map(Step.Change::new).toList());
  }

  private List<StepResult> perform(SimulatedCluster cluster, SimulatedNode node, List<Step> steps) {
    return cluster.await(
        node.operations().perform(STOCK, new Steps(new SessionId(1, ++sessions), 1, 0, steps)));
  }

  private List<Long> rights(SimulatedCluster cluster) {
    return IntStream.range(0, cluster.nodes().size())
        .mapToObj(node -> rights(cluster, node))
        .toList();
  }

  private long rights(SimulatedCluster cluster, int node) {
    List<StepResult> results = perform(cluster, cluster.node(node), List.of(Step.Look.RIGHTS));
    return ((StepResult.Count) results.get(0)).value();
  }
}
