package io.miso.node.engine.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.GCounter;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import io.miso.node.settings.LimitCounts;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class UpdateRulesCoreTest {
  private static final ReplicaId REPLICA = new ReplicaId(1, 2, 1);
  private static final NodeId OTHER = new NodeId(3, 4);
  private static final ReplicaId OTHER_REPLICA = new ReplicaId(3, 4, 1);
  private static final Value ONE = Value.of(1);
  private static final List<Update> EVERY_UPDATE = List.of(
      new Update.CounterAdd(1),
      new Update.CounterSubtract(1),
      new Update.SetAdd(Value.of("a")),
      new Update.SetRemove(Value.of("a")),
      new Update.RegisterAssign(ONE),
      new Update.FlagAssign(true),
      new Update.Delete(),
      new Update.RightsTransfer(OTHER, 1),
      new Update.MapUpdate(new Field(ONE, CrdtType.GCOUNTER), new Update.CounterAdd(1)),
      new Update.MapRemove(ONE),
      new Update.MapClear());

  private final UpdateRules rules = new UpdateRules(
      TestNodes.settings(
              "limits { value-bytes = 100, key-bytes = 10, elements-per-crdt = 2, fields-per-map = 2, map-depth = 2 }")
          .limits(),
      TestNodes.stamps(() -> 1_000),
      new LimitCounts());

  @Test
  void eachType_acceptsItsUpdatesAndDeletion_andNoOthers() {
    Map<CrdtType, Set<Integer>> accepted = new EnumMap<>(CrdtType.class);
    accepted.put(CrdtType.GCOUNTER, Set.of(0, 6));
    accepted.put(CrdtType.PNCOUNTER, Set.of(0, 1, 6));
    accepted.put(CrdtType.BOUNDED_COUNTER, Set.of(0, 1, 6, 7));
    accepted.put(CrdtType.GSET, Set.of(2, 6));
    accepted.put(CrdtType.OR_SET, Set.of(2, 3, 6));
    accepted.put(CrdtType.RW_SET, Set.of(2, 3, 6));
    accepted.put(CrdtType.MV_REGISTER, Set.of(4, 6));
    accepted.put(CrdtType.LWW_REGISTER, Set.of(4, 6));
    accepted.put(CrdtType.MAX_REGISTER, Set.of(4, 6));
    accepted.put(CrdtType.MIN_REGISTER, Set.of(4, 6));
    accepted.put(CrdtType.EW_FLAG, Set.of(5, 6));
    accepted.put(CrdtType.DW_FLAG, Set.of(5, 6));
    accepted.put(CrdtType.DOCUMENT, Set.of(6));
    accepted.put(CrdtType.OR_MAP, Set.of(6, 8, 9, 10));
    Arrays.stream(CrdtType.values())
        .filter(CrdtType::isCellBased)
        .forEach(type -> accepted.put(type, Set.of(6)));
    accepted.put(CrdtType.SORTED_SET, Set.of(3, 6));
    accepted.put(CrdtType.HYPER_LOG_LOG, Set.of(2, 6));
    for (CrdtType type : CrdtType.values()) {
      for (int i = 0; i < EVERY_UPDATE.size(); i++) {
        assertThat(UpdateRules.accepts(type.empty(), EVERY_UPDATE.get(i)))
            .as("%s %s", type, EVERY_UPDATE.get(i))
            .isEqualTo(Objects.requireNonNull(accepted.get(type)).contains(i));
      }
    }
  }

  @Test
  void updateThatWrites_leavesAnEventOfItsReplica_andNoOtherDoes() throws Exception {
    for (CrdtType type : CrdtType.values()) {
      Crdt<?> written = written(type);
      for (Update update : EVERY_UPDATE) {
        if (UpdateRules.accepts(written, update) && !(update instanceof Update.RightsTransfer)) {
          Crdt<?> after = rules.apply(written, update, OTHER_REPLICA).state();
          boolean isMaximum = type == CrdtType.MAX_REGISTER
              || type == CrdtType.MIN_REGISTER
              || type == CrdtType.HYPER_LOG_LOG;
          assertThat(Crdt.exceeds(after, written, OTHER_REPLICA))
              .as("%s %s", type, update)
              .isEqualTo(UpdateRules.writes(type, update) && !isMaximum);
        }
      }
    }
  }

  /** Something to change; counters have rights of the replica that changes them. */
  private Crdt<?> written(CrdtType type) throws Exception {
    Crdt<?> state = type.empty();
    for (Update update : EVERY_UPDATE) {
      if (UpdateRules.accepts(state, update) && UpdateRules.writes(type, update)) {
        boolean counts = type == CrdtType.BOUNDED_COUNTER;
        if (!counts || update instanceof Update.CounterAdd) {
          state = rules.apply(state, update, counts ? OTHER_REPLICA : REPLICA).state();
        }
      }
    }
    return state;
  }

  @Test
  void removals_writeNoEvent_exceptWhereRemovalWins() {
    assertThat(UpdateRules.writes(CrdtType.OR_SET, new Update.SetRemove(ONE))).isFalse();
    assertThat(UpdateRules.writes(CrdtType.RW_SET, new Update.SetRemove(ONE))).isTrue();
    assertThat(UpdateRules.writes(CrdtType.EW_FLAG, new Update.FlagAssign(false)))
        .isFalse();
    assertThat(UpdateRules.writes(CrdtType.DW_FLAG, new Update.FlagAssign(false)))
        .isTrue();
    assertThat(UpdateRules.writes(CrdtType.OR_MAP, new Update.MapRemove(ONE))).isFalse();
    assertThat(UpdateRules.writes(CrdtType.GSET, new Update.Delete())).isFalse();
  }

  @Test
  void amounts_areAboveZero() {
    for (long amount : new long[] {0, -1, Long.MIN_VALUE}) {
      for (CrdtType type : List.of(CrdtType.GCOUNTER, CrdtType.PNCOUNTER)) {
        assertThat(refused(type.empty(), new Update.CounterAdd(amount)).reason())
            .isEqualTo(Reason.INVALID);
      }
      assertThat(refused(PNCounter.empty(), new Update.CounterSubtract(amount)).field())
          .isEqualTo("value");
    }
  }

  @Test
  void amountThatWouldOverflowTheOwnEntry_isOutOfRange() {
    Crdt<?> full = GCounter.empty().add(REPLICA, Long.MAX_VALUE).state();

    assertThat(refused(full, new Update.CounterAdd(1)).reason()).isEqualTo(Reason.OUT_OF_RANGE);
  }

  @Test
  void setThatIsFull_takesWhatItHasAndNothingElse() throws Exception {
    for (CrdtType type : List.of(CrdtType.GSET, CrdtType.OR_SET, CrdtType.RW_SET)) {
      Crdt<?> set = type.empty();
      for (int i = 0; i < 2; i++) {
        set = rules.apply(set, new Update.SetAdd(Value.of(i)), REPLICA).state();
      }
      assertThat(
              rules.apply(set, new Update.SetAdd(Value.of(1)), REPLICA).state().isLive())
          .isTrue();
      assertThat(refused(set, new Update.SetAdd(Value.of(2))).reason()).isEqualTo(Reason.LIMIT);
    }
  }

  @Test
  void valueOfExactlyTheLimit_isAccepted() throws Exception {
    for (Value value :
        List.of(Value.of("x".repeat(100)), Value.of("ä".repeat(50)), Value.of(new byte[100]))) {
      assertThat(rules
              .apply(CrdtType.GSET.empty(), new Update.SetAdd(value), REPLICA)
              .state()
              .isLive())
          .isTrue();
    }
  }

  @ParameterizedTest
  @MethodSource("valuesBeyondTheLimit")
  void valueBeyondTheLimit_isRefused(Value large) {

    for (CrdtType type : List.of(CrdtType.GSET, CrdtType.OR_SET)) {
      assertThat(refused(type.empty(), new Update.SetAdd(large)).reason()).isEqualTo(Reason.LIMIT);
    }
    assertThat(refused(CrdtType.MV_REGISTER.empty(), new Update.RegisterAssign(large))
            .field())
        .isEqualTo("value");
  }

  static Stream<Value> valuesBeyondTheLimit() {
    return Stream.of(
        Value.of("x".repeat(101)),
        Value.of("ä".repeat(51)),
        Value.of(new byte[101]),
        Value.array(Collections.nCopies(100, Value.of(1))));
  }

  @Test
  void publishedServices_addOneKindAlone() throws Exception {
    Crdt<?> set =
        rules.apply(CrdtType.OR_SET.empty(), new Update.SetAdd(ONE), REPLICA).state();
    Value text = Value.of("1");

    assertThat(refused(set, Update.SetAdd.ofOneKind(text)).reason()).isEqualTo(Reason.WRONG_TYPE);
    assertThat(((ORSet) rules.apply(set, new Update.SetAdd(text), REPLICA).state()).values())
        .containsExactly(ONE, text);
  }

  @Test
  void removalFromAFullRemoveWinsSet_needsRoomUnlessTheElementIsKnown() throws Exception {
    Crdt<?> set = CrdtType.RW_SET.empty();
    set = rules.apply(set, new Update.SetAdd(Value.of(1)), REPLICA).state();
    set = rules.apply(set, new Update.SetRemove(Value.of(2)), REPLICA).state();

    assertThat(refused(set, new Update.SetRemove(Value.of(3))).reason()).isEqualTo(Reason.LIMIT);
    assertThat(rules.apply(set, new Update.SetAdd(Value.of(2)), REPLICA).state().isLive())
        .isTrue();
  }

  @Test
  void assignmentOfALastWriterRegister_isStampedAboveWhatItHasSeen() throws Exception {
    long ahead = Long.MAX_VALUE / 2;
    LWWRegister seen = LWWRegister.empty().assign(OTHER_REPLICA, ahead, ONE).state();

    LWWRegister after = (LWWRegister)
        rules.apply(seen, new Update.RegisterAssign(Value.of(2)), REPLICA).state();
    LWWRegister fresh = (LWWRegister) rules
        .apply(LWWRegister.empty(), new Update.RegisterAssign(ONE), REPLICA)
        .state();

    assertThat(after.value()).contains(Value.of(2));
    assertThat(after.latest().orElseThrow().stamp()).isEqualTo(ahead + 1);
    assertThat(fresh.latest().orElseThrow().stamp())
        .as("the wild stamp is not followed")
        .isLessThan(ahead);
    LWWRegister last =
        LWWRegister.empty().assign(OTHER_REPLICA, Long.MAX_VALUE, ONE).state();
    assertThat(refused(last, new Update.RegisterAssign(ONE)).reason())
        .isEqualTo(Reason.OUT_OF_RANGE);
  }

  @Test
  void nullByItself_isNoElementValueOrKey() {
    Value none = Value.nullValue();
    assertThat(refused(CrdtType.OR_SET.empty(), new Update.SetAdd(none)).field())
        .isEqualTo("value");
    assertThat(refused(CrdtType.MAX_REGISTER.empty(), new Update.RegisterAssign(none))
            .reason())
        .isEqualTo(Reason.INVALID);
    assertThat(refused(ORMap.empty(), new Update.MapRemove(none)).field()).isEqualTo("key");
  }

  private Refused refused(Crdt<?> state, Update update) {
    UpdateRules.RefusedException thrown = catchThrowableOfType(
        UpdateRules.RefusedException.class, () -> rules.apply(state, update, REPLICA));
    return thrown.refused();
  }
}
