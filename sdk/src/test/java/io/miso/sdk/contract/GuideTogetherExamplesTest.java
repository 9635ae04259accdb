package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.sdk.Batch;
import io.miso.sdk.Delivery;
import io.miso.sdk.ElementType;
import io.miso.sdk.GSet;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORMap;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watch;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The manual's examples of scans, deliveries, watches and batches. {@link GuideExamplesTest} finds them here. */
final class GuideTogetherExamplesTest {

  private static Miso miso;

  private final BlockingQueue<Object> shown = new LinkedBlockingQueue<>();

  @BeforeAll
  static void startNode() {
    miso = EmbeddedMiso.start(TwoNodes.settings("guide", List.of()), "guide");
  }

  @AfterAll
  static void stopNode() {
    miso.close();
  }

  private void show(Object value) {
    shown.add(value);
  }

  private Object next() throws InterruptedException {
    return shown.poll(Wait.PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Test
  void scans() throws InterruptedException {
    StatefulObject object = miso.statefulObject("scans");
    object.getGSet("days").add("2026-03-01");
    object.getGSet("days").add("2026-05-02");
    ORMap<String> cart = object.getORMap("cart");
    cart.getPNCounter("milk").add(2);

    GSet<String> days = object.getGSet("days");
    for (String day : days.scan().from("2026-02").until("2026-04")) {
      show(day);
    }
    Optional<String> firstOfMay = days.scan().startingWith("2026-05").stream().findFirst();
    long keyCount = cart.scanKeys().stream().count();

    assertThat(next()).isEqualTo("2026-03-01");
    assertThat(firstOfMay).contains("2026-05-02");
    assertThat(keyCount).isEqualTo(1);
  }

  @Test
  void deliveries() {
    StatefulObject object = miso.statefulObject("deliveries");
    Delivery delivery = object.delivery(1, Duration.ofSeconds(2)); // one peer is enough
    delivery.getORSet("paid").add("o-1");
    boolean replicated = delivery.report().enough();

    assertThat(replicated).isFalse();
    assertThat(delivery.report().missing()).isEmpty();
    assertThat(delivery.report().unreachable()).isEmpty();
  }

  @Test
  void watches() throws InterruptedException {
    StatefulObject object = miso.statefulObject("watches");
    object.getPNCounter("stock").add(10);
    Watch watch = object.getPNCounter("stock").watch(left -> show(left));
    object.getPNCounter("stock").subtract(1);
    for (Object told = next(); !told.equals(9L); told = next()) {
      assertThat(told).isEqualTo(10L);
    }
    watch.close();
  }

  @Test
  void watchesOfChanges() throws InterruptedException {
    StatefulObject object = miso.statefulObject("party");
    object.getORSet("guests").add("ann");
    Watch guests = object.getORSet("guests").watchChanges(change -> {
      show("added: " + change.added() + ", removed:" + change.removed());
    });

    assertThat(next()).isEqualTo("added: [ann], removed:[]");
    object.getORSet("guests").remove("ann");
    assertThat(next()).isEqualTo("added: [], removed:[ann]");
    guests.close();
  }

  @Test
  void watchesOfChangedKeys() throws InterruptedException {
    StatefulObject object = miso.statefulObject("shop");
    object.getORMap("stock").getPNCounter("milk").add(3);
    ORMap<String> stock = object.getORMap("stock");
    Watch changes = stock.watchChanges(change -> {
      change.changed().keys().forEach(key -> show(key + ": " + change.changed().getPNCounter(key)));
      change.removed().forEach(key -> show(key + " was removed"));
    });

    assertThat(next()).isEqualTo("milk: 3");
    stock.remove("milk");
    assertThat(next()).isEqualTo("milk was removed");
    changes.close();
  }

  @Test
  void watchesOfObjects() throws InterruptedException {
    StatefulObject object = miso.statefulObject("orders");
    object.getLWWRegister("order/1").assign("shipped");
    Watch orders = object.watch("order/", change -> {
      String status = change.getLWWRegister(ElementType.STRING).orElse("deleted");
      show(change.crdt().name() + " is " + status);
    });

    assertThat(next()).isEqualTo("order/1 is shipped");
    object.deleteCrdt("order/1");
    assertThat(next()).isEqualTo("order/1 is deleted");
    orders.close();
  }

  @Test
  void batches() throws InterruptedException {
    StatefulObject object = miso.statefulObject("batches");
    object.getBoundedCounter("seats").add(3);
    book(object);
    assertThat(next()).isEqualTo(1L);
    assertThatThrownBy(() -> book(object)).isInstanceOf(MisoException.InsufficientRights.class);

    assertThat(shown).isEmpty();
    assertThat(object.getBoundedCounter("seats").getValue()).isEqualTo(1);
    assertThat(object.getORSet("bookings").getValue()).containsExactly("b-17");
  }

  private void book(StatefulObject object) {
    Batch batch = object.batch();
    CompletionStage<Long> left = batch.getBoundedCounter("seats").subtractAsync(2);
    batch.getORSet("bookings").addAsync("b-17");
    batch.apply();
    show(left.toCompletableFuture().join());
  }
}
