package io.miso.node.engine.object;

import static io.miso.node.engine.object.LifeCycle.ACTIVE;
import static io.miso.node.engine.object.LifeCycle.PASSIVATED;
import static io.miso.node.engine.object.LifeCycle.TOMBSTONE;
import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.count;
import static io.miso.node.engine.object.TestEngine.counter;
import static io.miso.node.engine.object.TestEngine.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.PNCounter;
import io.miso.node.TestNodes;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Objects and CRDTs have actors only while they are in use. */
final class ActivationCoreTest {
  private static final CrdtKey KEY = counter("a");
  private static final long IDLE_MS = 5_000;

  @Test
  void firstWrites_startActorsWithinTheBudget_andABusyCrdtGetsOneBeyondIt() {
    TestEngine node = new TestEngine("");
    IntStream.range(0, 2_000).forEach(user -> node.increment(ofUser(user)));
    assertThat(node.actors()).isEqualTo(ActorBudget.BURST);

    node.time.passes(1_000);
    assertThat(node.replication.published).hasSize(2_000);
    IntStream.range(2_000, 3_000).forEach(user -> node.increment(ofUser(user)));
    assertThat(node.actors()).isEqualTo(ActorBudget.BURST);
    IntStream.range(2_000, 3_000).forEach(user -> node.increment(ofUser(user)));
    assertThat(node.actors()).isEqualTo(ActorBudget.BURST + ActorBudget.STARTS_PER_SECOND);
    IntStream.range(0, 64).forEach(write -> node.increment(KEY));
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(ACTIVE);

    node.time.passes(IDLE_MS);
    assertThat(node.actors()).isZero();
  }

  @Test
  void floodOfSingleWrites_startsNoActorsAfterTheBurst_untilItEnds() {
    TestEngine node = new TestEngine("");
    for (int user = 0; user < 5_000; user++) {
      node.increment(ofUser(user));
      node.time.passes(3);
    }
    assertThat(node.actors()).isZero();

    node.time.passes(100);
    node.increment(KEY);
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(ACTIVE);
  }

  @Test
  void readsAndRedisKeys_startNoActor() {
    TestEngine node = new TestEngine("");
    node.increment(KEY);
    node.time.passes(IDLE_MS);

    assertThat(node.value(KEY)).isOne();
    node.increment(new CrdtKey(ObjectKey.database(OBJECT.function(), 0), "a", KEY.type()));
    assertThat(node.actors()).isZero();
  }

  @Test
  void timersOfManyActors_shareOneShipment() {
    TestEngine node = new TestEngine("");
    for (int user = 0; user < 10; user++) {
      assertThat(node.replication.published).isEmpty();
      node.increment(ofUser(user));
      node.time.passes(20);
    }
    assertThat(node.replication.published).hasSize(10);
  }

  private static CrdtKey ofUser(int user) {
    ObjectKey onSameLoop = IntStream.iterate(0, suffix -> suffix + 1)
        .mapToObj(suffix -> ObjectKey.of(OBJECT.function(), "user-" + user + "-" + suffix))
        .filter(object -> Shard.indexOf(object, 2) == Shard.indexOf(OBJECT, 2))
        .findFirst()
        .orElseThrow();
    return new CrdtKey(onSameLoop, "a", KEY.type());
  }

  @Test
  void singleChangesBelowActivateAfter_startNoActor_andAreReplicated() {
    TestEngine node = new TestEngine(TestEngine.RARELY_ACTIVE);
    for (int changes = 1; changes <= 100; changes++) {
      node.increment(KEY);
      assertThat(node.actors()).isZero();
      assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);
      node.time.passes(200);
      assertThat(node.replication.published).hasSize(changes);
    }
  }

  @Test
  void replica_isInTheTable_whenItsFirstChangeIsAnswered() {
    TestEngine node = new TestEngine("");
    List<Integer> found = new ArrayList<>();
    node.objects.add(
        KEY, 1, result -> found.add(node.objects.table().here(OBJECT).size()));
    assertThat(found).containsExactly(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 64})
  void busyCrdt_isActivatedWithItsObject_andPassivatedWhenIdle(int activateAfter) {
    TestEngine node = new TestEngine("engine.activate-after = " + activateAfter);
    for (int round = 1; round <= 2; round++) {
      for (int i = 0; i < activateAfter; i++) {
        assertThat(node.actors()).isZero();
        node.increment(KEY);
      }
      assertThat(node.engine.lifeCycle(KEY)).isEqualTo(ACTIVE);
      assertThat(node.actors()).isEqualTo(2);
      for (int i = 0; i < 10; i++) {
        node.time.passes(1_500);
        assertThat(node.engine.lifeCycle(KEY)).isEqualTo(ACTIVE);
        node.increment(KEY);
      }

      node.time.passes(IDLE_MS);

      assertThat(node.engine.lifeCycle(KEY)).isEqualTo(PASSIVATED);
      assertThat(node.actors()).isZero();
      assertThat(node.replica(KEY).published().state())
          .isInstanceOfSatisfying(
              PNCounter.class,
              state -> assertThat(node.replication.published).last().isEqualTo(state));
    }
    assertThat(node.value(KEY)).isEqualTo(2L * (activateAfter + 10));
  }

  @Test
  void objectWithManyNames_isActivatedWithoutItsCrdts() {
    TestEngine node = new TestEngine(TestEngine.RARELY_ACTIVE);
    IntStream.range(0, 100).forEach(i -> node.increment(counter("c" + i)));
    assertThat(node.actors()).isOne();
    assertThat(node.engine.lifeCycle(counter("c99"))).isEqualTo(PASSIVATED);

    node.time.passes(IDLE_MS);

    assertThat(node.actors()).isZero();
    assertThat(node.replication.published).hasSize(100);
  }

  @Test
  void readsOfAnAbsentName_andPeersStates_startNoActor() {
    TestEngine node = new TestEngine("engine.activate-after = 1");
    assertThat(node.value(KEY)).isZero();
    node.join(KEY, 5);
    assertThat(node.actors()).isZero();
  }

  @Test
  void activation_isNoChangeForPeers() {
    TestEngine node = new TestEngine("engine.activate-after = 1");
    node.increment(KEY);
    long before = node.replica(KEY).number();
    for (int i = 0; i < 10; i++) {
      node.time.passes(IDLE_MS);
      assertThat(node.value(KEY)).isOne();
      assertThat(node.engine.lifeCycle(KEY)).isEqualTo(ACTIVE);
    }
    assertThat(node.replica(KEY).number()).isEqualTo(before);
    assertThat(node.objects.table().lastNumbers("f").ofChanges()).isEqualTo(before);
  }

  @Test
  void deletedCrdt_becomesATombstoneWithoutAnActor_andCanBeWrittenAgain() {
    TestEngine node = new TestEngine("engine.activate-after = 1");
    node.replication.holders =
        new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    node.increment(KEY);
    node.replica(KEY).share();
    node.apply(KEY, new Update.Delete());

    node.time.passes(IDLE_MS);

    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(TOMBSTONE);
    assertThat(node.actors()).isZero();
    assertThat(node.replication.published).hasSize(1);
    assertThat(done(node.add(KEY, 3))).isEqualTo(count(3));
    assertThat(node.engine.lifeCycle(KEY)).isEqualTo(ACTIVE);
  }

  @Test
  void tightHeap_passivatesBusyCrdts_andActivatesNone() {
    TestEngine node = new TestEngine("engine.activate-after = 1");
    node.increment(KEY);
    node.time.heap.tighten(true);
    node.time.passes(1_000);
    assertThat(done(node.add(KEY, 1))).isEqualTo(count(2));
    assertThat(node.actors()).isZero();
  }

  @Test
  void evictedCrdt_stillExpires_afterItIsLoaded() throws IOException {
    TestEngine node = TestEngine.withDisk("engine.activate-after = 1");
    node.apply(KEY, new Update.Lasting(new Update.CounterAdd(5), new Update.Expire(100_000, true)));
    node.evict(KEY);
    assertThat(node.value(KEY)).isEqualTo(5);

    node.time.passes(12_000);

    assertThat(node.replica(KEY).hasContent()).isFalse();
    assertThat(node.objects.table().countObjects("f")).isZero();
  }
}
