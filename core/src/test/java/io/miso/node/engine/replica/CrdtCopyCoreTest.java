package io.miso.node.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.TestNodes;
import io.miso.node.engine.debounce.Bundle;
import io.miso.node.engine.debounce.Debounce.Delta;
import io.miso.node.engine.debounce.Debounce.Delta.Versions;
import io.miso.node.engine.debounce.ReplicationIntervals;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.identity.Births;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Done;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class CrdtCopyCoreTest {
  private static final long LONG_MS = 60_000;
  private static final Duration FRESH = Duration.ofSeconds(2);
  private static final CrdtKey KEY =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);
  private static final long INTERVAL_MS = 200;
  private static final NodeId ONE = TestNodes.id(2);
  private static final NodeId TWO = TestNodes.id(3);

  private final NodeSettings settings = TestNodes.settings("");
  private final ReplicationIntervals intervals =
      new ReplicationIntervals(settings, new LimitCounts());
  private final Births births = new Births(TestNodes.id(1));
  private final Performed performed = new Performed();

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
      CrdtCopy together = copy(new Published(theirs, true, 1, 1, null, 0));
      CrdtCopy apart = copy(new Published(theirs, true, 1, 1, null, 0));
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
  void changesThatKeepComing_areSentOncePerInterval() {
    CrdtCopy copy = copy(true);
    for (long now = 0; now < 10 * INTERVAL_MS; now++) {
      performed.passTo(now, copy);
      copy.apply(new Update.CounterAdd(1));
    }
    assertThat(performed.sentAtMs)
        .containsExactly(200L, 400L, 600L, 800L, 1000L, 1200L, 1400L, 1600L, 1800L);
  }

  @Test
  void firstChangeStartsTheInterval_andLaterOnesDoNotDelayItsEnd() {
    CrdtCopy copy = copy(true);
    performed.passTo(70, copy);
    copy.apply(new Update.CounterAdd(1));
    performed.passTo(269, copy);
    copy.apply(new Update.CounterAdd(2));
    assertThat(performed.sent).isEmpty();

    performed.passTo(1_000, copy);

    assertThat(performed.sentAtMs).containsExactly(270L);
    assertThat(performed.sent).containsExactly(performed.latest.state());
  }

  @Test
  void whatIsSent_isAsOldAsTheFirstChangeInIt() {
    CrdtCopy copy = copy(true);
    performed.passTo(70, copy);
    copy.apply(new Update.CounterAdd(1));
    performed.passTo(100, copy);
    copy.join(PNCounter.empty().add(new ReplicaId(9, 9, 1), 5).state());
    performed.passTo(269, copy);
    copy.apply(new Update.CounterAdd(2));
    performed.passTo(300, copy);
    copy.apply(new Update.CounterAdd(3));
    performed.passTo(350, copy);
    copy.flush(() -> {});

    assertThat(performed.sentSinceMs).containsExactly(70L, 300L);
  }

  @Test
  void copyThatWasStartedForNothing_goes() {
    CrdtCopy copy = copy(true);
    copy.changes().apply(new Update.CounterAdd(1));

    assertThat(copy.collect(wanted())).isTrue();
  }

  @Test
  void changesOfABatch_areSeenOnceTheyAreApplied_andLeaveTogether() {
    CrdtCopy copy = copy(true);
    Changes changes = copy.changes();
    changes.apply(new Update.CounterAdd(5));
    assertThat(performed.latest.state()).isEqualTo(CrdtType.PNCOUNTER.empty());

    copy.apply(changes, true);
    assertThat(performed.latest.state()).isEqualTo(changes.state());
    performed.passTo(INTERVAL_MS, copy);
    copy.flush(() -> {});

    assertThat(performed.sent).isEmpty();
    assertThat(performed.together).hasSize(2);
  }

  @Test
  void batchThatChangesNothing_leavesNothingToWaitFor() {
    CrdtCopy copy = copy(true);
    Changes changes = copy.changes();
    changes.apply(new Update.Delete());
    copy.apply(changes, true);

    assertThat(copy.collect(wanted())).isTrue();
  }

  @Test
  void changeThatFollowsABatch_waitsUntilThatHasLeft() {
    CrdtCopy copy = copy(true);
    Changes changes = copy.changes();
    changes.apply(new Update.CounterAdd(5));
    copy.apply(changes, true);
    Bundle bundle = new Bundle(List.of(KEY, KEY), null, deltas -> {});
    copy.joinIn(bundle);
    copy.apply(new Update.CounterAdd(1));
    copy.flush(() -> {});
    assertThat(performed.sent).isEmpty();

    bundle.handOverNothing();
    copy.flush(() -> {});

    assertThat(performed.sent).containsExactly(performed.latest.state());
  }

  @Test
  void intervalOfZero_endsBehindTheOperationsThatWait() {
    intervals.set(KEY, Duration.ZERO);
    CrdtCopy copy = copy(true);
    copy.apply(new Update.CounterAdd(1));
    copy.apply(new Update.CounterAdd(2));
    assertThat(performed.started).containsExactly(Duration.ZERO);
    assertThat(performed.sent).isEmpty();

    copy.debounceElapsed();
    copy.apply(new Update.CounterAdd(3));

    assertThat(performed.sent).hasSize(1);
    assertThat(performed.started).hasSize(2);
  }

  @Test
  void intervalChanged_sendsWhatWaits_andTheNextChangeStartsTheNewOne() {
    CrdtCopy copy = copy(true);
    copy.apply(new Update.CounterAdd(1));
    intervals.set("f", Duration.ofSeconds(9));

    copy.intervalChanged();
    assertThat(performed.sent).hasSize(1);
    assertThat(performed.endMs).isNull();
    copy.apply(new Update.CounterAdd(1));

    assertThat(performed.started).containsExactly(Duration.ofMillis(200), Duration.ofSeconds(9));
  }

  @Test
  void intervalChanged_whileNothingWaits_sendsNothing() {
    CrdtCopy copy = copy(true);
    copy.intervalChanged();

    assertThat(performed.sent).isEmpty();
    assertThat(performed.started).isEmpty();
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
  void unrestoredCopy_asksOnce_andIsReadyOnceRestored() {
    CrdtCopy copy = copy(false);
    assertThat(copy.ready()).isFalse();
    assertThat(copy.ready()).isFalse();
    copy.join(PNCounter.empty().add(new ReplicaId(9, 9, 1), 5).state());
    assertThat(copy.ready()).isFalse();
    assertThat(performed.asked).isEqualTo(1);

    copy.restored();

    assertThat(copy.ready()).isTrue();
    copy.unrestore();
    assertThat(copy.ready()).isFalse();
    assertThat(performed.asked).isEqualTo(2);
  }

  @Test
  void peerThatKnowsMoreOfTheOwnEvents_leadsToAFreshReplicaId() {
    CrdtCopy copy = copy(true);
    copy.apply(new Update.CounterAdd(1));
    ReplicaId first = performed.latest.replica();
    copy.join(PNCounter.empty().add(Objects.requireNonNull(first), 5).state());

    copy.apply(new Update.CounterAdd(1));

    assertThat(performed.impersonated).isEqualTo(1);
    assertThat(performed.latest.replica()).isNotEqualTo(first).isNotNull();
    assertThat(((PNCounter) performed.latest.state()).value()).isEqualTo(6);
  }

  @Test
  void copyThatComesBack_goesOnUnderItsId_onceAllThatItWroteIsThere() {
    CrdtCopy before = copy(true);
    before.apply(new Update.CounterAdd(1));
    Crdt<?> stale = before.state();
    before.apply(new Update.CounterAdd(1));
    ReplicaId own = Objects.requireNonNull(before.replica());
    births.dropped(KeyHash.of(KEY), own, before.state().digestOf(own));

    CrdtCopy back = copy(false);
    back.join(stale);
    assertThat(back.replica()).isNull();
    back.join(PNCounter.empty().add(new ReplicaId(9, 9, 1), 5).state());
    back.join(before.state());
    back.restored();
    back.apply(new Update.CounterAdd(1));

    assertThat(back.replica()).isEqualTo(own);
    assertThat(((PNCounter) back.state()).value()).isEqualTo(8);
    assertThat(((PNCounter) back.state()).additions()).hasSize(2);
  }

  /** Peers compare it with the time that they take for silences and rounds. */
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
    copy(Published.empty(KEY.type(), true), set).apply(new Update.CounterAdd(1));

    assertThat(performed.latest.quietAtMs()).isEqualTo(50 + 2 * INTERVAL_MS);
  }

  @Test
  void copyThatTakesThePlaceOfOneThatFailed_sendsAllOfItsState() {
    CrdtCopy before = copy(true);
    before.apply(new Update.CounterAdd(4));

    CrdtCopy after = copy(performed.latest);
    after.resume();
    performed.passTo(INTERVAL_MS, after);

    assertThat(performed.sent).containsExactly(performed.latest.state());
    assertThat(((PNCounter) ((Done) after.read()).state()).value()).isEqualTo(4);
  }

  @Test
  void whatADeletionLeft_needsNoActor_onceItIsSent() {
    CrdtCopy copy = copy(true);
    copy.apply(new Update.CounterAdd(1));
    performed.passTo(INTERVAL_MS, copy);
    assertThat(copy.mayRest()).as("it is live").isFalse();

    copy.apply(new Update.Delete());
    assertThat(copy.mayRest()).as("not even sent").isFalse();
    performed.passTo(3 * INTERVAL_MS, copy);

    assertThat(copy.mayRest()).isTrue();
    assertThat(copy.collect(unwanted())).as("that is for others to decide").isFalse();
    copy.apply(new Update.CounterAdd(1));
    performed.passTo(5 * INTERVAL_MS, copy);
    assertThat(copy.mayRest()).isFalse();
    assertThat(performed.leftover).containsExactly(true, false);
  }

  @Test
  void deletionThatNobodyWasToldOf_isToldOnceAPeerBringsTheCopyBack() {
    CrdtCopy copy = copy(true);
    copy.apply(new Update.CounterAdd(1));
    copy.apply(new Update.Delete());
    performed.passTo(INTERVAL_MS, copy);
    Crdt<?> left = performed.latest.state();
    performed.sent.clear();
    performed.withholds = true;

    copy.join(PNCounter.empty().add(new ReplicaId(9, 9, 1), 5).state());
    performed.passTo(3 * INTERVAL_MS, copy);

    assertThat(performed.sent).containsExactly(left);
  }

  @Test
  void liveCopy_collect_onlyWhereItIsNotWanted_andSomebodyWhoWantsItHasAllOfIt() {
    CrdtCopy copy = copy(true);
    copy.apply(new Update.CounterAdd(1));
    performed.passTo(LONG_MS * 2, copy);
    copy.acknowledged(ONE, performed.latest.version(), performed.nowMs);
    Holders unwanted = new Holders(false, List.of(ONE, TWO), List.of(ONE, TWO));
    Holders heldByOthers = new Holders(false, List.of(TWO), List.of(ONE, TWO));

    assertThat(copy.collect(wanted(ONE))).isFalse();
    assertThat(copy.collect(heldByOthers)).isFalse();
    assertThat(copy.collect(unwanted)).isTrue();
    copy.apply(new Update.CounterAdd(1));
    performed.passTo(LONG_MS * 3, copy);

    assertThat(copy.collect(unwanted)).as("it changed since").isFalse();
  }

  /** It may have ended since, and lost what it had. */
  @Test
  void whoAcknowledgedLongAgo_isAskedAgain_beforeALiveCopyGoes() {
    CrdtCopy copy = unwantedCopy();
    copy.acknowledged(ONE, performed.latest.version(), performed.nowMs);
    performed.passTo(performed.nowMs + FRESH.toMillis() + 1, copy);

    assertThat(copy.collect(unwanted(ONE))).isFalse();
    assertThat(performed.confirming).containsExactly(ONE);
    assertThat(copy.isLeaving()).isTrue();
    copy.acknowledged(ONE, performed.latest.version(), performed.nowMs);

    assertThat(copy.collect(unwanted(TWO))).as("of another").isFalse();
    assertThat(copy.collect(unwanted(ONE))).isTrue();
  }

  @Test
  void answerThatComesTooLate_doesNotLetACopyGo() {
    CrdtCopy copy = unwantedCopy();
    copy.collect(unwanted(ONE));
    long askedAtMs = performed.nowMs;
    performed.passTo(askedAtMs + FRESH.toMillis() + 1, copy);
    copy.acknowledged(ONE, performed.latest.version(), askedAtMs);

    assertThat(copy.isLeaving()).isFalse();
    assertThat(copy.collect(unwanted(ONE))).isFalse();
  }

  @Test
  void peersThatDoNotAnswer_areAskedInTurn_andEverLessOften() {
    CrdtCopy copy = unwantedCopy();
    List<Long> askedAfterS = new ArrayList<>();
    long begunMs = performed.nowMs;
    for (int s = 0; s <= 100; s += 10) {
      performed.passTo(begunMs + 1000L * s, copy);
      int before = performed.confirming.size();
      copy.collect(unwanted(ONE, TWO));
      if (performed.confirming.size() > before) {
        askedAfterS.add((long) s);
      }
    }

    assertThat(askedAfterS).containsExactly(0L, 10L, 20L, 40L, 80L);
    assertThat(performed.confirming).startsWith(ONE, TWO, ONE, TWO);
  }

  @Test
  void deltaSaysWhichVersionsItBrings_unlessAPeersChangeCameBetween() {
    CrdtCopy copy = copy(true);
    Crdt<?> theirs = PNCounter.empty().add(new ReplicaId(9, 9, 1), 5).state();
    Crdt<?> more = PNCounter.empty().add(new ReplicaId(9, 9, 1), 6).state();
    copy.apply(new Update.CounterAdd(1));
    copy.apply(new Update.CounterAdd(1));
    copy.flush(() -> {});
    copy.join(theirs);
    copy.apply(new Update.CounterAdd(1));
    copy.flush(() -> {});
    copy.apply(new Update.CounterAdd(1));
    copy.join(more);
    copy.flush(() -> {});
    copy.apply(new Update.CounterAdd(1));
    copy.join(PNCounter.empty().add(new ReplicaId(9, 9, 1), 7).state());
    copy.apply(new Update.CounterAdd(1));
    copy.flush(() -> {});

    assertThat(performed.sentVersions)
        .containsExactly(
            new Versions(0, 2), new Versions(3, 4), new Versions(4, 5), Versions.UNKNOWN);
  }

  private CrdtCopy unwantedCopy() {
    CrdtCopy copy = copy(true);
    copy.apply(new Update.CounterAdd(1));
    performed.passTo(10 * INTERVAL_MS, copy);
    return copy;
  }

  private static Holders unwanted(NodeId... peers) {
    return new Holders(false, List.of(peers), List.of(peers));
  }

  private static Holders wanted(NodeId... peers) {
    return new Holders(true, List.of(peers), List.of(peers));
  }

  private CrdtCopy copy(boolean restored) {
    return copy(Published.empty(KEY.type(), restored));
  }

  private CrdtCopy copy(Published before) {
    return copy(before, () -> performed.nowMs);
  }

  private CrdtCopy copy(Published before, NodeClock clock) {
    CrdtCopy.Scope scope = new CrdtCopy.Scope(
        births,
        () -> 1,
        new UpdateRules(
            settings.limits(), TestNodes.stamps(() -> performed.nowMs), new LimitCounts()),
        intervals,
        FRESH,
        clock,
        Optional::empty);
    return new CrdtCopy(KEY, new NameSlot(), new SessionRecords(), scope, before, performed);
  }

  /** What a copy asked for, and the timer it asked to start. */
  private static final class Performed implements CrdtCopy.Effects {
    private final List<Crdt<?>> sent = new ArrayList<>();
    private final List<Long> sentAtMs = new ArrayList<>();
    private final List<Versions> sentVersions = new ArrayList<>();
    private final List<NodeId> confirming = new ArrayList<>();
    private final List<Boolean> leftover = new ArrayList<>();
    private final List<Long> sentSinceMs = new ArrayList<>();
    private final List<Runnable> together = new ArrayList<>();
    private final List<Duration> started = new ArrayList<>();
    private Published latest = Published.empty(KEY.type(), false);
    private long nowMs;
    private @Nullable Long endMs;
    private int asked;
    private int impersonated;
    private boolean withholds;

    void passTo(long ms, CrdtCopy copy) {
      Long end = endMs;
      if (end != null && end <= ms) {
        nowMs = end;
        endMs = null;
        copy.debounceElapsed();
      }
      nowMs = ms;
    }

    @Override
    public void publish(Published next, @Nullable Crdt<?> delta) {
      latest = next;
    }

    @Override
    public void decided(Crdt<?> state, @Nullable ReplicaId replica) {}

    @Override
    public void leftover(boolean isTombstone) {
      leftover.add(isTombstone);
    }

    @Override
    public boolean endsWithholding() {
      return withholds;
    }

    @Override
    public void held() {}

    @Override
    public void send(Delta delta) {
      sent.add(delta.state());
      sentAtMs.add(nowMs);
      sentSinceMs.add(delta.sinceMs());
      sentVersions.add(delta.versions());
    }

    @Override
    public void confirm(NodeId peer) {
      confirming.add(peer);
    }

    @Override
    public void startDebounce(Duration interval) {
      started.add(interval);
      endMs = nowMs + interval.toMillis();
    }

    @Override
    public void stopDebounce() {
      endMs = null;
    }

    @Override
    public void leaveTogether(Runnable left) {
      together.add(left);
    }

    @Override
    public void askPeers() {
      asked++;
    }

    @Override
    public void conflict(List<CrdtType> types) {}

    @Override
    public void impersonated() {
      impersonated++;
    }
  }
}
