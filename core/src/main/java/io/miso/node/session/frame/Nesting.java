package io.miso.node.session.frame;

import io.miso.grpc.session.v1.ArrayValue;
import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.Result;
import io.miso.grpc.session.v1.Value;
import java.util.List;

/**
 * Computes the nesting depth of the messages in a result. A protobuf library fails the whole stream
 * if the depth exceeds its limit.
 */
final class Nesting {

  /** The depth of a result within any kind of frame. */
  static final int OF_RESULT = 3;

  private Nesting() {}

  static int within(Result result) {
    return switch (result.getKindCase()) {
      case VALUES -> 1 + within(result.getValues());
      case MAP -> {
        int deepest = 1;
        for (Entry entry : result.getMap().getEntriesList()) {
          int key = 2 + within(entry.getField().getKey());
          deepest = Math.max(deepest, 2 + Math.max(key, 1 + within(entry.getValue())));
        }
        yield deepest;
      }
      case RANGE -> 1 + within(result.getRange().getElementsList());
      default -> 1;
    };
  }

  private static int within(ArrayValue array) {
    return within(array.getElementsList());
  }

  private static int within(List<Value> elements) {
    int deepest = 0;
    for (Value element : elements) {
      deepest = Math.max(deepest, 1 + within(element));
    }
    return deepest;
  }

  private static int within(Value value) {
    return switch (value.getKindCase()) {
      case ARRAY -> 1 + within(value.getArray());
      case OBJECT -> {
        int deepest = 0;
        for (Value member : value.getObject().getMembersMap().values()) {
          deepest = Math.max(deepest, 2 + within(member)); // each member is an entry with a value
        }
        yield 1 + deepest;
      }
      case NULL -> 1;
      default -> 0;
    };
  }
}
