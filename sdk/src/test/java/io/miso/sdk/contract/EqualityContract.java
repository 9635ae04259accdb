package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.miso.sdk.Batch;
import io.miso.sdk.CrdtList;
import io.miso.sdk.CrdtLog;
import io.miso.sdk.CrdtSortedSet;
import io.miso.sdk.Document;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORMap;
import io.miso.sdk.ORSet;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.jackson.Jackson3Elements;
import io.miso.sdk.jackson.JacksonElements;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** {@code requireEqual} for other stored forms in logs, maps and sorted sets, and after writes of its batch. */
interface EqualityContract {

  record Part(int id, int count) {}

  /** Is written without its spaces, and read in lower case. */
  record Tag(String name) {
    @JsonCreator
    static Tag read(String stored) {
      return new Tag(stored.toLowerCase(Locale.ROOT));
    }

    @JsonValue
    String written() {
      return name.strip();
    }
  }

  ElementType<Part> PARTS = JacksonElements.of(Part.class);

  Pair pair();

  private static Part part(int id) {
    return new Part(id, 0);
  }

  private static Element older(int id) {
    return Element.ofObject(Map.of("id", id));
  }

  private static Element newer(int id) {
    return Element.ofObject(Map.of("id", id, "count", 0, "unknown", true));
  }

  @Test
  default void requireEqual_followsTheWritesOfItsBatchToASet() {
    StatefulObject object = pair().objectHere();
    List.of(older(1), older(2), newer(3), older(4), older(5))
        .forEach(object.getORSet("set", ElementType.ELEMENT)::add);
    Batch batch = object.batch().withTtl(Duration.ofHours(1));
    ORSet<Part> set = batch.getORSet("set", PARTS);
    set.addAsync(part(6));
    set.addAsync(part(2)); // the node finds the stored form
    set.addAsync(part(3)); // it does not, so the set gets a second form
    set.removeAsync(part(4));
    set.removeAsync(part(5));
    set.addIfAbsentAsync(part(5));
    batch.requireEqual(set, Set.of(part(1), part(2), part(3), part(5), part(6)));
    assertThat(batch.once("id", Duration.ofHours(1)).tryApply()).isTrue();

    List.of(older(1), older(2)).forEach(object.getORSet("popped", ElementType.ELEMENT)::add);
    for (int left : List.of(1, 2)) {
      Batch popping = object.batch();
      popping.getORSet("popped", ElementType.ELEMENT).popAsync();
      popping.requireEqual(object.getORSet("popped", PARTS), Set.of(part(left)));
      assertThat(popping.tryApply()).isEqualTo(left == 2);
    }
  }

  @Test
  default void requireEqual_followsTheWritesOfItsBatchToAListOrLog() {
    StatefulObject object = pair().objectHere();
    for (Element stored : List.of(older(1), newer(1), older(2))) {
      object.getList("list", ElementType.ELEMENT).pushBack(stored);
      object.getLog("log", 0, ElementType.ELEMENT).append(stored);
    }
    Batch batch = object.batch();
    CrdtList<Part> list = batch.getList("list", PARTS);
    CrdtLog<Part> log = batch.getLog("log", 3, PARTS);
    assertThat(
            object.batch().requireEqual(log, List.of(part(1), part(2), part(1))).tryApply())
        .isFalse();

    batch.requireEqual(log, List.of(part(1), part(1), part(2)));
    list.popFrontAsync();
    list.pushFrontAsync(part(0));
    list.pushBackAsync(part(1));
    log.appendAsync(part(3));
    batch.requireEqual(list, List.of(part(0), part(1), part(2), part(1)));
    assertThat(batch.requireEqual(log, List.of(part(1), part(2), part(3))).tryApply())
        .isTrue();
  }

  @Test
  default void requireEqual_followsTheWritesOfItsBatchToRegisters() {
    StatefulObject object = pair().objectHere();
    List<String> keys = List.of("kept", "assigned", "removed");
    keys.forEach(
        key -> object.getORMap("map").getLWWRegister(key, ElementType.ELEMENT).assign(older(1)));
    object.getMaxRegister("max", ElementType.ELEMENT).assign(older(2));
    Batch batch = object.batch();
    ORMap<String> map = batch.getORMap("map");
    map.getLWWRegister("kept", PARTS).assignIfAbsentAsync(part(1));
    map.getLWWRegister("assigned", PARTS).assignAsync(part(1));
    map.removeAsync("removed");
    map.getLWWRegister("removed", ElementType.ELEMENT).assignIfAbsentAsync(newer(1));
    batch.getMaxRegister("max", PARTS).assignAsync(part(1));
    keys.forEach(key -> batch.requireEqual(map.getLWWRegister(key, PARTS), part(1)));
    assertThat(batch.requireEqual(batch.getMaxRegister("max", PARTS), part(2)).tryApply())
        .isTrue();

    Batch changing = object.batch();
    changing.getORMap("map").getLWWRegister("kept", PARTS).assignAsync(part(2));
    assertThat(changing.requireEqual(map.getLWWRegister("kept", PARTS), part(1)).tryApply())
        .isFalse();
  }

  @Test
  default void requireEqual_followsTheEditsOfItsBatchToADocument() {
    record Cart(List<Part> parts, long total, @Nullable String note, String state) {}
    ElementType<Cart> type = Jackson3Elements.of(Cart.class);
    StatefulObject object = pair().objectHere();
    Map<String, @Nullable Object> stored = new HashMap<>(
        Map.of("parts", List.of(Map.of("id", 1), Map.of("id", 2)), "a/b", 1, "unknown", 1));
    stored.put("note", null);
    object.getDocument("cart", ElementType.ELEMENT).set(Element.ofObject(stored));
    Batch batch = object.batch();
    Document<Cart> cart = batch.getDocument("cart", type);
    cart.incrementAsync("/total", 2);
    cart.incrementAsync("/unknown", 0.5);
    cart.removeAsync("/parts/0");
    cart.removeAsync("/a~1b");
    cart.appendAsync("/parts", part(3));
    cart.insertAsync("/parts", 0, part(4));
    cart.setAsync("/parts/1/count", 7);
    cart.setDefaultAsync("/note", "ignored");
    cart.setDefaultAsync("/state", "new");
    Cart expected = new Cart(List.of(part(4), new Part(2, 7), part(3)), 2, null, "new");
    assertThat(batch.requireEqual(cart, expected).tryApply()).isTrue();

    Batch invalid = object.batch();
    invalid.getDocument("cart", type).incrementAsync("/parts", 1);
    assertThatThrownBy(invalid.requireEqual(cart, expected)::apply)
        .isInstanceOf(MisoException.InvalidRequest.class);
  }

  @Test
  default void requireEqual_comparesTheValuesOfAMapAsTheirTypeReadsThem() {
    StatefulObject object = pair().objectHere();
    ORMap<String> map = object.getORMap("map");
    map.getLWWRegister("a", ElementType.ELEMENT).assign(older(1));
    map.getLWWRegister("b", ElementType.ELEMENT).assign(newer(2));
    assertThat(List.of(
            Map.of("a", part(1), "b", part(2)),
            Map.of("a", part(1), "b", part(1)),
            Map.of("a", part(1), "b", part(2), "c", part(3)),
            Map.of("a", part(1))))
        .map(values -> object.batch().requireEqual(map, values, PARTS).tryApply())
        .containsExactly(true, false, false, false);

    Batch batch = object.batch();
    batch.getORMap("map").removeAsync("b");
    batch.getORMap("map").getLWWRegister("c", PARTS).assignAsync(part(3));
    assertThat(
            batch.requireEqual(map, Map.of("a", part(1), "c", part(3)), PARTS).tryApply())
        .isTrue();
  }

  @Test
  default void requireEqual_readsASetInAMapAsAnArray_andANestedMapAsAnObject() {
    record Shelf(Part top, long visits) {}
    StatefulObject object = pair().objectHere();
    object.getORMap("sets").getORSet("a", ElementType.ELEMENT).add(older(1));
    ORMap<String> shelf = object.getORMap("maps").getORMap("a");
    shelf.getLWWRegister("top", ElementType.ELEMENT).assign(older(1));
    shelf.getPNCounter("visits").add(2);

    Batch batch = object.batch();
    batch.getORMap("sets").getORSet("a", PARTS).addAsync(part(2));
    batch.getORMap("maps").getORMap("a").getPNCounter("visits").addAsync(1);
    batch.requireEqual(
        object.getORMap("sets"),
        Map.of("a", new Part[] {part(2), part(1)}),
        JacksonElements.of(Part[].class));
    batch.requireEqual(
        object.getORMap("maps"),
        Map.of("a", new Shelf(part(1), 3)),
        JacksonElements.of(Shelf.class));
    assertThat(batch.tryApply()).isTrue();
  }

  @Test
  default void requireEqual_doesNotMatchTwoFormsOfAKeyWithOneEntry() {
    StatefulObject object = pair().objectHere();
    object.getORMap("map").getLWWRegister("AB", PARTS).assign(part(1));
    ORMap<Tag> map = object.getORMap("map", JacksonElements.of(Tag.class));
    assertThat(List.of(
            Map.of(new Tag("ab"), part(1)), Map.of(new Tag("ab"), part(1), new Tag("Ab"), part(1))))
        .map(values -> object.batch().requireEqual(map, values, PARTS).tryApply())
        .containsExactly(true, false);

    Map<Tag, Part> colliding = Map.of(new Tag("ab"), part(1), new Tag("ab "), part(2));
    assertThatThrownBy(() -> object.batch().requireEqual(map, colliding, PARTS))
        .isInstanceOf(MisoException.InvalidRequest.class)
        .hasMessageContaining("two keys");
  }

  @Test
  default void requireEqual_followsAnExpiryTimeOfItsBatch() {
    StatefulObject object = pair().objectHere();
    Map.of("2000", Set.of(part(2)), "3000", Set.of(part(1), part(2))).forEach((year, left) -> {
      object.getORSet(year, ElementType.ELEMENT).add(older(1));
      Batch batch = object.batch();
      batch.getORSet(year).expireAtAsync(Instant.parse(year + "-01-01T00:00:00Z"));
      batch.getORSet(year, ElementType.ELEMENT).addAsync(older(2));
      assertThat(batch.requireEqual(batch.getORSet(year, PARTS), left).tryApply())
          .as(year)
          .isTrue();
    });
  }

  @Test
  default void requireEqual_seesOneElementThatItsBatchAddsInTwoForms() {
    StatefulObject object = pair().objectHere();
    Batch batch = object.batch();
    batch.getORSet("set", ElementType.ELEMENT).addAsync(older(1));
    ORSet<Part> set = batch.getORSet("set", PARTS);
    set.addAsync(part(1));
    assertThat(batch.requireEqual(set, Set.of(part(1))).tryApply()).isTrue();
  }

  @Test
  default void requireEqual_appliesTheWritesOnceOrNotAtAll() {
    StatefulObject object = pair().objectHere();
    CrdtList<Part> list = object.getList("list", PARTS);
    for (int expected : List.of(2, 1)) {
      Batch batch = object.batch();
      batch.getList("list", ElementType.ELEMENT).pushBackAsync(older(1));
      assertThat(batch.requireEqual(list, List.of(part(expected))).tryApply())
          .isEqualTo(expected == 1);
    }
    assertThat(object.getList("list", ElementType.ELEMENT).popFront()).contains(older(1));
    assertThat(list.size()).isZero();
  }

  @Test
  default void requireEqual_leavesTheErrorToTheFirstOperationThatFails() {
    StatefulObject object = pair().objectHere();
    object.getDocument("part", ElementType.ELEMENT).set(older(1));
    Map.of(1, MisoException.InvalidRequest.class, 2, MisoException.ConditionFailed.class)
        .forEach((id, error) -> {
          Batch batch = object.batch();
          Document<Part> document = batch.getDocument("part", PARTS);
          batch.requireEqual(document, part(id));
          document.appendAsync("/id", 1);
          assertThatThrownBy(batch.requireEqual(document, part(id))::apply).isInstanceOf(error);
        });
  }

  @Test
  default void requireEqual_refusesAMapWithOneLargeSet() {
    StatefulObject object = pair().objectHere();
    ORMap<String> map = object.getORMap("map");
    for (int i = 0; i < 100; i++) {
      map.getORSet("a").add(i + "x".repeat(1_000));
    }
    Batch batch = object
        .batch()
        .requireEqual(map, Map.of("a", new Part[] {part(1)}), JacksonElements.of(Part[].class));
    assertThatThrownBy(batch::apply)
        .isInstanceOf(MisoException.LimitExceeded.class)
        .hasMessageContaining("require its version");
  }

  @Test
  default void requireEqual_findsKeysAndMembersInAnotherForm() {
    ElementType<Instant> times = JacksonElements.of(Instant.class);
    Instant first = Instant.parse("2027-01-01T00:00:00Z");
    Instant second = first.plusSeconds(1);
    StatefulObject object = pair().objectHere();
    object.getSortedSet("due").put("2027-01-01T00:00:00.000Z", 1);
    object.getORMap("counts").getPNCounter("2027-01-01T05:00+05:00").add(1);
    CrdtSortedSet<Instant> due = object.getSortedSet("due", times);
    assertThat(List.of(Map.of(first, 1), Map.of(first, 2), Map.of(second, 1)))
        .map(scores -> object.batch().requireEqual(due, scores).tryApply())
        .containsExactly(true, false, false);

    Batch batch = object.batch();
    ORMap<Instant> counts = batch.getORMap("counts", times);
    batch.getSortedSet("due", times).addAsync(first, 1);
    batch.getSortedSet("due", times).putAsync(second, 5);
    counts.getPNCounter(first).addAsync(1);
    batch.requireEqual(due, Map.of(first, 2, second, 5));
    assertThat(batch.requireEqual(counts, Map.of(first, 2), ElementType.NUMBER).tryApply())
        .isTrue();
    assertThatThrownBy(() ->
            object.batch().requireEqual(object.getSortedSet("due", PARTS), Map.of(part(1), 1)))
        .isInstanceOf(MisoException.InvalidRequest.class);
  }
}
