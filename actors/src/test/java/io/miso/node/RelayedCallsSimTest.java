package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.operation.Update;
import io.miso.node.operation.Variants;
import io.miso.node.operation.Watched;
import io.miso.node.operation.Watched.Seen;
import io.miso.node.operation.WatchedNames;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The calls of SDKs on three nodes, while their function's primary moves or fails. */
final class RelayedCallsSimTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("jobs");
  private static final CrdtKey IDS = counter("ids");
  private static final Duration DELAY = Duration.ofMillis(3);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static CrdtKey counter(String name) {
    return new CrdtKey(OBJECT, name, CrdtType.PNCOUNTER);
  }

  private static SimulatedCluster cluster(boolean hasFailover, long seed) {
    SimulatedCluster cluster = hasFailover
        ? SimulatedCluster.of(
            3,
            seed,
            Map.of(
                "miso.storage.mode",
                "async",
                "miso.storage.directory",
                "unused",
                "miso.failover.voters",
                List.of("node-0", "node-1", "node-2"),
                "miso.failover.functions",
                List.of("jobs")))
        : PrimaryClusterSimTest.cluster(3, seed, List.of("jobs=node-0"));
    cluster
        .nodes()
        .forEach(from -> cluster.nodes().forEach(to -> cluster.network().delay(from, to, DELAY)));
    cluster.advance(Duration.ofSeconds(10));
    ClusterCalls.everybodyReads(cluster, IDS);
    return cluster;
  }

  /** Returns the index of the primary, or of a node after it. */
  private static int primaryPlus(SimulatedCluster cluster, int offset) {
    return (Integer.parseInt(
                cluster.node(0).route("jobs").assignment().name().substring("node-".length()))
            + offset)
        % 3;
  }

  static Stream<Arguments> moves() {
    return SeededCases.seeds(Effort.of("miso.cases", 1, 10))
        .boxed()
        .flatMap(seed -> Stream.of(Arguments.of(false, seed), Arguments.of(true, seed)));
  }

  @ParameterizedTest(name = "failover {0}; replay with -Dmiso.seed={1}")
  @MethodSource("moves")
  void moves_neitherFailNorReorderPipelinedCalls(boolean hasFailover, long seed) {
    try (SimulatedCluster cluster = cluster(hasFailover, seed)) {
      List<CompletionStage<List<Long>>> rounds = new ArrayList<>();
      for (int move = 0; move < 3; move++) {
        var moved = PrimaryClusterSimTest.request(
                cluster, 0, "node-" + primaryPlus(cluster, 1), false)
            .toCompletableFuture();
        for (int afterMove = 0; afterMove < 10; afterMove += moved.isDone() ? 1 : 0) {
          cluster.nodes().forEach(node -> rounds.add(addAndRead(node)));
          cluster.advance(DELAY);
        }
        cluster.await(moved);
        cluster.advance(SECOND);
      }

      for (int i = 0; i < rounds.size(); i++) {
        assertThat(cluster.await(rounds.get(i))).containsOnly(i / 3 + 1L);
      }
    }
  }

  private static CompletionStage<List<Long>> addAndRead(SimulatedNode node) {
    CrdtKey key = counter(node.name());
    return node.operations()
        .add(key, 1)
        .thenCombine(
            node.operations().perform(key, List.of(new Step.Ask(Question.WHOLE)), null),
            (added, read) -> List.of(count(added), count(read.get(0))));
  }

  private static long count(OperationResult result) {
    if (result instanceof StepResult.State read) {
      return ((PNCounter) read.state()).value();
    }
    if (result instanceof StepResult.Answer answer) {
      return count(answer.result());
    }
    assertThat(result).isInstanceOf(StepResult.Count.class);
    return ((StepResult.Count) result).value();
  }

  @Test
  void additionThatWaitsForALookup_isNeitherOvertakenNorUnconfirmed() {
    try (SimulatedCluster cluster = cluster(false, 1)) {
      CrdtKey key = new CrdtKey(OBJECT, "times", CrdtType.OR_SET);
      Value time = Value.of("1970-01-01T00:00:07.000000000Z");
      List<Step> marked = List.of(new Step.Change(new Update.SetAddNew(time, new Variants("a"))));
      List<Step> plain = List.of(new Step.Change(new Update.SetAddNew(time)));
      Function<NodeOperations, List<StepResult>> addTwice =
          node -> cluster.await(node.perform(key, marked, null)
              .thenCombine(
                  node.perform(key, plain, null),
                  (first, second) -> List.of(first.get(0), second.get(0))));

      assertThat(addTwice.apply(cluster.node(1).operations()))
          .containsExactly(new StepResult.Flag(true), new StepResult.Flag(false));

      cluster.network().isolate(cluster.node(0));
      assertThat(addTwice.apply(cluster.node(2).operations()))
          .allMatch(result -> result instanceof StepResult.Refused step
              && step.refused().reason() == Reason.UNAVAILABLE);
    }
  }

  @Test
  void manualPrimary_callerReadsItsWrite_alsoWithoutThePrimary() {
    try (SimulatedCluster cluster = cluster(false, 1)) {
      NodeOperations caller = cluster.node(1).operations();
      cluster.await(
          cluster.node(0).operations().setReplicationInterval("jobs", Duration.ofHours(1)));
      cluster.await(caller.add(IDS, 1));
      assertThat(ClusterCalls.counter(cluster, cluster.node(1), IDS)).isEqualTo(1);
      assertThat(cluster.await(caller.sync(OBJECT, SECOND)).acknowledged())
          .map(NodeInfo::name)
          .containsExactlyInAnyOrder("node-0", "node-2");

      cluster.network().isolate(cluster.node(0));

      assertThatThrownBy(() -> cluster.await(caller.add(IDS, 1)))
          .hasRootCauseInstanceOf(UnconfirmedException.class);
      assertThat(cluster.await(caller.add(IDS, 1)))
          .isInstanceOfSatisfying(
              StepResult.Refused.class,
              step -> assertThat(step.refused().reason()).isEqualTo(Reason.UNAVAILABLE));
      assertThat(ClusterCalls.counter(cluster, cluster.node(1), IDS)).isEqualTo(1);
    }
  }

  @Test
  void manualPrimary_readWaitsOnlyForTheWritesOfItsOwnClient() {
    try (SimulatedCluster cluster = cluster(false, 1)) {
      NodeOperations writer = cluster.node(1).operations().forClient("writer");
      NodeOperations other = cluster.node(1).operations().forClient("other");
      List<Step> read = List.of(new Step.Ask(Question.WHOLE));
      cluster.network().delay(cluster.node(1), cluster.node(0), SECOND);

      var write = writer.add(IDS, 1).toCompletableFuture();
      var own = writer.perform(IDS, read, null);

      assertThat(count(cluster.await(other.perform(IDS, read, null)).get(0))).isZero();
      assertThat(write).isNotDone();
      assertThat(count(cluster.await(own).get(0))).isEqualTo(1);
    }
  }

  @Test
  void failover_repeatsReadsButNoWrite_andTheOldPrimaryShowsNothing() {
    try (SimulatedCluster cluster = cluster(true, 1)) {
      SimulatedNode old = cluster.node(primaryPlus(cluster, 0));
      SimulatedNode other = cluster.node(primaryPlus(cluster, 1));
      cluster.await(other.operations().add(IDS, 1));
      Watched watch = old.operations().watch(OBJECT, new WatchedNames.Everything(), () -> {});
      assertThat(events(cluster, watch)).containsExactly("ids=1");

      cluster.network().isolate(old);
      var lost = old.operations().add(IDS, 100);
      var stale = old.operations().read(IDS);
      var beforeIt = other.operations().read(counter("relayed"));
      var relayed = other.operations().add(counter("relayed"), 1);

      assertThat(ClusterCalls.counter(cluster, other, IDS)).isEqualTo(1);
      assertThat(cluster.await(beforeIt)).isInstanceOf(Outcome.Done.class);
      assertThatThrownBy(() -> cluster.await(relayed))
          .hasRootCauseInstanceOf(UnconfirmedException.class);
      assertThatThrownBy(() -> cluster.await(lost))
          .hasRootCauseInstanceOf(UnconfirmedException.class);
      assertThat(cluster.await(stale)).isInstanceOf(Refused.class);
      assertThat(events(cluster, watch)).isEmpty();

      cluster.await(other.operations().delete(OBJECT, "ids"));
      cluster.await(other.operations().add(counter("new"), 2));
      cluster.network().heal();
      cluster.awaitTrue("the old primary relays", () -> old.route("jobs").link() != null);
      assertThat(events(cluster, watch)).containsExactly("new=2", "ids deleted");
    }
  }

  @Test
  void relayedWatchOfALog_transfersOnlyTheNewEntries() {
    try (SimulatedCluster cluster = cluster(true, 1)) {
      SimulatedNode primary = cluster.node(primaryPlus(cluster, 0));
      SimulatedNode other = cluster.node(primaryPlus(cluster, 1));
      CrdtKey sales = new CrdtKey(OBJECT, "sales", CrdtType.LOG);
      cluster.await(primary
          .operations()
          .update(sales, new Update.Append(Value.of("x".repeat(60_000)), 0)));
      Watched watch = other.operations().watch(OBJECT, new WatchedNames.Everything(), () -> {});
      assertThat(events(cluster, watch)).hasSize(1);

      cluster.network().slow(primary, other, 20_000);
      for (int size = 2; size < 5; size++) {
        cluster.await(primary.operations().update(sales, new Update.Append(Value.of("tea"), 0)));
        assertThat(events(cluster, watch)).containsExactly("sales=" + size);
      }
    }
  }

  private static List<String> events(SimulatedCluster cluster, Watched watch) {
    cluster.advance(SECOND);
    List<String> events = new ArrayList<>();
    for (Seen seen = watch.take(); seen != null; seen = watch.take()) {
      String value = seen.state() instanceof PNCounter counter ? "=" + counter.value() : " deleted";
      events.add(
          seen.key().name() + (seen.state() instanceof AppendLog log ? "=" + log.size() : value));
    }
    assertThat(watch.failure()).isNull();
    return events;
  }
}
