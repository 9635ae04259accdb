package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares the writes that replace one cell directly with those of a {@link CellEdit}. */
class OverwriteTest {

  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);
  private static final int KEYS = 200;

  private record Version(CountingMap actual, CountingMap expected) {

    Version put(ReplicaId writer, Value key, long number) {
      Mutation<CountingMap> mutation = actual.put(writer, 1, key, Value.of(number));
      return after(
          mutation, expected.edit(writer).assign(key, 1, Value.of(number)).finish());
    }

    Version increment(ReplicaId writer, Value key) {
      return after(
          actual.increment(writer, key, Value.of(1)),
          expected.edit(writer).increment(key, Value.of(1)).finish());
    }

    static Version after(Mutation<CountingMap> actual, Mutation<CountingMap> expected) {
      assertThat(actual.delta()).isEqualTo(expected.delta());
      return new Version(actual.state(), expected.state());
    }

    void checkKey(Value key) {
      assertThat(actual.get(key)).isEqualTo(expected.get(key));
      assertThat(actual.size()).isEqualTo(expected.size());
      assertThat(actual.weight()).isEqualTo(expected.weight());
      assertThat(actual.digest()).isEqualTo(expected.digest());
    }

    void checkAll() {
      assertThat(new ArrayList<>(actual.liveDots().entrySet()))
          .isEqualTo(new ArrayList<>(expected.liveDots().entrySet()));
      assertThat(actual.entries()).isEqualTo(expected.entries());
      assertThat(actual).isEqualTo(expected);
      assertThat(actual.summary(100).live()).isEqualTo(expected.summary(100).live());
      assertThat(actual.digest()).isEqualTo(expected.digest());
    }
  }

  private static final Version FILLED = filled();

  private static Version filled() {
    Version version = new Version(CountingMap.empty(), CountingMap.empty());
    for (int i = 0; i < KEYS; i++) {
      version = version.put(i % 2 == 0 ? A : B, key(i), i);
    }
    return version;
  }

  /** Every hundredth key has the same hash. */
  private static Value key(int number) {
    return number % 100 == 0 ? CollisionsTest.colliding(number) : Value.of("key" + number);
  }

  @Test
  void everyVersion_keepsItsValue_whateverIsWrittenOrReadLater() {
    Cases.forAll(getClass(), "everyVersion_keepsItsValue", random -> {
      List<Version> history = new ArrayList<>(List.of(FILLED));
      int keys = random.nextBoolean() ? 20 : 2 * KEYS;
      for (int step = 0; step < 300; step++) {
        history.add(step(history, key(random.nextInt(keys)), random));
        if (random.nextInt(20) == 0) {
          any(history, random).checkKey(key(random.nextInt(keys)));
        }
      }

      checkChanges(history, random);
      any(history, random).checkAll();
      history.get(history.size() - 1).checkAll();
    });
  }

  private static Version step(List<Version> history, Value key, Random random) {
    Version last = history.get(history.size() - 1);
    switch (random.nextInt(300)) {
      case 0 -> any(history, random).checkAll();
      case 1 -> last.put(A, key, -1).checkAll(); // a discarded transaction
      case 2 -> checkChanges(history, random);
      case 3 -> {
        return Version.after(last.actual().remove(A, key), last.expected().remove(A, key));
      }
      case 4 -> {
        return last.increment(B, key);
      }
      default -> {}
    }
    return random.nextInt(4) == 0
        ? last.increment(A, Value.of("counter" + random.nextInt(5)))
        : last.put(random.nextInt(10) == 0 ? B : A, key, random.nextInt());
  }

  private static Version any(List<Version> history, Random random) {
    return history.get(random.nextInt(history.size()));
  }

  private static void checkChanges(List<Version> history, Random random) {
    for (int pair = 0; pair < 5; pair++) {
      int later = random.nextInt(history.size());
      Version from = history.get(Math.max(0, later - random.nextInt(1 << random.nextInt(11))));
      Version to = history.get(later);
      assertThat(to.actual().changesSince(from.actual()))
          .isEqualTo(to.expected().changesSince(from.expected()));
    }
  }

  @Test
  void manyKeysOfOneHash_areAllKept() {
    Version version = FILLED;
    for (int i = 0; i < 1_000; i++) {
      version = version.put(A, CollisionsTest.colliding(i % 500), i);
      version.checkKey(CollisionsTest.colliding(i / 2));
    }
    version.checkAll();
  }
}
