package io.miso.node.relay;

import io.miso.crdt.Crdt;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CallAnswer;
import io.miso.grpc.replication.v1.CallResult;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.codec.StateCodec;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.engine.read.DifferencePart;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import java.util.ArrayList;
import java.util.List;

/** Decodes the results that an {@link AnswerWriter} has added. */
final class AnswerReader {
  private static final StepResult NO_VERSION = StepResult.of(new Outcome.Refused(
      Outcome.Reason.UNAVAILABLE,
      "",
      "the primary runs an older release without versions; upgrade it"));

  private AnswerReader() {}

  /** Decodes one result per step. A primary of release 0.5 answers a read of the version with the expiry time. */
  static List<StepResult> results(CallAnswer answer, List<Step> steps) {
    List<StepResult> results = new ArrayList<>(results(answer, steps.size()));
    for (int i = 0; i < steps.size(); i++) {
      if (steps.get(i) == Step.Look.VERSION && results.get(i) instanceof StepResult.Answer) {
        results.set(i, NO_VERSION);
      }
    }
    return results;
  }

  static List<StepResult> results(CallAnswer answer, int count) {
    return PartCodec.exactly(count, answer.getResultsList()).stream()
        .map(AnswerReader::ofStep)
        .toList();
  }

  static StepResult ofStep(CallResult encoded) {
    OperationResult result = decode(encoded);
    if (encoded.getIsAnswer()) {
      return new StepResult.Answer(result);
    } else if (result instanceof StepResult small) {
      return small;
    } else if (result instanceof OperationResult.Values one) {
      return new StepResult.Element(one.values().isEmpty() ? null : PartCodec.only(one.values()));
    } else if (result instanceof OperationResult.Items one) {
      return new StepResult.Member(
          one.items().isEmpty() ? null : PartCodec.only(one.items()), one.size());
    }
    throw new IllegalArgumentException("a write cannot return " + encoded.getKind());
  }

  private static OperationResult decode(CallResult result) {
    return switch (result.getKind()) {
      case DONE -> StepResult.DONE;
      case COUNT -> new StepResult.Count(result.getNumber());
      case FLAG -> new StepResult.Flag(result.getFlag());
      case ELEMENTS -> new OperationResult.Values(values(result));
      case RANGE ->
        new OperationResult.Range(
            values(result),
            result.hasNext() ? ValueCodec.decode(result.getNext()) : null,
            !result.getFlag());
      case ENTRIES -> new OperationResult.Entries(entries(result));
      case ITEMS ->
        new OperationResult.Items(
            result.getItemsList().stream().map(PartCodec::decode).toList(), result.getFlag(), (int)
                result.getNumber());
      case REFUSED ->
        new StepResult.Refused(
            PartCodec.decode(result.getRefusal()), result.getRefusal().getApplied());
      case STATE -> new StepResult.State(state(result));
      case DIFFERENCE -> throw new IllegalArgumentException("only a watch has differences");
      case KIND_UNSPECIFIED, UNRECOGNIZED ->
        throw new IllegalArgumentException("unknown kind of result");
    };
  }

  static DifferencePart difference(CallResult result) {
    return new DifferencePart(
        result.getIsBeginning(),
        values(result),
        result.getRemovedList().stream().map(ValueCodec::decode).toList(),
        entries(result),
        result.getIsUnfinished());
  }

  private static List<OperationResult.Entry> entries(CallResult result) {
    return result.getEntriesList().stream()
        .map(entry -> new OperationResult.Entry(PartCodec.decode(entry.getField()), decode(entry)))
        .toList();
  }

  private static List<Value> values(CallResult result) {
    return result.getValuesList().stream().map(ValueCodec::decode).toList();
  }

  static Crdt<?> state(CallResult result) {
    try {
      return StateCodec.decode(result.getState()).asOf(result.getNumber());
    } catch (MalformedStateException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
