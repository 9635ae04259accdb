package io.miso.node.engine.object;

import static io.miso.node.engine.object.TestEngine.OBJECT;
import static io.miso.node.engine.object.TestEngine.PEER;
import static io.miso.node.engine.object.TestEngine.counter;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.ReplicaRecord;
import io.miso.node.engine.table.CheckpointState;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.watch.Watch;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.operation.WatchedNames;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A small passivated CRDT is one record. */
final class RecordCoreTest {
  private static final CrdtKey COUNTER = counter("counter");
  private static final CrdtKey SET = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);

  @Test
  void counterWithTwoWritersAndATtl_staysARecord_throughReadsAndItsExpiry() {
    TestEngine node = new TestEngine(TestEngine.RARELY_ACTIVE);
    node.increment(COUNTER);
    node.join(COUNTER, 5);
    node.apply(COUNTER, new Update.Expire(5_000, true));

    assertThat(node.value(COUNTER)).isEqualTo(6);
    node.time.passes(1_000);
    assertThat(node.replica(COUNTER).isRecord()).isTrue();
    assertThat(node.value(COUNTER)).isEqualTo(6);
    assertThat(node.replica(COUNTER).isRecord()).as("after a read").isTrue();

    node.time.passes(6_000);

    assertThat(node.replica(COUNTER))
        .matches(CrdtHandle::isTombstone)
        .matches(CrdtHandle::isRecord);
    assertThat(((PNCounter) published(node, COUNTER).state()).value()).isEqualTo(6);
  }

  @Test
  void busyCrdt_isDecoded_untilItIsPassivated() {
    TestEngine node = new TestEngine("engine.activate-after = 3");
    for (int i = 0; i < 5; i++) {
      node.increment(COUNTER);
    }
    assertThat(node.engine.lifeCycle(COUNTER)).isEqualTo(LifeCycle.ACTIVE);
    assertThat(published(node, COUNTER).isPacked()).isFalse();

    node.time.passes(10_000);

    assertThat(node.engine.lifeCycle(COUNTER)).isEqualTo(LifeCycle.PASSIVATED);
    assertThat(node.replica(COUNTER).isRecord()).isTrue();
    assertThat(node.value(COUNTER)).isEqualTo(5);
  }

  @Test
  void setThatOutgrowsARecord_staysDecoded_andIsOneAgainAfterRemovals() {
    TestEngine node = new TestEngine(TestEngine.RARELY_ACTIVE);
    Value large = Value.of("x".repeat((int) Published.MAX_RECORD_WEIGHT));
    node.join(SET, ORSet.empty().add(PEER, Value.of("small")).state());
    node.apply(SET, new Update.SetAdd(large));
    node.time.passes(1_000);
    assertThat(published(node, SET).isPacked()).isFalse();

    node.apply(SET, new Update.SetRemove(large));
    node.time.passes(1_000);

    assertThat(node.replica(SET).isRecord()).isTrue();
    assertThat(((ORSet) published(node, SET).state()).elements())
        .containsExactly(Value.of("small"));
  }

  @Test
  void watchedState_staysPacked_andIsReportedOncePerChange() {
    TestEngine node = new TestEngine(TestEngine.RARELY_ACTIVE);
    node.increment(COUNTER);
    try (Watch watch = node.engine.watch(OBJECT, new WatchedNames.Everything(), () -> {})) {
      assertThat(requireNonNull(watch.take()).key()).isEqualTo(COUNTER);

      node.replica(COUNTER).marks().set();
      assertThat(watch.take()).as("without a change").isNull();

      node.increment(COUNTER);
      assertThat(watch.take()).isNotNull();
      assertThat(watch.take()).isNull();
      assertThat(published(node, COUNTER).isPacked()).isTrue();
      node.time.passes(1_000);
      assertThat(node.replica(COUNTER).isRecord()).isFalse();
    }

    node.time.passes(1_000);
    assertThat(node.replica(COUNTER).isRecord()).as("after the watch").isTrue();
  }

  @Test
  void record_isEvictedOnlyOnceItIsIdle_andLoadedAsARecord() throws IOException {
    TestEngine node = TestEngine.withDisk(TestEngine.RARELY_ACTIVE);
    node.increment(COUNTER);
    for (int seconds = 0; seconds < 120; seconds++) {
      node.time.passes(1_000);
      node.commit();
      assertThat(node.engine.lifeCycle(COUNTER)).isEqualTo(LifeCycle.PASSIVATED);
      assertThat(node.value(COUNTER)).isEqualTo(1);
    }

    node.evict(COUNTER);

    assertThat(node.value(COUNTER)).isEqualTo(1);
    node.time.passes(1_000);
    assertThat(node.replica(COUNTER).isRecord()).isTrue();
  }

  @Test
  void changedReplica_becomesARecordOnlyAfterItsCommit_andKeepsItsPlaceInTheJournal()
      throws IOException {
    TestEngine node = TestEngine.withDisk(TestEngine.RARELY_ACTIVE);
    node.increment(COUNTER);
    CrdtHandle replica = node.replica(COUNTER);
    node.time.passes(1_000);
    assertThat(replica.isRecord()).isFalse();

    node.commit();
    long number = replica.number();
    node.time.passes(1_000);

    assertThat(replica.isRecord()).isTrue();
    assertThat(replica.number()).isPositive().isEqualTo(number);
    assertThat(replica.dirtyIndex()).isNotEqualTo(CheckpointState.CLEAN);

    node.increment(COUNTER);
    assertThat(replica.isSaved()).isFalse();
    assertThat(((PNCounter) replica.durable().state()).value()).isEqualTo(1);
  }

  @Test
  void alternatingReadsOfRecords_seeEachOnesLatestState() {
    TestEngine node = new TestEngine(TestEngine.RARELY_ACTIVE);
    CrdtKey other = counter("other");
    for (int round = 1; round <= 3; round++) {
      node.increment(COUNTER);
      node.join(other, 10L * round);
      node.time.passes(1_000);

      assertThat(node.replica(COUNTER).isRecord()).isTrue();
      assertThat(node.value(other)).isEqualTo(10L * round);
      assertThat(node.value(COUNTER)).isEqualTo(round);
    }
  }

  @Test
  void commitAndCheckpoint_keepTheRecordOfTheWrite() throws IOException {
    TestEngine node = TestEngine.withDisk(TestEngine.RARELY_ACTIVE);
    node.increment(COUNTER);
    CrdtHandle replica = node.replica(COUNTER);
    byte[] written = ((ReplicaRecord) replica.published()).bytes();
    node.time.passes(1_000);

    node.commit();
    node.engine.table().stored().checkpoint(List.of(replica), () -> {});
    node.commit();

    assertThat(replica).matches(CrdtHandle::isRecord).matches(CrdtHandle::hasCurrentCheckpoint);
    assertThat(((ReplicaRecord) replica.durable()).bytes()).isSameAs(written);

    node.increment(COUNTER);
    node.commit();
    assertThat(replica.hasCurrentCheckpoint()).isFalse();
  }

  @Test
  void smallMap_andBoundedCounter_areRecords() {
    TestEngine node = new TestEngine(TestEngine.RARELY_ACTIVE);
    CrdtKey map = new CrdtKey(OBJECT, "map", CrdtType.OR_MAP);
    CrdtKey stock = new CrdtKey(OBJECT, "stock", CrdtType.BOUNDED_COUNTER);
    node.join(
        map,
        ORMap.empty()
            .update(Value.of("milk"), PNCounter.empty(), count -> count.add(PEER, 2))
            .state());
    node.apply(map, new Update.Expire(60_000, true));
    node.apply(stock, new Update.CounterAdd(5));

    node.time.passes(10_000);

    assertThat(node.replica(map).isRecord()).isTrue();
    assertThat(node.replica(stock).isRecord()).isTrue();
  }

  private static Published published(TestEngine node, CrdtKey key) {
    return node.replica(key).published();
  }
}
