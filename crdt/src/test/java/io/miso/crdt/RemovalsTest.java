package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RemovalsTest {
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
