package io.miso.node.engine.read;

import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.StepResult;
import java.util.List;

/**
 * Differences of a set or hash that its primary has computed.
 *
 * @param fields a removed one has the value {@link StepResult#DONE}
 * @param isUnfinished true if the parts so far do not yet add up to a state
 */
public record DifferencePart(
    boolean isBeginning,
    List<Value> added,
    List<Value> removed,
    List<OperationResult.Entry> fields,
    boolean isUnfinished) {
  /** Passes all items to a sink, which must have room for them. */
  public void writeTo(DifferenceSink sink) {
    if (isBeginning) {
      sink.begin();
    }
    removed.forEach(element -> sink.element(element, false));
    added.forEach(element -> sink.element(element, true));
    fields.forEach(entry ->
        sink.field(entry.field(), entry.value() instanceof StepResult.Done ? null : entry.value()));
  }

  public long weight() {
    return weightOf(added)
        + weightOf(removed)
        + fields.stream()
            .mapToLong(entry -> entry.field().key().weight()
                + (entry.value() instanceof OperationResult.Values one
                    ? weightOf(one.values())
                    : 0))
            .sum();
  }

  private static long weightOf(List<Value> values) {
    return values.stream().mapToLong(Value::weight).sum();
  }
}
