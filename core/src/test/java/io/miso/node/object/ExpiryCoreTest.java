package io.miso.node.object;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Expiries;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.Effort;
import io.miso.node.TestNodes;
import io.miso.node.copy.CrdtCommand;
import io.miso.node.copy.CrdtCommand.JoinReceipt;
import io.miso.node.copy.Ends;
import io.miso.node.dropping.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import io.miso.node.state.CrdtHandle;
import io.miso.node.state.Durability;
import io.miso.node.state.RecordedReplication;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.storage.Storage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** CRDTs that are over at some time, on one node. */
final class ExpiryCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);
  private static final CrdtKey SET = new CrdtKey(OBJECT, "counter", CrdtType.OR_SET);
  private static final ReplicaId OTHER = new ReplicaId(2, 2, 1);
  private static final long MINUTE = 60_000;

  private final RecordedReplication replication = new RecordedReplication(true);
  private final TimedObjects time = new TimedObjects(replication);

  private SimulatedObjects objects = time.start("", Durability.NONE);

  @Test
  void counterThatLastsAMinute_isThereForAMinute_andLeavesNothing() {
    update(lasting(5, MINUTE));
    time.passes(MINUTE - 1);
    assertThat(value()).isEqualTo(5);

    time.passes(1);
    assertThat(value()).isZero();
    time.passes(2 * MINUTE);

    assertThat(objects.table().count("f")).isZero();
  }

  @Test
  void eachChange_letsItLastAnew() {
    for (int i = 0; i < 5; i++) {
      update(lasting(1, MINUTE));
      time.passes(MINUTE - 1);
    }
    assertThat(value()).isEqualTo(5);
    time.passes(1);
    assertThat(value()).isZero();
  }

  @Test
  void changeAfterTheEnd_beginsAnew_andStays() {
    update(lasting(5, MINUTE));
    time.passes(MINUTE);

    update(new Update.CounterAdd(2));

    assertThat(value()).isEqualTo(2);
    time.passes(100 * MINUTE);
    assertThat(value()).isEqualTo(2);
  }

  @Test
  void changeBeforeTheEnd_isOverWithTheRest() {
    update(lasting(5, MINUTE));
    update(new Update.CounterAdd(2));
    assertThat(value()).isEqualTo(7);
    time.passes(MINUTE);
    assertThat(value()).isZero();
  }

  @Test
  void end_isSetTakenAwayAndRefusedWhereNothingIsLeft() {
    assertThat(update(new Update.Expire(MINUTE, true))).isInstanceOf(Outcome.Done.class);
    update(new Update.CounterAdd(5));
    assertThat(end()).isEqualTo(Expiries.NEVER);
    time.passes(10);

    update(new Update.Expire(MINUTE, true));
    assertThat(end()).isEqualTo(time.nowMs + MINUTE);
    update(new Update.Expire(Expiries.NEVER, false));
    assertThat(end()).isEqualTo(Expiries.NEVER);
    time.passes(10 * MINUTE);
    assertThat(value()).isEqualTo(5);

    update(new Update.Expire(time.nowMs + 5, false));
    time.passes(5);
    update(new Update.Expire(MINUTE, true));
    assertThat(value()).as("what is over is not renewed").isZero();
  }

  @Test
  void deletion_takesTheEndWithIt() {
    update(lasting(5, MINUTE));
    update(new Update.Delete());
    update(new Update.CounterAdd(2));
    time.passes(10 * MINUTE);
    assertThat(value()).isEqualTo(2);
  }

  @Test
  void name_isFreeForAnotherType_onceItsCrdtIsOver() {
    update(lasting(5, MINUTE));
    assertThat(update(SET, new Update.SetAdd(Value.of("x")))).isInstanceOf(Outcome.Refused.class);
    time.passes(MINUTE + 1_000);
    assertThat(update(SET, new Update.SetAdd(Value.of("x")))).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void whatOthersMayHave_isKeptUntilTheyAreKnownToHaveAllOfIt_orForAnHour() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(lasting(5, MINUTE));
    copy().share();
    time.passes(10 * MINUTE);
    assertThat(value()).isZero();
    assertThat(copy().hasContent()).isFalse();

    long version = copy().published().version();
    objects.way().acknowledged(TestNodes.id(2), COUNTER, version, time.nowMs);
    time.passes(5 * MINUTE);
    assertThat(objects.table().get(COUNTER)).isNull();

    update(lasting(5, MINUTE));
    copy().share();
    time.passes(50 * MINUTE);
    assertThat(objects.table().get(COUNTER)).isNotNull();
    time.passes(20 * MINUTE);
    assertThat(objects.table().get(COUNTER)).isNull();
  }

  /** Somebody whom nobody reached had set a later end. */
  @Test
  void renewalThatComesLate_showsAllAgain() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(lasting(5, MINUTE));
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
  void whatComesAfterItsEnd_isTakenForNothing() {
    PNCounter over = PNCounter.empty().add(OTHER, 5).state();
    over =
        over.join(over.expiring(over.expiries().set(OTHER, time.nowMs, over.replicas(), false, 0)));
    join(over);
    assertThat(objects.table().get(COUNTER)).isNull();
  }

  /** A copy without its end, as one that was away has it, is over as well. */
  @Test
  void whatWasWrittenBeforeItHadAnEnd_doesNotComeBack() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(new Update.CounterAdd(5));
    copy().share();
    Crdt<?> there = copy().published().state();
    update(new Update.Expire(MINUTE, true));
    time.passes(MINUTE + Ends.KEPT.toMillis() + MINUTE);
    assertThat(copy().published().state().replicas()).as("its content is gone").isEmpty();

    join(there);

    assertThat(value()).isZero();
    time.passes(10 * MINUTE);
    assertThat(copy().published().state().replicas()).isEmpty();
  }

  @Test
  void whatIsOnDiskAlone_isOverAsWell() throws Exception {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    objects = time.start("", storage.node().durability());
    objects.update(COUNTER, lasting(5, 60 * MINUTE), answered -> {});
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
  void whatFollowsADeletion_doesNotEndWithWhatWasDeleted() {
    update(lasting(5, MINUTE));
    update(new Update.Delete());
    update(new Update.CounterAdd(2));
    update(new Update.CounterAdd(3));
    join(PNCounter.empty().add(OTHER, 1).state());
    update(new Update.CounterAdd(4));
    time.passes(10 * MINUTE);
    assertThat(value()).isEqualTo(10);
  }

  @Test
  void changeAtTheMomentOfTheEnd_isNotOverWithWhatWasThere() {
    for (int early = 20; early >= 0; early--) {
      update(lasting(5, MINUTE));
      time.passes(MINUTE - early);
      time.ticks = 1;
      update(lasting(7, MINUTE));
      time.ticks = 0;
      assertThat(value()).as("%s ms before the end", early).isGreaterThanOrEqualTo(7);
      time.passes(2 * MINUTE);
    }
  }

  /** Of a large copy what changed is written, and what was cleared is no change that is told. */
  @Test
  void largeCopyOfWhichSomeWasCleared_isSaved() throws Exception {
    Storage storage = new Storage(new MemoryDisk().mount(), false, TestNodes.id(1), 0);
    objects = time.start("", storage.node().durability());
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    objects.update(COUNTER, lasting(5, MINUTE), answered -> {});
    time.passes(2 * MINUTE);
    Crdt<?> large = PNCounter.empty();
    for (int i = 1; i < 2_000; i++) {
      large = Crdt.join(large, PNCounter.empty().add(new ReplicaId(2, 2, i), 1).state());
    }
    join(large);
    join(renewed(PNCounter.empty().add(OTHER, 7).state(), time.nowMs + 2 * Ends.KEPT.toMillis()));
    storage.commit();
    time.passes(2 * Ends.KEPT.toMillis() - 10);
    storage.commit();
    Crdt<?> before = copy().published().state();
    objects.update(COUNTER, new Update.CounterAdd(5), answered -> {});
    time.passes(5_000);
    assertThat(copy().published().state().expiries().all())
        .hasSizeLessThan(before.expiries().all().size());

    storage.commit();

    assertThat(copy().isSaved()).isTrue();
  }

  /** Ids that an old copy of the disk does not know are given out again. */
  @Test
  void idThatIsOver_isNotGivenOutAgain() {
    PNCounter counter = PNCounter.empty();
    for (int birth = 1; birth <= 3; birth++) {
      ReplicaId own = new ReplicaId(TestNodes.id(1).high(), TestNodes.id(1).low(), birth);
      counter = counter.join(counter.expiring(
          counter.expiries().set(own, time.nowMs, counter.replicas(), false, time.nowMs - 1)));
    }
    join(counter.join(PNCounter.empty().add(OTHER, 1).state()));
    update(new Update.CounterAdd(2));
    assertThat(value()).isEqualTo(3);
  }

  /** Of a CRDT that was over, and that somebody whom nobody reached renewed. */
  @Test
  void whatBeganAnew_staysBesideARenewal() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(lasting(5, MINUTE));
    copy().share();
    Crdt<?> there = copy().published().state();
    time.passes(2 * MINUTE);
    update(new Update.CounterAdd(2));

    join(renewed(there, time.nowMs + MINUTE));
    assertThat(value()).isEqualTo(7);
    update(new Update.CounterAdd(1));
    time.passes(MINUTE);

    assertThat(value()).isEqualTo(3);
  }

  @Test
  void whoseWritesWereCleared_writesUnderAFreshId() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(lasting(5, MINUTE));
    copy().share();
    Crdt<?> there = copy().published().state();
    time.passes(2 * MINUTE);
    join(PNCounter.empty().add(OTHER, 1).state());
    time.passes(Ends.KEPT.toMillis() + 10 * MINUTE);
    join(PNCounter.empty().add(OTHER, 2).state());
    assertThat(copy().published().state().expiries().isEmpty()).isTrue();

    update(new Update.CounterAdd(2));

    assertThat(value()).isEqualTo(4);
    Crdt<?> elsewhere = Crdt.join(there, copy().published().state());
    assertThat(((PNCounter) elsewhere.at(time.nowMs)).value()).as("who kept it").isEqualTo(4);
  }

  @Test
  void whoSetsTheEndAgainAndAgain_doesSoUnderOneId() {
    join(PNCounter.empty().add(OTHER, 1).state());
    for (int i = 2; i < 50; i++) {
      update(new Update.Expire(MINUTE, true));
      time.passes(1_000);
      join(PNCounter.empty().add(OTHER, i).state());
    }
    assertThat(copy().published().state().expiries().all())
        .singleElement()
        .satisfies(each -> assertThat(each.replicas()).hasSizeLessThan(5));
  }

  @Test
  void whoOnlySetTheEnd_writesUnderAFreshIdAfterwards() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    join(PNCounter.empty().add(OTHER, 5).state());
    update(new Update.Expire(MINUTE, true));
    Crdt<?> there = copy().published().state();
    time.passes(2 * MINUTE);
    objects.way().acknowledged(TestNodes.id(2), COUNTER, copy().published().version(), time.nowMs);
    time.passes(5 * MINUTE);
    assertThat(objects.table().get(COUNTER)).isNull();

    update(new Update.CounterAdd(2));

    Crdt<?> elsewhere = Crdt.join(there, copy().published().state());
    assertThat(((PNCounter) elsewhere.at(time.nowMs)).value())
        .as("who has the end still")
        .isEqualTo(2);
  }

  @Test
  void nameUsedEachMinuteAnew_doesNotGrow() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    for (int i = 0; i < Effort.of(250, 600); i++) {
      update(lasting(5, MINUTE / 2));
      copy().share();
      time.passes(MINUTE);
    }
    assertThat(copy().published().state().expiries().all()).hasSizeLessThan(100);
  }

  @Test
  void deletedCopy_isNotLookedAtEachSecond_afterItsEnd() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(lasting(5, MINUTE));
    copy().share();
    update(new Update.Delete());
    time.passes(2 * MINUTE);
    assertThat(objects.table().get(COUNTER)).isNotNull();
    assertThat(objects.table().expired(time.nowMs, 10)).isEmpty();
  }

  @Test
  void eachDelta_tellsTheEnd() {
    update(lasting(5, MINUTE));
    time.passes(1_000);
    update(new Update.CounterAdd(2));
    time.passes(1_000);
    assertThat(replication.published)
        .hasSize(2)
        .allSatisfy(delta -> assertThat(delta.expiries().nextAfter(0)).isEqualTo(1_000 + MINUTE));
  }

  @Test
  void nameUsedEachMinuteAnew_doesNotGrow_whereItsEndIsSetLater() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    for (int i = 0; i < Effort.of(250, 600); i++) {
      update(new Update.CounterAdd(5));
      copy().share();
      update(new Update.Expire(MINUTE / 2, true));
      time.passes(MINUTE);
    }
    assertThat(copy().published().state().expiries().all()).hasSizeLessThan(100);
  }

  @SuppressWarnings("unchecked") // a renewal of whatever type
  private static <S extends Crdt<S>> Crdt<?> renewed(Crdt<?> state, long atMs) {
    S before = (S) state;
    return before.join(
        before.expiring(before.expiries().set(OTHER, atMs, before.replicas(), true, 2_000)));
  }

  private static Update lasting(long amount, long ms) {
    return new Update.Lasting(new Update.CounterAdd(amount), new Update.Expire(ms, true));
  }

  private void join(Crdt<?> state) {
    objects.way().deliver(COUNTER, new CrdtCommand.Join(state, JoinReceipt.NONE));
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

  private long end() {
    return read().endMs();
  }

  private CrdtHandle copy() {
    return requireNonNull(objects.table().get(COUNTER));
  }
}
