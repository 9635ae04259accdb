package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import io.miso.node.operation.Update.Spread.Mode;
import io.miso.node.replication.exchange.FrameCompression;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The rights of a bounded counter between whole nodes that are not each other's peers. */
final class RightsAcrossSitesSimTest {
  private static final CrdtKey STOCK =
      new CrdtKey(new ObjectKey(Sites.FUNCTION, "all/stock"), "stock", CrdtType.BOUNDED_COUNTER);

  private static final int HUB = 0;
  private static final int OTHER_HUB = 1;
  private static final int A = 2;

  /** A node of site a without uplinks. */
  private static final int BEHIND_A = 3;

  private static final int B = 4;

  /** Its prefixes leave out the counter. */
  private static final int C = 5;

  private final Sites sites = new Sites(Map.of());
  private final SimulatedCluster cluster = sites.cluster;
  private long sessions;

  @AfterEach
  void close() {
    sites.close();
  }

  private void startFleet() {
    sites.start("cloud", "");
    sites.start("cloud", "");
    sites.start("a", "cloud", "all/");
    sites.start("a", "");
    sites.start("b", "cloud", "all/");
    sites.start("c", "cloud", "c/");
    sites.advance(3);
    sites.run(BEHIND_A, B, C);
    sites.advance(3);
  }

  @Test
  void subtract_fetchesFromAnotherShopOverSlowLinks_andThenThroughTheOtherHub() {
    startFleet();
    for (int hub : List.of(HUB, OTHER_HUB)) {
      for (int shop : List.of(A, B)) {
        cluster.network().delay(cluster.node(hub), cluster.node(shop), Duration.ofMillis(50));
        cluster.network().delay(cluster.node(shop), cluster.node(hub), Duration.ofMillis(50));
      }
    }
    sites.add(B, STOCK, 20);
    sites.advance(2);

    assertThat(sells(BEHIND_A, 12)).isTrue();
    cluster.crash(sites.parentOf(A));
    sites.advance(5);

    assertThat(sells(BEHIND_A, 8)).isTrue();
    assertThat(sells(B, 1)).isFalse();
  }

  @Test
  void request_endsAtItsHopLimit() {
    int cloud = sites.start("cloud", "");
    int shop = sites.start("a", "cloud");
    int other = sites.start("b", "cloud");
    AtomicInteger hops = new AtomicInteger();
    cluster.network().tap((from, to, frame) -> {
      PeerFrame.Builder changed = frame.toBuilder();
      if (frame.getRightsRequest().hasRoute()) {
        changed.getRightsRequestBuilder().getRouteBuilder().setHops(hops.get());
      }
      return changed.build();
    });
    sites.run(cloud, shop, other);
    sites.add(other, STOCK, 1);
    sites.advance(3);

    assertThat(sells(shop, 1)).isFalse();
    hops.set(1);
    sites.advance(1);
    assertThat(sells(shop, 1)).isTrue();
  }

  @Test
  void hub_passesOn1024RequestsOfOneShop_andMoreOnceThoseHaveExpired() {
    sites.start("cloud", "");
    int shop = sites.start("a", "cloud");
    int silent = sites.start("b", "cloud");
    int other = sites.start("c", "cloud");
    sites.run(shop, silent, other);
    List<CrdtKey> stocks = IntStream.range(0, 1_030)
        .mapToObj(i -> new CrdtKey(STOCK.object(), "stock" + i, STOCK.type()))
        .toList();
    stocks.forEach(key -> sites.add(silent, key, 1));
    sites.add(other, STOCK, 2);
    sites.advance(3);
    AtomicInteger passedOn = withholdRightsFrames(silent);

    stocks.forEach(key -> sites.at(shop).update(key, new Update.CounterSubtract(1)));
    sites.advance(25);

    assertThat(passedOn).hasValue(1_024);
    assertThat(sells(shop, 1)).isFalse();
    assertThat(sells(silent, 1)).as("each neighbour has its own limit").isTrue();
    sites.advance(7);
    assertThat(sells(shop, 1)).isTrue();
  }

  @Test
  void hub_countsALargeRequestSeveralTimesTowardsItsLimit() {
    Map<String, ?> longNames = Map.of("miso.limits.name-bytes", 100_000);
    sites.start("cloud", "", longNames);
    int shop = sites.start("a", "cloud", longNames);
    int silent = sites.start("b", "cloud", longNames);
    sites.run(shop, silent);
    List<CrdtKey> stocks = IntStream.range(0, 70)
        .mapToObj(i -> new CrdtKey(STOCK.object(), "x".repeat(62_000) + i, STOCK.type()))
        .toList();
    stocks.forEach(key -> sites.add(silent, key, 1));
    sites.advance(5);
    AtomicInteger passedOn = withholdRightsFrames(silent);

    stocks.forEach(key -> sites.at(shop).update(key, new Update.CounterSubtract(1)));
    sites.advance(5);

    assertThat(passedOn).hasValue(64);
  }

  @Test
  void concurrentBatches_thatTransferToDifferentShops_allEnd() {
    startFleet();
    sites.add(HUB, STOCK, 10);
    for (int shop : List.of(A, B)) {
      for (int hub : List.of(HUB, OTHER_HUB)) {
        cluster.network().delay(cluster.node(hub), cluster.node(shop), Duration.ofMillis(50));
      }
    }

    List<CompletionStage<BatchOutcome>> batches = IntStream.of(A, B, BEHIND_A)
        .mapToObj(node -> new Step.Change(Update.OfRights.transfer("node-" + node, 2)))
        .map(step -> sites.at(HUB).batch(STOCK.object(), List.of(new BatchStep(STOCK, step))))
        .toList();

    assertThat(batches).map(cluster::await).hasOnlyElementsOfType(BatchOutcome.Applied.class);
    assertThat(knownRights(HUB, A, BEHIND_A, B)).containsExactly(4L, 2L, 2L, 2L);
  }

  @Test
  void transfer_thatNeedsASilentShopsRights_endsWithALongTimeoutToo() {
    int cloud = sites.start("cloud", "", Map.of("miso.restore.timeout", "6 s"));
    int silent = sites.start("a", "cloud");
    sites.run(cloud, silent);
    sites.add(silent, STOCK, 10);
    sites.advance(3);
    withholdRightsFrames(silent);

    assertThat(perform(cloud, Update.OfRights.transfer("node-" + silent, 1)))
        .isInstanceOf(StepResult.Refused.class);
  }

  @Test
  void spread_givesOneShareToEachSiteThatMayWrite_andNoneToAHubThatOnlyKeepsTheFunction() {
    startFleet();
    sites.add(HUB, STOCK, 90);

    perform(HUB, new Update.Spread(Mode.ONCE));

    assertThat(knownRights(HUB, OTHER_HUB, A, BEHIND_A, B, C))
        .containsExactly(30L, 0L, 30L, 0L, 30L, 0L);
    assertThat(sites.objects(C)).isEmpty();
    assertThat(sells(BEHIND_A, 30)).as("from its own site first").isTrue();
    assertThat(perform(BEHIND_A, Update.OfRights.transfer("node-2", 1)))
        .isInstanceOf(StepResult.Count.class);
    sites.run(HUB);
    cluster.await(sites.at(HUB).unregister(Sites.FUNCTION, "pod"));
    sites.advance(3);

    perform(B, new Update.Spread(Mode.ONCE));

    sites.advance(1);
    assertThat(knownRights(HUB, A, BEHIND_A, B)).containsExactly(0L, 0L, 30L, 30L);
  }

  @Test
  void transferByName_goesDownTwoLevels_andUpToTheParent_butNotOutsideAGrant() {
    int cloud = sites.start("cloud", "");
    int region = sites.start("north", "cloud");
    int shop = sites.start("a", "north", "all/");
    int outside = sites.start("c", "north", "c/");
    sites.advance(5);
    sites.add(cloud, STOCK, 10);

    perform(cloud, Update.OfRights.transfer("node-" + shop, 4));
    perform(shop, Update.OfRights.transfer("node-" + region, 1));

    assertThat(perform(cloud, Update.OfRights.transfer("node-" + outside, 1)))
        .isInstanceOf(StepResult.Refused.class);
    sites.advance(2);
    assertThat(knownRights(cloud, region, shop)).containsExactly(6L, 1L, 3L);
    assertThat(sites.replicas(outside)).isZero();
  }

  @Test
  void continuousSpreading_evensOutTheShops_comesToRest_andResumesWhenAShopReturns() {
    startFleet();
    sites.add(B, STOCK, 100);
    sites.advance(1);
    cluster.crash(B);
    perform(BEHIND_A, new Update.Spread(Mode.CONTINUOUSLY));
    sites.advance(180);
    assertThat(knownRights(BEHIND_A)).containsExactly(0L);

    cluster.restart(B);
    sites.run(B);
    sites.advance(5);

    assertThat(knownRights(HUB, OTHER_HUB, A, BEHIND_A, B)).containsExactly(0L, 0L, 0L, 50L, 50L);
    sites.advance(120);
    long before = uplinkOf(A).getFramesSent();
    sites.advance(200);
    assertThat(uplinkOf(A).getFramesSent() - before).as("heartbeats").isLessThanOrEqualTo(4);
  }

  @Test
  void offlineShops_costOneRequestInAll_andDoNotHideTheOneThatIsOnline() {
    int cloud = sites.start("cloud", "");
    int[] shops =
        IntStream.range(0, 10).map(shop -> sites.start("s" + shop, "cloud")).toArray();
    sites.run(shops);
    sites.advance(3);
    cluster.network().delay(cluster.node(cloud), cluster.node(shops[0]), Duration.ofMillis(150));
    IntStream.range(1, 10).forEach(shop -> sites.add(shops[shop], STOCK, shop));
    sites.advance(2);
    IntStream.range(2, 10).forEach(shop -> cluster.crash(shops[shop]));
    sites.advance(2);

    assertThat(sells(shops[0], 1)).isTrue();

    sites.advance(6);
    long before = uplinkOf(shops[0]).getFramesSent();
    assertThat(sells(shops[0], 1)).isFalse();
    assertThat(uplinkOf(shops[0]).getFramesSent()).isEqualTo(before);
    cluster.restart(shops[2]);
    sites.advance(4);
    assertThat(sells(shops[0], 2)).isTrue();
  }

  @Test
  void peersThatReachOnlyTheirSeed_moveRightsThroughIt() {
    int seed = sites.start("s", "");
    int one = sites.start("s", "");
    int other = sites.startBehindRelay("s", seed, one);
    sites.run(one, other);
    sites.advance(2);
    sites.add(one, STOCK, 20);

    perform(one, new Update.Spread(Mode.ONCE));
    perform(one, Update.OfRights.transfer("node-" + other, 2));

    sites.advance(1);
    assertThat(knownRights(seed, one, other)).containsExactly(0L, 8L, 12L);
    assertThat(sells(one, 20)).isTrue();
  }

  @Test
  void tillThatReachesItsGatewayOnlyThroughARelay_getsRightsFromTheParent() {
    int hub = sites.start("cloud", "");
    int gateway = sites.start("s", "cloud", Map.of());
    int till = sites.startBehindRelay("s", sites.start("s", ""), gateway);
    sites.run(hub, till);
    sites.advance(10);
    sites.add(hub, STOCK, 20);
    sites.advance(2);

    assertThat(sells(till, 20)).isTrue();
    assertThat(sells(hub, 1)).isFalse();
  }

  @Test
  void shopsThatSellDuringPartitionsAndAFailover_sellExactlyTheStock() {
    startFleet();
    sites.add(HUB, STOCK, 150);
    perform(HUB, new Update.Spread(Mode.CONTINUOUSLY));
    SplittableRandom random = new SplittableRandom(1);
    List<CompletionStage<Outcome>> sales = new ArrayList<>();

    for (int round = 0; round < 120; round++) {
      for (int node : List.of(A, BEHIND_A, B)) {
        sales.add(sites.at(node).update(STOCK, new Update.CounterSubtract(1)));
      }
      cluster.advance(Duration.ofMillis(random.nextInt(300)));
      SimulatedNode hub = cluster.node(random.nextInt(2));
      SimulatedNode shop = cluster.node(random.nextBoolean() ? A : B);
      switch (random.nextInt(12)) {
        case 0 -> cluster.network().partition(hub, shop);
        case 1 -> cluster.network().breakStreams(hub, shop);
        case 2, 3 -> cluster.network().heal();
        default -> cluster.advance(Duration.ofMillis(1));
      }
      if (round == 40) {
        cluster.crash(OTHER_HUB);
        sites.advance(1);
        cluster.restart(OTHER_HUB);
      }
    }
    cluster.network().heal();
    sites.advance(60);

    long sold = sales.stream()
        .map(cluster::await)
        .filter(Outcome.Done.class::isInstance)
        .count();
    assertThat(sold).isBetween(100L, 150L);
    assertThat(stock(B).value()).isEqualTo(150 - sold);
    assertThat(sold == 150 || sells(B, 150 - sold)).isTrue();
    assertThat(sites.replicas(C)).isZero();
  }

  /** Keeps requests and invitations from a node, which stays reachable. Returns their number. */
  private AtomicInteger withholdRightsFrames(int node) {
    AtomicInteger withheld = new AtomicInteger();
    cluster.network().tap((from, to, frame) -> {
      if (to.equals(SimulatedCluster.addressOf(node)) && asksAboutRights(frame)) {
        withheld.incrementAndGet();
        return PeerFrame.getDefaultInstance();
      }
      return frame;
    });
    return withheld;
  }

  private static boolean asksAboutRights(PeerFrame frame) {
    try {
      PeerFrame plain = FrameCompression.inflate(frame, Long.MAX_VALUE);
      return plain.hasRightsRequest() || plain.hasRightsInvitation();
    } catch (MalformedStateException e) {
      throw new AssertionError(e);
    }
  }

  private boolean sells(int node, long amount) {
    return cluster.await(sites.at(node).update(STOCK, new Update.CounterSubtract(amount)))
        instanceof Outcome.Done;
  }

  private StepResult perform(int node, Update update) {
    Steps steps = new Steps(new SessionId(1, ++sessions), 1, 0, List.of(new Step.Change(update)));
    return cluster.await(sites.at(node).perform(STOCK, steps)).get(0);
  }

  private BoundedCounter stock(int node) {
    return (BoundedCounter) ClusterCalls.read(cluster, cluster.node(node), STOCK);
  }

  /** Reads on the last node that has the counter, because a read would make a hub run the function. */
  private List<Long> knownRights(int... nodes) {
    int reader =
        IntStream.of(nodes).filter(node -> sites.replicas(node) > 0).max().orElseThrow();
    BoundedCounter counter = stock(reader);
    return IntStream.of(nodes)
        .mapToObj(node -> counter.replicas().stream()
            .filter(id -> new NodeId(id.nodeHigh(), id.nodeLow())
                .hex()
                .equals(cluster.node(node).nodeId()))
            .mapToLong(counter::rights)
            .sum())
        .toList();
  }

  private PeerStatus uplinkOf(int node) {
    return sites.status(node).getParent().getLinks(0);
  }
}
