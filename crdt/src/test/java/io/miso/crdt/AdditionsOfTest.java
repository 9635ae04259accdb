package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class AdditionsOfTest {
  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 2, 1);

  @Test
  void additionsOfAReplica_areTheDeltaOfItsLastAddition() {
    PNCounter before = PNCounter.empty().add(A, 5).state().delete().state();
    before = before.subtract(A, 2).state().add(B, 7).state();
    TimedChange<PNCounter> change = TimedChange.of(before, TimedChange.Context.at(1_000));
    change.write(before.add(A, 3), A);

    PNCounter additions = change.state().additionsOf(A);

    assertThat(additions).isEqualTo(change.delta());
    assertThat(additions.additions()).containsExactly(new CounterEntry(A, 8, 5));
    assertThat(additions.writeTimes().toMap())
        .isEqualTo(change.delta().writeTimes().toMap());
  }

  @Test
  void replicaThatHasNotAdded_hasAnEmptyDelta() {
    assertThat(PNCounter.empty().subtract(A, 1).state().additionsOf(A).isEmpty())
        .isTrue();
    assertThat(GCounter.empty().add(A, 1).state().additionsOf(B).isEmpty()).isTrue();
  }
}
