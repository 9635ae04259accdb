package io.miso.node.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.ByteValue;
import io.miso.crdt.Value;
import io.miso.node.operation.Filter;
import io.miso.node.operation.IntegerTuples;
import io.miso.node.operation.SortField;
import io.miso.node.storage.store.KeyRange;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes fields as keys whose unsigned order is the order of queries: missing, null, booleans, numbers, strings, bytes, {@link IntegerTuples}, other arrays, objects. All other arrays are equal in it, and so are all
 * objects. The keys are stored in indexes and cursors, so the encoding must not change.
 *
 * <p>Invariant: no key is a prefix of another. Keys can therefore be concatenated, and inverting a key reverses its order.
 */
final class SortKeys {
  /** Only this many bytes of a string decide its position. */
  static final int MAX_STRING_BYTES = 256;

  private static final byte MISSING = 1;
  private static final byte[] END_OF_STRING = {0, 1};
  private static final byte END_OF_TUPLE = 0;

  private SortKeys() {}

  /** Returns the keys of some fields, concatenated. */
  static byte[] of(Fields document, List<SortField> fields) {
    byte[] key = {};
    for (SortField field : fields) {
      key = concat(key, of(document.get(field.path()).orElse(null), field.isDescending()));
    }
    return key;
  }

  /** @param value null if the field is missing */
  static byte[] of(@Nullable Value value, boolean isDescending) {
    return directed(value == null ? new byte[] {MISSING} : ascending(value), isDescending);
  }

  /**
   * Returns the keys that start with a prefix, and continue with a field that may pass a test. Returns null if the test has no such range.
   *
   * @param before is not empty, and does not start with 0xff
   */
  static @Nullable KeyRange range(byte[] before, Filter test, boolean isDescending) {
    Filter.Kind kind = test.kind();
    boolean isUpperBound = kind == Filter.Kind.LESS || kind == Filter.Kind.AT_MOST;
    boolean isLowerBound = kind == Filter.Kind.GREATER || kind == Filter.Kind.AT_LEAST;
    if (!isUpperBound && !isLowerBound && kind != Filter.Kind.PREFIX) {
      return null;
    }
    Value operand = test.operands().get(0);
    byte[] key = ascending(operand);
    if (kind == Filter.Kind.PREFIX) {
      return startingWith(
          before, Arrays.copyOf(key, key.length - END_OF_STRING.length), isDescending);
    }
    KeyRange ofKind = startingWith(before, new byte[] {key[0]}, isDescending);
    KeyRange equal = startingWith(before, key, isDescending);
    boolean includesEqual =
        kind == Filter.Kind.AT_MOST || kind == Filter.Kind.AT_LEAST || mayBeCut(operand);
    return isUpperBound != isDescending
        ? KeyRange.of(ofKind.from(), includesEqual ? equal.to() : equal.from())
        : KeyRange.of(includesEqual ? equal.from() : end(equal), ofKind.to());
  }

  static byte[] concat(byte[] first, byte[] second) {
    byte[] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  private static byte[] end(KeyRange range) {
    return Objects.requireNonNull(range.to());
  }

  private static KeyRange startingWith(byte[] before, byte[] start, boolean isDescending) {
    return KeyRange.prefix(concat(before, directed(start, isDescending)));
  }

  private static byte[] directed(byte[] ascending, boolean isDescending) {
    byte[] key = ascending.clone();
    for (int i = 0; isDescending && i < key.length; i++) {
      key[i] = (byte) ~key[i];
    }
    return key;
  }

  private static byte[] ascending(Value value) {
    return switch (value.kind()) {
      case NULL -> new byte[] {2};
      case BOOLEAN -> new byte[] {3, (byte) (((Value.Bool) value).value() ? 1 : 0)};
      case NUMBER -> number((byte) 4, value);
      case TEXT -> string((byte) 5, bytesOf(value));
      case BYTES -> string((byte) 6, bytesOf(value));
      case ARRAY ->
        IntegerTuples.includes(value) ? tuple((byte) 7, (ArrayValue) value) : new byte[] {8};
      case OBJECT -> new byte[] {9};
    };
  }

  /** The end sorts before the key of a further element. */
  private static byte[] tuple(byte tag, ArrayValue integers) {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    key.write(tag);
    integers.elements().forEach(element -> key.writeBytes(ascending(element)));
    key.write(END_OF_TUPLE);
    return key.toByteArray();
  }

  /** Encodes the nearest double, and then the distance from it, which only an integer beyond 2^53 has. */
  private static byte[] number(byte tag, Value value) {
    double nearest;
    long distance = 0;
    if (value instanceof Value.Whole whole) {
      nearest = (double) whole.value();
      // The cast of 2^63 saturates at 2^63 - 1.
      distance = whole.value() - (long) nearest - (nearest == 0x1p63 ? 1 : 0);
    } else {
      nearest = ((Value.Real) value).value();
    }
    long bits = Double.doubleToLongBits(nearest);
    return ByteBuffer.allocate(1 + Long.BYTES + Short.BYTES)
        .put(tag)
        .putLong(bits < 0 ? ~bits : bits ^ Long.MIN_VALUE)
        .putShort((short) (distance ^ Short.MIN_VALUE))
        .array();
  }

  private static byte[] string(byte tag, byte[] bytes) {
    ByteArrayOutputStream key = new ByteArrayOutputStream();
    key.write(tag);
    for (int i = 0; i < Math.min(bytes.length, MAX_STRING_BYTES); i++) {
      key.write(bytes[i]);
      if (bytes[i] == 0) {
        key.write(0xff);
      }
    }
    key.writeBytes(END_OF_STRING);
    return key.toByteArray();
  }

  /** Returns true if other values of its kind may have the same key as a scalar. */
  private static boolean mayBeCut(Value value) {
    return (value instanceof Value.Text || value instanceof ByteValue)
        && bytesOf(value).length >= MAX_STRING_BYTES;
  }

  private static byte[] bytesOf(Value value) {
    return value instanceof Value.Text text
        ? text.value().getBytes(UTF_8)
        : ((ByteValue) value).bytes();
  }
}
