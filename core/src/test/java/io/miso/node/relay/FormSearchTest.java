package io.miso.node.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CallKey;
import io.miso.grpc.replication.v1.CallStep;
import io.miso.grpc.replication.v1.RelayedCall;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.operation.Variants;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FormSearchTest {
  private static final ReplicaId WRITER = new ReplicaId(1, 1, 1);
  private static final Field FIELD = new Field(Value.of("key"), CrdtType.OR_SET);
  private static final Variants VARIANTS = new Variants("0a01");

  private final RelayedCall.Builder call = RelayedCall.newBuilder()
      .setKind(RelayedCall.Kind.PERFORM)
      .addKeys(CallKey.getDefaultInstance())
      .addSteps(addition(current(1), VARIANTS))
      .addSteps(addition(current(2), VARIANTS));
  private FormSearch search = new FormSearch(call);

  private static Value current(int id) {
    return Value.object(Map.of(
        "at",
        Value.of("1970-01-01T00:00:07.000000000Z"),
        "id",
        Value.of(id),
        "tries",
        Value.of(0)));
  }

  private static Value older(int id) {
    return Value.object(Map.of("at", Value.of("1970-01-01T00:00:07.000Z"), "id", Value.of(id)));
  }

  private static CallStep addition(Value element, Variants variants) {
    return CallStepCodec.encode(
        new Step.Change(new Update.MapUpdate(FIELD, new Update.SetAddNew(element, variants))));
  }

  private static StepResult stored() {
    ORMap map = ORMap.empty();
    for (int id : List.of(0, 2, 3)) {
      map = map.update(FIELD.key(), ORSet.empty(), set -> set.add(WRITER, older(id)))
          .state();
    }
    return new StepResult.State(map);
  }

  private Optional<Outcome.Refused> round(StepResult result, boolean isOlderPrimary) {
    AnswerWriter out = new AnswerWriter(0, 1 << 20);
    for (CallStep.Builder read : search.nextRound(RelayedCall.newBuilder()).getStepsBuilderList()) {
      if (isOlderPrimary) {
        read.getQuestionBuilder().clearVariants().clearMoreVariants();
      }
      out.add(CrdtType.OR_MAP, CallStepCodec.decode(read.build()), result);
    }
    return search.accept(out.build());
  }

  @Test
  void olderPrimary_getsTheStoredFormAfterOneRound() {
    assertThat(round(stored(), true)).isEmpty();

    assertThat(search.isDone()).isTrue();
    assertThat(search.isNeedless()).isFalse();
    assertThat(call.getStepsList())
        .containsExactly(addition(current(1), VARIANTS), addition(older(2), Variants.NONE));
  }

  @Test
  void elementWithManyForms_isFoundByRangeReads() {
    Map<String, Value> members = new HashMap<>(((ObjectValue) current(3)).members());
    IntStream.range(0, 20).forEach(i -> members.put("z" + i, Value.of(0)));
    search = new FormSearch(
        call.addSteps(addition(Value.object(members), new Variants("0a0" + "1".repeat(21)))));
    while (!search.isDone()) {
      assertThat(round(stored(), true)).isEmpty();
    }

    assertThat(call.getStepsList()).endsWith(addition(older(3), Variants.NONE));
  }

  @Test
  void olderPrimary_getsTheStoredFormWithANull() {
    Map<String, Value> members = new HashMap<>(((ObjectValue) older(4)).members());
    members.put("tries", Value.nullValue());
    Value stored = Value.object(members);
    ORMap map = ORMap.empty()
        .update(FIELD.key(), ORSet.empty(), set -> set.add(WRITER, stored))
        .state();
    search = new FormSearch(call.addSteps(addition(current(4), new Variants("0a01", "0001"))));

    assertThat(round(new StepResult.State(map), true)).isEmpty();
    assertThat(call.getStepsList()).endsWith(addition(stored, Variants.NONE));
  }

  @Test
  void currentPrimary_isRecognizedInTheFirstRound() {
    assertThat(round(stored(), false)).isEmpty();
    assertThat(search.isNeedless()).isTrue();
  }

  @Test
  void refusedLookup_refusesTheCall() {
    Outcome.Refused busy = new Outcome.Refused(Outcome.Reason.BUSY, "", "try again");
    assertThat(round(StepResult.of(busy), true)).contains(busy);
  }
}
