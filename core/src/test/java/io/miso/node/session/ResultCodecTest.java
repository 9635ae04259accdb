package io.miso.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.grpc.session.v1.Operation;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Reading;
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
        new StepResult.State(CrdtType.GSET.empty()),
        StepResult.of(REFUSED));

    assertThat(all).hasExactlyElementsOfTypes(StepResult.class.getPermittedSubclasses());
    assertThat(all)
        .filteredOn(
            result -> ResultCodec.encode(result, Operation.getDefaultInstance()).hasDone())
        .containsExactly(StepResult.DONE);
  }

  @Test
  void onlyDone_isEncodedAsDone_ofReadings() {
    List<Reading> all = List.of(
        Reading.DONE,
        new Reading.Count(1),
        Reading.TRUE,
        new Reading.Values(List.of()),
        new Reading.Entries(List.of()),
        new Reading.Range(List.of(), null),
        new Reading.Untold(REFUSED));

    assertThat(all).hasExactlyElementsOfTypes(Reading.class.getPermittedSubclasses());
    assertThat(all)
        .filteredOn(reading -> ResultCodec.encode(reading).hasDone())
        .containsExactly(Reading.DONE);
  }
}
