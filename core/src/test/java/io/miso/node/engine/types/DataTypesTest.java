package io.miso.node.engine.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.Field;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks what the compiler cannot: that each operation has its own kind and a type that supports it. */
final class DataTypesTest {
  private static final Value ONE = Value.of(1);
  private static final Update.Expire TTL = new Update.Expire(1_000, true);

  private static final List<Update> UPDATES = List.of(
      new Update.CounterAdd(1),
      new Update.CounterSubtract(1),
      new Update.RightsTransfer(new NodeId(3, 4), 1),
      new Update.RightsTransferByName("kiosk", 1),
      new Update.Spread(Update.Spread.Mode.ONCE),
      new Update.RightsGift(new ReplicaId(3, 4, 1), 0, 1),
      new Update.SetAdd(ONE),
      new Update.SetAddNew(ONE),
      new Update.RegisterAssignIfAbsent(ONE),
      new Update.SetScore(ONE, 1),
      new Update.AddScore(ONE, 1),
      new Update.Push(ONE, true),
      new Update.Append(ONE, 0),
      new Update.AppendCopies(List.of()),
      new Update.MergeRegisters(ONE),
      new Update.Patch(DocumentPatch.of(DocumentPatch.Op.SET, JsonPointer.ROOT, ONE)),
      new Update.Pop(true),
      new Update.SetRemove(ONE),
      new Update.RegisterAssign(ONE),
      new Update.FlagAssign(true),
      new Update.MapUpdate(new Field(ONE, CrdtType.GCOUNTER), new Update.CounterAdd(1)),
      new Update.MapRemove(ONE),
      new Update.MapClear(),
      TTL,
      new Update.Lasting(new Update.CounterAdd(1), TTL),
      new Update.Delete());

  private static final List<Question.What> QUESTIONS = List.of(
      new Question.Whole(),
      new Question.End(),
      new Question.Contains(ONE),
      new Question.Count(),
      new Question.At(JsonPointer.parse("/a~1b")),
      new Question.Range(null, null, "", 100),
      new Question.Slice(false, 0, 0),
      new Question.Member(Value.of("a"), false));

  @Test
  void everyUpdate_isAcceptedBySomeType() {
    assertThat(UPDATES)
        .<Class<?>>map(Object::getClass)
        .containsExactlyInAnyOrder(members(Update.class));
    assertThat(UPDATES)
        .allMatch(update -> types().anyMatch(type -> UpdateRules.accepts(type.empty(), update)));
  }

  @Test
  void everyQuestion_isAnsweredBySomeType() {
    assertThat(QUESTIONS)
        .<Class<?>>map(Object::getClass)
        .containsExactlyInAnyOrder(members(Question.What.class));
    assertThat(QUESTIONS)
        .allMatch(what -> types()
            .map(type -> OperationResult.of(type, type.empty(), new Question(List.of(), what)))
            .anyMatch(answer -> !(answer instanceof StepResult.Refused)));
  }

  @Test
  void everyOperation_hasItsOwnKind() {
    assertThat(Stream.<Object>concat(UPDATES.stream(), QUESTIONS.stream()))
        .map(operation -> operation.getClass().getMethod("kind").invoke(operation))
        .doesNotHaveDuplicates();
  }

  @Test
  void removals_writeOnlyToTypesInWhichTheyWin() {
    assertThat(types().filter(type -> UpdateRules.writes(type, new Update.SetRemove(ONE))))
        .containsExactly(CrdtType.RW_SET);
    assertThat(types().filter(type -> UpdateRules.writes(type, new Update.FlagAssign(false))))
        .containsExactly(CrdtType.DW_FLAG);
  }

  @Test
  void updateInAMapOrWithATtl_hasTheEffectOfTheUpdateAlone() {
    for (CrdtType type : types().filter(CrdtType::isMapValue).toList()) {
      for (Update update : UPDATES) {
        if (UpdateRules.accepts(type.empty(), update)) {
          Effect alone = Handlers.require(type, update).effect();
          Update inMap = new Update.MapUpdate(new Field(ONE, type), update);

          assertThat(Handlers.require(CrdtType.OR_MAP, inMap).effect()).isEqualTo(alone);
          assertThat(Handlers.require(type, new Update.Lasting(update, TTL)).effect())
              .isEqualTo(alone);
        }
      }
    }
  }

  private static Stream<CrdtType> types() {
    return Arrays.stream(CrdtType.values());
  }

  private static Class<?>[] members(Class<?> operations) {
    return Arrays.stream(operations.getPermittedSubclasses())
        .flatMap(family -> Arrays.stream(family.getPermittedSubclasses()))
        .toArray(Class<?>[]::new);
  }
}
