package io.miso.node.endpoint.http;

import static io.miso.node.endpoint.http.JsonWriter.NULL;
import static io.miso.node.endpoint.http.JsonWriter.object;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.OperationResult.Items;
import io.miso.node.operation.StepResult;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The response to a kind of operation: the schemas of its members, and the encoder that produces them.
 *
 * @param optional the members that can be absent
 */
record ResultForm(Map<String, Object> members, List<String> optional, Encoder encoder) {

  /** The request that a result answers. */
  record Context(CrdtType type, Arguments arguments, long nowMs) {}

  interface Encoder {
    /** Encodes a result that is not a refusal, as a mutable object. */
    Map<String, Object> encode(OperationResult result, Context context);
  }

  static final String VALUE = "value";

  static final ResultForm NOTHING =
      new ResultForm(Map.of(), List.of(), (result, asked) -> object());

  static final ResultForm INTEGER = value(Schemas.INTEGER, ResultValues::single);
  static final ResultForm BOOLEAN = value(Schemas.BOOLEAN, ResultValues::single);
  static final ResultForm STRING = value(Schemas.STRING, ResultValues::single);
  static final ResultForm NEW_SCORE = value(Schemas.SCORE, ResultValues::single);
  static final ResultForm POPPED = value(Schemas.orNull(Schemas.ELEMENT), ResultValues::single);

  static final ResultForm POPPED_MEMBER = value(Schemas.orNull(Schemas.SCORED_MEMBER), result -> {
    Item item = ((StepResult.Member) result).item();
    return item == null ? NULL : ResultValues.item(CrdtType.SORTED_SET, item);
  });

  static final ResultForm SCORE = ofMember(Schemas.SCORE, item -> Value.of(item.score()));
  static final ResultForm RANK = ofMember(Schemas.INTEGER, Item::rank);

  static final ResultForm WHOLE = new ResultForm(
      object(VALUE, Schemas.CRDT_VALUE, "size", Schemas.INTEGER, "more", Schemas.BOOLEAN),
      List.of("size", "more"),
      (result, asked) -> ResultValues.whole(asked.type(), result));

  static final ResultForm TTL = new ResultForm(
      object(VALUE, Schemas.orNull(Schemas.INTEGER), "timeMs", Schemas.orNull(Schemas.INTEGER)),
      List.of(),
      (result, asked) -> {
        long timeMs = ((StepResult.Count) result).value();
        return timeMs == 0
            ? object(VALUE, NULL, "timeMs", NULL)
            : object(VALUE, Math.max(0, timeMs - asked.nowMs()), "timeMs", timeMs);
      });

  private static ResultForm value(Object schema, Function<OperationResult, Object> value) {
    return new ResultForm(
        object(VALUE, schema), List.of(), (result, asked) -> object(VALUE, value.apply(result)));
  }

  private static ResultForm ofMember(Object schema, Function<Item, Object> part) {
    return value(Schemas.orNull(schema), result -> {
      List<Item> items = ((Items) result).items();
      return items.isEmpty() ? NULL : part.apply(items.get(0));
    });
  }
}
