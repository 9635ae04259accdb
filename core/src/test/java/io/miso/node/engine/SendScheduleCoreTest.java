package io.miso.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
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
