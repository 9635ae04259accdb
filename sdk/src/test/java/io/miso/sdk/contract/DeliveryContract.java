package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.miso.sdk.Delivery;
import io.miso.sdk.DeliveryReport;
import io.miso.sdk.MisoException;
import io.miso.sdk.SyncScope;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes replicate on demand alone here. So what arrives at a copy that was read before, and has been restored, did so by being delivered. */
interface DeliveryContract {

  Duration TIMEOUT = Wait.PATIENCE;

  Pair pair();

  String nodeIdThere();

  @Test
  default void changeDeliveredToAll_isThere_andTheReportNamesWhoHasIt() {
    assertThat(pair().objectThere().getPNCounter("sum").getValue()).isZero();
    Delivery delivery = pair().objectHere().delivery(TIMEOUT);
    assertThat(delivery.getPNCounter("sum").add(5)).isEqualTo(5);
    DeliveryReport report = delivery.report();

    assertThat(pair().objectThere().getPNCounter("sum").getValue()).isEqualTo(5);
    assertThat(report.enough()).isTrue();
    assertThat(report.acknowledged()).singleElement().satisfies(node -> {
      assertThat(node.nodeId()).isEqualTo(nodeIdThere());
      assertThat(node.name()).isEqualTo("there");
    });
    assertThat(report.missing()).isEmpty();
    assertThat(report.unreachable()).isEmpty();
  }

  @Test
  default void withoutSites_everyScopeWaitsForThePeers() {
    assertThat(pair().objectThere().getPNCounter("sum").getValue()).isZero();
    for (SyncScope scope : SyncScope.values()) {
      Delivery delivery = pair().objectHere().delivery(scope, TIMEOUT);
      delivery.getPNCounter("sum").add(1);

      assertThat(delivery.report().acknowledged()).hasSize(1);
      assertThat(pair().objectHere().sync(scope, TIMEOUT).acknowledged()).hasSize(1);
    }
  }

  @Test
  default void deliveredChange_doesNotOvertakeEarlierWritesToItsObject() {
    assertThat(pair().objectThere().getPNCounter("other").getValue()).isZero();
    assertThat(pair().objectThere().getORSet("names").isEmpty()).isTrue();
    pair().objectHere().getPNCounter("other").add(1);
    Delivery delivery = pair().objectHere().delivery(1, TIMEOUT);
    delivery.getORSet("names").add("ann");

    assertThat(delivery.report().enough()).isTrue();
    assertThat(pair().objectThere().getORSet("names").getValue()).containsExactly("ann");
    assertThat(pair().objectThere().getPNCounter("other").getValue()).isOne();
  }

  @Test
  default void severalChanges_areReportedTogether() {
    assertThat(pair().objectThere().getBoundedCounter("seats").getValue()).isZero();
    assertThat(pair().objectThere().getORMap("cart").isEmpty()).isTrue();
    assertThat(pair().objectThere().getEWFlag("open").getValue()).isFalse();
    Delivery delivery = pair().objectHere().delivery(TIMEOUT);
    delivery.getBoundedCounter("seats").add(3);
    delivery.getORMap("cart").getPNCounter("milk").add(2);
    delivery.getEWFlag("open").assign(true);

    assertThat(delivery.reportAsync()).succeedsWithin(Wait.PATIENCE).satisfies(report -> {
      assertThat(report.enough()).isTrue();
      assertThat(report.acknowledged()).hasSize(1);
    });
    assertThat(pair().objectThere().getBoundedCounter("seats").getValue()).isEqualTo(3);
    assertThat(pair().objectThere().getORMap("cart").getPNCounter("milk").getValue())
        .isEqualTo(2);
    assertThat(pair().objectThere().getEWFlag("open").getValue()).isTrue();
  }

  @Test
  default void moreNodesThanThereAre_areNotEnough_andNobodyWaitsForThem() {
    Delivery delivery = pair().objectHere().delivery(2, Duration.ofMinutes(10));
    delivery.getPNCounter("sum").add(1);
    DeliveryReport report = delivery.report();

    assertThat(report.enough()).isFalse();
    assertThat(report.acknowledged()).hasSize(1);
  }

  @Test
  default void refusedChange_hasNoReport() {
    Delivery delivery = pair().objectHere().delivery(TIMEOUT);
    delivery.getPNCounter("sum").add(1);

    assertThatExceptionOfType(MisoException.InsufficientRights.class)
        .isThrownBy(() -> delivery.getBoundedCounter("seats").subtract(1));
    assertThatExceptionOfType(MisoException.InsufficientRights.class).isThrownBy(delivery::report);
  }

  @Test
  default void deliveryWithoutAChange_hasNothingToReport() {
    Delivery delivery = pair().objectHere().delivery(TIMEOUT);
    assertThat(delivery.getPNCounter("sum").getValue()).isZero();

    assertThatIllegalStateException().isThrownBy(delivery::report);
  }

  @Test
  default void deliveryToNobody_orForNoTime_isInvalid() {
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> pair().objectHere().delivery(0, TIMEOUT))
        .returns("nodes", MisoException.InvalidRequest::field);
    for (Duration timeout : List.of(Duration.ZERO, Duration.ofMillis(-1), Duration.ofDays(1))) {
      assertThatExceptionOfType(MisoException.InvalidRequest.class)
          .isThrownBy(() -> pair().objectHere().delivery(timeout))
          .returns("timeout_ms", MisoException.InvalidRequest::field);
    }
  }
}
