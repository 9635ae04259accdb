package io.miso.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.simulation.SimulatedCluster;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MisoNodesTest {
  @RegisterExtension
  static final MisoNodes SHARED = MisoNodes.of(1);

  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(3, Map.of("miso.limits.functions", 1));

  @Test
  @Order(1)
  void nodesOfAStaticField_areThoseOfAllTests() {
    assertThat(counter(SHARED, 0).add(1)).isEqualTo(1);
    assertThat(counter(nodes, 0).add(1)).isEqualTo(1);
  }

  @Test
  @Order(2)
  void others_areNewForEachTest() {
    assertThat(counter(SHARED, 0).add(1)).isEqualTo(2);
    assertThat(counter(nodes, 0).add(1)).isEqualTo(1);
  }

  @Test
  void endOfATest_closesItsClients_withoutAnErrorForTheirWatchers() {
    List<Object> events = new CopyOnWriteArrayList<>();
    PNCounter watched = counter(nodes, 0);
    watched.watch(new Watcher<>() {
      @Override
      public void changed(Long value) {
        events.add(value);
      }

      @Override
      public void ended(MisoException why) {
        events.add(why);
      }
    });
    counter(nodes, 1).add(0);
    nodes.advance(Duration.ofSeconds(1));
    nodes.crash(1);

    nodes.stop();

    assertThatThrownBy(watched::getValue).hasMessage("this Miso is closed");
    assertThat(events).containsExactly(0L);
  }

  @Test
  void nodesThatHaveStopped_leaveNoThread() throws InterruptedException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    List<Thread> started;
    try (SimulatedCluster cluster = SimulatedCluster.of(2, 1, Map.of())) {
      cluster.advance(Duration.ofSeconds(1));
      started = Thread.getAllStackTraces().keySet().stream()
          .filter(thread -> !before.contains(thread) && thread.getName().contains("akka"))
          .toList();
    }

    assertThat(started).isNotEmpty();
    for (Thread thread : started) {
      thread.join(10_000);
      assertThat(thread.isAlive()).as(thread.getName()).isFalse();
    }
  }

  @Test
  void settings_areThoseOfTheNodes() {
    counter(nodes, 0).add(1);
    PNCounter beyond = nodes.miso(0, "another").statefulObject().getPNCounter("sum");
    assertThatThrownBy(() -> beyond.add(1)).hasMessageContaining("miso.limits.functions");
  }

  @Test
  void nodeThatCrashed_hasItsStateBackFromTheOthers_butWhatItHeldAlone() {
    counter(nodes, 1).add(1);
    nodes.advance(Duration.ofSeconds(5));
    counter(nodes, 0).getValue();
    nodes.isolate(0);
    counter(nodes, 0).add(10);

    nodes.crash(0);
    nodes.heal();
    nodes.restart(0);
    nodes.advance(Duration.ofMinutes(1));

    assertThat(counter(nodes, 0).getValue()).isEqualTo(1);
  }

  @Test
  void partitionAndItsAliasCut_blockReplication_untilHealed() {
    for (int node = 0; node < 3; node++) {
      counter(nodes, node).getValue();
    }
    nodes.partition(0, 1);
    nodes.cut(0, 2);

    counter(nodes, 0).add(1);
    nodes.advance(Duration.ofSeconds(30));
    assertThat(counter(nodes, 1).getValue()).isZero();
    assertThat(counter(nodes, 2).getValue()).isZero();

    nodes.heal();
    nodes.advance(Duration.ofMinutes(1));
    assertThat(counter(nodes, 1).getValue()).isEqualTo(1);
    assertThat(counter(nodes, 2).getValue()).isEqualTo(1);
  }

  @Test
  void wrongUse_isNamed() {
    assertThatThrownBy(() -> MisoNodes.of(0)).hasMessage("count must be at least 1, not 0");
    assertThatThrownBy(() -> nodes.partition(0, 3)).hasMessage("node must be from 0 to 2, not 3");
    assertThatThrownBy(() -> MisoNodes.of(1).heal())
        .hasMessageEndingWith("is the field annotated with @RegisterExtension?");
  }

  private static PNCounter counter(MisoNodes nodes, int node) {
    return nodes.miso(node, "visits").statefulObject().getPNCounter("sum");
  }
}
