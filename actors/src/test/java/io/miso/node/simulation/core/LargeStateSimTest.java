package io.miso.node.simulation.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.replication.outbox.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two nodes with far more counters on disk than may wait for a peer. */
final class LargeStateSimTest {
  private static final int COUNTERS = 4_000;
  private static final int PER_SECOND = 20;

  /** 256 of those on disk, those of the half minute that they may stay in memory, a quarter more, and what a round adds. */
  private static final int MOST_WAITING = 1_200;

  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");

  private final World world = new World(
      2,
      TestNodes.settings(
          "functions.idle-after = 1 s, functions.drop-after = 5 s, replication.pending-bytes = 256 KiB"),
      CoreVariant.SOUND,
      new Random(3),
      false);
  private final Place one = world.places().get(0);
  private final Place other = world.places().get(1);
  private long mostWaiting;
  private long mostBytes;

  @Test
  @Tag("long")
  void afterACut_allSumsAreRight_andFewHaveWaitedAtATime() {
    start(one, other);
    world.direction(one, other).bytesPerSecond = 10_000;
    addWhileCut(one, other);

    assertThat(drains()).as("while the peer is behind").isFalse();
    run(90);

    assertThat(drains()).isTrue();
    assertThat(sums(one)).containsOnly(2L);
    assertThat(sums(other)).containsOnly(2L);
    assertQueuesWereBounded();
  }

  @Test
  void newPeer_getsAll_aPartAtATime() {
    start(one);
    addToAll(one);
    world.direction(one, other).bytesPerSecond = 50_000;
    start(other);

    run(90);

    assertThat(sums(other)).containsOnly(1L);
    assertThat(world.report().bulkRanges).isGreaterThan(1);
    assertThat(mostWaiting + mostBytes).as("queued outside the scan").isZero();
  }

  @Test
  @Tag("long")
  void peerWhoseMemoryIsTight_getsAll() {
    start(one);
    addToAll(one);
    other.heap().tighten(true);
    other.heap().allow(0);
    start(other);

    run(60);

    assertThat(sums(other)).containsOnly(1L);
  }

  @Test
  void sync_bringsWhatWasLeftToComparisons_alsoWhereItIsInMemoryAgain() {
    start(one, other);
    addToAll(one);
    addWhileCut(one);
    IntStream.range(COUNTERS / 2, COUNTERS)
        .forEach(number -> life(one).read(counter(number), read -> {}));
    List<Long> whenAcknowledged = new ArrayList<>();

    life(one).sync(OBJECT, (peer, has) -> whenAcknowledged.addAll(has ? sums(other) : List.of()));
    run(5);

    assertThat(whenAcknowledged).hasSize(COUNTERS).containsOnly(2L);
  }

  @Test
  void whatWasLeftToComparisons_arrives_thoughTheFunctionEndedAndMemoryIsTight() {
    start(one, other);
    addWhileCut(one);
    one.heap().tighten(true);

    life(one).unregister("f");
    run(200);

    assertThat(life(one).wants("f")).isFalse();
    assertThat(sums(other)).containsOnly(1L);
  }

  @Test
  void syncOfEvictedCounters_sendsThemAPageAtATime_andNothingOnceTheyWereCompared() {
    start(one, other);
    addWhileCut(one);
    List<Boolean> results = new ArrayList<>();

    life(one).sync(OBJECT, (peer, has) -> results.add(has && !sums(other).contains(0L)));
    run(60);
    assertThat(results).containsExactly(true);
    assertQueuesWereBounded();

    long bytes = world.report().bytes;
    life(one).sync(OBJECT, (peer, has) -> results.add(has));
    run(1);
    assertThat(results).containsExactly(true, true);
    assertThat(world.report().bytes - bytes).isLessThan(COUNTERS);
  }

  private void assertQueuesWereBounded() {
    assertThat(mostWaiting).as("due states").isLessThanOrEqualTo(MOST_WAITING);
    assertThat(mostBytes).as("queued bytes").isLessThanOrEqualTo(256 * 1024);
    assertThat(mostWaiting + mostBytes).isPositive();
  }

  private boolean drains() {
    boolean[] drained = {false};
    life(one).peers().way().tell(peers -> peers.drain(key -> true, () -> drained[0] = true));
    run(2);
    return drained[0];
  }

  private void start(Place... places) {
    for (Place place : places) {
      place.functions().add("f");
      place.start();
    }
    run(10);
  }

  private void addWhileCut(Place... places) {
    List<Direction> both = List.of(world.direction(one, other), world.direction(other, one));
    both.forEach(Direction::cut);
    addToAll(places);
    both.forEach(Direction::uncut);
    while (!life(one).peers().isReachable(other.identity().id())) {
      run(1);
    }
  }

  private void addToAll(Place... places) {
    for (int number = 0; number < COUNTERS; number++) {
      for (Place place : places) {
        life(place).update(counter(number), new Update.CounterAdd(1), outcome -> {});
      }
      run(number % PER_SECOND == 0 ? 1 : 0);
    }
    run(30);
  }

  private void run(int seconds) {
    for (int i = 0; i < 10 * seconds; i++) {
      world.time().runUntil(world.time().nowMs() + 100);
      mostWaiting = Math.max(mostWaiting, life(one).peers().sumOfLoads(Outbox.Load::states));
      mostBytes = Math.max(mostBytes, life(one).peers().sumOfLoads(Outbox.Load::pendingBytes));
    }
  }

  private static List<Long> sums(Place place) {
    return IntStream.range(0, COUNTERS)
        .mapToObj(number -> ((PNCounter) Workload.state(life(place), counter(number))).value())
        .toList();
  }

  private static CrdtKey counter(int number) {
    return new CrdtKey(OBJECT, "counter-" + number, CrdtType.PNCOUNTER);
  }

  private static NodeLife life(Place place) {
    return Objects.requireNonNull(place.life());
  }
}
