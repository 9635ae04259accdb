package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miso.sdk.Batch;
import io.miso.sdk.BoundedCounter;
import io.miso.sdk.MisoException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

interface BoundedCounterContract {

  Pair pair();

  /** The node id of the other node. */
  String nodeIdThere();

  /** The node id of this node. */
  String nodeIdHere();

  @Test
  default void boundedCounter_isCountedDownOnEveryNode_andNeverBelowZero() {
    BoundedCounter here = pair().objectHere().getBoundedCounter("seats");
    BoundedCounter there = pair().objectThere().getBoundedCounter("seats");
    assertThat(here.getValue()).isZero();
    assertThat(here.add(10)).isEqualTo(10);
    assertThat(here.subtract(4)).isEqualTo(6);
    pair().syncHere();

    assertThat(there.getValue()).isEqualTo(6);
    assertThatExceptionOfType(MisoException.InsufficientRights.class)
        .isThrownBy(() -> there.subtract(7))
        .withMessageContaining("rights");
    for (int left = 5; left >= 0; left--) {
      assertThat(there.subtract(1)).isEqualTo(left);
    }
    assertThatExceptionOfType(MisoException.InsufficientRights.class)
        .isThrownBy(() -> there.subtract(1));
    pair().syncThere();
    assertThatExceptionOfType(MisoException.InsufficientRights.class)
        .isThrownBy(() -> here.subtract(1));
  }

  @Test
  default void trySubtract_returnsFalseOnlyForALackOfRights() {
    BoundedCounter seats = pair().objectHere().getBoundedCounter("seats");
    seats.add(3);
    pair().objectHere().getGCounter("views").add(1);
    BoundedCounter views = pair().objectHere().getBoundedCounter("views");

    assertThat(seats.trySubtract(2)).isTrue();
    assertThat(seats.trySubtract(2)).isFalse();
    assertThat(seats.trySubtractAsync(2).toCompletableFuture().join()).isFalse();
    assertThat(seats.trySubtractAsync(1).toCompletableFuture().join()).isTrue();
    assertThat(seats.getValue()).isZero();
    assertThatExceptionOfType(MisoException.WrongType.class).isThrownBy(() -> views.trySubtract(1));
    assertThatExceptionOfType(CompletionException.class)
        .isThrownBy(() -> views.trySubtractAsync(1).toCompletableFuture().join())
        .withCauseInstanceOf(MisoException.WrongType.class);
  }

  @Test
  default void batch_sellsWhatTheOtherNodeHas() {
    pair().objectHere().getBoundedCounter("seats").add(10);
    pair().syncHere();
    Batch batch = pair().objectThere().batch();
    CompletionStage<Long> left = batch.getBoundedCounter("seats").subtractAsync(10);
    CompletionStage<Long> rights = batch.getBoundedCounter("seats").getRightsAsync();
    batch.getORSet("orders").addAsync("o-1");
    batch.apply();

    assertThat(left).isCompletedWithValue(0L);
    assertThat(rights).isCompletedWithValue(0L);
  }

  @Test
  default void rights_canBeRead() {
    BoundedCounter here = pair().objectHere().getBoundedCounter("seats");
    BoundedCounter there = pair().objectThere().getBoundedCounter("seats");
    assertThat(here.getRights()).isZero();
    here.add(10);
    assertThat(here.getRights()).isEqualTo(10);
    pair().syncHere();
    assertThat(there.getRights()).isZero();
    there.subtract(1);
    pair().syncThere();

    assertThat(there.getRights()).isPositive();
    assertThat(here.getRights() + there.getRights()).isEqualTo(9);
  }

  @Test
  default void transferredRights_areSpentOnTheOtherNode() {
    BoundedCounter here = pair().objectHere().getBoundedCounter("seats");
    BoundedCounter there = pair().objectThere().getBoundedCounter("seats");
    here.add(10);
    pair().syncHere();
    there.add(1);
    pair().syncThere();

    here.transfer(nodeIdThere(), 5);
    pair().syncHere();

    assertThat(here.getValue()).isEqualTo(11);
    assertThat(there.getRights()).isEqualTo(6);
    assertThat(there.subtract(6)).isEqualTo(5);
    assertThat(there.getRights()).isZero();
    pair().syncThere();
    assertThat(here.subtract(5)).isZero();
  }

  @Test
  default void rights_areNotGivenToWhoCannotHoldThem() {
    BoundedCounter here = pair().objectHere().getBoundedCounter("seats");
    here.add(10);
    pair().syncHere();

    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> here.transfer("f".repeat(32), 1))
        .withMessageContaining("it has never used this counter")
        .returns("to_node_id", MisoException.InvalidRequest::field);
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> here.transfer(nodeIdHere(), 1));
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> here.transfer("nobody", 1));
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> here.transfer(nodeIdThere(), 0))
        .returns("amount", MisoException.InvalidRequest::field);
  }

  @Test
  default void boundedCounterThatNobodyWrote_isNotCountedDown_andTakesNoName() {
    BoundedCounter here = pair().objectHere().getBoundedCounter("seats");

    assertThatExceptionOfType(MisoException.InsufficientRights.class)
        .isThrownBy(() -> here.subtract(1));
    assertThat(pair().objectHere().getPNCounter("seats").add(1)).isEqualTo(1);
  }

  @Test
  default void deletionOfABoundedCounter_winsOverWhatIsConcurrent() {
    BoundedCounter here = pair().objectHere().getBoundedCounter("seats");
    BoundedCounter there = pair().objectThere().getBoundedCounter("seats");
    here.add(10);
    pair().syncHere();
    there.add(5);
    assertThat(pair().objectHere().deleteCrdt("seats")).isTrue();
    pair().converge();

    assertThat(here.getValue()).isZero();
    assertThat(there.getValue()).isZero();
    assertThat(there.addAsync(3).thenCompose(v -> there.subtractAsync(1)))
        .succeedsWithin(Wait.PATIENCE)
        .isEqualTo(2L);
  }
}
