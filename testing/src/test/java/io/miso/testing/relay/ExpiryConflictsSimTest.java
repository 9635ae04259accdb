package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.Effort;
import io.miso.node.SeededCases;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.sdk.Miso;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.StatefulObject;
import io.miso.testing.MisoNodes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A concurrent TTL revives or hides writes. All nodes then agree before any audit, including a node that had dropped the expired state. */
final class ExpiryConflictsSimTest {
  private static final Duration SHORT = Duration.ofSeconds(20);
  private static final Duration LONG = Duration.ofHours(9);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int OBJECTS = 100;

  static LongStream seeds() {
    return SeededCases.seeds(Effort.of("miso.cases", 2, 30));
  }

  /** Three nodes. */
  abstract static class Topology {
    @RegisterExtension
    final MisoNodes nodes;

    private List<Miso> clients = List.of();

    Topology(MisoNodes nodes) {
      this.nodes = nodes;
    }

    void connect() {}

    @BeforeEach
    void openTheFunction() {
      connect();
      clients = IntStream.range(0, 3).mapToObj(node -> nodes.miso(node, "shop")).toList();
      nodes.advance(Duration.ofSeconds(15));
    }

    StatefulObject object(int node, int number) {
      return clients.get(node).statefulObject("cart-" + number);
    }

    void add(int node, Duration ttl, long amount) {
      object(node, 0).withTtl(ttl).getPNCounter("sum").add(amount);
    }

    List<Long> sums() {
      return IntStream.range(0, 3)
          .mapToObj(node -> object(node, 0).getPNCounter("sum").getValue())
          .toList();
    }

    void isolateAll() {
      List.of(0, 1, 2).forEach(nodes::isolate);
      nodes.advance(Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @MethodSource("io.miso.testing.relay.ExpiryConflictsSimTest#seeds")
    void afterRandomPartitions_allNodesReadTheSame(long seed) {
      Random random = new Random(seed);
      for (int round = 0; round < 6; round++) {
        nodes.heal();
        if (random.nextBoolean()) {
          isolateAll();
        } else {
          nodes.isolate(random.nextInt(3));
          nodes.advance(Duration.ofSeconds(10));
        }
        for (int number = 0; number < OBJECTS; number++) {
          if (round < 2 + number % 5) {
            change(object(random.nextInt(3), number), round, random);
          }
        }
        boolean outlastsRetention = seed % 4 == 3 && round == 1 + seed / 4 % 5;
        nodes.advance(outlastsRetention ? Duration.ofMinutes(65) : MINUTE);
      }
      nodes.heal();
      nodes.advance(MINUTE.multipliedBy(10));

      for (int number = 0; number < OBJECTS; number++) {
        for (int node = 1; node < 3; node++) {
          assertThat(values(object(node, number)))
              .as("object %d on node %d", number, node)
              .isEqualTo(values(object(0, number)));
        }
      }
    }
  }

  @Nested
  final class Peers extends Topology {
    Peers() {
      super(MisoNodes.of(3));
    }

    /** Node 1 gets the expired write of node 2 before either knows the longer TTL of node 0. */
    private void dropAnExpiredWriteOnNode1() {
      isolateAll();
      add(0, LONG, 1);
      add(2, SHORT, 10);
      nodes.advance(MINUTE);
      nodes.heal();
      nodes.isolate(0);
      nodes.advance(MINUTE);
    }

    @Test
    void aNodeThatDroppedAnExpiredWrite_getsItAgain() {
      dropAnExpiredWriteOnNode1();
      nodes.heal();
      nodes.advance(MINUTE.multipliedBy(2));
      assertThat(sums()).containsOnly(11L);
    }

    @Test
    void aNodeThatDroppedAnExpiredTtl_stillHidesAnEarlierWrite() {
      isolateAll();
      object(0, 0).getPNCounter("sum").add(1);
      add(2, SHORT, 10);
      nodes.advance(MINUTE);
      nodes.heal();
      nodes.isolate(0);
      nodes.advance(MINUTE);
      nodes.heal();
      nodes.partition(0, 2);
      nodes.advance(MINUTE);
      nodes.heal();
      nodes.advance(MINUTE.multipliedBy(2));
      assertThat(sums()).containsOnly(0L);
    }

    @Test
    void sync_waitsForTheRevivedWrite() {
      dropAnExpiredWriteOnNode1();
      nodes.heal();
      for (int second = 0; second < 120 && sums().get(2) != 11; second++) {
        nodes.advance(Duration.ofSeconds(1));
      }
      assertThat(sums().get(2)).isEqualTo(11);
      assertThat(object(2, 0).sync(Duration.ofSeconds(10)).complete()).isTrue();
      assertThat(sums()).containsOnly(11L);
    }

    /** To the node whose clock is ahead, a renewal in the last seconds of a TTL revives the field. */
    @Test
    void aConflictInAField_costsNoMoreTraffic_inALargeMap() {
      nodes.cluster().jumpClock(2, Duration.ofSeconds(5));
      for (int field = 0; field < 1_000; field++) {
        object(0, 1)
            .getORMap("fields")
            .withTtl(LONG)
            .getPNCounter("idle " + field)
            .add(1);
      }
      nodes.advance(MINUTE);

      long small = bytesOfLateRenewals(0);
      long large = bytesOfLateRenewals(1);

      assertThat(large).isLessThan(small * 3 / 2);
    }

    private long bytesOfLateRenewals(int number) {
      AtomicLong bytes = new AtomicLong();
      nodes.cluster().network().tap((from, to, frame) -> {
        bytes.addAndGet(frame.getSerializedSize());
        return frame;
      });
      Random random = new Random(1);
      for (int second = 0; second < 300; second++) {
        object(random.nextInt(3), number)
            .getORMap("fields")
            .withTtl(Duration.ofSeconds(10))
            .getPNCounter("busy " + random.nextInt(10))
            .add(1);
        nodes.advance(Duration.ofSeconds(1));
      }
      nodes.advance(MINUTE.multipliedBy(2));
      return bytes.get();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void anOfflineNode_getsTwoConcurrentCreations_ofWhichOneHasExpiredAlone(int longer) {
      nodes.isolate(1);
      nodes.partition(0, 2);
      nodes.advance(Duration.ofSeconds(10));
      add(longer, LONG, 1);
      add(2 - longer, Duration.ofSeconds(50), 10);
      nodes.advance(Duration.ofSeconds(1));
      nodes.heal();
      nodes.isolate(1);
      nodes.advance(MINUTE.multipliedBy(2));
      nodes.heal();
      nodes.advance(MINUTE.multipliedBy(2));
      assertThat(sums()).containsOnly(11L);
    }
  }

  /** Node 0 is the parent of the other two. */
  @Nested
  final class Sites extends Topology {
    Sites() {
      super(MisoNodes.of(1, Map.of("miso.site.name", "cloud")));
    }

    @Override
    void connect() {
      List<String> uplinks = List.of(SimulatedCluster.addressOf(0).toString());
      List.of("a", "b")
          .forEach(site -> nodes
              .cluster()
              .startNode(Map.of(
                  "miso.site.name",
                  site,
                  "miso.site.uplinks",
                  uplinks,
                  "miso.discovery.seeds",
                  List.of())));
    }

    @Test
    void aChild_returnsARevivedWrite_toItsOnlyNeighbour() {
      isolateAll();
      add(2, LONG, 1);
      add(1, SHORT, 10);
      nodes.advance(MINUTE);
      nodes.heal();
      nodes.isolate(2);
      nodes.advance(Duration.ofSeconds(10));
      nodes.heal();
      nodes.advance(MINUTE.multipliedBy(10));
      assertThat(sums()).containsOnly(11L);
    }
  }

  private static void change(StatefulObject object, int round, Random random) {
    Duration ttl = random.nextInt(4) == 0 ? LONG : SHORT;
    int choice = random.nextInt(6);
    if (choice == 0) {
      object.expireAfter(ttl);
      return;
    }
    ObjectCrdts crdts = choice == 1 ? object : object.withTtl(ttl);
    crdts.getPNCounter("sum").add(1L << round);
    crdts.getORSet("items").add("item " + round);
    crdts.getDocument("state").set(Map.of("round " + round, true));
    crdts.getORMap("map").getPNCounter("sum").add(1L << round);
    var fields = object.getORMap("fields");
    (choice == 1 ? fields : fields.withTtl(ttl)).getPNCounter("sum").add(1L << round);
    var several = object.getORMap("several");
    (choice == 1 ? several : several.withTtl(ttl))
        .getORSet("set " + round % 2)
        .add("item " + round);
  }

  private static Map<String, Object> values(StatefulObject object) {
    Map<String, Object> values = new HashMap<>();
    values.put("sum", object.getPNCounter("sum").getValue());
    values.put("items", object.getORSet("items").getValue());
    values.put("state", object.getDocument("state").get());
    values.put("map", object.getORMap("map").getPNCounter("sum").getValue());
    values.put("fields", object.getORMap("fields").getPNCounter("sum").getValue());
    for (String field : List.of("set 0", "set 1")) {
      values.put(field, object.getORMap("several").getORSet(field).getValue());
    }
    return values;
  }
}
