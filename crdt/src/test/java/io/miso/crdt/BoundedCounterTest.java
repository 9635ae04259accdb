package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** That rights are neither made nor lost. */
class BoundedCounterTest {

  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);
  private static final ReplicaId C = new ReplicaId(3, 1, 1);
  private static final List<ReplicaId> ALL = List.of(A, B, C, new ReplicaId(4, 1, 1));

  @Test
  void rightsSpentAtANodeThatGotThemByTransfer_reachAThirdNodeThatNeverSawTheTransfer() {
    BoundedCounter a = BoundedCounter.empty().increment(A, 10).state();
    Mutation<BoundedCounter> transfer = a.transfer(A, B, 6).orElseThrow();
    BoundedCounter b = BoundedCounter.empty().join(transfer.delta());
    Mutation<BoundedCounter> spending = b.decrement(B, 6).orElseThrow();

    BoundedCounter c = BoundedCounter.empty().join(spending.delta());
    assertThat(c.value()).isEqualTo(4);
    assertThat(c.rights(A)).isEqualTo(4);
    assertThat(c.rights(B)).isZero();
    assertThat(c.rights(C)).isZero();
  }

  @Test
  void replicaWithoutRights_refuses_howeverLargeTheValue() {
    BoundedCounter counter = BoundedCounter.empty().increment(A, 100).state();
    assertThat(counter.decrement(B, 1)).isEmpty();
    assertThat(counter.transfer(B, A, 1)).isEmpty();
    assertThat(counter.decrement(A, 101)).isEmpty();
    assertThat(counter.decrement(A, 100).orElseThrow().state().value()).isZero();
  }

  /**
   * Every copy spends what it may, whichever changes of the others arrived, in any order and some of them twice. Nodes of release 0.1 send their whole
   * state with each change.
   */
  @Test
  void whateverArrives_noCopyIsEverBelowItsBound_norSpendsWhatIsNotThere() {
    String name = "whateverArrives_noCopyIsEverBelowItsBound_norSpendsWhatIsNotThere";
    Cases.forAll(getClass(), name, random -> {
      BoundedCounter[] copies = new BoundedCounter[ALL.size()];
      Arrays.fill(copies, BoundedCounter.empty());
      List<BoundedCounter> sent = new ArrayList<>();
      int released = random.nextInt(2 * copies.length);
      int counting = 1 + random.nextInt(copies.length);
      long counted = 0;
      for (int step = 0; step < 40; step++) {
        int at = random.nextInt(copies.length);
        ReplicaId replica = ALL.get(at);
        ReplicaId other = ALL.get((at + 1 + random.nextInt(copies.length - 1)) % copies.length);
        BoundedCounter copy = copies[at];
        long amount = 1L + random.nextInt(5);
        Optional<Mutation<BoundedCounter>> change = switch (random.nextInt(6)) {
          case 0 -> Optional.of(copy.increment(replica, amount)).filter(any -> at < counting);
          case 1 -> copy.decrement(replica, amount);
          case 2 -> copy.transfer(replica, other, amount);
          default -> Optional.empty();
        };
        if (change.isPresent()) {
          copies[at] = change.get().state();
          sent.add(at == released ? copies[at] : change.get().delta());
          counted += copies[at].value() - copy.value();
        } else if (!sent.isEmpty()) {
          copies[at] = copy.join(sent.get(random.nextInt(sent.size())));
        }
        assertThat(copies[at].value()).isNotNegative();
        for (ReplicaId each : ALL) {
          assertThat(copies[at].rights(each)).isNotNegative();
        }
      }
      BoundedCounter joined =
          Stream.of(copies).reduce(BoundedCounter.empty(), BoundedCounter::join);
      assertThat(joined.value()).isEqualTo(counted);
      assertThat(ALL.stream().mapToLong(joined::rights).sum()).isEqualTo(counted);
      for (int at = 0; at < copies.length; at++) {
        assertThat(copies[at].rights(ALL.get(at))).isBetween(0L, joined.rights(ALL.get(at)));
      }
    });
  }

  @Test
  void deletion_winsOverWhatIsConcurrent_soNoSpendingOutlivesItsRights() {
    BoundedCounter shared = BoundedCounter.empty().increment(A, 10).state();
    BoundedCounter spent = shared.decrement(A, 7).orElseThrow().state();
    BoundedCounter deleted = shared.delete().state();
    BoundedCounter both = spent.join(deleted);
    assertThat(both.value()).isZero();
    assertThat(both).isEqualTo(deleted);
    assertThat(both.increment(A, 2).state().value()).isEqualTo(2);
  }

  /** All who hold it have dropped what the deletion left, but for one that was off. */
  @Test
  void counterThatBeginsAgain_isNotWipedByTheDeletionOfItsPredecessor() {
    BoundedCounter first = BoundedCounter.empty().increment(A, 7, 1_000_000).state();
    BoundedCounter untimed = BoundedCounter.empty().increment(A, 7).state();
    BoundedCounter again = BoundedCounter.empty().increment(B, 10, 1_060_000).state();
    for (BoundedCounter before : List.of(first, untimed)) {
      BoundedCounter left = before.delete().state();
      BoundedCounter both = again.join(left);
      assertThat(both).isEqualTo(left.join(again));
      assertThat(both.value()).isEqualTo(10);
      assertThat(both.rights(B)).isEqualTo(10);
      assertThat(both.era()).isEqualTo(again.era());
      assertThat(both.beginnings()).containsExactly(left, again);
      assertThat(both.digest()).isNotEqualTo(again.digest());
      assertThat(both.join(before)).isEqualTo(both);
      assertThat(both.delete().state().isLive()).isFalse();
    }
  }

  @Test
  void whatBeginsAtTwoPlaces_isOneStock() {
    BoundedCounter a = BoundedCounter.empty().increment(A, 3, 1_000_000).state();
    BoundedCounter b = BoundedCounter.empty().increment(B, 4, 1_060_000).state();
    BoundedCounter both = a.join(b).transfer(B, A, 4).orElseThrow().state();
    assertThat(both.decrement(A, 8)).isEmpty();
    Mutation<BoundedCounter> sold = both.decrement(A, 7).orElseThrow();
    assertThat(sold.state().value()).isZero();
    assertThat(a.join(sold.delta())).isEqualTo(sold.state());
    assertThat(sold.state().increment(A, 1).state().rights(A)).isEqualTo(1);
  }

  @Test
  void delta_hasNoMoreThanItRestsOn() {
    BoundedCounter all = BoundedCounter.empty().increment(A, 5).state();
    all = all.join(BoundedCounter.empty().increment(B, 5).state());
    all = all.transfer(A, C, 2).orElseThrow().state();
    assertThat(all.increment(B, 1).delta().rows()).containsOnlyKeys(B);
    assertThat(all.decrement(C, 1).orElseThrow().delta().rows()).containsOnlyKeys(A, C);
  }

  @Test
  void deletionsAtTwoPlaces_areOne() {
    BoundedCounter shared = BoundedCounter.empty().increment(A, 10).state();
    BoundedCounter both = shared.delete().state().join(shared.delete().state());
    assertThat(both.era()).isEqualTo(1);
    assertThat(BoundedCounter.empty().delete().state().isEmpty()).isTrue();
  }

  @Test
  void whatIsNewToAnotherCopy_isToldByReplica() {
    BoundedCounter none = BoundedCounter.empty();
    BoundedCounter old = none.increment(A, 10).state();
    BoundedCounter later = old.delete().state().increment(A, 1).state();
    assertThat(old.exceeds(none, A)).isTrue();
    assertThat(old.exceeds(none, B)).isFalse();
    assertThat(old.exceeds(old, A)).isFalse();
    assertThat(old.increment(A, 1).state().exceeds(old, A)).isTrue();
    assertThat(later.exceeds(old, A)).isTrue();
    assertThat(later.exceeds(old, B)).isFalse();
    assertThat(old.exceeds(later, A)).isFalse();
  }

  @Test
  void sumsBeyond64Bits_areExact() {
    List<BoundedCounter> copies = new ArrayList<>();
    ALL.forEach(replica ->
        copies.add(BoundedCounter.empty().increment(replica, Long.MAX_VALUE).state()));
    BoundedCounter joined = copies.get(0).join(copies.get(1)).join(copies.get(2));
    assertThat(joined.exactValue())
        .isEqualTo(BigInteger.valueOf(Long.MAX_VALUE).multiply(BigInteger.valueOf(3)));
    assertThatThrownBy(joined::value).isInstanceOf(ArithmeticException.class);
    assertThatThrownBy(() -> joined.increment(A, 1)).isInstanceOf(ArithmeticException.class);
  }

  @Test
  void amountsOfZeroAndBelow_andGiftsToOneself_areRefused() {
    BoundedCounter counter = BoundedCounter.empty().increment(A, 10).state();
    for (long amount : new long[] {0, -1, Long.MIN_VALUE}) {
      assertThatThrownBy(() -> counter.increment(A, amount)).hasMessageContaining("above 0");
      assertThatThrownBy(() -> counter.decrement(A, amount)).hasMessageContaining("above 0");
      assertThatThrownBy(() -> counter.transfer(A, B, amount)).hasMessageContaining("above 0");
    }
    assertThatThrownBy(() -> counter.transfer(A, A, 1))
        .hasMessageContaining("cannot transfer rights to itself");
  }
}
