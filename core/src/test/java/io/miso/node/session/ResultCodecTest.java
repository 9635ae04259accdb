package io.miso.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.engine.read.Reads;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.session.frame.ResultCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A new kind of result fails here until it has an encoding. */
final class ResultCodecTest {
  private static final Outcome.Refused REFUSED = new Outcome.Refused(Outcome.Reason.LIMIT, "", "");

  @Test
  void onlyDone_isEncodedAsDone_ofTheResultsOfSteps() {
    List<StepResult> all = List.of(
        StepResult.DONE,
        new StepResult.Count(1),
        new StepResult.Flag(true),
        new StepResult.Element(null),
        new StepResult.Member(null, 0),
        new StepResult.State(CrdtType.GSET.empty()),
        new StepResult.Answer(new OperationResult.Values(List.of())),
        StepResult.of(REFUSED));

    assertThat(all).hasExactlyElementsOfTypes(StepResult.class.getPermittedSubclasses());
    assertThat(all)
        .filteredOn(
            result -> ResultCodec.encode(Reads.answer(CrdtType.GSET, result, Question.WHOLE))
                .hasDone())
        .containsExactly(StepResult.DONE);
  }

  @Test
  void noResultOfACollection_isEncodedAsDone() {
    List<OperationResult> all = List.of(
        new OperationResult.Values(List.of()),
        new OperationResult.Entries(List.of()),
        new OperationResult.Range(List.of(), null),
        new OperationResult.Items(List.of(), false, 0));

    assertThat(OperationResult.class.getPermittedSubclasses())
        .filteredOn(Class::isRecord)
        .containsExactlyElementsOf(all.stream().<Class<?>>map(Object::getClass).toList());
    assertThat(all).noneMatch(result -> ResultCodec.encode(result).hasDone());
  }
}
