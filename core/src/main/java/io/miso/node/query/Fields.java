package io.miso.node.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.Document;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import io.miso.node.operation.Filter;
import io.miso.node.operation.IntegerTuples;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.function.IntPredicate;

/** The fields of one document. This defines the meaning of filters; an index only proposes candidates. */
@FunctionalInterface
interface Fields {
  /** Returns nothing if the field is missing. */
  Optional<Value> get(JsonPointer path);

  static Fields of(Document document) {
    return document::get;
  }

  default boolean match(Filter filter) {
    return switch (filter.kind()) {
      case AND -> filter.parts().stream().allMatch(this::match);
      case OR -> filter.parts().stream().anyMatch(this::match);
      case NOT -> !match(filter.parts().get(0));
      default -> get(filter.path()).filter(field -> passes(field, filter)).isPresent();
    };
  }

  private static boolean passes(Value field, Filter test) {
    return switch (test.kind()) {
      case IN -> Collections.binarySearch(test.operands(), field) >= 0;
      case LESS -> compares(field, test, order -> order < 0);
      case AT_MOST -> compares(field, test, order -> order <= 0);
      case GREATER -> compares(field, test, order -> order > 0);
      case AT_LEAST -> compares(field, test, order -> order >= 0);
      case PREFIX ->
        field instanceof Value.Text text
            && text.value().startsWith(((Value.Text) test.operands().get(0)).value());
      case CONTAINS ->
        field instanceof ArrayValue array
            && array.elements().contains(test.operands().get(0));
      case EXISTS -> true;
      case AND, OR, NOT -> throw new AssertionError(test.kind() + " tests no field");
    };
  }

  private static boolean compares(Value field, Filter test, IntPredicate accepts) {
    Value operand = test.operands().get(0);
    if (field instanceof Value.Text text && operand instanceof Value.Text other) {
      return accepts.test(
          Arrays.compareUnsigned(text.value().getBytes(UTF_8), other.value().getBytes(UTF_8)));
    }
    return field.kind() == operand.kind()
        && IntegerTuples.includes(field) == IntegerTuples.includes(operand)
        && accepts.test(field.compareTo(operand));
  }
}
