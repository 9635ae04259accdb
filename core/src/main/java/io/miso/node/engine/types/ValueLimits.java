package io.miso.node.engine.types;

import io.miso.crdt.ByteValue;
import io.miso.crdt.Crdt;
import io.miso.crdt.Mutation;
import io.miso.crdt.PagedState;
import io.miso.crdt.Value;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings.Limits;
import java.nio.charset.StandardCharsets;

/** Enforces the size limits of elements, values and keys. */
record ValueLimits(Limits limits, LimitCounts counts) {
  private static final int MAX_UTF8_BYTES_PER_CHAR = 3;

  /** An edit writes metadata beside its value, such as a position or resets. */
  private static final int EDIT_OVERHEAD_BYTES = 16 * 1024;

  /** The view of a log wraps an element in its payload, an object and an array. */
  private static final int MAX_ELEMENT_DEPTH = Value.MAX_DEPTH - 3;

  /** Checks an element of a list or log. */
  void checkNestedElement(Value element) throws RefusedException {
    checkValue(element);
    if (element.depth() > MAX_ELEMENT_DEPTH) {
      throw new RefusedException(
          Reason.LIMIT,
          "value",
          "an element of a list or log can be nested at most " + MAX_ELEMENT_DEPTH
              + " levels deep");
    }
  }

  void checkValue(Value value) throws RefusedException {
    check("value", value, limits.valueBytes(), Limit.VALUE_BYTES);
  }

  void checkKey(Value key) throws RefusedException {
    check("key", key, limits.keyBytes(), Limit.KEY_BYTES);
  }

  /** Checks the size of a write by an {@link Edit} or to a cell-based type, and the number of elements after it. */
  void checkEdit(Crdt<?> before, Mutation<? extends Crdt<?>> mutation) throws RefusedException {
    Crdt<?> delta = mutation.delta();
    if (!delta.isLive()) {
      return;
    }
    long bytes = delta.weight() - delta.context().weight();
    long maxBytes = limits.valueBytes() + EDIT_OVERHEAD_BYTES;
    // The delta of a large trim repeats cells that the state already has.
    if (bytes > maxBytes && PagedState.addedWeight(before, delta) > maxBytes) {
      throw tooLarge("value", bytes, limits.valueBytes(), Limit.VALUE_BYTES);
    }
    DataType<Crdt<?>> type = DataTypes.of(before);
    int size = type.size(mutation.state()).orElse(0);
    if (size > limits.elementsPerCrdt() && size > type.size(before).orElse(0)) {
      throw new RefusedException(
          Reason.LIMIT,
          "value",
          "element limit reached: the value has " + (size - 1) + " elements "
              + counts.refusedBy(Limit.ELEMENTS_PER_CRDT));
    }
  }

  static void checkNotNull(String field, Value value) throws RefusedException {
    if (value.kind() == Value.Kind.NULL) {
      throw new RefusedException(
          Reason.INVALID, field, "null is allowed only inside an array or an object");
    }
  }

  private void check(String field, Value value, long max, Limit limit) throws RefusedException {
    checkNotNull(field, value);
    long bytes = bytes(value, max);
    if (bytes > max) {
      throw tooLarge(field, bytes, max, limit);
    }
  }

  private RefusedException tooLarge(String field, long bytes, long max, Limit limit) {
    return new RefusedException(
        Reason.LIMIT,
        field,
        "too large: about " + bytes + " bytes, the limit is " + max + " "
            + counts.refusedBy(limit));
  }

  /** Returns the size: exact for a string or byte array that is over the limit, otherwise an estimate. */
  private static long bytes(Value value, long max) {
    if (value instanceof Value.Text text) {
      int least = text.value().length();
      return least > max / MAX_UTF8_BYTES_PER_CHAR
          ? text.value().getBytes(StandardCharsets.UTF_8).length
          : least;
    }
    return value instanceof ByteValue bytes && bytes.weight() > max
        ? bytes.bytes().length
        : value.weight();
  }
}
