package io.miso.sdk.contract;

import static io.miso.sdk.contract.Recorder.COMPLETE;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.sdk.ElementType;
import io.miso.sdk.MapValue;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORMap;
import io.miso.sdk.ORSet;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watch;
import io.miso.sdk.Watchable;
import io.miso.sdk.Watcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

@SuppressWarnings("try") // a watch is closed, and not asked
interface WatchContract {

  Pair pair();

  Miso anotherFunctionHere();

  @Test
  default void value_isToldFirst_thenEveryChange_whoeverMadeIt() throws InterruptedException {
    PNCounter counter = pair().objectHere().getPNCounter("sum");
    counter.add(5);
    Recorder<Long> told = new Recorder<>();
    try (Watch watch = counter.watch(told)) {
      assertThat(told.until(COMPLETE)).containsExactly(5L, COMPLETE);
      counter.add(1);
      assertThat(told.next()).isEqualTo(6L);
      pair().objectThere().getPNCounter("sum").add(10);
      pair().syncThere();
      assertThat(told.next()).isEqualTo(16L);
      pair().objectHere().deleteCrdt("sum");
      assertThat(told.next()).isEqualTo(0L);
    }
  }

  @Test
  default void unwrittenCrdts_haveTheValueThatTheyAreReadWith() throws InterruptedException {
    StatefulObject object = pair().objectHere();

    assertThat(first(object.getGCounter("g"))).isEqualTo(0L);
    assertThat(first(object.getBoundedCounter("b"))).isEqualTo(0L);
    assertThat(first(object.getORSet("s"))).isEqualTo(Set.of());
    assertThat(first(object.getMVRegister("r"))).isEqualTo(Set.of());
    assertThat(first(object.getLWWRegister("l"))).isEqualTo(Optional.empty());
    assertThat(first(object.getEWFlag("f"))).isEqualTo(false);
    assertThat(((MapValue<?>) first(object.getORMap("m"))).keys()).isEmpty();
  }

  @Test
  default void values_haveTheTypesThatTheyAreReadWith() throws InterruptedException {
    StatefulObject object = pair().objectHere();
    object.getORSet("s", ElementType.NUMBER).add(7);
    object.getMVRegister("r").assign("x");
    object.getMaxRegister("l", ElementType.NUMBER).assign(12);
    object.getDWFlag("f").assign(true);
    object.getORMap("m").getPNCounter("milk").add(2);

    assertThat(first(object.getORSet("s", ElementType.NUMBER))).isEqualTo(Set.of(7L));
    assertThat(first(object.getMVRegister("r"))).isEqualTo(Set.of("x"));
    assertThat(first(object.getMaxRegister("l", ElementType.NUMBER))).isEqualTo(Optional.of(12L));
    assertThat(first(object.getDWFlag("f"))).isEqualTo(true);
    CompletableFuture<Long> milk = new CompletableFuture<>();
    try (Watch watch = object.getORMap("m").watch(map -> milk.complete(map.getPNCounter("milk")))) {
      assertThat(milk).succeedsWithin(Wait.PATIENCE).isEqualTo(2L);
    }
  }

  private static Object first(Watchable<?> watched) throws InterruptedException {
    Recorder<Object> told = new Recorder<>();
    try (Watch watch = watched.watch(told)) {
      Object value = told.next();
      assertThat(told.next()).isEqualTo(COMPLETE);
      return value;
    }
  }

  @Test
  default void valueInAMap_isWatchedByItself() throws InterruptedException {
    ORMap<String> cart = pair().objectHere().getORMap("cart");
    cart.getPNCounter("bread").add(1);
    Recorder<Long> told = new Recorder<>();
    try (Watch watch = cart.getPNCounter("milk").watch(told)) {
      assertThat(told.until(COMPLETE)).containsExactly(0L, COMPLETE);
      cart.getPNCounter("bread").add(1);
      cart.getPNCounter("milk").add(2);
      assertThat(told.next()).isEqualTo(2L);
      cart.remove("milk");
      assertThat(told.next()).isEqualTo(0L);
    }
  }

  @Test
  default void elementsOfAnotherType_areToldAsSuch_andTheWatchGoesOn() throws InterruptedException {
    ORSet<String> texts = pair().objectHere().getORSet("s");
    texts.add("x");
    Recorder<Set<Number>> told = new Recorder<>();
    try (Watch watch = pair().objectHere().getORSet("s", ElementType.NUMBER).watch(told)) {
      assertThat(told.next()).isInstanceOf(MisoException.WrongType.class);
      assertThat(told.next()).isEqualTo(COMPLETE);
      texts.remove("x");
      assertThat(told.next()).isEqualTo(Set.of());
    }
  }

  @Test
  default void slowWatcher_isToldTheLatest_andHoldsUpNobody() throws InterruptedException {
    PNCounter counter = pair().objectHere().getPNCounter("sum");
    CountDownLatch goOn = new CountDownLatch(1);
    List<Long> slowly = new ArrayList<>();
    CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
    Recorder<Long> told = new Recorder<>();
    Watcher<Long> slow = value -> {
      slowly.add(value);
      await(goOn);
      if (value == 1_000) {
        caughtUp.complete(true);
      }
    };
    try (Watch held = counter.watch(slow);
        Watch watch = counter.watch(told)) {
      for (int i = 0; i < 1_000; i++) {
        counter.add(1);
      }
      told.until(1_000L);
      goOn.countDown();

      assertThat(caughtUp).succeedsWithin(Wait.PATIENCE);
      assertThat(slowly).hasSizeLessThan(100).isSorted();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  default void watcher_mayCallTheSdk_andBlock() {
    PNCounter counter = pair().objectHere().getPNCounter("sum");
    PNCounter seen = pair().objectHere().getPNCounter("seen");
    try (Watch watch = counter.watch(value -> seen.add(value + 1))) {
      counter.add(1);
      Wait.until("both values are added", () -> seen.getValue() >= 2);
    }
  }

  @Test
  default void watcherThatThrows_isToldTheNextValue() {
    PNCounter counter = pair().objectHere().getPNCounter("sum");
    CompletableFuture<Throwable> thrown = new CompletableFuture<>();
    CompletableFuture<Long> next = new CompletableFuture<>();
    Watcher<Long> throwing = value -> {
      if (value == 0) {
        Thread.currentThread()
            .setUncaughtExceptionHandler((thread, failure) -> thrown.complete(failure));
        throw new IllegalArgumentException("of the watcher");
      }
      next.complete(value);
    };
    try (Watch watch = counter.watch(throwing)) {
      assertThat(thrown)
          .succeedsWithin(Wait.PATIENCE)
          .satisfies(failure -> assertThat(failure).hasMessage("of the watcher"));
      counter.add(3);
      assertThat(next).succeedsWithin(Wait.PATIENCE).isEqualTo(3L);
    }
  }

  @Test
  default void closedWatch_isToldNothing() throws InterruptedException {
    PNCounter counter = pair().objectHere().getPNCounter("sum");
    Recorder<Long> closed = new Recorder<>();
    Recorder<Long> open = new Recorder<>();
    Watch ended = counter.watch(closed);
    closed.until(COMPLETE);
    try (Watch watch = counter.watch(open)) {
      ended.close();
      ended.close();
      counter.add(1);
      open.until(1L);
    }

    assertThat(closed.isToldMore()).isFalse();
  }

  @Test
  default void closedMiso_endsItsWatches_withoutAWord() throws InterruptedException {
    Recorder<Long> told = new Recorder<>();
    Watch watch;
    try (Miso another = anotherFunctionHere()) {
      watch = another.statefulObject().getPNCounter("sum").watch(told);
      told.until(COMPLETE);
    }
    watch.close();

    assertThat(told.isToldMore()).isFalse();
  }

  @Test
  default void watchOfANameThatIsNone_endsAsInvalid() throws InterruptedException {
    Recorder<Long> told = new Recorder<>();
    try (Watch watch = pair().objectHere().getPNCounter("n".repeat(1025)).watch(told)) {
      assertThat(told.next())
          .isInstanceOfSatisfying(
              MisoException.InvalidRequest.class, why -> assertThat(why.field()).isEqualTo("name"));
    }
  }
}
