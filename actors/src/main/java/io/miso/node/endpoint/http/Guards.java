package io.miso.node.endpoint.http;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.Condition;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.settings.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** The conditions that a request has beside its operations, each with the part of the request that an error names. */
final class Guards {
  private static final Parameter<String> ID =
      Parameter.required("id", JsonType.nonEmptyString(), "Identifies the invocation.");
  private static final Parameter<String> LOCK =
      Parameter.required("lock", JsonType.nonEmptyString(), "The name of a lock of this object.");

  private static final Parameter<Arguments> ONCE = Parameter.optional(
      "once",
      JsonType.objectOf(List.of(ID, CrdtOperations.TTL)),
      "Requires that no request with this id was applied to the object within the TTL. Without a primary, two nodes can both pass this condition.");
  private static final Parameter<Arguments> LEASE = Parameter.optional(
      "lease",
      JsonType.objectOf(List.of(LOCK, LockRoutes.OWNER)),
      "Requires that a lease has neither expired nor been released.");

  static final List<Parameter<?>> PARAMETERS = List.of(ONCE, LEASE);

  private final Request request;
  private final List<BatchStep> steps = new ArrayList<>(0);
  private final List<String> fields = new ArrayList<>(0);

  /** @throws Problem if an id or a name is too long */
  Guards(Request request, Names names) {
    this.request = request;
    Arguments once = request.arguments().find(ONCE);
    if (once != null) {
      CrdtKey marker =
          key(request, names, "once.id", Condition.Once.PREFIX + once.get(ID), CrdtType.EW_FLAG);
      add(
          ONCE.name(),
          List.of(new BatchStep(
              marker, new Step.Require(new Condition.Once(once.get(CrdtOperations.TTL))))));
    }
    Arguments lease = request.arguments().find(LEASE);
    if (lease != null) {
      add(
          LEASE.name(),
          LockRoutes.held(
              LockRoutes.holder(request, names, "lease.lock", lease.get(LOCK)),
              lease.get(LockRoutes.OWNER)));
    }
  }

  /** Returns the key of a CRDT whose name the node has derived from a field of the request. */
  static CrdtKey key(Request request, Names names, String field, String name, CrdtType type) {
    names.faultOf(name).ifPresent(fault -> {
      throw Problem.invalid(field, fault);
    });
    return new CrdtKey(request.object(), name, type);
  }

  void add(String field, List<BatchStep> conditions) {
    for (BatchStep each : conditions) {
      steps.add(each);
      fields.add(field);
    }
  }

  boolean isEmpty() {
    return steps.isEmpty();
  }

  /**
   * Applies operations as one batch if the conditions hold, and returns the results of the operations.
   *
   * @param locate adds the index of a refused operation to its problem
   */
  CompletionStage<List<StepResult>> apply(
      List<BatchStep> operations, BiFunction<Problem, Integer, Problem> locate) {
    List<BatchStep> all = new ArrayList<>(steps);
    all.addAll(operations);
    return request.node().batch(request.object(), all).thenApply(outcome -> {
      if (outcome instanceof BatchOutcome.Refused refused) {
        Problem problem = Problem.of(refused.refused(), false);
        throw refused.index() < steps.size()
            ? problem.at(fields.get(refused.index()))
            : locate.apply(problem, refused.index() - steps.size());
      }
      return ((BatchOutcome.Applied) outcome).results().subList(steps.size(), all.size());
    });
  }
}
