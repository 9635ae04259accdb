package io.miso.node.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.miso.crdt.CrdtType;
import io.miso.crdt.DocumentPatch;
import io.miso.crdt.Field;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.LogId;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CallStep;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.Condition;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.operation.Variants;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CallCodecsTest {
  private static final Value ONE = Value.of("one");
  private static final Value TWO = Value.of(2);
  private static final Field FIELD = new Field(ONE, CrdtType.PNCOUNTER);
  private static final Update.Expire TTL = new Update.Expire(5, true);
  private static final Item ITEM = new Item(ONE, 1.5, "1-2", 3);

  private static Stream<Class<?>> records(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(CallCodecsTest::records)
        : Stream.of(type);
  }

  private static void assertSurvives(Step step) {
    assertThat(CallStepCodec.decode(CallStepCodec.encode(step))).isEqualTo(step);
  }

  @Test
  void everyUpdateOfAClient_survives() {
    List<Update> updates = List.of(
        new Update.CounterAdd(1),
        new Update.CounterSubtract(2),
        new Update.RightsTransfer(new NodeId(-1, 2), 3),
        new Update.RightsTransferByName("b", 4),
        new Update.Spread(Update.Spread.Mode.STOP),
        Update.SetAdd.ofOneKind(ONE),
        new Update.SetAdd(ONE, false, new Variants("2")),
        new Update.SetAddNew(ONE, new Variants("2")),
        new Update.SetAdd(ONE, false, new Variants("2", "1")),
        new Update.SetAddNew(ONE, new Variants("2", "1")),
        new Update.SetAddNew(ONE),
        new Update.SetRemove(ONE),
        new Update.RegisterAssign(ONE),
        new Update.RegisterAssignIfAbsent(ONE),
        new Update.FlagAssign(true),
        new Update.MapUpdate(FIELD, TTL),
        new Update.MapRemove(ONE),
        new Update.MapClear(),
        new Update.SetScore(ONE, 1.5),
        new Update.AddScore(ONE, -1),
        new Update.Push(ONE, true),
        new Update.Append(ONE, 7),
        new Update.AppendCopies(List.of(new Update.AppendCopies.Entry(LogId.MAX, ONE))),
        new Update.MergeRegisters(ONE),
        new Update.Patch(DocumentPatch.of(DocumentPatch.Op.SET, JsonPointer.ROOT, ONE)),
        new Update.Pop(true),
        TTL,
        new Update.Lasting(new Update.CounterAdd(1), TTL),
        new Update.Delete());

    assertThat(records(Update.class).filter(type -> updates.stream().noneMatch(type::isInstance)))
        .containsExactly(Update.RightsGift.class);
    updates.forEach(update -> assertSurvives(new Step.Change(update)));
  }

  @Test
  void limitOfAPop_survives() {
    assertSurvives(new Step.Change(new Update.Pop(true), new PopLimit(0, Long.MAX_VALUE)));
  }

  @Test
  void everyOtherStep_survives() {
    List<Question.What> questions = List.of(
        new Question.Whole(),
        new Question.End(),
        new Question.Count(),
        new Question.At(JsonPointer.parse("/a~1b")),
        new Question.Contains(ONE),
        new Question.Contains(ONE, new Variants("2", "1")),
        new Question.Contains(ONE, new Variants("2")),
        new Question.Range(ONE, TWO, "", 9, false, 0, true),
        new Question.Member(ONE, true),
        new Question.Range(null, null, "", 1),
        new Question.Range(ONE, TWO, "p", 9, true, 3),
        new Question.Slice(false, 0, 0),
        new Question.Slice(true, 1, 2, 3, 4, ITEM));

    assertThat(records(Question.What.class))
        .allMatch(type -> questions.stream().anyMatch(type::isInstance));
    questions.forEach(what -> assertSurvives(new Step.Ask(new Question(List.of(FIELD), what))));
    List.of(
            Step.Look.LOOK,
            Step.Look.RIGHTS,
            Step.Look.VERSION,
            new Step.Renew(Question.WHOLE, TTL),
            new Step.Impossible(new Refused(Reason.INVALID, "a", "b")))
        .forEach(CallCodecsTest::assertSurvives);
  }

  @Test
  void everyCondition_survives_andAPrimaryThatIgnoresItsFieldRefusesTheCall() {
    List<Condition> conditions = List.of(
        new Condition.Absent(List.of(FIELD)),
        new Condition.Equal(List.of(FIELD), ONE),
        new Condition.Preview(List.of(FIELD)),
        new Condition.Unchanged("abc"),
        new Condition.Once(5),
        new Condition.Primary());

    assertThat(records(Condition.class))
        .allMatch(type -> conditions.stream().anyMatch(type::isInstance));
    for (Condition condition : conditions) {
      assertSurvives(new Step.Require(condition));
      CallStep known = CallStepCodec.encode(new Step.Require(condition)).toBuilder()
          .clearCondition()
          .build();
      assertThatIllegalArgumentException().isThrownBy(() -> CallStepCodec.decode(known));
    }
  }

  @Test
  void primaryThatIgnoresTheReadOfAVersion_isReportedAsOlder() {
    Step understood = CallStepCodec.decode(
        CallStepCodec.encode(Step.Look.VERSION).toBuilder().clearReadsVersion().build());
    AnswerWriter out = new AnswerWriter(0, 10_000);
    out.add(CrdtType.PNCOUNTER, understood, new StepResult.State(CrdtType.PNCOUNTER.empty()));

    assertThat(AnswerReader.results(out.build(), List.of(Step.Look.VERSION)))
        .singleElement()
        .isInstanceOfSatisfying(
            StepResult.Refused.class,
            step -> assertThat(step.refused().message()).contains("older release"));
  }

  @Test
  void everyResult_survives() {
    List<StepResult> results = new ArrayList<>(List.of(
        StepResult.DONE,
        new StepResult.Count(-1),
        new StepResult.Flag(true),
        new StepResult.Element(null),
        new StepResult.Element(ONE),
        new StepResult.Member(null, 0),
        new StepResult.Member(ITEM, 2),
        new StepResult.Refused(new Refused(Reason.BUSY, "a", "b"), true),
        new StepResult.State(CrdtType.OR_MAP.empty())));
    AnswerWriter out = new AnswerWriter(0, 10_000);
    results.forEach(out::add);
    for (OperationResult read : List.of(
        new OperationResult.Range(List.of(ONE), TWO),
        new OperationResult.Range(List.of(ONE), null, true),
        new OperationResult.Items(List.of(ITEM), true, 9),
        new OperationResult.Entries(List.of(
            new OperationResult.Entry(FIELD, new OperationResult.Values(List.of(ONE, TWO))))))) {
      out.answer.addResults(read.accept(out).setIsAnswer(true));
      results.add(new StepResult.Answer(read));
    }

    assertThat(AnswerReader.results(out.build(), results.size())).isEqualTo(results);
  }
}
