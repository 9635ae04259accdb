package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.object;
import static io.miso.node.endpoint.http.ResultForm.VALUE;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.Condition;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.settings.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The routes of locks, which apply the same batches as the SDKs (docs/adr/0060-conditions.md). */
record LockRoutes(Names names) {
  static final Parameter<String> OWNER = Parameter.required(
      "owner", JsonType.nonEmptyString(), "The owner that acquire has returned.");

  List<Route> routes() {
    Object lease = Schemas.record(object("owner", Schemas.STRING, "token", Schemas.INTEGER));
    return List.of(
        route(
            "acquire",
            "Acquires a lock of a function that has a primary. Returns a lease with its fencing token, or null if the lock is taken.",
            List.of(CrdtOperations.TTL),
            Schemas.orNull(lease),
            this::acquire),
        route(
            "renew",
            "Sets the TTL of a lease. Returns false if it had ended.",
            List.of(OWNER, CrdtOperations.TTL),
            Schemas.BOOLEAN,
            request -> changeIfHeld(request, ttl(request))),
        route(
            "release",
            "Frees a lock. Returns false if the lease had ended.",
            List.of(OWNER),
            Schemas.BOOLEAN,
            request -> changeIfHeld(request, new Update.Delete())));
  }

  private static Route route(
      String name,
      String summary,
      List<Parameter<?>> parameters,
      Object value,
      Function<Request, CompletionStage<HttpResponse>> handler) {
    return new Route(
        name + "Lock",
        HttpMethods.POST,
        List.of(Route.FUNCTION, Route.OBJECT, "Lock", Route.NAME, name),
        List.of(),
        summary,
        Route.Kind.WRITE,
        parameters,
        Schemas.record(object(VALUE, value)),
        handler);
  }

  /** Returns the register that has the owner of a lock's lease. */
  static CrdtKey holder(Request request, Names names, String field, String lock) {
    return Guards.key(request, names, field, Condition.LOCK_PREFIX + lock, CrdtType.LWW_REGISTER);
  }

  /** Returns the conditions that a lease has not ended. */
  static List<BatchStep> held(CrdtKey holder, String owner) {
    return onPrimary(holder, new Condition.Equal(List.of(), Value.of(owner)));
  }

  private static List<BatchStep> onPrimary(CrdtKey holder, Condition condition) {
    return List.of(
        new BatchStep(holder, new Step.Require(new Condition.Primary())),
        new BatchStep(holder, new Step.Require(condition)));
  }

  private CompletionStage<HttpResponse> acquire(Request request) {
    CrdtKey holder = holder(request, names, "name", request.name());
    CrdtKey fence = Guards.key(
        request, names, "name", Condition.FENCE_PREFIX + request.name(), CrdtType.MAX_REGISTER);
    String owner = UUID.randomUUID().toString();
    List<BatchStep> steps = new ArrayList<>(onPrimary(holder, new Condition.Absent(List.of())));
    steps.add(new BatchStep(
        holder,
        new Step.Change(
            new Update.Lasting(new Update.RegisterAssign(Value.of(owner)), ttl(request)))));
    steps.add(new BatchStep(fence, new Step.Change(new Update.CounterAdd(1))));
    return lastResult(request, steps)
        .thenApply(token -> Responses.small(object(
            VALUE,
            token
                .<Object>map(count -> object("owner", owner, "token", ResultValues.single(count)))
                .orElse(JsonWriter.NULL))));
  }

  private CompletionStage<HttpResponse> changeIfHeld(Request request, Update update) {
    CrdtKey holder = holder(request, names, "name", request.name());
    List<BatchStep> steps = new ArrayList<>(held(holder, request.arguments().get(OWNER)));
    steps.add(new BatchStep(holder, new Step.Change(update)));
    return lastResult(request, steps)
        .thenApply(result -> Responses.small(object(VALUE, result.isPresent())));
  }

  private static Update.Expire ttl(Request request) {
    return new Update.Expire(request.arguments().get(CrdtOperations.TTL), true);
  }

  /** Applies a batch. The result is empty if a condition failed. */
  private static CompletionStage<Optional<StepResult>> lastResult(
      Request request, List<BatchStep> steps) {
    return request.node().batch(request.object(), steps).thenApply(outcome -> {
      if (!(outcome instanceof BatchOutcome.Refused step)) {
        return Optional.of(((BatchOutcome.Applied) outcome).results().get(steps.size() - 1));
      }
      if (step.refused().reason() != Outcome.Reason.CONDITION) {
        throw Problem.of(step.refused(), false);
      }
      return Optional.empty();
    });
  }
}
