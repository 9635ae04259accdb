package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.object;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import io.miso.crdt.CrdtType;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.StepResult;
import io.miso.node.settings.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Applies several rows of {@link CrdtOperations} to one object atomically. */
final class BatchRoute {
  private static final String OPERATIONS = "operations";
  private static final Parameter<String> NAME =
      Parameter.required("name", JsonType.nonEmptyString(), "The name of the CRDT.");

  private record Item(CrdtOperation operation, CrdtType type, Arguments arguments) {}

  private final Parameter<List<Item>> operations;
  private final Names names;
  private final Deliveries deliveries;
  private final Responses responses;
  private final NodeClock clock;

  BatchRoute(
      int maxOperations, Names names, Deliveries deliveries, Responses responses, NodeClock clock) {
    Object schema = object(
        "anyOf",
        CrdtOperations.ALL.stream()
            .map(each -> JsonType.objectOf(parameters(each)).schema())
            .toList());
    this.operations = Parameter.required(
        OPERATIONS,
        new JsonType<>(schema, BatchRoute::item).array(1, maxOperations),
        "The operations in order, each with its own arguments.");
    this.names = names;
    this.deliveries = deliveries;
    this.responses = responses;
    this.clock = clock;
  }

  Route route() {
    Object result = object(
        "type",
        "object",
        "description",
        "The response of the same single operation, or {problem} if its result is unavailable.");
    return new Route(
        "batch",
        HttpMethods.POST,
        List.of(Route.FUNCTION, Route.OBJECT, "batch"),
        List.of(),
        "Applies operations atomically. If one is rejected, none is applied.",
        Route.Kind.WRITE,
        Stream.concat(Stream.of(operations, Deliveries.DELIVERY), Guards.PARAMETERS.stream())
            .toList(),
        Schemas.record(
            object("results", Schemas.arrayOf(result), "delivery", Schemas.REPORT), "delivery"),
        this::perform);
  }

  private static List<Parameter<?>> parameters(CrdtOperation operation) {
    List<Parameter<?>> all = new ArrayList<>();
    all.add(selector("type", Types.labels(operation.types()), "The type of the CRDT or field."));
    all.add(NAME);
    all.add(selector("op", List.of(operation.name()), operation.summary()));
    all.addAll(operation.parameters());
    return all;
  }

  /** Returns a parameter that {@link #item} has already used to select the operation. */
  private static Parameter<String> selector(String name, List<String> values, String description) {
    Object schema = object("type", "string", "enum", values);
    return Parameter.required(name, new JsonType<>(schema, JsonType.STRING.decoder()), description);
  }

  private static Item item(Object tree, String field) {
    Map<?, ?> members = JsonType.members(tree, field);
    String label = text(members, field, "type");
    String name = text(members, field, "op");
    CrdtType type =
        Types.find(label).orElseThrow(() -> Problem.invalid(field + ".type", Types.unknown(label)));
    CrdtOperation operation = CrdtOperations.find(type, name)
        .orElseThrow(() -> Problem.invalid(field + ".op", CrdtOperations.unknown(type, name)));
    return new Item(operation, type, new Arguments(parameters(operation), members, field));
  }

  private static String text(Map<?, ?> members, String field, String name) {
    Object tree = members.get(name);
    if (tree == null) {
      throw Problem.invalid(field + "." + name, "is required");
    }
    return JsonType.STRING.decoder().decode(tree, field + "." + name);
  }

  private CompletionStage<HttpResponse> perform(Request request) {
    List<CrdtCall> calls = new ArrayList<>();
    for (Item item : request.arguments().get(operations)) {
      try {
        calls.add(call(request, item));
      } catch (Problem problem) {
        throw problem.at(position(calls.size()));
      }
    }
    PopLimit popLimit = responses.popLimit(calls.size());
    List<BatchStep> steps = calls.stream()
        .map(call -> new BatchStep(call.key(), popLimit.applyTo(call.plan().step())))
        .toList();
    return new Guards(request, names)
        .apply(steps, (problem, index) -> problem.at(position(index)))
        .thenCompose(results -> respond(request, calls, results));
  }

  private CrdtCall call(Request request, Item item) {
    String name = item.arguments().get(NAME);
    names.faultOf(name).ifPresent(fault -> {
      throw Problem.invalid(NAME.name(), fault);
    });
    return CrdtCall.of(item.operation(), request.object(), name, item.type(), item.arguments());
  }

  private static String position(int index) {
    return OPERATIONS + "[" + index + "]";
  }

  private CompletionStage<HttpResponse> respond(
      Request request, List<CrdtCall> calls, List<StepResult> results) {
    List<CrdtKey> written = calls.stream()
        .filter(call -> call.operation().isWrite())
        .map(CrdtCall::key)
        .distinct()
        .toList();
    boolean hasReads = results.stream().anyMatch(StepResult::isOfRead);
    return deliveries.await(request, written).thenCompose(report -> {
      Object whole = tree(calls, results, report, this::encode);
      return calls.stream().anyMatch(call -> call.plan().step().isPop())
          ? responses.ofEither(
              whole, () -> tree(calls, results, report, this::encodeUnlessRead), hasReads)
          : responses.of(() -> whole, hasReads, !written.isEmpty());
    });
  }

  private static Object tree(
      List<CrdtCall> calls,
      List<StepResult> results,
      Map<String, Object> report,
      BiFunction<CrdtCall, StepResult, Object> encoder) {
    List<Supplier<Object>> encoded = IntStream.range(0, calls.size())
        .<Supplier<Object>>mapToObj(i -> () -> encoder.apply(calls.get(i), results.get(i)))
        .toList();
    Map<String, Object> members = object("results", encoded);
    members.putAll(report);
    return members;
  }

  /** A read can be repeated, but a popped element has no other copy. */
  private Object encodeUnlessRead(CrdtCall call, StepResult result) {
    return StepResult.isOfRead(result)
        ? object("problem", responses.tooLarge(call.operation().isWrite()).json())
        : encode(call, result);
  }

  /** The batch is applied by now, so a missing result does not fail it. */
  private Object encode(CrdtCall call, StepResult result) {
    try {
      return call.encode(result, clock.millis());
    } catch (Problem problem) {
      return object("problem", problem.json());
    }
  }
}
