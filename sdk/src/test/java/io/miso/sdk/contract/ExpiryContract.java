package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miso.sdk.Batch;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Crdts;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORMap;
import io.miso.sdk.ORSet;
import io.miso.sdk.ObjectCrdts;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** CRDTs that are over at some time. */
interface ExpiryContract {
  Duration SOON = Duration.ofMillis(100);
  Duration LATER = Duration.ofHours(1);

  Pair pair();

  @Test
  default void whatLasts_isOverOnAllNodes_andBeginsAnew() {
    StatefulObject object = pair().objectHere();
    ObjectCrdts lasting = object.lasting(LATER);
    assertThat(lasting.getPNCounter("window").add(5)).isEqualTo(5);
    assertThat(lasting.getPNCounter("window").subtract(1)).isEqualTo(4);
    lasting.getORSet("cart").add("milk");
    pair().syncHere();
    PNCounter there = pair().objectThere().getPNCounter("window");
    assertThat(there.expiresAt()).isPresent();

    object.lasting(SOON).getPNCounter("window").add(1);
    object.lasting(SOON).getORSet("cart").add("tea");
    pair().syncHere();
    Wait.until("it is over", () -> there.getValue() == 0);
    Wait.until("it is over", () -> object.list().isEmpty());

    assertThat(object.getORSet("cart").getValue()).isEmpty();
    assertThat(object.getPNCounter("window").add(2)).isEqualTo(2);
    assertThat(object.getPNCounter("window").expiresAt()).isEmpty();
  }

  @Test
  default void end_isSetReadAndTakenAway() {
    StatefulObject object = pair().objectHere();
    ORSet<String> set = object.getORSet("set");
    assertThat(set.expireAfter(LATER)).as("there is nothing").isFalse();
    set.add("x");
    assertThat(set.expiresAt()).isEmpty();

    assertThat(set.expireAfter(LATER)).isTrue();
    assertThat(set.expiresAt())
        .hasValueSatisfying(end -> assertThat(end)
            .isBetween(Instant.now().plus(LATER).minusSeconds(30), Instant.now().plus(LATER)));
    Instant moment = Instant.ofEpochMilli(4_102_444_800_000L);
    assertThat(set.expireAt(moment)).isTrue();
    assertThat(set.expiresAt()).contains(moment);
    assertThat(set.persist()).isTrue();
    assertThat(set.expiresAt()).isEmpty();

    assertThat(set.expireAt(Instant.ofEpochMilli(1))).as("there was something").isTrue();
    assertThat(set.getValue()).isEmpty();
    assertThat(set.persist()).as("it is over").isFalse();
  }

  @Test
  default void fieldOfAMap_isOverBeforeTheMap() {
    ORMap<String> cart = pair().objectHere().getORMap("cart");
    PNCounter milk = cart.getPNCounter("milk");
    assertThat(milk.expireAfter(LATER)).as("there is nothing").isFalse();
    cart.getPNCounter("bread").add(1);
    milk.add(2);
    assertThat(milk.expiresAt()).isEmpty();
    assertThat(milk.expireAfter(LATER)).isTrue();
    assertThat(milk.expiresAt()).isPresent();
    assertThat(cart.expiresAt()).isEmpty();
    assertThat(milk.persist()).isTrue();
    assertThat(milk.expiresAt()).isEmpty();
    assertThat(milk.expireAfter(SOON)).isTrue();
    pair().syncHere();
    ORMap<String> there = pair().objectThere().getORMap("cart");

    Wait.until("it is over", () -> !there.contains("milk"));
    Wait.until("it is over", () -> !cart.contains("milk"));

    assertThat(there.keys()).containsExactly("bread");
    assertThat(milk.add(3)).isEqualTo(3);
    assertThat(milk.expiresAt()).isEmpty();
  }

  @Test
  default void fieldsThatLast_areRenewedByEachChange() {
    ORMap<String> map = pair().objectHere().getORMap("visits");
    map.getPNCounter("all").add(1);
    Crdts<String> visits = map.lasting(LATER);
    assertThat(visits.getPNCounter("ann").add(1)).isEqualTo(1);
    assertThat(visits.getPNCounter("ann").add(1)).isEqualTo(2);
    visits.getORMap("pages").getORSet("seen").add("home");
    assertThat(map.getPNCounter("ann").expiresAt()).isPresent();
    assertThat(map.getORMap("pages").expiresAt()).isPresent();
    assertThat(map.expiresAt()).isEmpty();

    map.lasting(SOON).getPNCounter("ann").add(1);
    map.lasting(SOON).getORMap("pages").getORSet("seen").add("cart");
    Wait.until("they are over", () -> map.size() == 1);

    assertThat(map.keys()).containsExactly("all");
  }

  @Test
  default void objectExpires_withAllThatItHas() {
    StatefulObject object = pair().objectHere();
    object.getPNCounter("sum").add(1);
    object.getORMap("map").getPNCounter("inner").add(1);
    object.getBoundedCounter("stock").add(1);

    assertThat(object.expireAfter(Duration.ofMillis(1))).isEqualTo(2);

    Wait.until("it is over", () -> object.list().size() == 1);
    assertThat(object.list()).containsExactly(new CrdtEntry("stock", "BOUNDED_COUNTER"));
  }

  @Test
  default void endOfAnObject_isTheLatestOfItsCrdts_andNoneWhereOneStays() {
    StatefulObject object = pair().objectHere();
    Instant moment = Instant.ofEpochMilli(4_102_444_800_000L);
    assertThat(object.expireAt(moment)).isZero();
    assertThat(object.expiresAt()).isEmpty();
    object.getPNCounter("a").add(1);
    object.getORSet("b").add("x");
    object.getPNCounter("c").add(1);

    assertThat(object.expireAt(moment)).isEqualTo(3);
    assertThat(object.expiresAt()).contains(moment);
    object.getORSet("b").expireAt(moment.plus(LATER));
    assertThat(object.expiresAt()).contains(moment.plus(LATER));
    object.getPNCounter("c").persist();
    assertThat(object.expiresAt()).isEmpty();

    assertThat(object.persist()).isEqualTo(3);
    assertThat(object.getORSet("b").expiresAt()).isEmpty();

    object.getBoundedCounter("stock").add(1);
    assertThat(object.expireAt(moment)).isEqualTo(3);
    assertThat(object.expiresAt()).isEmpty();
  }

  @Test
  default void momentThatCannotBe_isRefused_alsoByAnEmptyObject() {
    for (Instant moment : new Instant[] {Instant.EPOCH, Instant.MAX}) {
      assertThatExceptionOfType(MisoException.InvalidRequest.class)
          .isThrownBy(() -> pair().objectHere().expireAt(moment))
          .withMessageContaining("at_ms");
    }
  }

  @Test
  default void batch_setsEndsWithItsChanges() {
    Batch batch = pair().objectHere().batch();
    CompletionStage<Long> sum = batch.getPNCounter("sum").addAsync(3);
    CompletionStage<Boolean> set = batch.getPNCounter("sum").expireAfterAsync(LATER);
    batch.apply();
    assertThat(sum).isCompletedWithValue(3L);
    assertThat(set).isCompletedWithValue(true);
    assertThat(pair().objectHere().getPNCounter("sum").expiresAt()).isPresent();
  }

  @Test
  default void whatCannotExpire_saysSo() {
    StatefulObject object = pair().objectHere();
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> object.lasting(LATER).getBoundedCounter("stock").add(1))
        .withMessageContaining("cannot expire");
    ORMap<String> map = object.getORMap("map").getORMap("inner");
    map.getPNCounter("inner").add(1);
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> map.getPNCounter("inner").expireAfter(LATER))
        .withMessageContaining("cannot have its own expiry");
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> map.getPNCounter("inner").expiresAt())
        .withMessageContaining("cannot have its own expiry");
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> map.lasting(LATER).getPNCounter("inner").add(1))
        .withMessageContaining("cannot have its own expiry");
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> object.lasting(Duration.ZERO))
        .withMessageContaining("after_ms");
    assertThat(map.expireAfter(LATER)).isTrue();
  }
}
