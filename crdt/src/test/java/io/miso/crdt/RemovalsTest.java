package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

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

  @SuppressWarnings("unchecked") // the result has the type of the arguments
  private static <S extends Crdt<S>> S forwarded(S replica, S received) {
    return (S) Removals.apply(replica, received);
  }
}
