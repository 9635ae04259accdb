package io.miso.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import io.miso.sdk.BoundedCounter;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.Watcher;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A function without storage keeps its data while its instances come and go. */
final class InstanceLifeCycleTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final int OBJECTS = 300;

  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(3, Map.of("functions.lease", "20 s"));

  @Test
  void idleClient_holdsItsFunction_untilItCloses() {
    Miso idle = nodes.miso(1, "shop");
    AtomicLong seen = new AtomicLong();
    counter(idle, 0).watch(seen::set);
    nodes.miso(1, "shop").close();
    nodes.advance(Duration.ofMinutes(1));

    counter(nodes.miso(0, "shop"), 0).add(5);
    nodes.advance(SECOND);
    assertThat(seen).hasValue(5);

    idle.close();
    nodes.advance(Duration.ofSeconds(30));
    assertThat(nodes.cluster().node(1).functions().runsHere("shop")).isFalse();
  }

  @Test
  void awaitData_returnsWhenEveryObjectIsHere() {
    fill(0);
    int added = nodes.add();

    assertThat(nodes.miso(added, "shop").awaitData(Duration.ofMinutes(1))).isTrue();
    assertThat(nodes.cluster().node(added).copies("shop")).isEqualTo(OBJECTS);
  }

  @Test
  void instanceWhoseSeedIsSlow_isNotLoadedBeforeItResponds() {
    fill(0);
    nodes.cluster().pause(0);
    SimulatedNode added = nodes.cluster().node(nodes.add());
    nodes.miso(3, "shop");
    CompletionStage<Integer> loaded;
    // The lock keeps the open wait from advancing the time by itself.
    synchronized (nodes.cluster()) {
      loaded = added.whenLoaded("shop").thenApply(done -> added.copies("shop"));
      nodes.advance(Duration.ofSeconds(20));
      nodes.cluster().resume(0);
    }

    assertThat(nodes.cluster().await(loaded)).isEqualTo(OBJECTS);
  }

  @Test
  void restartedSeedWithoutSeeds_isNotLoadedBeforeItsPeerDialsAgain() {
    restartSeedOfFilledInstance();

    assertThat(nodes.miso(3, "shop").awaitData(Duration.ofMinutes(1))).isTrue();
    assertThat(nodes.cluster().node(3).copies("shop")).isEqualTo(OBJECTS);
  }

  @Test
  void restartedSeedWithoutSeeds_findsExistingData_forAClientThatDoesNotAwaitIt() {
    restartSeedOfFilledInstance();

    assertThat(counter(nodes.miso(3, "shop"), 0).getValue()).isEqualTo(1);
  }

  @Test
  void lastInstance_dialsItsRestartedSeed_andLeavesItsDataThere() {
    restartSeedOfFilledInstance();
    nodes.shutDown(4);

    assertAllAre(3, 1);
  }

  /** Node 4 has the data, and dials node 3 only at its longest interval. */
  private void restartSeedOfFilledInstance() {
    SimulatedCluster cluster = nodes.cluster();
    Map<String, ?> fixedPort = Map.of("miso.grpc.port", 5001);
    cluster.startNode(cluster.startNode(fixedPort));
    fill(4);
    nodes.shutDown(3);
    nodes.advance(Duration.ofSeconds(20));
    cluster.restart(3, fixedPort);
    assertThat(cluster.node(3).copies("shop")).isZero();
  }

  @Test
  void replacingEveryInstance_withoutWaiting_keepsEveryWrite() {
    for (int old = 0; old < 3; old++) {
      nodes.miso(nodes.add(), "shop");
      fill(old);
      nodes.shutDown(old);
    }

    assertAllAre(5, 3);
  }

  @Test
  void lastInstance_leavesItsDataToAPeerThatDoesNotRunTheFunction() {
    fill(0);
    nodes.shutDown(0);
    nodes.shutDown(1);

    assertAllAre(2, 1);
  }

  @Test
  void instancesThatStopTogether_doNotRelyOnEachOther() {
    fill(0);
    fill(1);
    stock(0).add(3);
    stock(1).add(4);
    SimulatedCluster cluster = nodes.cluster();
    cluster.await(cluster.call(
        () -> cluster.node(0).leave().runAfterBoth(cluster.node(1).leave(), () -> {})));
    nodes.crash(0);
    nodes.crash(1);

    assertThat(stock(2).getRights()).isEqualTo(7);
    assertAllAre(2, 2);
  }

  @Test
  void peerWithAFullHeap_isPassedOver() {
    nodes.miso(1, "shop");
    nodes.cluster().node(1).heapIsFull(true);
    fill(0);
    nodes.shutDown(0);
    nodes.crash(1);

    assertAllAre(2, 1);
  }

  @Test
  void frozenPeer_isPassedOver() {
    nodes.miso(1, "shop");
    fill(0);
    nodes.cluster().pause(1);
    fill(0);
    nodes.shutDown(0);
    nodes.crash(1);

    assertAllAre(2, 2);
  }

  @Test
  void watchers_haveRunWhenAdvanceReturns_alsoIfTheyCallTheirNode() {
    PNCounter source = counter(nodes.miso(0, "shop"), 0);
    Miso other = nodes.miso(1, "shop");
    AtomicLong seen = new AtomicLong();
    counter(other, 0)
        .watch(value -> seen.set(counter(other, 1 + value.intValue()).add(value + 1)));

    for (int value = 1; value <= 100; value++) {
      source.add(1);
      nodes.advance(Duration.ofMillis(300));
      assertThat(seen).hasValue(value + 1);
    }
  }

  @Test
  void clientOfACrashedNode_fails_alsoAfterTheRestart() {
    PNCounter counter = counter(nodes.miso(1, "shop"), 0);
    counter.add(1);
    AtomicReference<MisoException> end = new AtomicReference<>();
    counter.watch(new Watcher<>() {
      @Override
      public void changed(Long value) {}

      @Override
      public void ended(MisoException why) {
        end.set(why);
      }
    });
    nodes.advance(SECOND);
    nodes.crash(1);
    nodes.restart(1);

    assertThatThrownBy(counter::getValue).isInstanceOf(MisoException.Unavailable.class);
    assertThatThrownBy(() -> counter.add(1)).isInstanceOf(MisoException.Unavailable.class);
    assertThat(end.get()).isInstanceOf(MisoException.Unavailable.class);
  }

  @Test
  void read_followsTheClientsPendingWrite_asWithADaemon() {
    PNCounter counter = counter(nodes.miso(0, "shop"), 0);
    counter.add(1);

    CompletionStage<Long> read = nodes.cluster().call(() -> {
      counter.addAsync(1);
      return counter.getValueAsync();
    });

    assertThat(nodes.cluster().await(read)).isEqualTo(2);
  }

  @Test
  void unknownSetting_isRefused() {
    assertThatThrownBy(() -> SimulatedCluster.of(1, 1, Map.of("mios.memory", "1 MB")))
        .hasMessageContaining("unknown setting 'mios'");
  }

  private BoundedCounter stock(int node) {
    return nodes.miso(node, "store").statefulObject().getBoundedCounter("stock");
  }

  private void fill(int node) {
    Miso miso = nodes.miso(node, "shop");
    nodes
        .cluster()
        .await(CompletableFuture.allOf(IntStream.range(0, OBJECTS)
            .mapToObj(object -> counter(miso, object).addAsync(1).toCompletableFuture())
            .toArray(CompletableFuture[]::new)));
  }

  private void assertAllAre(int node, long expected) {
    assertThat(nodes.cluster().node(node).copies("shop")).isEqualTo(OBJECTS);
    Miso miso = nodes.miso(node, "shop");
    assertThat(IntStream.range(0, OBJECTS)
            .mapToLong(object -> counter(miso, object).getValue()))
        .containsOnly(expected);
  }

  private static PNCounter counter(Miso miso, int object) {
    return miso.statefulObject("user-" + object).getPNCounter("visits");
  }
}
