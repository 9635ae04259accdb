package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.TimedHistory.Place;
import io.miso.crdt.spec.ExpirySpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every type reads what its specification over the history says. The specifications are in {@link Subjects}, and those for expiry in {@link ExpirySpec}. */
class CrdtSpecTest {

  /** How long the histories are that are tried one by one; each more takes ten times as long. */
  private static final int STEPS = Cases.STEPS;

  static List<Subject<?>> all() {
    return Subjects.all();
  }

  @ParameterizedTest
  @MethodSource("all")
  <S extends Crdt<S>> void randomSchedules_readAsTheSentenceSays(Subject<S> subject) {
    Cases.forAll(getClass(), "randomSchedules_readAsTheSentenceSays", random -> {
      History<S> history = new History<>(subject);
      for (int step = 0; step < 20; step++) {
        history.step(random, false);
        checkReadings(subject, history);
      }
      checkAllAgree(history);
    });
  }

  /** A copy that writes nothing gets some of the deltas, in any order and some of them twice, and is then repaired by what each replica has. */
  @ParameterizedTest
  @MethodSource("all")
  <S extends Crdt<S>> void copyOfLostAndShuffledDeltas_onceRepaired_readsAsTheSentenceSays(
      Subject<S> subject) {
    String name = "copyOfLostAndShuffledDeltas_onceRepaired_readsAsTheSentenceSays";
    Cases.forAll(getClass(), name, random -> {
      History<S> history = new History<>(subject);
      for (int step = 0; step < 20; step++) {
        history.step(random, false);
      }
      S copy = subject.empty();
      for (int arrived = 0; arrived < history.events().size(); arrived++) {
        Event<S> event = history.events().get(random.nextInt(history.events().size()));
        copy = copy.join(event.delta());
      }
      for (int replica = 0; replica < History.REPLICAS; replica++) {
        copy = repaired(copy, history.state(replica), random);
      }
      assertThat(subject.read(copy))
          .as("%s", history)
          .isEqualTo(subject.expectedValue(history.events()));
    });
  }

  private static <S extends Crdt<S>> S repaired(S copy, S source, Random random) {
    if (random.nextBoolean()) {
      return copy.join(source.difference(copy.summary(1 + random.nextInt(4))));
    }
    List<S> chunks = new ArrayList<>();
    source.chunks(1 + random.nextInt(80)).forEachRemaining(chunks::add);
    Collections.shuffle(chunks, random);
    S repaired = copy;
    for (S chunk : chunks) {
      repaired = repaired.join(chunk);
    }
    return repaired;
  }

  @ParameterizedTest
  @MethodSource("all")
  <S extends Crdt<S>> void everySmallSchedule_readsAsTheSentenceSays(Subject<S> subject) {
    explore(subject, new History<>(subject), STEPS, History.REPLICAS);
  }

  @ParameterizedTest
  @MethodSource("all")
  <S extends Crdt<S>> void everyLongerScheduleOfTwo_readsAsTheSentenceSays(Subject<S> subject) {
    explore(subject, new History<>(subject), STEPS + 1, 2);
  }

  private <S extends Crdt<S>> void explore(
      Subject<S> subject, History<S> history, int steps, int replicas) {
    checkReadings(subject, history);
    if (steps == 0) {
      checkAllAgree(history.copy());
      return;
    }
    for (int replica = 0; replica < replicas; replica++) {
      for (Action action : subject.alphabet()) {
        History<S> next = history.copy();
        next.write(replica, action);
        explore(subject, next, steps - 1, replicas);
      }
      for (int from = 0; from < replicas; from++) {
        if (!history.state(from).equals(history.state(replica))) {
          History<S> next = history.copy();
          next.receiveState(replica, from);
          explore(subject, next, steps - 1, replicas);
        }
      }
    }
  }

  static List<Place<?>> places() {
    return Place.all();
  }

  @ParameterizedTest
  @MethodSource("places")
  <S extends Crdt<S>> void randomSchedulesWithDeadlines_meetTheExpirySpec(Place<S> place) {
    Cases.forAll(getClass(), "randomSchedulesWithDeadlines_meetTheExpirySpec", random -> {
      int skewMs = random.nextInt(3);
      TimedHistory<S> history = new TimedHistory<>(place, false, 0, skewMs, -skewMs);
      for (int step = 0; step < 24; step++) {
        history.check(history.step(random));
      }
      history.checkMerged();
    });
  }

  @ParameterizedTest
  @MethodSource("places")
  <S extends Crdt<S>> void everySmallScheduleWithDeadlines_meetsTheExpirySpec(Place<S> place) {
    exploreDeadlines(place, afterFirstWrite(place, false), STEPS);
  }

  /** Data that release 0.2 stored follows those rules. */
  @Test
  void expirySpec_rejectsTheRulesOfRelease02() {
    Place<ORSet> place = new Place<>(new Subjects.OrSet(), false);
    TimedHistory<ORSet> lateWrite = afterFirstWrite(place, true);
    lateWrite.expireAt(1, lateWrite.clock(1) + 10);
    lateWrite.pass(10);
    lateWrite.perform(0, new Action("add", 2));
    assertThatThrownBy(lateWrite::checkMerged).hasMessageStartingWith("write 2 must be KEPT");

    TimedHistory<ORSet> earlyWrite = afterFirstWrite(place, true);
    earlyWrite.expireAt(0, earlyWrite.clock(0) + 10);
    earlyWrite.perform(1, new Action("add", 2));
    assertThatThrownBy(earlyWrite::checkMerged).hasMessageStartingWith("write 2 must be EXPIRED");
  }

  /** Node 0 has written, and node 1 has received the write. */
  private static <S extends Crdt<S>> TimedHistory<S> afterFirstWrite(
      Place<S> place, boolean legacyRules) {
    TimedHistory<S> history = new TimedHistory<>(place, legacyRules);
    history.perform(0, place.subject().actions().get(0));
    history.receive(1, 0);
    return history;
  }

  private static <S extends Crdt<S>> void exploreDeadlines(
      Place<S> place, TimedHistory<S> history, int steps) {
    history.checkMerged();
    if (steps == 0) {
      return;
    }
    List<Predicate<TimedHistory<S>>> moves = new ArrayList<>();
    moves.add(next -> {
      next.pass(10);
      return true;
    });
    for (int node : List.of(0, 1)) {
      for (Action action : place.subject().actions().subList(0, 2)) {
        moves.add(next -> next.perform(node, action));
      }
      moves.add(next -> next.perform(node, Action.DELETE));
      moves.add(next -> next.expireAt(node, next.clock(node) + 10L * (node + 1)));
      moves.add(next -> next.receive(node, 1 - node));
    }
    for (Predicate<TimedHistory<S>> move : moves) {
      TimedHistory<S> next = history.copy();
      if (move.test(next)) {
        exploreDeadlines(place, next, steps - 1);
      }
    }
  }

  private static <S extends Crdt<S>> void checkReadings(Subject<S> subject, History<S> history) {
    for (int replica = 0; replica < History.REPLICAS; replica++) {
      Object expected = subject.expectedValue(history.visibleTo(replica));
      if (!subject
          .read(history.state(replica))
          .equals(expected)) { // assertThat is slow in millions of checks
        assertThat(subject.read(history.state(replica)))
            .as("replica %s in %s", replica, history)
            .isEqualTo(expected);
      }
    }
  }

  private static <S extends Crdt<S>> void checkAllAgree(History<S> history) {
    S first = history.state(0).join(history.state(1)).join(history.state(2));
    S second = history.state(2).join(history.state(1).join(history.state(0)));
    if (!first.equals(second)) {
      assertThat(first).as("%s", history).isEqualTo(second);
    }
  }
}
