package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RemovalsTest {
  private static final ReplicaId A = History.replica(0);
  private static final ReplicaId B = History.replica(1);

  @ParameterizedTest
  @MethodSource("io.miso.crdt.Subjects#all")
  <S extends Crdt<S>> void forwardedState_needsNoTombstone(Subject<S> subject) {
    Cases.forAll(getClass(), "forwardedState_needsNoTombstone", random -> {
      History<S> history = new History<>(subject);
      for (int step = 0; step < 15; step++) {
        history.step(random, false);
      }
      S tombstone = history.write(0, Action.DELETE).state();
      S stale = history.state(1);

      S forwarded = forwarded(tombstone, stale);

      assertThat(subject.read(forwarded)).isEqualTo(subject.read(tombstone.join(stale)));
      assertThat(subject.rebuilt(forwarded)).isEqualTo(forwarded);
      S live = history.state(2);
      assertThat(live.join(forwarded(live, stale))).isEqualTo(live.join(stale));
    });
  }

  @ParameterizedTest
  @MethodSource("io.miso.crdt.Subjects#all")
  <S extends Crdt<S>> void anOverwrittenWrite_isForwardedWithItsReplacement(Subject<S> subject) {
    for (Action first : subject.actions()) {
      for (Action second : subject.actions()) {
        History<S> history = new History<>(subject);
        S old = history.write(0, first).state();
        history.receiveState(1, 0);
        S latest = history.write(1, second).state();

        assertThat(subject.read(forwarded(latest, old)))
            .as("%s, then %s", first, second)
            .isIn(subject.read(old), subject.read(latest));
      }
    }
  }

  @ParameterizedTest
  @MethodSource("io.miso.crdt.TimedHistory$Place#all")
  <S extends Crdt<S>> void aReplacement_isForwardedWithItsTtl(TimedHistory.Place<S> place) {
    Subject<S> subject = place.subject();
    TimedReplica writer = TimedReplica.of(0, subject.empty().type(), place.inMap());
    TimedReplica gateway = TimedReplica.of(1, subject.empty().type(), place.inMap());
    for (Action first : subject.actions()) {
      for (Action second : subject.actions()) {
        for (TimedReplica old : List.of(
            writer.change(1_000, edit(subject, first)),
            writer.change(1_000, edit(subject, first), 3_000))) {
          TimedReplica latest = gateway.join(old).change(1_001, edit(subject, second), 2_000);
          TimedReplica next = writer.join(Removals.apply(latest.state(), old.state()));

          assertThat(readings(subject, next))
              .as("%s, then %s", first, second)
              .isIn(readings(subject, old), readings(subject, latest));
          assertThat(next.join(latest).state()).isEqualTo(latest.state());
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("io.miso.crdt.Subjects#all")
  <S extends Crdt<S>> void removals_affectNoPartOfTheirOwnState_andNoForwardedState(
      Subject<S> subject) {
    Cases.forAll(getClass(), "removals_affectNoPartOfTheirOwnState", random -> {
      History<S> history = new History<>(subject);
      for (int step = 0; step < 15; step++) {
        history.step(random, false);
      }
      S own = history.state(0);

      assertThat(Removals.affect(own, forwarded(own, history.state(1)))).isFalse();
      own.chunks(1)
          .forEachRemaining(part -> assertThat(Removals.affect(own, part)).isFalse());
    });
  }

  @ParameterizedTest
  @MethodSource("io.miso.crdt.Subjects#all")
  <S extends Crdt<S>> void aDeletion_affectsTheDeletedState(Subject<S> subject) {
    for (Action action : subject.actions()) {
      History<S> history = new History<>(subject);
      S old = history.write(0, action).state();

      assertThat(Removals.affect(history.write(0, Action.DELETE).state(), old) || !old.isLive())
          .as("%s", action)
          .isTrue();
    }
  }

  @Test
  void aReset_isForwardedWithItsAssignment() {
    CountingRegister shared =
        CountingRegister.empty().increment(A, Value.of(15)).state();
    CountingRegister gateway = shared.assign(B, 2, Value.of(100)).state();
    CountingRegister received = shared.increment(A, Value.of(1)).delta();

    assertThat(shared.join(forwarded(gateway, received)).value())
        .isEqualTo(gateway.join(received).value());
  }

  @Test
  void aReplacementWithItsOwnTtl_expiresWithItsMap() {
    TimedReplica old = TimedReplica.of(0, CrdtType.LWW_REGISTER, true).change(1_000, assign(1));
    TimedChange<?> deadline =
        TimedChange.of(old.state(), old.state(), TimedChange.Context.at(1_000));
    deadline.expireAt(old.id(), 2_000);
    old = old.join(deadline.state());
    TimedReplica gateway =
        TimedReplica.of(1, CrdtType.LWW_REGISTER, true).join(old).change(1_001, assign(2), 9_000);
    TimedReplica next = old.join(Removals.apply(gateway.state(), old.state()));

    assertThat(((LWWRegister) next.at(1_500)).value()).contains(Value.of(2));
    assertThat(next.state().at(2_000).isLive()).isFalse();
  }

  @Test
  void anExpiredReplacementOfALateWriter_staysExpired() {
    TimedReplica old = TimedReplica.of(0, CrdtType.OR_SET, false).change(1_000, add("early"));
    TimedReplica late =
        TimedReplica.of(1, CrdtType.OR_SET, false).join(old).change(1_001, add("early"));
    TimedReplica gateway = TimedReplica.of(2, CrdtType.OR_SET, false)
        .join(late)
        .expireAt(1_002, 2_000)
        .join(late.change(2_100, add("late")));

    assertThat(Removals.apply(gateway.state(), old.state()).at(2_200).isLive()).isFalse();
  }

  @Test
  void largeReplacementsOfSmallValues_areLimited() {
    Value large = Value.of("x".repeat(100_000));
    CountingMap old = CountingMap.empty();
    for (int key = 0; key < 50; key++) {
      old = old.put(A, 1, Value.of("key " + key), Value.of(key)).state();
    }
    CountingMap gateway = old;
    for (int key = 0; key < 50; key++) {
      gateway = gateway.put(B, 2, Value.of("key " + key), large).state();
    }

    assertThat(forwarded(gateway, old).weight())
        .isBetween(Replacements.MAX_WEIGHT, Replacements.MAX_WEIGHT + 2 * large.weight());
  }

  private static TimedReplica.Edit assign(long number) {
    return (state, id) -> ((LWWRegister) state).assign(id, number, Value.of(number));
  }

  private static TimedReplica.Edit add(String element) {
    return (state, id) -> ((ORSet) state).add(id, Value.of(element));
  }

  @SuppressWarnings("unchecked") // the replica has the subject's type
  private static <S extends Crdt<S>> TimedReplica.Edit edit(Subject<S> subject, Action action) {
    return (state, id) -> subject.mutate((S) state, id, action);
  }

  @SuppressWarnings("unchecked") // the replica has the subject's type
  private static <S extends Crdt<S>> List<Object> readings(
      Subject<S> subject, TimedReplica replica) {
    return List.of(subject.read((S) replica.at(1_500)), subject.read((S) replica.at(2_500)));
  }

  @SuppressWarnings("unchecked") // the result has the type of the arguments
  private static <S extends Crdt<S>> S forwarded(S replica, S received) {
    return (S) Removals.apply(replica, received);
  }
}
