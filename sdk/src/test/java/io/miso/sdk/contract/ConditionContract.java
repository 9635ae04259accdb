package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miso.sdk.Batch;
import io.miso.sdk.Conditional;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.MisoException;
import io.miso.sdk.MisoException.ConditionFailed;
import io.miso.sdk.ORMap;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Versioned;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

interface ConditionContract {
  Duration HOUR = Duration.ofHours(1);

  Pair pair();

  /**
   * A CRDT for tests of all types.
   *
   * @param value its value after the first write
   */
  record Subject(String name, Conditional<?> crdt, Runnable write, Element value) {}

  private static List<Subject> allTypes(StatefulObject o) {
    Element a = Element.of("a");
    Element onlyA = Element.ofArray(List.of("a"));
    Element one = Element.of(1);
    return List.of(
        new Subject("mv", o.getMVRegister("mv"), () -> o.getMVRegister("mv").assign("a"), onlyA),
        new Subject(
            "lww", o.getLWWRegister("lww"), () -> o.getLWWRegister("lww").assign("a"), a),
        new Subject(
            "max",
            o.getMaxRegister("max", ElementType.STRING),
            () -> o.getMaxRegister("max", ElementType.STRING).assign("a"),
            a),
        new Subject(
            "min",
            o.getMinRegister("min", ElementType.STRING),
            () -> o.getMinRegister("min", ElementType.STRING).assign("a"),
            a),
        new Subject("or", o.getORSet("or"), () -> o.getORSet("or").add("a"), onlyA),
        new Subject("rw", o.getRWSet("rw"), () -> o.getRWSet("rw").add("a"), onlyA),
        new Subject("gs", o.getGSet("gs"), () -> o.getGSet("gs").add("a"), onlyA),
        new Subject("g", o.getGCounter("g"), () -> o.getGCounter("g").add(1), one),
        new Subject("pn", o.getPNCounter("pn"), () -> o.getPNCounter("pn").add(1), one),
        new Subject(
            "b", o.getBoundedCounter("b"), () -> o.getBoundedCounter("b").add(1), one),
        new Subject(
            "ew", o.getEWFlag("ew"), () -> o.getEWFlag("ew").assign(true), Element.of(true)),
        new Subject(
            "dw", o.getDWFlag("dw"), () -> o.getDWFlag("dw").assign(true), Element.of(true)),
        new Subject(
            "map",
            o.getORMap("map"),
            () -> o.getORMap("map").getORSet("k").add("a"),
            Element.ofObject(Map.of("k", List.of("a")))),
        new Subject(
            "z",
            o.getSortedSet("z"),
            () -> o.getSortedSet("z").add("a", 2),
            Element.ofObject(Map.of("a", 2))),
        new Subject("list", o.getList("list"), () -> o.getList("list").pushBack("a"), onlyA),
        new Subject("log", o.getLog("log"), () -> o.getLog("log").append("a"), onlyA),
        new Subject(
            "hll", o.getHyperLogLog("hll"), () -> o.getHyperLogLog("hll").add("a"), one));
  }

  @Test
  default void everyType_hasAllThreeConditions_andANewVersionAfterADeletion() {
    StatefulObject object = pair().objectHere();
    for (Subject each : allTypes(object)) {
      Conditional<?> crdt = each.crdt();
      String absent = crdt.getVersioned().version();
      assertThat(
              object.batch().requireAbsent(crdt).requireUnchanged(crdt, absent).tryApply())
          .as(each.name())
          .isTrue();
      assertThat(object.batch().requireValue(crdt, each.value()).tryApply())
          .as(each.name())
          .isFalse();

      each.write().run();
      String first = crdt.getVersioned().version();
      assertThat(object
              .batch()
              .requireValue(crdt, each.value())
              .requireUnchanged(crdt, first)
              .tryApply())
          .as(each.name())
          .isTrue();
      assertThat(object.batch().requireAbsent(crdt).tryApply()).as(each.name()).isFalse();
      assertThat(object.batch().requireUnchanged(crdt, absent).tryApply())
          .as(each.name())
          .isFalse();
      assertThat(object.batch().requireValue(crdt, Element.of("other")).tryApply())
          .as(each.name())
          .isFalse();

      object.deleteCrdt(each.name());
      assertThat(object.batch().requireAbsent(crdt).tryApply()).as(each.name()).isTrue();
      assertThat(object.batch().requireUnchanged(crdt, first).tryApply())
          .as(each.name())
          .isFalse();
      each.write().run();
      assertThat(object.batch().requireValue(crdt, each.value()).tryApply())
          .as(each.name())
          .isTrue();
      assertThat(object.batch().requireUnchanged(crdt, first).tryApply())
          .as(each.name())
          .isFalse();
    }
  }

  @Test
  default void version_changesWithAnEqualValue_andIsTheSameOnAllNodes() {
    StatefulObject object = pair().objectHere();
    LWWRegister<String> status = object.getLWWRegister("status");
    PNCounter sum = object.getPNCounter("sum");
    Set<String> versions = new HashSet<>();
    for (int i = 0; i < 3; i++) {
      status.assign("open");
      sum.add(1);
      sum.subtract(1);
      assertThat(versions.add(status.getVersioned().version())).isTrue();
      assertThat(versions.add(sum.getVersioned().version())).isTrue();
    }
    pair().syncHere();

    assertThat(pair().objectThere().getLWWRegister("status").getVersioned())
        .isEqualTo(status.getVersioned());
  }

  @Test
  default void failedCondition_appliesNothing_andIsNamed() {
    StatefulObject object = pair().objectHere();
    LWWRegister<String> status = object.getLWWRegister("status");
    status.assign("paid");
    Batch batch = object.batch();
    CompletionStage<Long> added = batch.getPNCounter("shipped").addAsync(1);
    batch.requireAbsent(object.getORSet("complaints")).requireEqual(status, "open");
    var unused = batch.getLWWRegister("status").assignAsync("shipped");

    assertThatExceptionOfType(ConditionFailed.class)
        .isThrownBy(batch::apply)
        .withMessage(
            "LWWRegister 'status': condition failed: the value is not equal to the expected one; the batch was not applied")
        .matches(e -> e.condition() == ConditionFailed.Kind.EQUAL && e.name().equals("status"));
    assertThat(added)
        .failsWithin(Wait.PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(ConditionFailed.class);
    assertThat(status.getValue()).contains("paid");
    assertThat(object.list()).hasSize(1);
  }

  @Test
  default void conditionsAndVersions_seeTheEarlierWritesOfTheirBatch() {
    StatefulObject object = pair().objectHere();
    Batch batch = object.withTtl(HOUR).batch();
    var unused = batch.getPNCounter("sum").addAsync(2);
    batch.requireEqual(batch.getPNCounter("sum"), 2);
    CompletionStage<Versioned<Long>> after = batch.getPNCounter("sum").getVersionedAsync();
    batch.apply();

    assertThat(after.toCompletableFuture())
        .isCompletedWithValue(object.getPNCounter("sum").getVersioned());
  }

  @Test
  default void typedValues_areCompared_setsInAnyOrder() {
    StatefulObject object = pair().objectHere();
    List.of("b", "a").forEach(object.getORSet("set")::add);
    List.of("b", "a").forEach(object.getList("list")::pushBack);

    assertThat(object
            .batch()
            .requireEqual(object.getORSet("set"), Set.of("a", "b"))
            .requireEqual(object.getList("list"), List.of("b", "a"))
            .requireEqual(object.getEWFlag("never"), false)
            .requireEqual(object.getPNCounter("none"), 0)
            .tryApply())
        .isTrue();
    assertThat(object
            .batch()
            .requireEqual(object.getList("list"), List.of("a", "b"))
            .tryApply())
        .isFalse();
    assertThat(object.batch().requireEqual(object.getORSet("set"), Set.of("a")).tryApply())
        .isFalse();
  }

  @Test
  default void mapField_hasItsOwnValue_andItsExpiryChangesTheVersion() {
    StatefulObject object = pair().objectHere();
    ORMap<String> map = object.getORMap("map");
    map.getPNCounter("stays").add(1);
    map.getPNCounter("goes").add(2);
    assertThat(object
            .batch()
            .requireEqual(map.getPNCounter("goes"), 2)
            .requireAbsent(map.getPNCounter("new"))
            .tryApply())
        .isTrue();
    assertThat(object.batch().requireAbsent(map.getPNCounter("goes")).tryApply())
        .isFalse();

    Batch batch = object.batch();
    var unused = batch.getORMap("map").getPNCounter("goes").expireAfterAsync(Duration.ofMillis(50));
    CompletionStage<Versioned<Long>> before =
        batch.getORMap("map").getPNCounter("goes").getVersionedAsync();
    batch.apply();
    Wait.until("the field has expired", () -> map.getPNCounter("goes").getValue() == 0);

    assertThat(object
            .batch()
            .requireUnchanged(map, before.toCompletableFuture().join().version())
            .tryApply())
        .isFalse();
  }

  @Test
  default void concurrentReadModifyWrites_loseNothing() {
    StatefulObject object = pair().objectHere();
    LWWRegister<String> text = object.getLWWRegister("text");
    IntStream.range(0, 40).parallel().forEach(i -> {
      Batch batch;
      do {
        Versioned<Optional<String>> read = text.getVersioned();
        batch = object.batch().requireUnchanged(text, read.version());
        var unused = batch.getLWWRegister("text").assignAsync(read.value().orElse("") + "x");
      } while (!batch.tryApply());
    });

    assertThat(text.getValue()).contains("x".repeat(40));
  }

  @Test
  default void once_appliesARetryOnlyAfterItsTtl_andIsTestedFirst() {
    StatefulObject object = pair().objectHere();
    PNCounter sum = object.getPNCounter("sum");
    Batch first = object.batch().requireAbsent(sum).once("call-1", HOUR);
    CompletionStage<Long> added = first.getPNCounter("sum").addAsync(5);
    first.apply();
    assertThat(added.toCompletableFuture()).isCompletedWithValue(5L);

    assertThatExceptionOfType(ConditionFailed.class)
        .isThrownBy(object.batch().requireAbsent(sum).once("call-1", HOUR)::apply)
        .withMessageStartingWith("once 'call-1': ")
        .matches(e -> e.condition() == ConditionFailed.Kind.ONCE && e.name().equals("call-1"));
    // A batch that fails for another reason does not use up its id.
    assertThat(object.batch().once("call-2", HOUR).requireAbsent(sum).tryApply())
        .isFalse();
    assertThat(object.batch().once("call-2", Duration.ofMillis(20)).tryApply()).isTrue();
    Wait.until("the id has expired", () -> object.batch().once("call-2", HOUR).tryApply());
  }

  @Test
  default void badConditions_areRefused_andApplyNothing() {
    StatefulObject object = pair().objectHere();
    object.getPNCounter("sum").add(1);
    object.getORSet("large").add("x".repeat(70_000));
    PNCounter elsewhere = pair().here().statefulObject("another").getPNCounter("sum");

    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> object.batch().requireAbsent(elsewhere));
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> object.batch().requireUnchanged(object.getPNCounter("sum"), ""));
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> object.batch().once("id", Duration.ZERO));
    assertThatExceptionOfType(MisoException.WrongType.class)
        .isThrownBy(object.batch().requireAbsent(object.getORSet("sum"))::tryApply);
    assertThatExceptionOfType(MisoException.LimitExceeded.class)
        .isThrownBy(object.batch().requireEqual(object.getORSet("large"), Set.of("x"))::tryApply);
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> object.getLock("job").tryAcquire(HOUR))
        .withMessageContaining("has no primary");
    assertThat(object.list()).hasSize(2);
  }
}
