package io.miso.crdt;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Compares large maps, which buffer their writes, with maps that a {@link CellEdit} changes, which never do. */
class WriteBufferTest {

  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);
  private static final int KEYS = 1_100;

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

    boolean isBuffered() {
      return actual.store() instanceof BufferedCells;
    }

    /** Uses only the queries that leave the buffer in place. */
    void checkWithoutMerging(Value key) {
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
      for (int step = 0; step < 1_500; step++) {
        history.add(step(history, key(random.nextInt(keys)), random));
        if (random.nextInt(20) == 0) {
          any(history, random).checkWithoutMerging(key(random.nextInt(keys)));
        }
      }
      assertThat(history).anyMatch(Version::isBuffered);
      checkChanges(history, random);
      any(history, random).checkAll();
      history.get(history.size() - 1).checkAll();
    });
  }

  private static Version step(List<Version> history, Value key, Random random) {
    Version last = history.get(history.size() - 1);
    switch (random.nextInt(1_500)) {
      case 0 -> any(history, random).checkAll();
      case 1 -> last.put(A, key, -1).checkAll(); // a discarded transaction
      case 2 -> last.actual().releaseWriteBuffer();
      case 3 -> checkChanges(history, random);
      case 4 -> {
        return Version.after(last.actual().remove(A, key), last.expected().remove(A, key));
      }
      case 5 -> {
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
  void moreKeysThanALogHolds_areAllKept_andMergedInSteps() {
    int keys = CellLog.MAX_CAPACITY / 2 + 5_000;
    CountingMap map = CountingMap.empty();
    long maxBytes = 0;
    for (int i = 0; i < keys; i++) {
      long before = allocatedBytes();
      map = map.put(A, 1, Value.of(i), Value.of(-i)).state();
      maxBytes = Math.max(maxBytes, allocatedBytes() - before);
    }
    assertThat(maxBytes).as("bytes that one write allocates").isLessThan(40L * keys);
    assertThat(map.size()).isEqualTo(keys);
    assertThat(map.scan(0, keys).elements())
        .hasSize(keys)
        .allMatch(entry -> entry.value().equals(Value.of(-((Value.Whole) entry.key()).value())));
  }

  @Test
  void digestAndDeltaOfThePreviousVersion_doNotCostAsMuchAsTheBuffer() {
    CountingMap earlier = FILLED.actual();
    for (int i = 0; i < 20_000; i++) {
      earlier = earlier.put(A, 1, Value.of(i), Value.of(i)).state();
    }
    CountingMap later = earlier.put(A, 1, Value.of(1), Value.of(-1)).state();
    long digest = later.digest();
    CountingMap merged = later.remove(A, Value.of(2)).state();

    long before = allocatedBytes();
    long earlierDigest = earlier.digest();
    CountingMap delta = merged.changesSince(earlier);
    long bytes = allocatedBytes() - before;

    assertThat(bytes).isLessThan(200_000);
    assertThat(earlierDigest).isNotEqualTo(digest);
    assertThat(earlier.join(delta)).isEqualTo(merged);
  }

  private static long allocatedBytes() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
  }

  @Test
  void manyKeysOfOneHash_areAllKept() {
    Version version = FILLED;
    for (int i = 0; i < 1_000; i++) {
      version = version.put(A, CollisionsTest.colliding(i % 500), i);
      version.checkWithoutMerging(CollisionsTest.colliding(i / 2));
    }
    version.checkAll();
  }

  @Test
  void overwritingLargeValues_endsTheBuffering_beforeReplacedValuesOutweighTheMap() {
    CountingMap map = FILLED.actual();
    for (int i = 0; i < 200; i++) {
      map = map.put(A, 1, key(1), Value.of(i)).state();
    }
    Value large = Value.of("x".repeat(100_000));
    int buffered = 0;
    for (; map.store() instanceof BufferedCells && buffered < 100; buffered++) {
      map = map.put(A, 1, key(1), large).state();
    }
    assertThat(buffered).isBetween(1, 10);
  }

  @Test
  void readerOnAnotherThread_seesEachVersionAsItWasPublished() {
    int writes = 100_000;
    record Published(CountingMap map, int writes) {}
    AtomicReference<Published> latest = new AtomicReference<>(new Published(FILLED.actual(), 0));
    CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
      for (int i = 0; i < writes; i++) {
        CountingMap map = requireNonNull(latest.get()).map();
        latest.set(new Published(map.put(A, 1, Value.of(i % KEYS), Value.of(i)).state(), i + 1));
      }
    });
    do {
      Published seen = requireNonNull(latest.get());
      for (int i = seen.writes() - KEYS; i < seen.writes(); i++) {
        assertThat(seen.map().get(Value.of(Math.floorMod(i, KEYS))))
            .isEqualTo(i < 0 ? null : Value.of(i));
      }
    } while (!writer.isDone());
    writer.join();
  }
}
