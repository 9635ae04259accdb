package io.miso.node.endpoint.http;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One row of {@link CrdtOperations}: an operation on one CRDT or map field.
 *
 * @param parameters its arguments in a batch; a single write also accepts {@code delivery}
 * @param planner receives the arguments, and the map fields that lead to the value
 */
record CrdtOperation(
    String name,
    List<CrdtType> types,
    String summary,
    boolean isWrite,
    List<Parameter<?>> parameters,
    ResultForm result,
    BiFunction<Arguments, List<Field>, Plan> planner) {

  /** A step for the node, and the question to ask if the step returns a state. */
  record Plan(Step step, Question question) {}

  private static final int MAX_MAP_DEPTH = 8;

  /** The largest integer that every JSON library represents exactly. */
  static final long MAX_TIME_MS = (1L << 53) - 1;

  static final Parameter<List<Value>> PATH = Parameter.optional(
      "path",
      JsonType.ELEMENT.array(0, MAX_MAP_DEPTH),
      "The keys that lead to a map field, outermost first. The name is then that of an ORMap, and the type is that of the field.");

  private static final Parameter<Long> WRITE_TTL = Parameter.optional(
      "ttlMs",
      JsonType.integer(1, MAX_TIME_MS),
      "Sets the TTL of the CRDT or map field atomically with the write.");

  /** Starts the definition of an operation. */
  static Builder of(String name, List<CrdtType> types, String summary, Parameter<?>... own) {
    return new Builder(name, types, summary, List.of(own));
  }

  record Builder(String name, List<CrdtType> types, String summary, List<Parameter<?>> own) {

    CrdtOperation reads(ResultForm result, Function<Arguments, Question.What> what) {
      return plans(false, result, (given, path) -> {
        Question question = new Question(path, what.apply(given));
        return new Plan(new Step.Ask(question), question);
      });
    }

    /** Defines a write that accepts a TTL. */
    CrdtOperation writes(ResultForm result, Function<Arguments, Update> update) {
      List<Parameter<?>> withTtl = new ArrayList<>(own);
      withTtl.add(WRITE_TTL);
      return new Builder(name, types, summary, withTtl)
          .writesWithoutTtl(result, given -> withTtl(update.apply(given), given.find(WRITE_TTL)));
    }

    CrdtOperation writesWithoutTtl(ResultForm result, Function<Arguments, Update> update) {
      return plans(
          true,
          result,
          (given, path) ->
              new Plan(new Step.Change(inFields(path, update.apply(given))), Question.WHOLE));
    }

    CrdtOperation plans(
        boolean isWrite, ResultForm result, BiFunction<Arguments, List<Field>, Plan> planner) {
      List<Parameter<?>> all = new ArrayList<>(own);
      if (types.stream().anyMatch(CrdtType::isMapValue)) {
        all.add(PATH);
      }
      return new CrdtOperation(name, types, summary, isWrite, List.copyOf(all), result, planner);
    }
  }

  private static Update withTtl(Update update, @Nullable Long ttlMs) {
    return ttlMs == null ? update : new Update.Lasting(update, new Update.Expire(ttlMs, true));
  }

  private static Update inFields(List<Field> path, Update innermost) {
    Update update = innermost;
    for (int i = path.size() - 1; i >= 0; i--) {
      update = new Update.MapUpdate(path.get(i), update);
    }
    return update;
  }
}
