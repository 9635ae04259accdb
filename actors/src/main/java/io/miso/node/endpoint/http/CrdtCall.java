package io.miso.node.endpoint.http;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.endpoint.http.CrdtOperation.Plan;
import io.miso.node.engine.read.Reads;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * An operation with its arguments, translated for the node.
 *
 * @param path the map fields that lead to the value
 * @param type the type of the CRDT, or of the map field that the operation addresses
 */
record CrdtCall(
    CrdtOperation operation,
    CrdtKey key,
    List<Field> path,
    CrdtType type,
    Arguments arguments,
    Plan plan) {

  /**
   * Translates an operation.
   *
   * @throws Problem if it addresses a map field of a type that a map cannot hold
   */
  static CrdtCall of(
      CrdtOperation operation, ObjectKey object, String name, CrdtType type, Arguments arguments) {
    List<Value> keys = arguments.get(CrdtOperation.PATH, List.of());
    if (!keys.isEmpty() && !type.isMapValue()) {
      throw new Problem(
          ProblemType.REJECTED, "path", "a map cannot hold a " + type.label(), Problem.Effect.NONE);
    }
    List<Field> path = new ArrayList<>();
    for (Value key : keys) {
      path.add(new Field(key, path.size() == keys.size() - 1 ? type : CrdtType.OR_MAP));
    }
    CrdtKey key = new CrdtKey(object, name, keys.isEmpty() ? type : CrdtType.OR_MAP);
    return new CrdtCall(
        operation, key, path, type, arguments, operation.planner().apply(arguments, path));
  }

  /** Returns true if encoding the result would block an event loop for too long. */
  boolean isSlowToEncode(StepResult result) {
    Question question = plan.question();
    return result instanceof StepResult.State read
        ? Reads.isLarge(read.state(), question.path())
        : StepResult.isOfRead(result);
  }

  /**
   * Returns the members of the response.
   *
   * @throws Problem if the node refused the operation, or has no result for it
   */
  Map<String, Object> encode(StepResult step, long nowMs) {
    OperationResult result = Reads.answer(key.type(), step, plan.question());
    if (result instanceof StepResult.Refused refused) {
      boolean hasRenewed = operation.isWrite() && StepResult.isOfRead(step);
      throw Problem.of(refused.refused(), refused.applied() || hasRenewed);
    }
    return operation
        .result()
        .encoder()
        .encode(result, new ResultForm.Context(type, arguments, nowMs));
  }
}
