package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.engine.watch.Watch;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.operation.WatchedNames;
import io.miso.node.state.Inventory;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Expiry on one node: reads, timers, purging, storage and replica ids. */
final class ExpiryCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);
  private static final CrdtKey SET = new CrdtKey(OBJECT, "counter", CrdtType.OR_SET);
  private static final ReplicaId OTHER = new ReplicaId(2, 2, 1);
  private static final Value MILK = Value.of("milk");
  private static final long MINUTE = 60_000;

  private final RecordedReplication replication = new RecordedReplication(true);
  private final TimedObjects time = new TimedObjects(replication);

  private SimulatedObjects objects = time.start("", Durability.NONE);

  @Test
  void counterWithATtl_expires_andLeavesNothing() {
    update(addWithTtl(5, MINUTE));
    time.passes(MINUTE - 1);
    assertThat(value()).isEqualTo(5);

    time.passes(1);
    assertThat(value()).isZero();
    time.passes(2 * MINUTE);

    assertThat(objects.table().count("f")).isZero();
  }

  @Test
  void eachWriteWithATtl_renewsIt() {
    for (int i = 0; i < 5; i++) {
      update(addWithTtl(1, MINUTE));
      time.passes(MINUTE - 1);
    }
    assertThat(value()).isEqualTo(5);
    time.passes(1);
    assertThat(value()).isZero();
  }

  @Test
  void writeAfterTheDeadline_startsAfreshWithoutATtl() {
    update(addWithTtl(5, MINUTE));
    time.passes(MINUTE);

    update(new Update.CounterAdd(2));

    assertThat(value()).isEqualTo(2);
    time.passes(100 * MINUTE);
    assertThat(value()).isEqualTo(2);
  }

  @Test
  void writeBeforeTheDeadline_expiresWithTheRest() {
    update(addWithTtl(5, MINUTE));
    update(new Update.CounterAdd(2));
    assertThat(value()).isEqualTo(7);
    time.passes(MINUTE);
    assertThat(value()).isZero();
  }

  @Test
  void deadline_isSetAndRemoved_onlyWhileTheCrdtExists() {
    assertThat(update(new Update.Expire(MINUTE, true))).isInstanceOf(Outcome.Done.class);
    update(new Update.CounterAdd(5));
    assertThat(deadline()).isEqualTo(Deadlines.NEVER);
    time.passes(10);

    update(new Update.Expire(MINUTE, true));
    assertThat(deadline()).isEqualTo(time.nowMs + MINUTE);
    update(new Update.Expire(Deadlines.NEVER, false));
    assertThat(deadline()).isEqualTo(Deadlines.NEVER);
    time.passes(10 * MINUTE);
    assertThat(value()).isEqualTo(5);

    update(new Update.Expire(time.nowMs + 5, false));
    time.passes(5);
    update(new Update.Expire(MINUTE, true));
    assertThat(value()).as("expired data is not renewed").isZero();
  }

  @Test
  void deletion_removesTheDeadline() {
    update(addWithTtl(5, MINUTE));
    update(new Update.Delete());
    update(new Update.CounterAdd(2));
    time.passes(10 * MINUTE);
    assertThat(value()).isEqualTo(2);
  }

  @Test
  void name_isFreeForAnotherType_onceItsCrdtHasExpired() {
    update(addWithTtl(5, MINUTE));
    assertThat(update(SET, new Update.SetAdd(Value.of("x")))).isInstanceOf(Outcome.Refused.class);
    time.passes(MINUTE + 1_000);
    assertThat(update(SET, new Update.SetAdd(Value.of("x")))).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void replicatedCrdt_isRetainedUntilPeersHaveAllOfIt_orForAnHour() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(addWithTtl(5, MINUTE));
    copy().share();
    time.passes(10 * MINUTE);
    assertThat(value()).isZero();
    assertThat(copy().hasContent()).isFalse();

    peerHasTheTombstone();
    time.passes(5 * MINUTE);
    assertThat(objects.table().get(COUNTER)).isNull();

    update(addWithTtl(5, MINUTE));
    copy().share();
    time.passes(50 * MINUTE);
    assertThat(objects.table().get(COUNTER)).isNotNull();
    time.passes(20 * MINUTE);
    assertThat(objects.table().get(COUNTER)).isNull();
  }

  /** A disconnected node had set a later deadline. */
  @Test
  void lateRenewal_restoresAllWrites() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(addWithTtl(5, MINUTE));
    copy().share();
    Crdt<?> there = copy().published().state();
    update(new Update.CounterAdd(2));
    time.passes(10 * MINUTE);
    assertThat(value()).isZero();

    join(renewed(there, time.nowMs + MINUTE));

    assertThat(value()).isEqualTo(7);
    time.passes(MINUTE);
    assertThat(value()).isZero();
  }

  @Test
  void stateThatExpiredHalfARetentionAgo_isNotStored() {
    time.passes(MINUTE);
    join(written(OTHER, time.nowMs - MINUTE / 2));
    assertThat(objects.table().get(COUNTER)).isNull();
  }

  @Test
  void stateThatHasJustExpired_isStored_becauseItsRenewalMayFollow() {
    time.passes(MINUTE);
    join(written(OTHER, time.nowMs - MINUTE / 2 + 1));
    assertThat(copy().isTombstone()).isTrue();
    assertThat(value()).isZero();
  }

  /** A node that was offline has the writes without their deadline. */
  @Test
  void writesFromBeforeTheDeadlineWasSet_doNotReturn() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(new Update.CounterAdd(5));
    copy().share();
    Crdt<?> there = copy().published().state();
    update(new Update.Expire(MINUTE, true));
    time.passes(MINUTE + Deadlines.RETENTION_MS + MINUTE);
    assertThat(copy().published().state().replicas()).as("its content is gone").isEmpty();

    join(there);

    assertThat(value()).isZero();
    time.passes(10 * MINUTE);
    assertThat(copy().published().state().replicas()).isEmpty();
  }

  @Test
  void evictedCrdt_expiresToo() throws Exception {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    objects = time.start("", storage.node().durability());
    objects.update(COUNTER, addWithTtl(5, 60 * MINUTE), answered -> {});
    for (int minutes = 0; minutes < 55; minutes++) {
      time.passes(MINUTE);
      storage.commit();
    }
    assertThat(objects.table().here(COUNTER)).as("it left memory").isNull();
    assertThat(objects.table().count("f")).isEqualTo(1);

    for (int minutes = 0; minutes < 10; minutes++) {
      time.passes(MINUTE);
      storage.commit();
    }

    assertThat(objects.table().count("f")).isZero();
  }

  @Test
  void writesAfterADeletion_doNotInheritTheDeadline() {
    update(addWithTtl(5, MINUTE));
    update(new Update.Delete());
    update(new Update.CounterAdd(2));
    update(new Update.CounterAdd(3));
    join(PNCounter.empty().add(OTHER, 1).state());
    update(new Update.CounterAdd(4));
    time.passes(10 * MINUTE);
    assertThat(value()).isEqualTo(10);
  }

  @Test
  void writeWhileTheDeadlinePasses_isNotLost() {
    for (int early = 20; early >= 0; early--) {
      update(addWithTtl(5, MINUTE));
      time.passes(MINUTE - early);
      time.ticks = 1;
      update(addWithTtl(7, MINUTE));
      time.ticks = 0;
      assertThat(value()).as("%s ms before the deadline", early).isGreaterThanOrEqualTo(7);
      time.passes(2 * MINUTE);
    }
  }

  /** A large replica is saved as deltas, and a purge has no delta. */
  @Test
  void largeReplica_isSavedAfterAPurge() throws Exception {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    objects = time.start("", storage.node().durability());
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    objects.update(COUNTER, addWithTtl(5, MINUTE), answered -> {});
    time.passes(2 * MINUTE);
    Crdt<?> large = PNCounter.empty();
    for (int i = 1; i < 2_000; i++) {
      large = Crdt.join(large, PNCounter.empty().add(new ReplicaId(2, 2, i), 1).state());
    }
    join(large);
    storage.commit();
    time.passes(Deadlines.RETENTION_MS - MINUTE - 10);
    storage.commit();
    Crdt<?> before = copy().published().state();
    objects.update(COUNTER, new Update.CounterAdd(5), answered -> {});
    time.passes(5_000);
    assertThat(copy().published().state().deadlines().lifetimes())
        .hasSizeLessThan(before.deadlines().lifetimes().size());

    storage.commit();

    assertThat(copy().isSaved()).isTrue();
  }

  /** A node that starts from an old backup hands out some ids again. */
  @Test
  void expiredId_isNotReused() {
    PNCounter counter = PNCounter.empty();
    for (int birth = 1; birth <= 3; birth++) {
      ReplicaId own = new ReplicaId(TestNodes.id(1).high(), TestNodes.id(1).low(), birth);
      counter = counter.join(written(own, time.nowMs));
    }
    join(counter.join(PNCounter.empty().add(OTHER, 1).state()));
    update(new Update.CounterAdd(2));
    assertThat(value()).isEqualTo(3);
  }

  @Test
  void lateRenewal_appliesToWritesMadeAfterTheOldDeadline() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(addWithTtl(5, MINUTE));
    copy().share();
    Crdt<?> there = copy().published().state();
    time.passes(2 * MINUTE);
    update(new Update.CounterAdd(2));

    join(renewed(there, time.nowMs + MINUTE));
    assertThat(value()).isEqualTo(7);
    update(new Update.CounterAdd(1));
    time.passes(MINUTE);

    assertThat(value()).isZero();
  }

  @Test
  void replicaWhoseWritesWerePurged_writesUnderAFreshId() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(addWithTtl(5, MINUTE));
    copy().share();
    Crdt<?> there = copy().published().state();
    time.passes(2 * MINUTE);
    join(PNCounter.empty().add(OTHER, 1).state());
    time.passes(Deadlines.RETENTION_MS + 10 * MINUTE);
    join(PNCounter.empty().add(OTHER, 2).state());
    assertThat(copy().published().state().deadlines().isEmpty()).isTrue();

    update(new Update.CounterAdd(2));

    assertThat(value()).isEqualTo(4);
    Crdt<?> elsewhere = Crdt.join(there, copy().published().state());
    assertThat(((PNCounter) elsewhere.at(time.nowMs)).value())
        .as("a peer that retained it")
        .isEqualTo(4);
  }

  @Test
  void repeatedRenewals_useOneId() {
    join(PNCounter.empty().add(OTHER, 1).state());
    for (int i = 2; i < 50; i++) {
      update(new Update.Expire(MINUTE, true));
      time.passes(1_000);
      join(PNCounter.empty().add(OTHER, i).state());
    }
    assertThat(copy().published().state().deadlines().lifetimes())
        .singleElement()
        .satisfies(each -> assertThat(each.members()).hasSizeLessThan(5));
  }

  @Test
  void replicaThatOnlySetTheDeadline_writesUnderAFreshIdAfterIt() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    join(PNCounter.empty().add(OTHER, 5).state());
    update(new Update.Expire(MINUTE, true));
    Crdt<?> there = copy().published().state();
    time.passes(2 * MINUTE);
    peerHasTheTombstone();
    time.passes(5 * MINUTE);
    assertThat(objects.table().get(COUNTER)).isNull();

    update(new Update.CounterAdd(2));

    Crdt<?> elsewhere = Crdt.join(there, copy().published().state());
    assertThat(((PNCounter) elsewhere.at(time.nowMs)).value())
        .as("a peer that still has the deadline")
        .isEqualTo(2);
  }

  @Test
  void expiredDelta_isKept_ifItsRenewalFollowsInTheSameBatch() {
    update(addWithTtl(5, MINUTE));
    time.passes(MINUTE / 2);
    update(new Update.Expire(10 * MINUTE, true));
    time.passes(MINUTE);
    CrdtKey copy = new CrdtKey(OBJECT, "copy", CrdtType.PNCOUNTER);
    List<Incoming> deltas =
        replication.published.stream().map(delta -> new Incoming(copy, delta)).toList();
    assertThat(deltas).hasSize(2);

    objects.way().join(deltas, () -> {});

    Crdt<?> joined = requireNonNull(objects.table().get(copy)).published().at(time.nowMs);
    assertThat(((PNCounter) joined).value()).isEqualTo(5);
  }

  @Test
  void reusedName_doesNotGrow() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    for (int i = 0; i < 20; i++) {
      update(addWithTtl(5, MINUTE / 2));
      copy().share();
      time.passes(MINUTE);
    }
    assertThat(copy().published().state().deadlines().lifetimes())
        .hasSizeLessThanOrEqualTo(Deadlines.RETAINED_LIFETIMES);
  }

  @Test
  void deletedReplica_isNotPolled_afterItsDeadline() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(addWithTtl(5, MINUTE));
    copy().share();
    update(new Update.Delete());
    time.passes(2 * MINUTE);
    assertThat(objects.table().get(COUNTER)).isNotNull();
    assertThat(copy().published().nextMs()).isGreaterThan(time.nowMs + MINUTE);
  }

  @Test
  void eachDelta_carriesTheDeadline() {
    update(addWithTtl(5, MINUTE));
    time.passes(1_000);
    update(new Update.CounterAdd(2));
    time.passes(1_000);
    assertThat(replication.published)
        .hasSize(2)
        .allSatisfy(delta -> assertThat(delta.nextMs(0)).isEqualTo(1_000 + MINUTE));
  }

  @Test
  void reusedName_doesNotGrow_ifItsTtlIsSetAfterTheWrite() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    for (int i = 0; i < 20; i++) {
      update(new Update.CounterAdd(5));
      copy().share();
      update(new Update.Expire(MINUTE / 2, true));
      time.passes(MINUTE);
    }
    assertThat(copy().published().state().deadlines().lifetimes())
        .hasSizeLessThanOrEqualTo(Deadlines.RETAINED_LIFETIMES);
  }

  @Test
  void emptySet_keepsItsDeadline_alsoWithoutAnActor() {
    update(SET, new Update.Lasting(new Update.SetAdd(MILK), new Update.Expire(60 * MINUTE, true)));
    update(SET, new Update.SetRemove(MILK));
    time.passes(30 * MINUTE);

    update(SET, new Update.SetAdd(MILK));

    time.passes(32 * MINUTE);
    assertThat(objects.table().count("f")).isZero();
  }

  @Test
  void emptySet_isDroppedAfterItsDeadline() {
    update(SET, new Update.Lasting(new Update.SetAdd(MILK), new Update.Expire(10 * MINUTE, true)));
    update(SET, new Update.SetRemove(MILK));
    time.passes(13 * MINUTE);
    assertThat(objects.table().get(SET)).isNull();
  }

  @Test
  void emptySet_losesItsDeadline_ifItIsDeletedOrPersisted() {
    for (Update removal : List.of(new Update.Delete(), new Update.Expire(Deadlines.NEVER, false))) {
      update(
          SET, new Update.Lasting(new Update.SetAdd(MILK), new Update.Expire(10 * MINUTE, true)));
      update(SET, new Update.SetRemove(MILK));
      time.passes(5 * MINUTE);

      update(SET, removal);
      update(SET, new Update.SetAdd(MILK));

      time.passes(10 * MINUTE);
      assertThat(requireNonNull(objects.table().get(SET)).hasContent())
          .as("%s", removal)
          .isTrue();
    }
  }

  @Test
  void crdtThatExpiredWhileEvicted_isNotListed_beforeTheTimerFindsIt() throws Exception {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    objects = time.start("", storage.node().durability());
    objects.update(COUNTER, addWithTtl(5, 60 * MINUTE), answered -> {});
    for (int minutes = 0; minutes < 10; minutes++) {
      time.passes(MINUTE);
      storage.commit();
    }
    assertThat(objects.table().here(COUNTER)).isNull();
    time.nowMs += 60 * MINUTE; // no timer runs, as while a node is stopped

    assertThat(new Inventory(objects::table, () -> time.nowMs).crdts(OBJECT)).isEmpty();
    Watch watch = objects.way().watch(OBJECT, new WatchedNames.Everything(), () -> {});
    assertThat(watch.take()).isNull();
    assertThat(watch.isComplete()).isTrue();
    assertThat(objects.way().lifeCycle(COUNTER)).isEqualTo(LifeCycle.TOMBSTONE);
  }

  private void peerHasTheTombstone() {
    List<NodeId> peer = List.of(TestNodes.id(2));
    replication.holders = new Holders(true, peer, peer, copy().number());
  }

  /** Returns a state after another node renewed it, shortly after the test began. */
  private static Crdt<?> renewed(Crdt<?> state, long deadlineMs) {
    TimedChange<?> change = TimedChange.of(state, state, TimedChange.Context.at(2_000));
    change.expireAt(OTHER, deadlineMs);
    return change.state();
  }

  /** Returns a counter that was created with a deadline. */
  private static PNCounter written(ReplicaId writer, long deadlineMs) {
    TimedChange<PNCounter> change = TimedChange.of(PNCounter.empty(), TimedChange.Context.at(1));
    change.write(PNCounter.empty().add(writer, 5), writer, deadlineMs);
    return change.state();
  }

  private static Update addWithTtl(long amount, long ms) {
    return new Update.Lasting(new Update.CounterAdd(amount), new Update.Expire(ms, true));
  }

  private void join(Crdt<?> state) {
    objects.way().join(List.of(new Incoming(COUNTER, state)), () -> {});
  }

  private Outcome update(Update update) {
    return update(COUNTER, update);
  }

  private Outcome update(CrdtKey key, Update update) {
    List<Outcome> answers = new ArrayList<>();
    objects.update(key, update, answers::add);
    return answers.get(0);
  }

  private Crdt<?> read() {
    List<Outcome> answers = new ArrayList<>();
    objects.read(COUNTER, answers::add);
    return ((Outcome.Done) answers.get(0)).state();
  }

  private long value() {
    return ((PNCounter) read()).value();
  }

  private long deadline() {
    return read().endMs();
  }

  private CrdtHandle copy() {
    return requireNonNull(objects.table().get(COUNTER));
  }
}
