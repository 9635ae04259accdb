package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** Programs that were written against the expiry API of release 0.2 get the same results. */
@SuppressWarnings("deprecation")
class ExpiriesTest {
  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);
  private static final PNCounter FIVE = PNCounter.empty().add(A, 5).state();

  @Test
  void set_hidesTheWritesFromTheGivenTime() {
    PNCounter counter = set(FIVE, A, 100, true);
    assertThat(counter.at(99).value()).isEqualTo(5);
    assertThat(counter.at(100).isLive()).isFalse();
    assertThat(counter.expiries().nextAfter(0)).isEqualTo(100);
    assertThat(counter.expiries().isOver(A, 100)).isTrue();
    assertThat(counter.expiries().all())
        .singleElement()
        .extracting(Expiries.Expiry::atMs)
        .isEqualTo(100L);
    assertThat(Expiries.of(counter.expiries().all())).isEqualTo(counter.expiries());
  }

  @Test
  void concurrentTimes_latestWins() {
    PNCounter counter = set(FIVE, A, 100, true);
    PNCounter shorter = set(counter, A, 50, true);
    assertThat(shorter.at(60).value()).isZero();
    assertThat(shorter.join(set(counter, B, 200, true)).at(199).value()).isEqualTo(5);
    assertThat(shorter.join(set(counter, B, Expiries.NEVER, true)).endMs())
        .isEqualTo(Expiries.NEVER);
  }

  @Test
  void otherWriter_expiresOnlyIfItIsAdded() {
    PNCounter counter = set(FIVE, A, 100, true).add(B, 2).state();
    Expiries expiries = counter.expiries();
    assertThat(counter.at(100).value()).isEqualTo(2);
    assertThat(
            counter.join(counter.expiring(expiries.with(B, 100, false))).at(100).value())
        .isZero();
    assertThat(expiries.withOthers(B, FIVE.expiries(), Set.of(A), false, 0))
        .isEqualTo(expiries.with(B, 100, false));
    assertThat(expiries.about(FIVE)).isEqualTo(expiries);
    assertThat(expiries.about(PNCounter.empty().add(B, 1).delta()).isEmpty()).isTrue();
  }

  @Test
  void cleared_keepsTheRecordOnlyIfAPeerMayLackIt() {
    assertThat(set(FIVE, A, 100, false).cleared(100).isEmpty()).isTrue();
    PNCounter tombstone = set(FIVE, A, 100, true).cleared(100);
    assertThat(tombstone.replicas()).isEmpty();
    assertThat(tombstone.join(FIVE).at(100).value()).isZero();
  }

  @Test
  void lasting_givesAFieldItsOwnExpiryTime() {
    Field field = new Field(Value.of("milk"), CrdtType.PNCOUNTER);
    FieldChange change = ORMap.empty().change(field, A, 0, true);
    ORMap map =
        change.lasting(PNCounter.empty().add(change.replica(), 5).delta(), 100).state();
    assertThat(map.apart()).containsOnlyKeys(field);
    assertThat(map.fieldsClearAtMs()).isEqualTo(100);
    assertThat(map.gathered(ORMap.empty(), map, A, 0).isEmpty()).isTrue();
    assertThat(map.cleared(100).fieldCount()).isZero();
  }

  private static PNCounter set(PNCounter state, ReplicaId by, long atMs, boolean isElsewhere) {
    return state.join(
        state.expiring(state.expiries().set(by, atMs, state.replicas(), isElsewhere, 0)));
  }
}
