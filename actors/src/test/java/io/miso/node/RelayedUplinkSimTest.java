package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ORSet;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.PeerPosition;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.operation.Update;
import io.miso.node.simulation.SimulatedCluster;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that reaches the peer with its site's uplink only through a third node. */
final class RelayedUplinkSimTest {
  private static final CrdtKey SALES = Sites.counter("sales");
  private static final int HUB = 0;
  private static final int GATEWAY = 1;
  private static final int RELAY = 2;
  private static final int TILL = 3;

  private final Sites sites = new Sites(Map.of("miso.peers.forget-after", "1 h"));

  @AfterEach
  void stop() {
    sites.close();
  }

  private void startShop() {
    sites.start("cloud", "");
    sites.start("shop", "cloud", Map.of());
    sites.start("shop", "");
    sites.startBehindRelay("shop", RELAY, GATEWAY);
  }

  @Test
  void firstWrite_reachesTheParent_althoughNoOtherNodeRunsTheFunction() {
    startShop();
    sites.run(TILL);
    sites.add(TILL, SALES, 5);

    SyncResult result = sites.sync(TILL, SALES, SyncScope.PARENT);

    assertThat(Sites.names(result.acknowledged())).contains("node-" + HUB);
    assertThat(result.unreachable()).isEmpty();
    assertThat(sites.replicas(HUB)).isOne();
  }

  private void startFullMesh() {
    startFullMesh(Map.of());
  }

  private void startFullMesh(Map<String, ?> tillSettings) {
    sites.start("cloud", "");
    sites.start("shop", "cloud", Map.of());
    sites.start("shop", "");
    sites.start("shop", "", tillSettings);
    sites.run(TILL);
    sites.advance(30);
  }

  private void restart(int node) {
    sites.cluster.crash(node);
    sites.cluster.restart(node);
  }

  private void partition(int one, int other) {
    sites
        .cluster
        .network()
        .partition(SimulatedCluster.addressOf(one), SimulatedCluster.addressOf(other));
  }

  @Test
  void tombstones_areDropped_whileAConnectionIsBroken_andItsReturnRevivesNothing() {
    CrdtKey earlier = Sites.counter("earlier");
    CrdtKey kept = Sites.counter("kept");
    startFullMesh();
    sites.add(TILL, earlier, 1);
    sites.advance(3);
    partition(GATEWAY, TILL);
    sites.add(TILL, SALES, 5);
    sites.add(TILL, kept, 7);
    sites.advance(60);
    sites.delete(HUB, SALES);
    sites.delete(TILL, earlier);
    sites.advance(1_000);
    assertThat(Stream.of(HUB, GATEWAY, RELAY, TILL).map(sites::replicas)).containsOnly(1);
    assertThat(holdsTombstones(GATEWAY)).isFalse();
    assertThat(holdsTombstones(TILL)).isFalse();

    sites.cluster.network().heal();
    sites.advance(120);

    assertThat(Stream.of(HUB, GATEWAY, RELAY, TILL)).allSatisfy(node -> {
      assertThat(sites.replicas(node)).isOne();
      assertThat(sites.read(node, kept)).isEqualTo(7);
    });
  }

  @Test
  void tombstones_areDropped_afterBothEndsOfABrokenConnectionHaveRestarted() {
    startFullMesh();
    sites.add(TILL, SALES, 5);
    sites.advance(3);
    partition(GATEWAY, TILL);
    sites.delete(TILL, SALES);
    sites.advance(60);

    restart(GATEWAY);
    restart(TILL);
    sites.run(TILL);
    sites.advance(240);

    assertThat(Stream.of(HUB, GATEWAY, RELAY, TILL).map(sites::replicas)).containsOnly(0);
  }

  @Test
  void tombstones_stay_afterTheRelayHasLostThePeerToo() {
    startFullMesh();
    sites.add(TILL, SALES, 5);
    sites.advance(3);
    partition(GATEWAY, TILL);
    sites.advance(60);
    partition(RELAY, TILL);
    sites.advance(30);

    sites.delete(GATEWAY, SALES);
    sites.advance(240);

    assertThat(sites.replicas(GATEWAY)).isOne();
    assertThat(holdsTombstones(GATEWAY)).isTrue();
  }

  @Test
  void tombstones_stay_ifThePeerWouldStillSendItsQueue() {
    rewriteFrames(TILL, PeerFrame::hasRoutes, frame -> frame.getRoutesBuilder().clearStrangers());

    deleteAcrossABrokenConnection();

    assertThat(sites.replicas(RELAY)).isZero();
    assertThat(sites.replicas(GATEWAY)).isOne();
    assertThat(holdsTombstones(GATEWAY)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void relayOfRelease05_confirmsNoTombstones(boolean restarts) {
    rewriteFrames(
        RELAY, PeerFrame::hasHello, frame -> frame.getHelloBuilder().clearKnowsDocuments());

    deleteAcrossABrokenConnection();
    if (restarts) {
      restart(GATEWAY);
      sites.advance(120);
    }

    assertThat(sites.replicas(GATEWAY)).isOne();
    assertThat(holdsTombstones(GATEWAY)).isTrue();
  }

  private void rewriteFrames(
      int node, Predicate<PeerFrame> matches, Consumer<PeerFrame.Builder> change) {
    sites.cluster.network().tap((from, to, frame) -> {
      PeerFrame.Builder rewritten = frame.toBuilder();
      if (from.equals(SimulatedCluster.addressOf(node)) && matches.test(frame)) {
        change.accept(rewritten);
      }
      return rewritten.build();
    });
  }

  private void deleteAcrossABrokenConnection() {
    startFullMesh();
    sites.add(TILL, SALES, 5);
    sites.advance(3);
    partition(GATEWAY, TILL);
    sites.delete(GATEWAY, SALES);
    sites.advance(240);
  }

  @Test
  void nodeThatNoLongerRunsTheFunction_getsItsTombstonesThroughTheRelay() {
    int runner = sites.start("shop", "");
    sites.start("shop", "");
    int holder = sites.start("shop", "");
    sites.run(runner, holder);
    sites.advance(10);
    leaveReplicaOn(holder);
    partition(runner, holder);

    assertDropsTombstone(runner, holder);
  }

  @Test
  void nodeThatNoLongerRunsTheFunction_getsTheTombstonesOfTheParent() {
    startFullMesh();
    sites.run(HUB);
    leaveReplicaOn(TILL);
    partition(GATEWAY, TILL);

    assertDropsTombstone(HUB, GATEWAY, TILL);
  }

  /** Writes on a node, which then stops running the function. */
  private void leaveReplicaOn(int node) {
    sites.add(node, SALES, 5);
    sites.cluster.await(sites.at(node).unregister(Sites.FUNCTION, "pod"));
    sites.advance(60);
    assertThat(sites.replicas(node)).isOne();
  }

  private void assertDropsTombstone(int deleting, int... others) {
    sites.delete(deleting, SALES);
    sites.advance(240);
    assertThat(sites.replicas(deleting)).isZero();
    assertThat(IntStream.of(others).map(sites::replicas)).containsOnly(0);
  }

  private boolean holdsTombstones(int node) {
    return sites.cluster.await(sites.at(node).status()).getPeersList().stream()
        .flatMap(peer -> peer.getPositionsList().stream())
        .anyMatch(PeerPosition::getHoldsTombstones);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void queuedAddition_doesNotReviveAnElement_whoseTombstoneThePeerHasDropped(boolean restarts) {
    CrdtKey tags = new CrdtKey(SALES.object(), "tags", CrdtType.OR_SET);
    startFullMesh(Map.of("miso.replication.tombstone-retention", "1 h"));
    partition(GATEWAY, TILL);
    if (restarts) {
      restart(GATEWAY);
      sites.run(GATEWAY);
    }
    sites.advance(60);
    ClusterCalls.done(
        sites.cluster, sites.cluster.node(TILL), tags, new Update.SetAdd(Value.of("old")));
    sites.advance(5);
    sites.delete(GATEWAY, tags);
    sites.advance(240);
    assertThat(sites.replicas(GATEWAY)).isZero();
    assertThat(sites.replicas(TILL)).as("the replica of the queued delta").isOne();
    ClusterCalls.done(
        sites.cluster, sites.cluster.node(TILL), tags, new Update.SetAdd(Value.of("new")));
    sites.advance(5);

    sites.cluster.network().heal();

    for (int second = 0; second < 60; second++) {
      sites.advance(1);
      for (int node : List.of(HUB, GATEWAY)) {
        assertThat(((ORSet) ClusterCalls.read(sites.cluster, sites.cluster.node(node), tags))
                .elements())
            .containsExactly(Value.of("new"));
      }
    }
  }

  @Test
  void writes_reachTheParent_afterTheDirectConnectionHasBroken() {
    startFullMesh();
    partition(GATEWAY, TILL);
    sites.add(TILL, SALES, 5);
    sites.advance(25);

    assertThat(sites.replicas(HUB)).isOne();
    assertThat(Sites.names(sites.sync(TILL, SALES, SyncScope.PARENT).acknowledged()))
        .contains("node-" + HUB);
  }

  @ParameterizedTest
  @ValueSource(ints = {HUB, TILL})
  void tombstones_areDroppedEverywhere(int deleting) {
    startShop();
    sites.run(HUB, TILL);
    sites.advance(10);
    sites.add(TILL, SALES, 5);
    sites.advance(3);

    sites.delete(deleting, SALES);
    sites.advance(240);

    assertThat(Stream.of(HUB, GATEWAY, RELAY, TILL).map(sites::replicas)).containsOnly(0);
  }

  @Test
  void offlineParent_isReported_andKeepsTheTombstones() {
    startShop();
    sites.run(HUB, TILL);
    sites.advance(10);
    sites.add(TILL, SALES, 5);
    sites.advance(3);
    assertThat(sites.status(TILL).getParent().getOnline()).isTrue();

    partition(HUB, GATEWAY);
    sites.delete(TILL, SALES);
    sites.advance(240);

    assertThat(sites.status(TILL).getParent().getOnline()).isFalse();
    assertThat(Sites.names(sites.sync(TILL, SALES, SyncScope.PARENT).unreachable()))
        .containsExactly("parent site");
    assertThat(sites.replicas(TILL)).isOne();
  }

  @Test
  void hubBehindARelay_reachesAChildOfAnotherHub_andDoesNotRemoveIt() {
    int linked = sites.start("cloud", "");
    int shop = sites.start("shop", "cloud", Map.of());
    int far = sites.startBehindRelay("cloud", sites.start("cloud", ""), linked);
    sites.advance(2 * 3_600);
    sites.run(shop, far);
    sites.advance(10);
    sites.add(far, SALES, 5);

    assertThat(sites.status(far).getChildrenList())
        .singleElement()
        .matches(child -> child.getOnline() && !child.getRemoved());
    assertThat(Sites.names(sites.sync(far, SALES, SyncScope.ALL).acknowledged()))
        .contains("node-" + shop);
  }
}
