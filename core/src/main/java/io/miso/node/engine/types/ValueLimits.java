package io.miso.node.engine.types;

import io.miso.crdt.ByteValue;
import io.miso.crdt.Value;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings.Limits;
import java.nio.charset.StandardCharsets;

/** How large elements, values and keys may be. */
record ValueLimits(Limits limits, LimitCounts counts) {
  /** Of UTF-8. */
  private static final int MOST_BYTES_PER_CHAR = 3;

  void checkValue(Value value) throws RefusedException {
    check("value", value, limits.valueBytes(), Limit.VALUE_BYTES);
  }

  void checkKey(Value key) throws RefusedException {
    check("key", key, limits.keyBytes(), Limit.KEY_BYTES);
  }

  static void checkNotNull(String field, Value value) throws RefusedException {
    if (value.kind() == Value.Kind.NULL) {
      throw new RefusedException(
          Reason.INVALID, field, "null is allowed only inside an array or an object");
    }
  }

  private void check(String field, Value value, long most, Limit limit) throws RefusedException {
    checkNotNull(field, value);
    long bytes = bytes(value, most);
    if (bytes > most) {
      throw new RefusedException(
          Reason.LIMIT,
          field,
          "too large: about " + bytes + " bytes, the limit is " + most + " "
              + counts.refusedBy(limit));
    }
  }

  /** Of text and bytes exactly what a user counts, of JSON an estimate. */
  private static long bytes(Value value, long most) {
    if (value instanceof Value.Text text) {
      int least = text.value().length();
      return least > most / MOST_BYTES_PER_CHAR
          ? text.value().getBytes(StandardCharsets.UTF_8).length
          : least;
    }
    return value instanceof ByteValue bytes && bytes.weight() > most
        ? bytes.bytes().length
        : value.weight();
  }
}
