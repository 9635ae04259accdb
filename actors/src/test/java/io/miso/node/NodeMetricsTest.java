package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeMetricsTest {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void operations_areCountedByTypeKindAndResult() throws Exception {
    try (MisoNode node = node("")) {
      new NodeMetrics(node).bindTo(registry);
      NodeCalls.add(node, COUNTER);
      NodeCalls.value(node, COUNTER);
      CrdtKey sameName = new CrdtKey(COUNTER.object(), COUNTER.name(), CrdtType.GCOUNTER);
      NodeCalls.result(node.operations().update(sameName, new Update.CounterAdd(1)));

      // An operation is counted a moment after its answer.
      NodeCalls.await(node, () -> {
        assertThat(operations("PNCounter", "change", "done")).isEqualTo(1);
        assertThat(operations("PNCounter", "read", "done")).isEqualTo(1);
        assertThat(operations("GCounter", "change", "wrong_type")).isEqualTo(1);
        return null;
      });
      assertThat(registry
              .get("miso.operation.duration")
              .tags("type", "PNCounter", "kind", "change")
              .timer()
              .totalTime(TimeUnit.NANOSECONDS))
          .isPositive();
    }
  }

  @Test
  void peers_haveMetersForAsLongAsTheyAreKnown() throws Exception {
    try (MisoNode node = node("")) {
      NodeMetrics metrics = new NodeMetrics(node);
      metrics.bindTo(registry);
      try (MisoNode other = node("\"" + node.host() + ":" + node.port() + "\"")) {
        NodeCalls.add(other, COUNTER);
        NodeCalls.await(node, () -> {
          NodeCalls.add(node, COUNTER);
          NodeCalls.result(metrics.refresh());
          assertThat(
                  registry.get("miso.peers").tag("state", "reachable").gauge().value())
              .isEqualTo(1);
          assertThat(registry.get("miso.replication.lag").timer().count()).isPositive();
          assertThat(registry.get("miso.replication.sent").functionCounters())
              .anyMatch(bytes -> bytes.count() > 0);
          return null;
        });
      }
    }
  }

  @Test
  void offlinePeer_isBehindAndHoldsTombstones_alsoAfterARestart(@TempDir Path disks)
      throws Exception {
    try (MisoNode node = RealNodes.start(storedIn(disks.resolve("a")))) {
      NodeMetrics metrics = new NodeMetrics(node);
      metrics.bindTo(registry);
      try (MisoNode other = RealNodes.start(RealNodes.seed(node) + storedIn(disks.resolve("b")))) {
        NodeCalls.add(other, COUNTER);
        NodeCalls.add(node, COUNTER);
        NodeCalls.awaitAcknowledged(node, COUNTER.object());
        NodeCalls.await(node, () -> {
          NodeCalls.result(metrics.refresh());
          assertThat(gauge("miso.replication.behind.commits")).isZero();
          assertThat(gauge("miso.replication.scans")).isZero();
          assertThat(gauge("miso.replication.scan.remaining")).isZero();
          assertThat(gauge("miso.peer.holds.tombstones")).isZero();
          return null;
        });
      }
      NodeCalls.result(node.operations().delete(COUNTER.object(), COUNTER.name()));
      NodeCalls.await(node, () -> {
        NodeCalls.result(metrics.refresh());
        assertThat(gauge("miso.replication.behind.commits")).isPositive();
        assertThat(gauge("miso.peer.holds.tombstones")).isEqualTo(1);
        return null;
      });
      metrics.close();
    }

    try (MisoNode restarted = RealNodes.start(storedIn(disks.resolve("a")))) {
      NodeMetrics metrics = new NodeMetrics(restarted);
      metrics.bindTo(registry);
      NodeCalls.await(restarted, () -> {
        NodeCalls.result(metrics.refresh());
        assertThat(gauge("miso.peer.reachable")).isZero();
        assertThat(gauge("miso.peer.holds.tombstones")).isEqualTo(1);
        return null;
      });
    }
  }

  @Test
  void namesThatFunctionsChoose_addMetersForAHundredFunctionsAtMost() throws Exception {
    try (MisoNode node = node("")) {
      NodeMetrics metrics = new NodeMetrics(node);
      metrics.bindTo(registry);
      NodeCalls.add(node, COUNTER);
      NodeCalls.await(node, () -> {
        assertThat(operations("PNCounter", "change", "done")).isEqualTo(1);
        return null;
      });
      NodeCalls.result(metrics.refresh());
      int before = registry.getMeters().size();
      for (int i = 0; i < 150; i++) {
        NodeCalls.add(
            node, new CrdtKey(new ObjectKey("f" + i, "o" + i), "c" + i, CrdtType.PNCOUNTER));
      }
      NodeCalls.result(metrics.refresh());

      assertThat(registry.getMeters()).hasSize(before + 3 * 99);
      assertThat(registry.get("miso.function.heap").gauges())
          .hasSize(100)
          .allMatch(gauge -> gauge.value() > 0);
      assertThat(registry.get("miso.functions").gauge().value()).isEqualTo(151);
      assertThat(registry.get("miso.crdts").tag("type", "PNCounter").gauge().value())
          .isEqualTo(151);
    }
  }

  @Test
  void manyOperations_areAllCounted_andTimedInPart() throws Exception {
    MockClock clock = new MockClock();
    MeterRegistry slow = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    try (MisoNode node = node("")) {
      NodeMetrics metrics = new NodeMetrics(node);
      metrics.bindTo(slow);
      NodeCalls.result(metrics.refresh());
      for (int i = 0; i < 1_500; i++) {
        NodeCalls.add(node, COUNTER);
      }
      NodeCalls.await(node, () -> {
        assertThat(slow.get("miso.operation.duration").timer().count()).isEqualTo(1_500);
        return null;
      });

      clock.add(Duration.ofSeconds(1));
      NodeCalls.result(metrics.refresh());
      for (int i = 0; i < 800; i++) {
        NodeCalls.add(node, COUNTER);
      }
      NodeCalls.await(node, () -> {
        assertThat(slow.get("miso.operations").counter().count()).isEqualTo(2_300);
        return null;
      });
      assertThat(slow.get("miso.operation.duration").timer().count()).isBetween(1_530L, 1_700L);

      clock.add(Duration.ofSeconds(1));
      NodeCalls.result(metrics.refresh());
      long before = slow.get("miso.operation.duration").timer().count();
      NodeCalls.add(node, COUNTER);
      NodeCalls.await(node, () -> {
        assertThat(slow.get("miso.operation.duration").timer().count()).isEqualTo(before + 1);
        return null;
      });
    }
  }

  @Test
  void closedMetrics_addNoMeters_whileTheNodeGoesOn() throws Exception {
    try (MisoNode node = node("")) {
      NodeMetrics metrics = new NodeMetrics(node);
      metrics.bindTo(registry);
      metrics.close();
      NodeCalls.add(node, COUNTER);
      NodeCalls.result(metrics.refresh());

      assertThat(registry.getMeters()).isEmpty();
    }
  }

  @Test
  void nodeThatStopped_leavesNoMeters() {
    try (MisoNode node = node("")) {
      NodeMetrics metrics = new NodeMetrics(node);
      metrics.bindTo(registry);

      assertThat(registry.getMeters()).isNotEmpty();
      assertThatThrownBy(() -> metrics.bindTo(new SimpleMeterRegistry()))
          .isInstanceOf(IllegalStateException.class);
    }
    assertThat(registry.getMeters()).isEmpty();
  }

  private static String storedIn(Path directory) {
    return "storage { mode = sync, directory = \"" + directory + "\" }";
  }

  /** Returns NaN while there is no such gauge. */
  private double gauge(String name) {
    return registry.find(name).gauges().stream().mapToDouble(Gauge::value).max().orElse(Double.NaN);
  }

  private double operations(String type, String kind, String result) {
    return registry
        .get("miso.operations")
        .tags("type", type, "kind", kind, "result", result)
        .counter()
        .count();
  }

  private static MisoNode node(String seed) {
    return RealNodes.start("discovery.seeds = [" + seed + "]");
  }
}
