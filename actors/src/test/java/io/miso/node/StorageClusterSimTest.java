package io.miso.node;

import static io.miso.node.ClusterCalls.counter;
import static io.miso.node.ClusterCalls.done;
import static io.miso.node.ClusterCalls.everybodyReads;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Operation;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Step;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Complete nodes with disks: what outlives them. */
class StorageClusterSimTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);
  private static final CrdtKey SET = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);

  /** Longer than a change may wait for its commit. */
  private static final Duration UNTIL_SAVED = Duration.ofMillis(100);

  @TempDir
  Path exports;

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void allNodesCrash_andComeBack_withTheirIdsAndAllThatTheyHeld(String mode) {
    try (SimulatedCluster cluster = cluster(3, mode)) {
      everybodyReads(cluster, COUNTER);
      for (SimulatedNode node : cluster.nodes()) {
        done(cluster, node, COUNTER, new Update.CounterAdd(5));
        done(cluster, node, SET, new Update.SetAdd(Value.of(node.name())));
      }
      cluster.advance(UNTIL_SAVED);
      List<NodeId> ids = cluster.nodes().stream().map(SimulatedNode::id).toList();

      crashAll(cluster);
      restartAll(cluster);
      everybodyReads(cluster, COUNTER);

      assertThat(cluster.nodes()).extracting(SimulatedNode::id).isEqualTo(ids);
      for (SimulatedNode node : cluster.nodes()) {
        assertThat(counter(cluster, node, COUNTER)).isEqualTo(15);
        assertThat(cluster.await(node.operations().list(OBJECT))).containsExactly(COUNTER, SET);
      }
    }
  }

  /** All have the first node as their seed. */
  @Test
  void nodesThatComeBack_meet_whileNobodyIsThereWhoCouldIntroduceThem() {
    try (SimulatedCluster cluster = cluster(3, "async")) {
      everybodyReads(cluster, COUNTER);
      done(cluster, cluster.node(0), COUNTER, new Update.CounterAdd(1));
      cluster.advance(Duration.ofSeconds(1));
      crashAll(cluster);
      SimulatedNode second = cluster.restart(1);
      SimulatedNode third = cluster.restart(2);
      done(cluster, second, COUNTER, new Update.CounterAdd(10));
      cluster.advance(Duration.ofSeconds(5));

      assertThat(counter(cluster, third, COUNTER)).isEqualTo(11);
    }
  }

  @Test
  void nodeThatCrashesAgainAndAgain_keepsItsNodeId_andTakesFreshReplicaIds() {
    try (SimulatedCluster cluster = cluster(2, "sync")) {
      for (int crash = 1; crash <= 20; crash++) {
        done(cluster, cluster.node(1), COUNTER, new Update.CounterAdd(1));
        cluster.crash(1);
        cluster.restart(1);
      }

      assertThat(counter(cluster, cluster.node(1), COUNTER)).isEqualTo(20);
      assertThat(cluster.node(0).functions().rows())
          .as("one row for each node, and none of earlier starts")
          .hasSize(2);
      assertThat(((io.miso.crdt.PNCounter) ClusterCalls.read(cluster, cluster.node(0), COUNTER))
              .additions())
          .hasSize(20);
    }
  }

  @Test
  void whatIsNotOnDisk_isToldToNobody_andItsNamesAreUsedAgainWithoutHarm() {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(2, "async")) {
      everybodyReads(cluster, COUNTER);
      SimulatedNode writer = cluster.node(1);
      done(cluster, writer, COUNTER, new Update.CounterAdd(1));
      cluster.advance(Duration.ofSeconds(1));
      cluster.disk(1).full(true);
      done(cluster, writer, COUNTER, new Update.CounterAdd(10));
      cluster.advance(Duration.ofSeconds(5));

      assertThat(counter(cluster, writer, COUNTER)).isEqualTo(11);
      assertThat(counter(cluster, cluster.node(0), COUNTER)).isEqualTo(1);

      cluster.crash(1);
      cluster.disk(1).full(false);
      SimulatedNode back = cluster.restart(1);
      done(cluster, back, COUNTER, new Update.CounterAdd(100));
      cluster.advance(Duration.ofSeconds(1));
      cluster
          .nodes()
          .forEach(node -> assertThat(counter(cluster, node, COUNTER)).isEqualTo(101));
      assertThat(log.about("this node cannot write to its disk (no space left)"))
          .hasSize(1);
    }
  }

  @Test
  void fullDisk_refusesChanges_keepsAnswering_andHealsByItself() {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(2, "async")) {
      everybodyReads(cluster, COUNTER);
      SimulatedNode full = cluster.node(1);
      done(cluster, full, COUNTER, new Update.CounterAdd(1));
      cluster.advance(Duration.ofSeconds(1));
      cluster.disk(1).full(true);
      done(cluster, full, COUNTER, new Update.CounterAdd(1));
      cluster.advance(UNTIL_SAVED);

      assertThat(cluster.await(full.operations().update(COUNTER, new Update.CounterAdd(1))))
          .isInstanceOfSatisfying(Refused.class, refused -> {
            assertThat(refused.reason()).isEqualTo(Reason.UNAVAILABLE);
            assertThat(refused.message()).contains("cannot write to its disk").contains("no space");
          });
      done(cluster, cluster.node(0), COUNTER, new Update.CounterAdd(10));
      cluster.advance(Duration.ofSeconds(1));
      assertThat(counter(cluster, full, COUNTER)).isEqualTo(12);

      cluster.disk(1).full(false);
      cluster.advance(Duration.ofSeconds(2));
      done(cluster, full, COUNTER, new Update.CounterAdd(100));
      cluster.advance(Duration.ofSeconds(1));
      cluster
          .nodes()
          .forEach(node -> assertThat(counter(cluster, node, COUNTER)).isEqualTo(112));
      assertThat(log.about("this node cannot write to its disk (no space left)"))
          .hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sync", "async"})
  void sync_reportsAPeerAsMissing_untilItHasSaved(String mode) {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(2, mode)) {
      everybodyReads(cluster, COUNTER);
      Supplier<SyncResult> sync =
          () -> cluster.await(cluster.node(0).operations().sync(OBJECT, Duration.ofSeconds(5)));
      cluster.disk(1).full(true);
      done(cluster, cluster.node(0), COUNTER, new Update.CounterAdd(1));

      assertThat(sync.get().missing()).hasSize(1);
      cluster.advance(Duration.ofSeconds(30));
      assertThat(sync.get().missing()).as("with nothing left to send").hasSize(1);

      cluster.disk(1).full(false);
      cluster.advance(Duration.ofSeconds(2));
      assertThat(sync.get().acknowledged()).as("without another write").hasSize(1);
      crashAll(cluster);
      assertThat(counter(cluster, cluster.restart(1), COUNTER)).isEqualTo(1);
      assertThat(log.about("this node cannot write to its disk")).hasSize(1);
    }
  }

  @Test
  void syncedNodeWhoseDiskGetsFull_saysWhatIsApplied_refusesTheRest_andReads() {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(2, "sync")) {
      everybodyReads(cluster, COUNTER);
      SimulatedNode full = cluster.node(1);
      done(cluster, full, COUNTER, new Update.CounterAdd(1));
      cluster.disk(1).full(true);

      assertThat(cluster.await(full.operations().update(COUNTER, new Update.CounterAdd(1))))
          .isInstanceOfSatisfying(
              Refused.class, refused -> assertThat(refused).isEqualTo(Operation.UNSAVED));
      assertThat(cluster.await(full.operations().update(COUNTER, new Update.CounterAdd(1))))
          .isInstanceOfSatisfying(
              Refused.class, refused -> assertThat(refused.message()).contains("write rejected"));
      CompletableFuture<Boolean> deletion =
          full.operations().delete(OBJECT, COUNTER.name()).toCompletableFuture();
      cluster.advance(Duration.ofMillis(10));
      assertThat(deletion).isCompletedExceptionally();
      assertThat(counter(cluster, full, COUNTER)).isEqualTo(2);

      cluster.disk(1).full(false);
      cluster.advance(Duration.ofSeconds(2));
      done(cluster, full, COUNTER, new Update.CounterAdd(1));
      assertThat(counter(cluster, full, COUNTER)).isEqualTo(3);
      assertThat(log.about("this node cannot write to its disk (no space left)"))
          .hasSize(1);
    }
  }

  /** A function is called on one node, and then on another, which asks the first. */
  @Test
  void firstReadOnAnotherNode_seesWhatWasAcknowledgedJustBefore() {
    try (SimulatedCluster cluster = cluster(2, "async")) {
      for (int i = 0; i < 20; i++) {
        CrdtKey fresh = new CrdtKey(OBJECT, "fresh " + i, CrdtType.PNCOUNTER);
        done(cluster, cluster.node(0), fresh, new Update.CounterAdd(1));
        assertThat(counter(cluster, cluster.node(1), fresh)).isOne();
        cluster.advance(Duration.ofMillis(i));
      }
    }
  }

  /** A node that has what a deletion left must not drop it because it forgot who else holds the function. */
  @Test
  void whatWasDeleted_staysDeleted_whereANodeIsAwayThatHoldsIt_andTheOthersCrash() {
    try (SimulatedCluster cluster = cluster(3, "async")) {
      everybodyReads(cluster, SET);
      done(cluster, cluster.node(2), SET, new Update.SetAdd(Value.of("x")));
      cluster.advance(Duration.ofSeconds(1));
      SimulatedNode away = cluster.node(2);
      cluster.network().isolate(away);
      assertThat(cluster.await(cluster.node(0).operations().delete(OBJECT, SET.name())))
          .isTrue();
      cluster.advance(Duration.ofSeconds(1));
      for (int index : new int[] {0, 1}) {
        cluster.crash(index);
      }
      for (int index : new int[] {0, 1}) {
        cluster.restart(index);
      }
      cluster.network().isolate(away);
      everybodyReads(cluster, COUNTER);
      cluster.advance(Duration.ofMinutes(5));

      cluster.network().heal();
      cluster.advance(Duration.ofSeconds(40));

      for (SimulatedNode node : cluster.nodes()) {
        assertThat(cluster.await(node.operations().list(OBJECT))).isEmpty();
      }
    }
  }

  /** Somebody makes a new machine from the image of another one. */
  @Test
  void copyOfARunningNode_takesANewId_andKeepsItAfterARestart() {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(2, "async")) {
      everybodyReads(cluster, COUNTER);
      SimulatedNode original = cluster.node(1);
      done(cluster, original, COUNTER, new Update.CounterAdd(1));
      cluster.advance(Duration.ofSeconds(1));
      cluster.copyDisk(1, 2);
      SimulatedNode copy = cluster.startNode();
      cluster.advance(Duration.ofSeconds(10));
      assertThat(log.about("another copy"))
          .singleElement()
          .asString()
          .contains("its id (" + original.id(), "continues as " + copy.id());

      done(cluster, original, COUNTER, new Update.CounterAdd(10));
      done(cluster, copy, COUNTER, new Update.CounterAdd(100));
      cluster.advance(UNTIL_SAVED);
      for (int index : new int[] {1, 2}) {
        cluster.crash(index);
        cluster.restart(index);
      }
      cluster.advance(Duration.ofSeconds(30));
      everybodyReads(cluster, COUNTER);

      assertThat(cluster.nodes()).extracting(SimulatedNode::id).doesNotHaveDuplicates();
      cluster
          .nodes()
          .forEach(node -> assertThat(counter(cluster, node, COUNTER)).isEqualTo(111));
    }
  }

  /** Somebody puts an old copy of the disk in its place. */
  @Test
  void nodeOnAnOldCopyOfItsDisk_isBelieved_andGetsWhatItLacks() {
    try (SimulatedCluster cluster = cluster(2, "async")) {
      everybodyReads(cluster, COUNTER);
      done(cluster, cluster.node(1), COUNTER, new Update.CounterAdd(1));
      cluster.advance(Duration.ofSeconds(1));
      cluster.copyDisk(1, 7);
      for (int i = 0; i < 3; i++) {
        done(cluster, cluster.node(1), COUNTER, new Update.CounterAdd(10));
        cluster.advance(Duration.ofSeconds(1));
        cluster.crash(1);
        cluster.restart(1);
        everybodyReads(cluster, COUNTER);
      }
      cluster.crash(1);
      cluster.copyDisk(7, 1);
      SimulatedNode back = cluster.restart(1);

      assertThat(counter(cluster, back, COUNTER)).isEqualTo(31);
      done(cluster, back, COUNTER, new Update.CounterAdd(100));
      done(cluster, cluster.node(0), COUNTER, new Update.CounterAdd(1_000));
      cluster.advance(Duration.ofSeconds(1));
      cluster
          .nodes()
          .forEach(node -> assertThat(counter(cluster, node, COUNTER)).isEqualTo(1_131));
    }
  }

  @Test
  void forgottenNodeThatCrashes_afterItHasTakenANewId_losesNothing() {
    try (RecordedLog log = new RecordedLog();
        SimulatedCluster cluster = cluster(
            3, "async", "miso.peers.forget-after", "60 s", "miso.export-dir", exports.toString())) {
      everybodyReads(cluster, COUNTER);
      SimulatedNode away = cluster.node(2);
      NodeId before = away.id();
      cluster.network().isolate(away);
      done(cluster, away, COUNTER, new Update.CounterAdd(10));
      done(cluster, cluster.node(0), COUNTER, new Update.CounterAdd(1));
      cluster.advance(Duration.ofSeconds(90));
      cluster.network().heal();
      cluster.awaitTrue("it takes a new id", () -> !away.id().equals(before));
      NodeId after = away.id();
      cluster.advance(UNTIL_SAVED);

      cluster.crash(2);
      SimulatedNode back = cluster.restart(2);
      cluster.advance(Duration.ofSeconds(60));

      assertThat(back.id()).isEqualTo(after);
      cluster
          .nodes()
          .forEach(node -> assertThat(counter(cluster, node, COUNTER)).isEqualTo(11));
      assertThat(exports).isEmptyDirectory();
      assertThat(log.about("was removed from the cluster")).hasSize(1);
    }
  }

  @Test
  void batch_isOnDiskAsAWhole_orNotAtAll() {
    for (int delayMs = 0; delayMs < 30; delayMs++) {
      try (SimulatedCluster cluster = cluster(1, "async")) {
        List<CrdtKey> counters = Stream.of("a", "b", "c", "d")
            .map(name -> new CrdtKey(OBJECT, name, CrdtType.PNCOUNTER))
            .toList();
        SimulatedNode node = cluster.node(0);
        counters.forEach(counter -> counter(cluster, node, counter));
        for (int i = 0; i < 10; i++) {
          CompletableFuture<?> batch = node.operations()
              .batch(
                  OBJECT,
                  counters.stream()
                      .map(counter ->
                          new BatchStep(counter, new Step.Change(new Update.CounterAdd(1))))
                      .toList())
              .toCompletableFuture();
          cluster.await(batch);
          cluster.advance(Duration.ofMillis(delayMs));
        }
        cluster.crash(0);
        SimulatedNode back = cluster.restart(0);

        assertThat(counters.stream()
                .map(counter -> counter(cluster, back, counter))
                .distinct())
            .as("with %s ms between two", delayMs)
            .hasSize(1);
      }
    }
  }

  private static void crashAll(SimulatedCluster cluster) {
    for (int index = 0; index < cluster.nodes().size(); index++) {
      cluster.crash(index);
    }
  }

  private static void restartAll(SimulatedCluster cluster) {
    for (int index = 0; index < cluster.nodes().size(); index++) {
      cluster.restart(index);
    }
    cluster.advance(Duration.ofSeconds(5));
  }

  private static SimulatedCluster cluster(int nodes, String mode, String... more) {
    Map<String, String> settings =
        new HashMap<>(Map.of("miso.storage.mode", mode, "miso.storage.directory", "simulated"));
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return SimulatedCluster.of(nodes, 1, settings);
  }
}
