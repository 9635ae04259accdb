package io.miso.node.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.WriteTimes;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PeerAdditionsTest {
  private static final ReplicaId LOCAL = new ReplicaId(1, 1, 1);

  @Test
  void run_hasTheStateOfPlainJoins_whateverTheOrderOfTheDeltas() {
    int runs = 0;
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      Crdt<?> expected = PNCounter.empty();
      Published latest = new Published(expected, true, 1, 0, LOCAL, 0);
      for (PNCounter delta : deltas(random)) {
        Crdt<?> joined = Crdt.join(expected, delta);
        Published next = PeerAdditions.after(latest, delta, 0);
        if (next == null) {
          next = new Published(joined, true, latest.version() + 1, 0, LOCAL, 0);
        } else {
          runs++;
          assertThat(joined).as("seed %d: a run changes the state", seed).isNotEqualTo(expected);
          assertThat(next.joinedVersion()).isEqualTo(latest.version() + 1);
        }
        latest = next;
        expected = joined;
        Crdt<?> actual = random.nextInt(4) == 0 ? latest.state() : latest.transientState();
        assertThat(actual).as("seed %d", seed).isEqualTo(expected);
        assertThat(actual.writeTimes().toMap()).isEqualTo(expected.writeTimes().toMap());
        assertThat(latest.isLive()).isEqualTo(expected.isLive());
      }
    }
    assertThat(runs).isGreaterThan(1_000);
  }

  @Test
  void deltaOfTheLocalWriter_isNoRun() {
    PNCounter one = PNCounter.empty().add(LOCAL, 1).state();
    Published before = new Published(one, true, 1, 0, LOCAL, 0);

    assertThat(PeerAdditions.after(before, one.add(LOCAL, 1).delta(), 0)).isNull();
  }

  /** Mostly additions of two writers; some are repeated or late, and their clocks go back and forth. */
  private static List<PNCounter> deltas(Random random) {
    List<PNCounter> deltas = new ArrayList<>();
    PNCounter state = PNCounter.empty();
    for (int i = 0; i < 50; i++) {
      ReplicaId writer = new ReplicaId(2, random.nextInt(5) == 0 ? 3 : 2, 1);
      var change = random.nextInt(10) == 0 ? state.subtract(writer, 1) : state.add(writer, 2);
      state = change.state();
      PNCounter delta = change.delta();
      long timeMs = 1_000 + 10L * i + random.nextInt(15);
      deltas.add(delta.withMetadata(delta.deadlines(), WriteTimes.of(writer, timeMs)));
      if (random.nextInt(5) == 0) {
        deltas.add(deltas.get(random.nextInt(deltas.size())));
      }
    }
    return deltas;
  }
}
