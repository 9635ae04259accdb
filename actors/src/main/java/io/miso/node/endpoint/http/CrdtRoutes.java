package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.Route.FUNCTION;
import static io.miso.node.endpoint.http.Route.NAME;
import static io.miso.node.endpoint.http.Route.OBJECT;
import static io.miso.node.endpoint.http.Route.TYPE;

import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import io.miso.crdt.CrdtType;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.settings.Names;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Turns the rows of {@link CrdtOperations} into routes, and performs them. */
record CrdtRoutes(Names names, Deliveries deliveries, Responses responses, NodeClock clock) {

  List<Route> routes() {
    List<Route> routes = new ArrayList<>();
    routes.add(shortcut("getValue", HttpMethods.GET, "get"));
    routes.add(shortcut("deleteValue", HttpMethods.DELETE, "delete"));
    routes.add(withBody(HttpMethods.PUT, DocumentOperations.PUT));
    routes.add(withBody(HttpMethods.PATCH, DocumentOperations.PATCH));
    for (CrdtOperation operation : CrdtOperations.ALL) {
      // An OpenAPI path has one schema, so a name with several meanings needs a path per type.
      if (isOnlyOneOfItsName(operation) && operation.types().size() > 1) {
        routes.add(route(operation.name(), TYPE, operation.types(), operation));
      } else {
        for (CrdtType type : operation.types()) {
          routes.add(
              route(operation.name() + type.label(), type.label(), List.of(type), operation));
        }
      }
    }
    return routes;
  }

  private static boolean isOnlyOneOfItsName(CrdtOperation operation) {
    return CrdtOperations.ALL.stream()
            .filter(each -> each.name().equals(operation.name()))
            .count()
        == 1;
  }

  private Route route(
      String id, String typeSegment, List<CrdtType> types, CrdtOperation operation) {
    List<Parameter<?>> parameters = new ArrayList<>(operation.parameters());
    if (operation.isWrite()) {
      parameters.add(Deliveries.DELIVERY);
      parameters.addAll(Guards.PARAMETERS);
    }
    List<String> template = List.of(FUNCTION, OBJECT, typeSegment, NAME, operation.name());
    return route(id, HttpMethods.POST, template, types, parameters, operation);
  }

  /** Returns a route at a document's own URL. It shares the path of GET, because OpenAPI prefers a concrete path for all methods. */
  private Route withBody(HttpMethod method, CrdtOperation operation) {
    List<String> template = List.of(FUNCTION, OBJECT, TYPE, NAME);
    return route(
        operation.name() + "Value",
        method,
        template,
        operation.types(),
        operation.parameters(),
        operation);
  }

  /** Returns a route for an operation without arguments at the CRDT's own URL. */
  private Route shortcut(String id, HttpMethod method, String name) {
    CrdtOperation operation = CrdtOperations.find(CrdtType.PNCOUNTER, name).orElseThrow();
    List<String> template = List.of(FUNCTION, OBJECT, TYPE, NAME);
    return route(id, method, template, operation.types(), List.of(), operation);
  }

  private Route route(
      String id,
      HttpMethod method,
      List<String> template,
      List<CrdtType> types,
      List<Parameter<?>> parameters,
      CrdtOperation operation) {
    Map<String, Object> members = new LinkedHashMap<>(operation.result().members());
    if (parameters.contains(Deliveries.DELIVERY)) {
      members.put(Deliveries.DELIVERY.name(), Schemas.REPORT);
    }
    String[] optional = Stream.concat(
            operation.result().optional().stream(), Stream.of(Deliveries.DELIVERY.name()))
        .toArray(String[]::new);
    return new Route(
        id,
        method,
        template,
        types,
        operation.summary(),
        operation.isWrite() ? Route.Kind.WRITE : Route.Kind.READ,
        parameters,
        Schemas.record(members, optional),
        request -> perform(operation, request));
  }

  private CompletionStage<HttpResponse> perform(CrdtOperation operation, Request request) {
    CrdtCall call = CrdtCall.of(
        operation, request.object(), request.name(), request.type(), request.arguments());
    if (EntityTags.describe(request.route())) {
      return get(request, call);
    }
    Guards guards = new Guards(request, names);
    if (operation.isWrite()) {
      EntityTags.addConditions(request.http(), call, guards);
    }
    if (!guards.isEmpty()) {
      return writeIf(guards, request, call);
    }
    return request
        .node()
        .perform(call.key(), List.of(step(call)), null)
        .thenCompose(results -> respond(request, call, results.get(0)));
  }

  private Step step(CrdtCall call) {
    return responses.popLimit(1).applyTo(call.plan().step());
  }

  private CompletionStage<HttpResponse> get(Request request, CrdtCall call) {
    return request
        .node()
        .perform(call.key(), List.of(call.plan().step(), Step.Look.VERSION), null)
        .thenCompose(results -> {
          if (results.get(0) instanceof StepResult.Refused) {
            return respond(request, call, results.get(0));
          }
          return EntityTags.notModified(request.http(), results.get(1))
              .map(CompletableFuture::completedStage)
              .orElseGet(() -> respondWithTag(request, call, results));
        });
  }

  private CompletionStage<HttpResponse> writeIf(Guards guards, Request request, CrdtCall call) {
    List<BatchStep> steps = List.of(
        new BatchStep(call.key(), step(call)), new BatchStep(call.key(), Step.Look.VERSION));
    return guards
        .apply(steps, (problem, index) -> problem)
        .thenCompose(results -> respondWithTag(request, call, results));
  }

  /** @param results those of the call, and of a read of the version */
  private CompletionStage<HttpResponse> respondWithTag(
      Request request, CrdtCall call, List<StepResult> results) {
    return respond(request, call, results.get(0))
        .thenApply(response -> EntityTags.tagged(response, results.get(1)));
  }

  private CompletionStage<HttpResponse> respond(Request request, CrdtCall call, StepResult result) {
    if (result instanceof StepResult.Refused refused) {
      throw Problem.of(refused.refused(), refused.applied());
    }
    return deliveries.await(request, List.of(call.key())).thenCompose(report -> {
      Supplier<Object> tree = () -> {
        Map<String, Object> members = call.encode(result, clock.millis());
        members.putAll(report);
        return members;
      };
      return call.plan().step().isPop()
          ? CompletableFuture.completedStage(Responses.small(tree))
          : responses.of(tree, call.isSlowToEncode(result), call.operation().isWrite());
    });
  }
}
