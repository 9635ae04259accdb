package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SendScheduleCoreTest {
  private static final CrdtKey IN_DATABASE =
      new CrdtKey(ObjectKey.database("f", 0), "k", CrdtType.PNCOUNTER);

  @ParameterizedTest
  @ValueSource(ints = {1, 100_000})
  void database_goesToANearPeerAtOnce_andThenEvery20Ms(int activateAfter) {
    TestEngine node = withNearPeer("engine.activate-after = " + activateAfter);

    assertThat(sendTimes(node, IN_DATABASE, 70)).containsExactly(0L, 20L, 40L, 60L);
    node.time.passes(100);
    assertThat(sendTimes(node, IN_DATABASE, 10)).containsExactly(0L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"replication.interval = 200 ms", "replication.intervals.f = 200 ms"})
  void configuredInterval_appliesToDatabases_evenIfItEqualsTheDefault(String setting) {
    assertThat(sendTimes(withNearPeer(setting), IN_DATABASE, 300)).containsExactly(200L);
  }

  @Test
  void slowCommits_lengthenTheInterval_upToTheDefault_untilTheyAreQuickAgain() throws IOException {
    TestEngine node = TestEngine.withDisk("");
    node.replication.hasNearTarget = true;

    assertThat(shipmentsInTwoSeconds(node, 1)).isEqualTo(100);
    assertThat(shipmentsInTwoSeconds(node, 500)).isEqualTo(10);
    assertThat(shipmentsInTwoSeconds(node, 1)).isEqualTo(100);
  }

  /** Writes once per millisecond, and counts the shipments after the interval has had time to adapt. */
  private static int shipmentsInTwoSeconds(TestEngine node, int commitEveryMs) throws IOException {
    for (int ms = 1; ms <= 8_000; ms++) {
      node.increment(IN_DATABASE);
      node.time.passes(1);
      if (ms % commitEveryMs == 0) {
        node.commit();
      }
      if (ms == 6_000) {
        node.replication.calls.clear();
      }
    }
    return node.replication.calls.size();
  }

  @Test
  void databaseWithoutANearPeer_keepsTheDefaultInterval() {
    assertThat(sendTimes(new TestEngine(""), IN_DATABASE, 300)).containsExactly(200L);
  }

  @Test
  void otherObjects_keepTheDefaultInterval() {
    assertThat(sendTimes(withNearPeer(""), TestEngine.counter("k"), 300)).containsExactly(200L);
  }

  private static TestEngine withNearPeer(String settings) {
    TestEngine node = new TestEngine(settings);
    node.replication.hasNearTarget = true;
    return node;
  }

  /** Writes once per millisecond, and returns the times at which replication got changes. */
  private static List<Long> sendTimes(TestEngine node, CrdtKey key, long durationMs) {
    List<Long> times = new ArrayList<>();
    node.replication.calls.clear();
    for (long ms = 0; ms < durationMs; ms++) {
      node.increment(key);
      if (node.replication.calls.size() > times.size()) {
        times.add(ms);
      }
      node.time.passes(1);
    }
    return times;
  }
}
