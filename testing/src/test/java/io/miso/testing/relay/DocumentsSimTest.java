package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.Effort;
import io.miso.node.SeededCases;
import io.miso.node.simulation.FrameFaults;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Document;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.StatefulObject;
import io.miso.testing.MisoNodes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Documents on simulated nodes: under faults, with a primary, with failover, and beside a node of release 0.5. */
final class DocumentsSimTest {
  private static final Duration SETTLED = Duration.ofSeconds(10);
  private static final Map<String, Object> NEW =
      Map.of("count", 0L, "owner", Map.of("id", 0L, "age", 0L), "items", List.of());

  private static MisoNodes withDisks(int count, Map<String, ?> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("miso.storage.mode", "sync");
    settings.put("miso.storage.directory", "unused");
    return MisoNodes.of(count, settings);
  }

  private static StatefulObject object(MisoNodes nodes, int node) {
    return nodes.miso(node, "fleet").statefulObject("device");
  }

  private static Document<Map<String, Object>> document(MisoNodes nodes, int node) {
    return object(nodes, node).getDocument("state");
  }

  private static Map<String, Object> with(Map<String, Object> old, String name, Object member) {
    Map<String, Object> next = new HashMap<>(old);
    next.put(name, member);
    return next;
  }

  /** Makes a node announce no documents until the tap is replaced. */
  private static void pretendRelease05(MisoNodes nodes, int node) {
    nodes.cluster().network().tap((from, to, frame) -> {
      if (!from.equals(SimulatedCluster.addressOf(node)) || !frame.hasHello()) {
        return frame;
      }
      PeerFrame.Builder old = frame.toBuilder();
      old.getHelloBuilder().clearKnowsDocuments();
      return old.build();
    });
    nodes.crash(node);
    nodes.restart(node);
    nodes.advance(SETTLED);
  }

  private static void upgrade(MisoNodes nodes, int node) {
    nodes.cluster().network().tap((from, to, frame) -> frame);
    nodes.shutDown(node);
    nodes.restart(node);
    nodes.advance(SETTLED);
  }

  static LongStream seeds() {
    return SeededCases.seeds(Effort.of("miso.cases", 2, 30));
  }

  @Nested
  final class Sites {
    @RegisterExtension
    final MisoNodes nodes = MisoNodes.of(1, Map.of("miso.site.name", "cloud"));

    @Test
    void editsOfTwoSites_mergeThroughTheirParent() {
      for (String site : List.of("a", "b")) {
        nodes
            .cluster()
            .startNode(Map.of(
                "miso.site.name", site,
                "miso.site.uplinks", List.of(SimulatedCluster.addressOf(0).toString()),
                "miso.discovery.seeds", List.of()));
      }
      nodes.advance(SETTLED);
      document(nodes, 1).set(NEW);
      nodes.advance(SETTLED);
      assertThat(document(nodes, 2).get()).contains(NEW);

      nodes.isolate(1);
      document(nodes, 1).increment("/count", 1);
      document(nodes, 1).set("/owner/age", 7);
      document(nodes, 2).increment("/count", 2);
      document(nodes, 2).remove("/owner");
      nodes.advance(SETTLED);
      nodes.heal();
      nodes.advance(Duration.ofMinutes(1));

      for (int node = 0; node < 3; node++) {
        assertThat(document(nodes, node).get()).contains(Map.of("count", 3L, "items", List.of()));
      }
    }
  }

  @Nested
  final class Writers {
    @RegisterExtension
    final MisoNodes nodes = withDisks(3, Map.of());

    @ParameterizedTest
    @MethodSource("io.miso.testing.relay.DocumentsSimTest#seeds")
    void underFaults_readersSeeWholeRecords_andNoEditIsLost(long seed) {
      Random random = new Random(seed);
      boolean removes = seed % 2 == 1;
      for (FrameFaults.Kind kind : FrameFaults.Kind.values()) {
        nodes.cluster().network().frames().set(kind, 0.02);
      }
      long edits = 0;
      for (int step = 0; step < 120; step++) {
        int node = random.nextInt(3);
        switch (random.nextInt(removes ? 14 : 12)) {
          case 0 -> nodes.partition(node, (node + 1) % 3);
          case 1 -> nodes.heal();
          case 2 -> {
            nodes.crash(node);
            nodes.restart(node);
          }
          case 12 -> object(nodes, node).deleteCrdt("state");
          case 13 -> document(nodes, node).expireAfter(Duration.ofMillis(1 + random.nextInt(900)));
          default -> edit(node, ++edits);
        }
        nodes.advance(Duration.ofMillis(random.nextInt(300)));
        document(nodes, random.nextInt(3)).get().ifPresent(this::assertWhole);
      }
      nodes.heal();
      nodes.cluster().network().frames().clear();
      List.of(0, 1, 2).forEach(node -> document(nodes, node).get());
      nodes.advance(Duration.ofMinutes(1));

      for (int node = 0; node < 3; node++) {
        assertThat(document(nodes, node).get()).isEqualTo(document(nodes, 0).get());
      }
      document(nodes, 0).get().ifPresent(this::assertWhole);
      if (!removes) {
        assertThat(document(nodes, 0).get("/count", ElementType.NUMBER)).contains(edits);
        assertThat(document(nodes, 0).get("/items", ElementType.ARRAY).orElseThrow())
            .hasSize((int) edits);
      }
    }

    @Test
    void aRenewalAfterThePurge_restoresNoPartOfAReplacedRecord() {
      document(nodes, 0).set(Map.of("id", 1L, "age", 1L));
      List.of(1, 2).forEach(node -> document(nodes, node).get());
      nodes.advance(SETTLED);
      document(nodes, 1).set("/age", 2);
      nodes.advance(SETTLED);
      List.of(1, 2).forEach(nodes::isolate);
      document(nodes, 0).expireAfter(Duration.ofMinutes(1));
      document(nodes, 2).expireAfter(Duration.ofHours(5));
      nodes.advance(Duration.ofMinutes(2));
      document(nodes, 1).set("/age", 3);
      nodes.heal();
      nodes.isolate(2);
      nodes.advance(Duration.ofMinutes(1));
      document(nodes, 0).set(Map.of("name", "new"));
      nodes.advance(SETTLED);
      // The purge has only what the disks kept.
      for (int node = 0; node < 2; node++) {
        nodes.crash(node);
        nodes.restart(node);
      }
      nodes.advance(Duration.ofMinutes(70));
      nodes.heal();
      nodes.advance(Duration.ofMinutes(1));

      for (int node = 0; node < 3; node++) {
        assertThat(document(nodes, node).get()).contains(Map.of("name", "new"));
      }
    }

    private void edit(int node, long number) {
      var batch = object(nodes, node).batch();
      Document<Map<String, Object>> queued = batch.getDocument("state");
      var unused = List.of(
          queued.setDefaultAsync(NEW),
          queued.incrementAsync("/count", 1),
          queued.insertAsync("/items", 0, Map.of("id", number, "age", 0)),
          queued.setAsync("/items/0/age", number),
          number % 2 == 0
              ? queued.setAsync("/owner/age", number)
              : queued.setAsync("/owner", Map.of("id", number, "age", number)));
      nodes.cluster().await(batch.applyAsync());
    }

    private void assertWhole(Map<String, Object> record) {
      assertThat(record).containsOnlyKeys(NEW.keySet());
      assertThat((List<?>) record.get("items")).allSatisfy(this::assertPerson);
      assertPerson(Objects.requireNonNull(record.get("owner")));
    }

    private void assertPerson(Object person) {
      assertThat(List.<Object>copyOf(((Map<?, ?>) person).keySet())).containsExactly("age", "id");
    }

    @Test
    void aNodeOfRelease05_getsTheOtherTypes_andTheDocumentsAfterItsUpgrade() {
      pretendRelease05(nodes, 2);
      List.of(0, 1, 2).forEach(node -> object(nodes, node).getPNCounter("sum").add(1));
      nodes.advance(SETTLED);
      var batch = object(nodes, 0).batch();
      var unused = List.of(
          batch.getDocument("state").setAsync(NEW), batch.getPNCounter("sum").addAsync(1));
      batch.apply();
      StatefulObject other = nodes.miso(0, "fleet").statefulObject("other");
      other.getDocument("state").set(NEW);
      // Longer than the interval of audits.
      nodes.advance(Duration.ofMinutes(70));

      assertThat(document(nodes, 1).get()).contains(NEW);
      assertThat(document(nodes, 2).get()).isEmpty();
      assertThat(object(nodes, 2).getPNCounter("sum").getValue()).isEqualTo(4);
      assertThat(object(nodes, 0).sync(SETTLED).complete()).isFalse();
      StatefulObject plain = nodes.miso(0, "fleet").statefulObject("plain");
      plain.getPNCounter("sum").add(1);
      assertThat(plain.sync(SETTLED).complete()).isTrue();

      upgrade(nodes, 2);
      // Without peers, so that no initial fetch brings them.
      var upgraded = nodes.miso(2, "fleet");
      nodes.advance(SETTLED);
      nodes.isolate(2);
      assertThat(upgraded.statefulObject("other").getDocument("state").get()).contains(NEW);
      assertThat(document(nodes, 2).get()).contains(NEW);
      assertThat(document(nodes, 0).get()).contains(NEW);
    }
  }

  @Nested
  final class WithPrimary {
    @RegisterExtension
    final MisoNodes nodes =
        MisoNodes.of(3, Map.of("miso.functions.primaries", List.of("fleet=node-0")));

    @Test
    void updatesOnAllNodes_takeTurns_andANodeOfRelease05ListsNoDocument() {
      pretendRelease05(nodes, 2);
      List.of(0, 1, 0, 1).stream()
          .map(node -> document(nodes, node)
              .updateAsync(
                  NEW,
                  old -> with(old, "count", (Long) Objects.requireNonNull(old.get("count")) + 1)))
          .toList()
          .forEach(nodes.cluster()::await);
      assertThat(document(nodes, 1).increment("/count", 10)).isEqualTo(14L);

      object(nodes, 0).getPNCounter("sum").add(1);
      nodes.advance(SETTLED);
      assertThat(object(nodes, 2).list()).map(CrdtEntry::name).containsExactly("sum");
    }
  }

  @Nested
  final class WithFailover {
    @RegisterExtension
    final MisoNodes nodes = withDisks(
        3,
        Map.of(
            "miso.failover.voters",
            List.of("node-0", "node-1", "node-2"),
            "miso.failover.functions",
            List.of("fleet")));

    private int primary() {
      String name = nodes.cluster().node(0).route("fleet").assignment().name();
      return Integer.parseInt(name.substring("node-".length()));
    }

    @Test
    void theFirstDocument_waitsForAllUpgrades_andThenSurvivesAFailover() {
      nodes.advance(SETTLED);
      int old = (primary() + 1) % 3;
      pretendRelease05(nodes, old);
      assertThatExceptionOfType(MisoException.InvalidRequest.class)
          .isThrownBy(() -> document(nodes, primary()).set(NEW))
          .withMessageContaining("upgrade 'node-" + old);
      upgrade(nodes, old);

      int primary = primary();
      Document<Map<String, Object>> relayed = document(nodes, (primary + 1) % 3);
      relayed.update(NEW, record -> with(record, "site", "vienna"));
      relayed.increment("/count", 2);
      nodes.crash(primary);
      nodes.advance(SETTLED);

      assertThat(relayed.increment("/count", 1)).isEqualTo(3L);
      assertThat(relayed.get("/site", ElementType.STRING)).contains("vienna");
    }
  }
}
