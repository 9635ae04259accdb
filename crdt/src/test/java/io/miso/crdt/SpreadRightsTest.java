package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Spreading the rights of a {@link BoundedCounter}. */
class SpreadRightsTest {
  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);
  private static final ReplicaId C = new ReplicaId(3, 1, 1);

  private final BoundedCounter stock = BoundedCounter.empty().increment(A, 11).state();

  @Test
  void spread_leavesSharesThatDifferByAtMostOne_andThenMovesNothing() {
    Mutation<BoundedCounter> spread = stock.spread(A, List.of(B, C));

    assertThat(List.of(A, B, C)).map(spread.state()::rights).containsExactly(4L, 4L, 3L);
    assertThat(stock.join(spread.delta())).isEqualTo(spread.state());
    assertThat(spread.state().spread(B, List.of(A, C)).delta().isEmpty()).isTrue();
  }

  @Test
  void spread_givesOnlyTheReplicasOwnSurplus() {
    BoundedCounter after =
        stock.increment(B, 19).state().spread(A, List.of(B, C)).state();

    assertThat(List.of(A, B, C)).map(after::rights).containsExactly(10L, 19L, 1L);
  }

  @Test
  void surplus_isGivenOnce_andNeverBelowWhatTheGiverKeeps() {
    BoundedCounter given = stock.giveSurplus(A, B, 0, 2, 4).state();

    assertThat(given.rights(B)).isEqualTo(2);
    assertThat(given.giveSurplus(A, B, 0, 2, 4).state()).isEqualTo(given);
    assertThat(given.giveSurplus(A, C, 0, 9, 4).state().rights(A)).isEqualTo(4);
    assertThat(given.giveSurplus(A, C, 0, 9, Long.MAX_VALUE).state()).isEqualTo(given);
  }

  @Test
  void spreading_isAnOrdinaryRowWithoutRights_whoseLatestSwitchWins() {
    BoundedCounter on = stock.setSpreading(true, () -> 0).state();
    BoundedCounter off = on.setSpreading(false, () -> 0).state();
    BoundedCounter again = off.setSpreading(true, () -> 0).state();

    assertThat(BoundedCounter.of(on.era(), on.rows()).isSpreading()).isTrue();
    assertThat(on.value()).isEqualTo(11);
    assertThat(on.latestOn(0, 0)).isEmpty();
    assertThat(on.join(off).isSpreading()).isFalse();
    assertThat(off.join(again).isSpreading()).isTrue();
    assertThat(again.weight()).isEqualTo(on.weight());
    assertThat(on.join(stock.delete().state()).isSpreading()).isFalse();
  }
}
