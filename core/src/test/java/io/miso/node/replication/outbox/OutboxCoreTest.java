package io.miso.node.replication.outbox;

import static io.miso.node.replication.outbox.Outboxes.acknowledge;
import static io.miso.node.replication.outbox.Outboxes.append;
import static io.miso.node.replication.outbox.Outboxes.contents;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.crdt.GSet;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Summary;
import io.miso.crdt.Value;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.Outboxes.Sent;
import io.miso.node.replication.outbox.Outgoing.Question;
import io.miso.node.replication.outbox.Outgoing.Shipment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class OutboxCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 2, 1);
  private static final CrdtKey A = key("a");
  private static final CrdtKey B = key("b");
  private static final CrdtKey C = key("c");
  private static final CrdtKey OF_G = new CrdtKey(ObjectKey.defaultOf("g"), "a", CrdtType.GCOUNTER);
  private static final CrdtKey SET = new CrdtKey(ObjectKey.defaultOf("f"), "set", CrdtType.GSET);
  private static final CrdtKey OTHER_SET =
      new CrdtKey(ObjectKey.defaultOf("f"), "other", CrdtType.GSET);
  private static final long ROOMY = 1 << 20;
  private static final long RESEND_MS = 1_000;

  private final RecordedLosses reported = new RecordedLosses();
  private final Outbox outbox = outbox(2, ROOMY, ROOMY);

  @Test
  void deltas_leaveInTheOrderOfTheLog() {
    append(outbox, B, Deltas.of(counted(1)));
    append(outbox, A, Deltas.of(counted(1)));
    append(outbox, B, Deltas.of(counted(2)));

    assertThat(next(outbox)).extracting(Sent::key).containsExactly(B, A, B);
  }

  @Test
  void dueState_isSentOnce_andTakesTurnsWithALongLog() {
    Outbox small = outbox(9, weight(A, counted(1)), ROOMY);
    for (int i = 1; i < 100; i++) {
      append(small, B, Deltas.of(counted(i)));
    }
    small.addFull(A);
    small.addFull(A);

    List<Sent> sent = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      sent.addAll(contents(shipment(small, counted(1), 1)));
    }

    assertThat(sent).extracting(Sent::key).containsOnlyOnce(A).startsWith(B).endsWith(B);
  }

  @Test
  void deltaThatExceedsTheQueue_becomesADueState_andOtherChangesStay() {
    Outbox small = outbox(2, 1000, 2000);
    append(small, SET, Deltas.of(elements(5000)));
    append(small, A, Deltas.of(counted(1)));

    small.log().trim();

    assertThat(reported.overflowed).isEmpty();
    assertThat(small.waitingStates()).isOne();
    assertThat(small.unacknowledgedKeys()).containsExactlyInAnyOrder(SET, A);
  }

  @Test
  void windowBoundsWhatIsUnacknowledged_andAnAcknowledgementMakesRoom() {
    long first = ship(A, 1);
    ship(B, 1);
    append(outbox, C, Deltas.of(counted(1)));
    assertThat(next(outbox)).isEmpty();

    acknowledge(outbox, first);

    assertThat(next(outbox)).extracting(Sent::key).containsExactly(C);
  }

  @Test
  void batchLargerThanTheWholeWindow_isAloneInFlight() {
    Outbox small = outbox(2, 200, 2_000);
    GSet large = GSet.empty().add(REPLICA, Value.of("x".repeat(1_500))).state();
    append(small, SET, Deltas.of(large));
    assertThat(next(small)).extracting(Sent::key).containsExactly(SET);

    append(small, A, Deltas.of(counted(1)));
    assertThat(next(small)).isEmpty();

    acknowledge(small, 1);
    assertThat(next(small)).extracting(Sent::key).containsExactly(A);
  }

  @Test
  void batchEndsBeforeTheItemThatWouldPassItsSize() {
    Outbox small = outbox(9, 2 * weight(A, counted(1)) + 1, ROOMY);
    List.of(A, B, C).forEach(small::addFull);

    assertThat(contents(shipment(small, counted(1), 1)))
        .extracting(Sent::key)
        .containsExactly(A, B);
    assertThat(contents(shipment(small, counted(1), 1))).extracting(Sent::key).containsExactly(C);
  }

  @Test
  void deltaLargerThanABatch_goesInParts_whichMakeItUp() {
    Outbox small = outbox(99, 1000, ROOMY);
    append(small, A, Deltas.of(counted(1)));
    append(small, SET, Deltas.of(elements(1000)));

    Crdt<?> arrived = GSet.empty();
    for (List<Sent> items = next(small); !items.isEmpty(); items = next(small)) {
      for (Sent item : items) {
        assertThat(item.state().weight()).isLessThan(2000);
        arrived = item.key().equals(SET) ? Crdt.join(arrived, item.state()) : arrived;
      }
    }

    assertThat(arrived).isEqualTo(elements(1000));
  }

  @Test
  void elementsThatAreAddedAgain_areNeverMissingAtThePeer_whicheverPartsItHas() {
    GSet before = elements(300);
    GSet after = before;
    for (Value element : before.elements()) {
      after = after.add(REPLICA, element).state();
    }
    Outbox ofDelta = outbox(99, 1000, ROOMY);
    append(ofDelta, SET, Deltas.of(after));
    assertThat(takeEachPartAlone(ofDelta, before)).isEqualTo(after);

    Outbox ofState = outbox(99, 1000, ROOMY);
    Outbox.Snapshot held = new Outbox.Snapshot(after, 2);
    ofState.addFull(SET);
    Question question = (Question) ofState.next(key -> held, 0).orElseThrow();
    ofState.answered(SET, question.number(), before.summary(64), key -> held);
    assertThat(takeEachPartAlone(ofState, before)).isEqualTo(after);
    assertThat(ofState.unacknowledged()).isZero();
  }

  /** Of the batches under way a peer may take any, and refuse the others. */
  private static GSet takeEachPartAlone(Outbox outbox, GSet before) {
    GSet peer = before;
    while (outbox.unacknowledged() > 0) {
      List<Shipment> underWay = new ArrayList<>();
      Stream.generate(() -> outbox.next(OutboxCoreTest::nothingHeld, 0))
          .takeWhile(Optional::isPresent)
          .forEach(next -> underWay.add((Shipment) next.orElseThrow()));
      assertThat(underWay).isNotEmpty();
      GSet acknowledged = peer;
      for (Shipment shipment : underWay) {
        for (Sent item : contents(shipment)) {
          assertThat(acknowledged.join((GSet) item.state()).size()).isEqualTo(before.size());
          peer = peer.join((GSet) item.state());
        }
        acknowledge(outbox, shipment.sequence());
      }
    }
    return peer;
  }

  @Test
  void whoWaitsAcrossARestartOfThePeer_waitsInVain_whereItCouldNotKeepWhatItAcknowledged() {
    List<Boolean> told = new ArrayList<>();
    for (boolean isSaved : List.of(false, true)) {
      outbox.acknowledge(ship(A, 1), isSaved, key -> false);
      long last = ship(B, 1);
      outbox.whenAcknowledged(key -> true, told::add);
      outbox.peerRestarted();
      acknowledge(outbox, last);
    }

    assertThat(told).containsExactly(false, true);
  }

  @Test
  void diskCheck_ignoresBatchesFromBeforeTheFault_andFailsIfThePeerRestarts() {
    List<Boolean> answered = new ArrayList<>();
    long earlier = ship(A, 1);
    outbox.acknowledge(ship(B, 1), false, key -> false);
    outbox.checkDisk(answered::add);

    acknowledge(outbox, earlier);
    assertThat(outbox.mayLose()).isTrue();
    assertThat(answered).isEmpty();

    outbox.peerRestarted();
    assertThat(answered).containsExactly(false);
  }

  @Test
  void manySmallItemsWithLongNames_stayWithinTheBatch() {
    Outbox small = outbox(9, 10_000, ROOMY);
    for (int i = 0; i < 200; i++) {
      small.addFull(key(i + "n".repeat(250)));
    }

    List<Sent> items = contents(shipment(small, counted(1), 1));

    long bytes = items.stream()
        .map(i -> Batches.update(i.key(), i.state(), false))
        .mapToLong(
            update -> update.address().getSerializedSize() + update.state().getSerializedSize())
        .sum();
    assertThat(bytes).isLessThan(12_000);
  }

  @Test
  void overflow_leavesDeltasToAScan_andFailsTheWaitsThatAreNotUrgent() {
    Outbox bounded = outbox(1, ROOMY, 500);
    List<Boolean> done = new ArrayList<>();
    List.of(A, B, C).forEach(key -> append(bounded, key, delta(2, 1, 2)));
    bounded.whenAcknowledged(B::equals, false, done::add);
    bounded.whenAcknowledged(C::equals, done::add);

    bounded.log().trim();

    assertThat(done).containsExactly(false);
    assertThat(bounded.load().pendingBytes()).isZero();
    assertThat(bounded.log().gaps().functionsWith(key -> true)).containsExactly("f");
    assertThat(reported.overflowed).containsOnly("f");
    Shipment awaited = shipment(bounded, counted(3), 7);
    assertThat(contents(awaited)).containsExactly(new Sent(C, counted(3), true));
    acknowledge(bounded, awaited.sequence());
    assertThat(done).containsExactly(false, true);
  }

  @Test
  void deltaLargerThanTheQueue_givesWayToTheFullState_withoutAScan() {
    Outbox bounded = outbox(1, 1000, 2000);
    append(bounded, SET, Deltas.of(elements(1000)));

    bounded.log().trim();

    assertThat(bounded.load().pendingBytes()).isZero();
    assertThat(reported.overflowed).isEmpty();
    assertThat(bounded.next(key -> new Outbox.Snapshot(elements(1000), 4), 0))
        .containsInstanceOf(Question.class);
  }

  @Test
  void removalsOfASplitDelta_areNotSent_ifThePeerRefusesAWrite() {
    GSet after = elements(300);
    for (Value element : elements(300).elements()) {
      after = after.add(REPLICA, element).state();
    }
    Outbox small = outbox(99, 1000, ROOMY);
    List<Boolean> done = new ArrayList<>();
    append(small, SET, Deltas.of(after));
    append(small, A, Deltas.of(counted(1)));
    small.whenAcknowledged(SET::equals, done::add);
    while (!next(small).isEmpty()) {
      assertThat(done).isEmpty();
    }
    assertThat(small.awaitsAcknowledgement()).isTrue();

    small.acknowledge(1, true, SET::equals);

    assertThat(next(small)).extracting(Sent::key).containsExactly(A);
    assertThat(reported.refused).containsOnly(SET);
    assertThat(done).containsExactly(false);
  }

  @Test
  void largeState_isAskedAboutFirst_andThePeerGetsWhatItLacks() {
    GSet held = elements(1000);
    outbox.addFull(SET);
    assertThat(outbox.next(key -> new Outbox.Snapshot(held, 4), 0))
        .contains(new Question(SET, 1, held.digest()));
    assertThat(outbox.next(key -> new Outbox.Snapshot(held, 4), 0)).isEmpty();

    outbox.answered(SET, 1, elements(999).summary(16), key -> new Outbox.Snapshot(held, 4));
    Shipment shipment = shipment(outbox, held, 4);

    assertThat(contents(shipment)).hasSize(1);
    assertThat(contents(shipment).get(0).state().weight()).isLessThan(100);
    assertThat(elements(999).join((GSet) contents(shipment).get(0).state())).isEqualTo(held);
    acknowledge(outbox, shipment.sequence());
    assertThat(outbox.unacknowledged()).isZero();
  }

  @Test
  void peerThatHasTheLargeStateAlready_isSentNothing() {
    ask(elements(1000), 4);

    outbox.answeredSame(SET, 1);

    assertThat(next(outbox)).isEmpty();
    assertThat(outbox.unacknowledged()).isZero();
  }

  @Test
  void answerToAnEarlierQuestion_saysNothingOfALaterVersion() {
    ask(elements(1000), 4);
    outbox.resendOverdue(Long.MAX_VALUE);
    ask(elements(1001), 5);

    outbox.answeredSame(SET, 1);
    assertThat(outbox.unacknowledged()).isOne();

    outbox.answeredSame(SET, 2);
    assertThat(outbox.unacknowledged()).isZero();
  }

  @Test
  void answerThatNobodyAskedFor_meansNothing() {
    outbox.answeredSame(SET, 1);
    outbox.answered(SET, 1, elements(1).summary(16), key -> new Outbox.Snapshot(elements(1000), 4));

    assertThat(next(outbox)).isEmpty();
  }

  @Test
  void largeState_isWaitedFor_untilItsLastPartIsAcknowledged() {
    Outbox small = outbox(2, 1000, ROOMY);
    GSet held = elements(1000);
    List<Boolean> done = new ArrayList<>();
    small.addFull(SET);
    small.whenAcknowledged(SET::equals, done::add);
    small.next(key -> new Outbox.Snapshot(held, 4), 0);
    small.answered(SET, 1, GSet.empty().summary(16), key -> new Outbox.Snapshot(held, 4));

    GSet arrived = GSet.empty();
    while (small.unacknowledged() > 0) {
      assertThat(done).isEmpty();
      Shipment shipment = shipment(small, held, 4);
      for (Sent item : contents(shipment)) {
        arrived = arrived.join((GSet) item.state());
      }
      acknowledge(small, shipment.sequence());
    }

    assertThat(arrived).isEqualTo(held);
    assertThat(done).containsExactly(true);
  }

  @Test
  void brokenStream_asksAgain_soThatWhatArrivedIsNotSentTwice() {
    Outbox small = outbox(1, 1000, ROOMY);
    GSet held = elements(1000);
    small.addFull(SET);
    small.next(key -> new Outbox.Snapshot(held, 4), 0);
    small.answered(SET, 1, GSet.empty().summary(16), key -> new Outbox.Snapshot(held, 4));
    shipment(small, held, 4);

    small.streamLost();

    assertThat(small.next(key -> new Outbox.Snapshot(held, 5), 0))
        .contains(new Question(SET, 2, held.digest()));
  }

  @Test
  void fewLargeStates_areOnTheirWayAtOnce() {
    GSet held = elements(1000);
    for (int i = 0; i < 100; i++) {
      outbox.addFull(key("large " + i));
    }

    int questions = 0;
    while (outbox.next(key -> new Outbox.Snapshot(held, 4), 0).isPresent()) {
      questions++;
    }

    assertThat(questions).isEqualTo(4);
    assertThat(outbox.unacknowledged()).isEqualTo(100);
  }

  @Test
  void changeAfterTheQuestion_isSentAsWell() {
    ask(elements(1000), 4);
    append(outbox, SET, Deltas.of(elements(1001)));
    outbox.answeredSame(SET, 1);

    assertThat(next(outbox)).hasSize(1);
  }

  @Test
  void whatIsOverdue_goesOutAgain_andNothingElse() {
    append(outbox, A, Deltas.of(counted(1)));
    Shipment early = (Shipment) outbox.next(OutboxCoreTest::nothingHeld, 0).orElseThrow();
    append(outbox, B, Deltas.of(counted(1)));
    assertThat(outbox.next(OutboxCoreTest::nothingHeld, 500)).isPresent();

    outbox.resendOverdue(RESEND_MS);
    assertThat(next(outbox)).isEmpty();
    outbox.resendOverdue(RESEND_MS + 1);

    assertThat(next(outbox)).containsExactly(new Sent(A, counted(1), false));
    acknowledge(outbox, early.sequence());
    assertThat(outbox.unacknowledgedKeys()).containsOnly(A, B);
  }

  @Test
  void questionThatIsOverdue_isAskedAgain() {
    ask(elements(1000), 4);

    outbox.resendOverdue(RESEND_MS + 1);

    assertThat(outbox.next(key -> new Outbox.Snapshot(elements(1000), 4), 0))
        .containsInstanceOf(Question.class);
  }

  @Test
  void fullMarkOfWhatIsNotHeld_vanishes() {
    outbox.addFull(A);

    assertThat(outbox.next(OutboxCoreTest::nothingHeld, 0)).isEmpty();
    assertThat(outbox.unacknowledged()).isZero();
  }

  @Test
  void brokenStream_sendsWhatWasInFlightAgain_beforeLaterChanges() {
    ship(A, 2);
    append(outbox, A, Deltas.of(counted(5)));

    outbox.streamLost();

    assertThat(next(outbox)).extracting(Sent::state).containsExactly(counted(2), counted(5));
  }

  @Test
  void brokenStream_sendsAFullStateAgain_asItIsByThen() {
    outbox.addFull(A);
    shipment(outbox, counted(1), 1);

    outbox.streamLost();

    assertThat(contents(shipment(outbox, counted(2), 2)))
        .containsExactly(new Sent(A, counted(2), true));
  }

  @Test
  void acknowledgementOfABrokenStream_isIgnored() {
    long sent = ship(A, 2);
    outbox.streamLost();

    acknowledge(outbox, sent);

    assertThat(next(outbox)).hasSize(1);
  }

  @Test
  void acknowledgementThatComesTwiceOrWasNeverDue_isIgnored() {
    long sent = ship(A, 2);

    acknowledge(outbox, sent + 1);
    assertThat(outbox.unacknowledged()).isEqualTo(1);
    acknowledge(outbox, sent);
    acknowledge(outbox, sent);

    assertThat(outbox.undelivered().takeDelivered()).hasSize(1);
    assertThat(outbox.unacknowledged()).isZero();
  }

  @Test
  void unacknowledged_countsEachCrdtOnce() {
    ship(A, 1);
    append(outbox, A, Deltas.of(counted(2)));
    append(outbox, B, Deltas.of(counted(1)));

    assertThat(outbox.unacknowledged()).isEqualTo(2);
  }

  @Test
  void wait_isOverAtOnce_whereNothingMatches() {
    append(outbox, A, Deltas.of(counted(1)));
    List<String> done = new ArrayList<>();

    outbox.whenAcknowledged(B::equals, had -> done.add("b"));

    assertThat(done).containsExactly("b");
  }

  @Test
  void wait_coversWhatWaitsAndWhatIsInFlight_andNothingLater() {
    long first = ship(A, 1);
    append(outbox, B, Deltas.of(counted(1)));
    List<String> done = new ArrayList<>();
    outbox.whenAcknowledged(key -> true, had -> done.add("over"));
    long second = shipment(outbox).sequence();
    append(outbox, C, Deltas.of(counted(1)));

    acknowledge(outbox, second);
    assertThat(done).isEmpty();
    acknowledge(outbox, first);
    assertThat(done).containsExactly("over");
  }

  @Test
  void wait_goesOn_whereAnotherStreamTakesThePlaceOfTheOne() {
    ship(A, 1);
    List<String> done = new ArrayList<>();
    outbox.whenAcknowledged(A::equals, had -> done.add("over"));

    outbox.streamReplaced();
    assertThat(done).isEmpty();
    acknowledge(outbox, shipment(outbox).sequence());

    assertThat(done).containsExactly("over");
  }

  @Test
  void delta_isNotSent_ifItsReplicaWasDeletedAndDroppedWhileItWaited() {
    append(outbox, A, delta(1, 0, 1));

    assertThat(outbox.next(OutboxCoreTest::nothingHeld, 40_000)).isEmpty();
    assertThat(outbox.unacknowledged()).isZero();
  }

  @Test
  void wait_endsInVain_whenTheStreamBreaks() {
    ship(A, 1);
    append(outbox, B, Deltas.of(counted(1)));
    List<Boolean> done = new ArrayList<>();
    outbox.whenAcknowledged(A::equals, done::add);
    outbox.whenAcknowledged(B::equals, done::add);

    outbox.streamLost();
    acknowledge(outbox, shipment(outbox).sequence());

    assertThat(done).containsExactly(false, false);
  }

  @Test
  void whatIsDroppedInFlight_isNotSentAgain_norTakenForKnown() {
    outbox.addFull(OF_G);
    append(outbox, B, Deltas.of(counted(1)));
    Shipment shipment = shipment(outbox, counted(1), 1);
    assertThat(contents(shipment)).hasSize(2);
    outbox.dropFunctions("g"::equals);
    assertThat(outbox.unacknowledged()).isEqualTo(1);

    outbox.streamReplaced();

    assertThat(next(outbox)).containsExactly(new Sent(B, counted(1), false));
    acknowledge(outbox, shipment.sequence());
    assertThat(outbox.unacknowledged()).isOne();
  }

  @Test
  void wait_endsInVain_whenWhatItWaitsForIsDropped() {
    append(outbox, OF_G, Deltas.of(counted(1)));
    append(outbox, B, Deltas.of(counted(1)));
    List<String> done = new ArrayList<>();
    outbox.whenAcknowledged(OF_G::equals, had -> done.add("A " + had));
    outbox.whenAcknowledged(B::equals, had -> done.add("B " + had));

    outbox.dropFunctions("g"::equals);

    assertThat(done).containsExactly("A false");
    acknowledge(outbox, shipment(outbox, counted(1), 1).sequence());
    assertThat(done).containsExactly("A false", "B true");
    assertThat(outbox.load().pendingBytes()).isZero();
  }

  @Test
  void wait_endsInVain_whereTheCopyIsGoneBeforeItsTurn() {
    outbox.addFull(A);
    outbox.addFull(B);
    List<String> done = new ArrayList<>();
    outbox.whenAcknowledged(A::equals, had -> done.add("gone " + had));
    outbox.whenAcknowledged(B::equals, had -> done.add("nothing to tell " + had));

    outbox.next(key -> key.equals(A) ? null : Outbox.Snapshot.nothing(key), 0);

    assertThat(done).containsExactlyInAnyOrder("gone false", "nothing to tell true");
  }

  @Test
  void wait_endsInVain_whereTheCopyIsGone_beforeThePeerSaysWhatItHas() {
    List<String> done = new ArrayList<>();
    for (CrdtKey key : List.of(SET, OTHER_SET)) {
      outbox.addFull(key);
      outbox.whenAcknowledged(key::equals, had -> done.add(key.name() + " " + had));
      outbox.next(asked -> new Outbox.Snapshot(elements(1000), 4), 0);
    }
    Summary none = GSet.empty().summary(16);

    outbox.answered(SET, 1, none, key -> null);
    outbox.answered(OTHER_SET, 2, none, Outbox.Snapshot::nothing);

    assertThat(done).containsExactly("set false", "other true");
    assertThat(outbox.unacknowledged()).isZero();
  }

  @Test
  void wait_endsInVain_whenWhatItWaitsForIsDroppedInFlight() {
    ship(OF_G, 1);
    List<String> done = new ArrayList<>();
    outbox.whenAcknowledged(OF_G::equals, had -> done.add("A " + had));

    outbox.dropFunctions("g"::equals);
    outbox.streamReplaced();

    assertThat(done).containsExactly("A false");
  }

  @Test
  void wait_isOver_whenTheFullStateItWaitsForIsNotHeld() {
    outbox.addFull(A);
    List<String> done = new ArrayList<>();
    outbox.whenAcknowledged(A::equals, had -> done.add("over"));

    assertThat(outbox.next(OutboxCoreTest::nothingHeld, 0)).isEmpty();

    assertThat(done).containsExactly("over");
  }

  @Test
  void waitThatWasStopped_neverRuns() {
    long sent = ship(A, 1);
    List<String> done = new ArrayList<>();
    Consumer<Boolean> action = had -> done.add("over");
    outbox.whenAcknowledged(A::equals, action);

    outbox.stopWaiting(action);
    acknowledge(outbox, sent);

    assertThat(done).isEmpty();
  }

  @Test
  void waitThatStartsAnotherWait_runsBoth() {
    long sent = ship(A, 1);
    List<String> done = new ArrayList<>();
    outbox.whenAcknowledged(
        A::equals, had -> outbox.whenAcknowledged(A::equals, inner -> done.add("inner")));

    acknowledge(outbox, sent);

    assertThat(done).containsExactly("inner");
  }

  @Test
  void batchThatCannotBeSent_leavesTheWindow_failsItsWaits_andIsReported() {
    long sent = ship(A, 1);
    List<Boolean> done = new ArrayList<>();
    outbox.whenAcknowledged(A::equals, done::add);

    outbox.abandon(sent);

    assertThat(done).containsExactly(false);
    assertThat(reported.givenUp).containsExactly("f");
    assertThat(outbox.unacknowledged()).isZero();
  }

  @Test
  void refusedState_isReported_andNotSentAgain() {
    outbox.addFull(A);
    outbox.addFull(B);

    outbox.acknowledge(shipment(outbox, counted(1), 5).sequence(), true, A::equals);

    assertThat(reported.refused).containsExactly(A);

    assertThat(outbox.unacknowledged()).isZero();
  }

  @Test
  void dueStatesBeyondTheBound_areLeftToAScan_unlessACallerWaitsForThem() {
    Outbox bounded = outbox(2, ROOMY, 1024);
    List<Boolean> done = new ArrayList<>();
    for (int i = 0; i < bounded.bounds().maxStates(); i++) {
      bounded.addFull(key("early " + i));
    }
    bounded.limitStates();
    assertThat(reported.givenUp).isEmpty();
    List.of(B, C).forEach(bounded::addFull);
    bounded.whenAcknowledged(B::equals, false, done::add);
    bounded.whenAcknowledged(C::equals, over -> {});

    bounded.limitStates();

    assertThat(bounded.unacknowledgedKeys()).contains(key("early 0"), C).doesNotContain(B);
    assertThat(done).containsExactly(false);
    assertThat(reported.givenUp).containsExactly("f");
  }

  private static Delta delta(long amount, long from, long to) {
    return new Delta(counted(amount), 0, new Versions(from, to));
  }

  private long ship(CrdtKey key, long amount) {
    append(outbox, key, Deltas.of(counted(amount)));
    return shipment(outbox).sequence();
  }

  private static List<Sent> next(Outbox outbox) {
    return outbox
        .next(OutboxCoreTest::nothingHeld, 0)
        .map(next -> contents(next))
        .orElse(List.of());
  }

  private static Shipment shipment(Outbox outbox) {
    return (Shipment) outbox.next(OutboxCoreTest::nothingHeld, 0).orElseThrow();
  }

  private static Shipment shipment(Outbox outbox, Crdt<?> held, long version) {
    return (Shipment) outbox.next(key -> new Outbox.Snapshot(held, version), 0).orElseThrow();
  }

  private Outbox outbox(int window, long batchBytes, long pendingBytes) {
    return Outboxes.of(new Outbox.Bounds(window, batchBytes, pendingBytes, RESEND_MS), reported);
  }

  private static Outbox.@Nullable Snapshot nothingHeld(CrdtKey key) {
    return null;
  }

  private static long weight(CrdtKey key, Crdt<?> state) {
    return LogRecord.weight(key, state.weight());
  }

  private static CrdtKey key(String name) {
    return new CrdtKey(ObjectKey.defaultOf("f"), name, CrdtType.GCOUNTER);
  }

  private static Crdt<?> counted(long amount) {
    return GCounter.empty().add(REPLICA, amount).state();
  }

  private void ask(GSet held, long version) {
    outbox.addFull(SET);
    assertThat(outbox.next(key -> new Outbox.Snapshot(held, version), 0))
        .containsInstanceOf(Question.class);
  }

  private static GSet elements(int count) {
    GSet set = GSet.empty();
    for (int i = 0; i < count; i++) {
      Mutation<GSet> added = set.add(REPLICA, Value.of(i));
      set = added.state();
    }
    return set;
  }
}
