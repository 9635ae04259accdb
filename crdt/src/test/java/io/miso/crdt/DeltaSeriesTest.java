package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DeltaSeriesTest {

  private static final ReplicaId A = new ReplicaId(1, 1, 1);

  static List<Subject<?>> all() {
    return Subjects.all();
  }

  @ParameterizedTest
  @MethodSource("all")
  <S extends Crdt<S>> void join_equalsJoiningOneByOne(Subject<S> subject) {
    Cases.forAll(getClass(), "join_equalsJoiningOneByOne", random -> {
      History<S> history = new History<>(subject);
      for (int step = 0; step < 60; step++) {
        history.step(random, true);
      }
      DeltaSeries series = DeltaSeries.plus(null, subject.empty());
      S expected = subject.empty();
      for (int i = 0; i < 15; i++) {
        S delta = history.events().get(random.nextInt(history.events().size())).delta();
        series = DeltaSeries.plus(series, delta);
        expected = expected.join(delta);
      }
      assertThat(series.join()).isEqualTo(expected);
      assertThat(series.join().weight()).isEqualTo(expected.weight());
    });
  }

  @Test
  void changesSinceAnEarlierState_leadToTheLaterOne_andAreSmall() {
    Cases.forAll(getClass(), "changesSinceAnEarlierState_leadToTheLaterOne_andAreSmall", random -> {
      CountingMap earlier = changed(CountingMap.empty(), random.nextInt(300), random);
      int steps = random.nextInt(20);
      CountingMap later = changed(earlier, steps, random);
      CountingMap decoded = earlier.rebuilt(earlier.liveDots(), earlier.context());

      assertThat(Crdt.join(earlier, later.changesSince(earlier))).isEqualTo(later);
      assertThat(Crdt.join(earlier, later.changesSince(decoded))).isEqualTo(later);
      assertThat(later.changesSince(earlier).liveDots()).hasSizeLessThanOrEqualTo(3 * steps);
    });
  }

  private static CountingMap changed(CountingMap start, int steps, Random random) {
    CountingMap map = start;
    for (int step = 0; step < steps; step++) {
      ReplicaId replica = History.replica(random.nextInt(3));
      Value key = Value.of(random.nextInt(100));
      Mutation<CountingMap> mutation = switch (random.nextInt(3)) {
        case 0 -> map.put(replica, 0, key, key);
        case 1 -> map.increment(replica, key, key);
        default -> map.remove(replica, key);
      };
      map = mutation.state();
    }
    return map;
  }

  @Test
  void overwritingTheSameKeysForEver_keepsTheSeriesSmall_andKeepsTimesAndDeadlines() {
    TimedReplica replica = TimedReplica.of(0, CrdtType.COUNTING_MAP, false);
    for (int i = 0; i < 40; i++) {
      replica = replica.change(1, put(i));
    }
    Crdt<?> before = replica.state();
    DeltaSeries series = DeltaSeries.plus(null, CountingMap.empty());
    for (int i = 0; i < 10_000; i++) {
      replica =
          i == 9_000 ? replica.expireAt(i, 1_000_000) : replica.change(i + 2, put(i % 20 * 2));
      series = DeltaSeries.plus(series, replica.delta());
      assertThat(series.weight()).isLessThan(1_200_000);
    }
    Crdt<?> after = Crdt.join(before, series.join());
    assertThat(after).isEqualTo(replica.state());
    assertThat(after.writeTimes().toMap())
        .isEqualTo(replica.state().writeTimes().toMap());
  }

  private static TimedReplica.Edit put(int key) {
    return (map, id) -> ((CountingMap) map).put(id, 0, Value.of(key), Value.of("x".repeat(200)));
  }

  @Test
  void twoWritesOfOneDot_joinToTheGreater() {
    CountingMap scattered = CountingMap.empty();
    DeltaSeries series = DeltaSeries.plus(null, scattered);
    for (int i = 1; i <= 6; i++) {
      series = DeltaSeries.plus(
          series, scattered.put(History.replica(i), 0, Value.of(i), Value.of(i)).delta());
    }
    for (String value : List.of("a", "c", "b")) {
      series = DeltaSeries.plus(
          series, scattered.put(A, 0, Value.of(0), Value.of(value)).delta());
    }
    assertThat(((CountingMap) series.join()).get(Value.of(0))).isEqualTo(Value.of("c"));
  }
}
