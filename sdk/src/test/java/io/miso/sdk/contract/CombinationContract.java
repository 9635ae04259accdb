package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.sdk.Batch;
import io.miso.sdk.BatchDelivery;
import io.miso.sdk.Delivery;
import io.miso.sdk.MisoException;
import io.miso.sdk.StatefulObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A TTL, a batch and a delivery together. */
interface CombinationContract {
  Duration HOUR = Duration.ofHours(1);

  Pair pair();

  @Test
  default void ttlBatchAndDelivery_combineInEveryOrder() {
    StatefulObject object = pair().objectHere();
    Duration wait = Wait.PATIENCE;
    List<BatchDelivery> orders = List.of(
        object.withTtl(HOUR).batch().delivery(wait),
        object.withTtl(HOUR).delivery(wait).batch(),
        object.batch().withTtl(HOUR).delivery(1, wait),
        object.batch().delivery(wait).withTtl(HOUR),
        object.delivery(1, wait).withTtl(HOUR).batch(),
        object.delivery(wait).batch().withTtl(HOUR));

    for (int i = 0; i < orders.size(); i++) {
      BatchDelivery batch = orders.get(i);
      var unused = batch.getList("list " + i).pushBackAsync("x");
      assertThat(object.getList("list " + i).size()).isZero();
      batch.apply();

      assertThat(batch.report().acknowledged()).hasSize(1);
      assertThat(pair().objectThere().getList("list " + i).ttl().orElseThrow())
          .isBetween(HOUR.minusMinutes(5), HOUR);
    }
  }

  @Test
  default void viewOfABatch_sharesItsOperations_andSetsOnlyTheTtlOfItsOwn() {
    StatefulObject object = pair().objectHere();
    Batch batch = object.batch();
    var unusedPlain = batch.getGCounter("plain").addAsync(1);
    var unusedExpiring = batch.withTtl(HOUR).getGCounter("expiring").addAsync(1);

    assertThatIllegalStateException()
        .isThrownBy(() -> batch.withTtl(HOUR).getGCounter("plain").add(1));
    batch.apply();

    assertThat(object.getGCounter("plain").getValue()).isEqualTo(1);
    assertThat(object.getGCounter("plain").ttl()).isEmpty();
    assertThat(object.getGCounter("expiring").ttl()).isPresent();
  }

  @Test
  default void refusedBatch_failsTheReportOfItsDelivery() {
    Delivery delivery = pair().objectHere().delivery(Wait.PATIENCE);
    delivery.getGCounter("sum").add(1);
    Batch batch = delivery.batch();
    var unused = batch.getList("sum").pushBackAsync("x");

    assertThatThrownBy(batch::apply).isInstanceOf(MisoException.WrongType.class);
    assertThatThrownBy(delivery::report).isInstanceOf(MisoException.WrongType.class);
  }

  @Test
  default void batchesAndDeliveries_doNotNest() {
    BatchDelivery both = pair().objectHere().batch().delivery(Wait.PATIENCE);

    assertThatIllegalStateException().isThrownBy(both::batch);
    assertThatIllegalStateException().isThrownBy(() -> both.delivery(Wait.PATIENCE));
  }
}
