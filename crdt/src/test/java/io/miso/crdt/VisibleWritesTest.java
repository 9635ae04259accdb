package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class VisibleWritesTest {
  private static final ReplicaId OLD = new ReplicaId(1, 1, 1);
  private static final ReplicaId NEW = new ReplicaId(2, 2, 1);
  private static final Value TEA = Value.of("tea");

  @Test
  void resetCountsOnlyIfItLowersAValue() {
    CountingMap first = CountingMap.empty().increment(OLD, TEA, Value.of(1)).state();
    CountingMap tombstone = first.clear(new ReplicaId(3, 3, 1)).state();
    CountingMap rewritten = CountingMap.empty().increment(NEW, TEA, Value.of(1)).state();
    CountingMap continued = first.increment(OLD, TEA, Value.of(1)).state();

    assertThat(identity(rewritten.join(tombstone))).isEqualTo(identity(rewritten));
    assertThat(identity(continued.join(tombstone))).isNotEqualTo(identity(continued));
  }

  @Test
  void removedCountsOfAMapAreIgnored() {
    ORMap tombstone =
        count(count(ORMap.empty(), OLD, TEA), OLD, Value.of("milk")).delete().state();
    ORMap rewritten = count(ORMap.empty(), NEW, TEA);

    assertThat(identity(rewritten))
        .isEqualTo(identity(rewritten.join(tombstone)))
        .isNotEqualTo(identity(count(rewritten, NEW, TEA)));
  }

  private static ORMap count(ORMap map, ReplicaId writer, Value key) {
    return map.update(key, GCounter.empty(), counter -> counter.add(writer, 1)).state();
  }

  private static List<Long> identity(Crdt<?> state) {
    return List.of(VisibleWrites.of(state).digest(), VisibleWrites.of(state).weight());
  }
}
