package io.miso.node.engine.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import io.miso.node.settings.LimitCounts;
import org.junit.jupiter.api.Test;

final class MapUpdatesCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 2, 1);
  private static final Value ONE = Value.of(1);

  private final UpdateRules rules = new UpdateRules(
      TestNodes.settings("limits { key-bytes = 10, fields-per-map = 2, map-depth = 2 }")
          .limits(),
      TestNodes.stamps(() -> 1_000),
      new LimitCounts());

  @Test
  void map_appliesWhatItsFieldWould() throws Exception {
    Field set = new Field(ONE, CrdtType.OR_SET);
    Field inner = new Field(Value.of("in"), CrdtType.OR_MAP);
    Update nested = new Update.MapUpdate(inner, new Update.MapUpdate(set, new Update.SetAdd(ONE)));

    ORMap map = (ORMap) rules.apply(ORMap.empty(), nested, REPLICA).state();

    ORMap in = (ORMap) map.get(inner);
    assertThat(((ORSet) in.get(set)).values()).containsExactly(ONE);
    assertThat(((ORMap)
                rules.apply(map, new Update.MapRemove(inner.key()), REPLICA).state())
            .keys())
        .isEmpty();
    assertThat(UpdateRules.accepts(map, new Update.MapUpdate(set, new Update.CounterAdd(1))))
        .isFalse();
  }

  @Test
  void map_keepsToItsLimits() throws Exception {
    Field counter = new Field(ONE, CrdtType.GCOUNTER);
    Update tooDeep = new Update.CounterAdd(1);
    tooDeep = new Update.MapUpdate(counter, tooDeep);
    for (int level = 0; level < 2; level++) {
      tooDeep = new Update.MapUpdate(new Field(ONE, CrdtType.OR_MAP), tooDeep);
    }
    assertThat(refused(ORMap.empty(), tooDeep)).returns("field", Refused::field);

    Update.MapUpdate longKey = new Update.MapUpdate(
        new Field(Value.of("x".repeat(11)), CrdtType.GCOUNTER), new Update.CounterAdd(1));
    assertThat(refused(ORMap.empty(), longKey)).returns("key", Refused::field);

    Crdt<?> full = ORMap.empty();
    for (int key = 0; key < 2; key++) {
      Field field = new Field(Value.of(key), CrdtType.GCOUNTER);
      full = rules
          .apply(full, new Update.MapUpdate(field, new Update.CounterAdd(1)), REPLICA)
          .state();
    }
    Update third =
        new Update.MapUpdate(new Field(Value.of(2), CrdtType.GCOUNTER), new Update.CounterAdd(1));
    assertThat(refused(full, third)).returns(Reason.LIMIT, Refused::reason);
    Update again =
        new Update.MapUpdate(new Field(ONE, CrdtType.GCOUNTER), new Update.CounterAdd(1));
    assertThat(rules.apply(full, again, REPLICA).state()).isNotEqualTo(full);
  }

  private Refused refused(Crdt<?> state, Update update) {
    UpdateRules.RefusedException thrown = catchThrowableOfType(
        UpdateRules.RefusedException.class, () -> rules.apply(state, update, REPLICA));
    return thrown.refused();
  }
}
