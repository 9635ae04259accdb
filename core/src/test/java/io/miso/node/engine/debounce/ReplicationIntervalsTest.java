package io.miso.node.engine.debounce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miso.crdt.CrdtType;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.settings.LimitCounts;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ReplicationIntervalsTest {
  private static final Duration OWN = Duration.ofSeconds(7);

  private final ReplicationIntervals intervals =
      new ReplicationIntervals(TestNodes.settings("""
          limits { crdts-per-object = 2, functions = 2 }
          replication.intervals.configured = 7 s"""), new LimitCounts());

  @Test
  void intervalOfADeletedCrdt_freesItsPlace() {
    intervals.set(key("f", "kept"), OWN);
    intervals.set(key("f", "deleted"), OWN);
    evictUnused();
    assertThatExceptionOfType(LimitException.class)
        .as("its first write may be on its way")
        .isThrownBy(() -> intervals.set(key("f", "next"), OWN));

    evictUnused();
    intervals.set(key("f", "next"), OWN);

    assertThat(intervals.of(key("f", "kept"))).isEqualTo(OWN);
    assertThat(intervals.of(key("f", "next"))).isEqualTo(OWN);
  }

  @Test
  void intervalOfARemovedFunction_freesItsPlace_unlessItIsConfigured() {
    intervals.set("removed", OWN);
    evictUnused();
    evictUnused();

    intervals.set("next", OWN);

    assertThat(intervals.of(key("configured", "any"))).isEqualTo(OWN);
    assertThat(intervals.of(key("removed", "any"))).isNotEqualTo(OWN);
  }

  @Test
  void intervalOfAnUnwrittenCrdt_staysWhileThereIsRoom() {
    intervals.set(key("f", "later"), OWN);

    evictUnused();
    evictUnused();

    assertThat(intervals.of(key("f", "later"))).isEqualTo(OWN);
  }

  private void evictUnused() {
    intervals.evictUnused(function -> false, key -> key.name().equals("kept"));
  }

  private static CrdtKey key(String function, String name) {
    return new CrdtKey(ObjectKey.defaultOf(function), name, CrdtType.PNCOUNTER);
  }
}
