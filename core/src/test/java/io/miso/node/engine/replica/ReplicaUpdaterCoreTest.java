package io.miso.node.engine.replica;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import io.miso.node.settings.LimitCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ReplicaUpdaterCoreTest {
  private static final CrdtKey KEY =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);
  private static final long INTERVAL_MS = 200;

  private final ReplicationIntervals intervals =
      new ReplicationIntervals(TestNodes.settings(""), new LimitCounts());
  private final Births births = new Births(TestNodes.id(1));

  /** The replica that was created last. */
  private RecordedTarget target =
      new RecordedTarget(KEY, Durability.NONE, Published.empty(KEY.type(), true));

  @Test
  void stepsOfOneGroup_areAnsweredAsTheyAreOneByOne_alsoWhereSumsOverflow() {
    long[] amounts = {1, 2, 7, Long.MAX_VALUE / 3, Long.MAX_VALUE - 9};
    SessionId session = new SessionId(1, 1);
    Random random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      int kinds = 1 + random.nextInt(amounts.length);
      List<Step> steps = new ArrayList<>();
      for (int left = 1 + random.nextInt(6); left > 0; left--) {
        long amount = amounts[random.nextInt(kinds)];
        steps.add(new Step.Change(
            random.nextInt(8) == 0
                ? new Update.CounterSubtract(amount)
                : new Update.CounterAdd(amount)));
      }
      Crdt<?> theirs = random.nextBoolean()
          ? PNCounter.empty().add(new ReplicaId(9, 9, 1), amounts[kinds - 1]).state()
          : PNCounter.empty()
              .subtract(new ReplicaId(9, 9, 1), amounts[kinds - 1])
              .state();
      ReplicaUpdater together = copy(Published.of(theirs, true, 1, 1, null, 0));
      ReplicaUpdater apart = copy(Published.of(theirs, true, 1, 1, null, 0));
      List<StepResult> oneByOne = new ArrayList<>();
      for (Step step : steps) {
        oneByOne.addAll(apart.perform(new Steps(session, oneByOne.size() + 1, 0, List.of(step))));
      }

      assertThat(together.perform(new Steps(session, 1, 0, steps))).isEqualTo(oneByOne);
      assertThat(((PNCounter) together.state()).exactValue())
          .isEqualTo(((PNCounter) apart.state()).exactValue());
    }
  }

  @Test
  void mostSpecificInterval_wins_andClearingItGivesWayToTheNext() {
    intervals.set("f", Duration.ofSeconds(2));
    intervals.set(KEY, Duration.ofSeconds(3));
    assertThat(intervals.of(KEY)).hasSeconds(3);
    intervals.set(KEY, null);
    assertThat(intervals.of(KEY)).hasSeconds(2);
    intervals.set("f", null);
    assertThat(intervals.of(KEY)).hasMillis(INTERVAL_MS);
  }

  @Test
  void peerThatKnowsMoreOfTheOwnEvents_leadsToAFreshReplicaId() {
    ReplicaUpdater copy = copy(true);
    copy.apply(new Update.CounterAdd(1), null);
    ReplicaId first = target.published().replica();
    copy.join(PNCounter.empty().add(requireNonNull(first), 5).state());

    copy.apply(new Update.CounterAdd(1), null);

    assertThat(target.published().replica()).isNotEqualTo(first).isNotNull();
    assertThat(((PNCounter) target.published().state()).value()).isEqualTo(6);
  }

  @Test
  void copyThatComesBack_goesOnUnderItsId_onceAllThatItWroteIsThere() {
    ReplicaUpdater before = copy(true);
    before.apply(new Update.CounterAdd(1), null);
    Crdt<?> stale = before.state();
    before.apply(new Update.CounterAdd(1), null);
    ReplicaId own = requireNonNull(before.replica());
    births.dropped(KeyHash.of(KEY), own, before.state().digestOf(own));

    ReplicaUpdater back = copy(false);
    back.join(stale);
    assertThat(back.replica()).isNull();
    back.join(PNCounter.empty().add(new ReplicaId(9, 9, 1), 5).state());
    back.join(before.state());
    back.apply(new Update.CounterAdd(1), null);

    assertThat(back.replica()).isEqualTo(own);
    assertThat(((PNCounter) back.state()).value()).isEqualTo(8);
    assertThat(((PNCounter) back.state()).additions()).hasSize(2);
  }

  @Test
  void whenACopyIsQuiet_followsTheClockThatNeverJumps() {
    NodeClock set = new NodeClock() {
      @Override
      public long millis() {
        return 1_700_000_000_000L;
      }

      @Override
      public long steadyMillis() {
        return 50;
      }
    };
    copy(Published.empty(KEY.type(), true), set).apply(new Update.CounterAdd(1), null);

    assertThat(target.published().quietAtMs()).isEqualTo(50 + 2 * INTERVAL_MS);
  }

  @Test
  void changes_areInvisibleUntilTheyAreCommitted() {
    ReplicaUpdater replica = copy(true);
    Changes changes = replica.begin(target);
    changes.apply(new Update.CounterAdd(5));
    assertThat(replica.state()).isEqualTo(KEY.type().empty());
    assertThat(target.replicated).isEmpty();

    replica.commit(changes);

    assertThat(replica.state()).isEqualTo(changes.state());
    assertThat(target.replicated).containsExactly(changes.state());
  }

  @Test
  void resend_queuesTheWholeState() {
    ReplicaUpdater replica = copy(true);
    replica.join(PNCounter.empty().add(new ReplicaId(9, 9, 1), 5).state());
    replica.apply(new Update.CounterAdd(4), null);
    target.replicated.clear();

    replica.resend();

    assertThat(target.replicated).containsExactly(replica.state());
    assertThat(((PNCounter) ((Outcome.Done) replica.read()).state()).value()).isEqualTo(9);
  }

  @Test
  void withheldTombstone_isSentOnceAPeerBringsContent() {
    ReplicaUpdater replica = copy(true);
    replica.apply(new Update.CounterAdd(1), null);
    replica.apply(new Update.Delete(), null);
    Crdt<?> tombstone = replica.state();
    target.replicated.clear();
    target.withhold();

    replica.join(PNCounter.empty().add(new ReplicaId(9, 9, 1), 5).state());

    assertThat(target.replicated).containsExactly(tombstone);
  }

  @Test
  void purgeOfAHashField_isReplicated() {
    ReplicaId peer = new ReplicaId(9, 9, 1);
    Value one = Value.of(1);
    CountingMap hash = CountingMap.empty().put(peer, 1, Value.of("stays"), one).state();
    hash = hash.put(peer, 1, one, one).state().expire(peer, 1, one, 100).state();
    CrdtKey key = new CrdtKey(KEY.object(), "hash", CrdtType.COUNTING_MAP);
    target = new RecordedTarget(key, Durability.NONE, Published.of(hash, true, 1, 1, null, 0));
    ReplicaUpdater replica = target.updater(births, () -> 100 + Deadlines.RETENTION_MS);

    replica.expire();

    assertThat(((CountingMap) replica.state()).liveDots()).hasSize(1);
    assertThat(target.replicated).hasSize(1);
    assertThat(Crdt.join(hash, target.replicated.get(0))).isEqualTo(replica.state());
  }

  private ReplicaUpdater copy(boolean restored) {
    return copy(Published.empty(KEY.type(), restored));
  }

  private ReplicaUpdater copy(Published before) {
    return copy(before, () -> 0);
  }

  private ReplicaUpdater copy(Published before, NodeClock clock) {
    target = new RecordedTarget(KEY, Durability.NONE, before);
    return target.updater(births, clock);
  }
}
