package io.miso.node.engine.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.MVRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.operation.Update;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NameMapTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 1, 1);
  private static final Value K = Value.of("k");
  private static final Value FIVE = Value.of(5);

  @Test
  void typesOfOneKey_haveNamesOfTheirOwn_andGoTogether() {
    ORMap map = assign(ORMap.empty(), K, CrdtType.OR_SET, "set");
    map = assign(map, K, CrdtType.PNCOUNTER, "old");
    map = assign(map, K, CrdtType.PNCOUNTER, "counter");

    assertThat(new NameMap(map).name(K, CrdtType.OR_SET)).contains("set");
    assertThat(new NameMap(map).name(K, CrdtType.PNCOUNTER)).contains("counter");
    assertThat(new NameMap(map).name(K, CrdtType.GSET)).isEmpty();
    ORMap removed = map.remove(K).state();
    assertThat(new NameMap(removed).contains(K)).isFalse();
    assertThat(removed.isLive()).isFalse();
  }

  @Test
  void textAndNumber_areTwoKeys_eachListedByItsKind() {
    ORMap map = assign(ORMap.empty(), Value.of("5"), CrdtType.GSET, "text");
    map = assign(map, FIVE, CrdtType.GSET, "number");
    map = assign(map, K, CrdtType.GSET, "k");

    NameMap names = new NameMap(map);
    assertThat(names.name(Value.of("5"), CrdtType.GSET)).contains("text");
    assertThat(names.name(FIVE, CrdtType.GSET)).contains("number");
    assertThat(names.keys(Value.Kind.TEXT)).containsExactly(Value.of("5"), K);
    assertThat(names.keys(Value.Kind.NUMBER)).containsExactly(FIVE);
  }

  @Test
  void typeThatIsAskedFor_decidesOnlyWhereAKeyHasSeveral() {
    ORMap one = assign(ORMap.empty(), K, CrdtType.PNCOUNTER, "counter");
    ORMap two = assign(one, K, CrdtType.GSET, "set");

    for (CrdtType asked : List.of(CrdtType.MV_REGISTER, CrdtType.PNCOUNTER, CrdtType.EW_FLAG)) {
      assertThat(new NameMap(one).typeOf(K, asked)).contains(CrdtType.PNCOUNTER);
      assertThat(new NameMap(one).typeOf(FIVE, asked)).isEmpty();
    }
    assertThat(new NameMap(two).typeOf(K, CrdtType.PNCOUNTER)).contains(CrdtType.PNCOUNTER);
    assertThat(new NameMap(two).typeOf(K, CrdtType.EW_FLAG)).isEmpty();
    assertThat(new NameMap(two).typeOf(K, CrdtType.MV_REGISTER))
        .as("number 0, which also stands for no type")
        .contains(CrdtType.GSET);
  }

  @Test
  void keysOfOneKind_areAnsweredInIt_whateverKindIsAskedFor() {
    ORMap numbers = assign(ORMap.empty(), FIVE, CrdtType.GSET, "x");
    ORMap both = assign(numbers, Value.of("7"), CrdtType.GSET, "x");

    assertThat(new NameMap(numbers).keysAs(Value.Kind.TEXT)).containsExactly(FIVE);
    assertThat(new NameMap(both).keysAs(Value.Kind.TEXT)).containsExactly(Value.of("7"));
    assertThat(new NameMap(both).keysAs(Value.Kind.NUMBER)).containsExactly(FIVE);
    assertThat(new NameMap(ORMap.empty()).keysAs(Value.Kind.NUMBER)).isEmpty();
  }

  @Test
  void textsOfNumbers_areNumbersToWhoAsksForThem_whereThereIsNoOtherKey() {
    ORMap texts = ORMap.empty();
    for (String text : List.of("10", "9", "-0.5", "1e-7")) {
      texts = assign(texts, Value.of(text), CrdtType.GSET, "x");
    }

    assertThat(new NameMap(texts).keysAs(Value.Kind.NUMBER))
        .containsExactly(Value.of(-0.5), Value.of(1e-7), Value.of(9), Value.of(10));
    assertThat(new NameMap(texts).keysAs(Value.Kind.TEXT)).hasSize(4).contains(Value.of("10"));
    for (String text : List.of("k", "", "05", "NaN")) {
      ORMap more = assign(texts, Value.of(text), CrdtType.GSET, "x");
      assertThat(new NameMap(more).keysAs(Value.Kind.NUMBER)).as(text).isEmpty();
    }
  }

  @Test
  void whatElseAMapHolds_isNoKey() {
    ORMap map = ORMap.empty()
        .update(K, ORSet.empty(), set -> set.add(REPLICA, FIVE))
        .state()
        .update(
            FIVE,
            ORMap.empty(),
            inner -> inner.update(
                Value.of(CrdtType.GSET.number()),
                MVRegister.empty(),
                register -> register.assign(REPLICA, FIVE)))
        .state();

    NameMap names = new NameMap(map);
    assertThat(names.contains(K)).isFalse();
    assertThat(names.name(FIVE, CrdtType.GSET)).isEmpty();
    assertThat(names.keys(Value.Kind.TEXT)).isEmpty();
    assertThat(names.keys(Value.Kind.NUMBER)).isEmpty();
  }

  private static ORMap assign(ORMap map, Value key, CrdtType type, String name) {
    Update.MapUpdate outer = (Update.MapUpdate) NameMap.assign(key, type, name);
    Update.MapUpdate inner = (Update.MapUpdate) outer.update();
    Update.RegisterAssign named = (Update.RegisterAssign) inner.update();
    return map.update(
            outer.field().key(),
            ORMap.empty(),
            types -> types.update(
                inner.field().key(),
                MVRegister.empty(),
                names -> names.assign(REPLICA, named.value())))
        .state();
  }
}
