package io.miso.redis.keyspace;

import io.miso.crdt.ByteValue;
import io.miso.crdt.Value;
import io.miso.node.engine.types.ByteStrings;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Converts between Redis's byte strings and the values in CRDTs. UTF-8 is stored as a string, so that SDKs and the console show it as text. */
public final class Values {

  /** A copy of this size takes about as much memory as a {@link Reply.LazyBulk}. */
  private static final int MAX_EAGER_BYTES = 32;

  private Values() {}

  public static Value of(byte[] bytes) {
    String text = ByteStrings.utf8(bytes);
    return text == null ? Value.of(bytes) : Value.of(text);
  }

  /** Returns the bytes of a value. A boolean, array or object that an SDK has written becomes JSON. */
  public static byte[] bytes(Value value) {
    if (value instanceof Value.Text text) {
      return text.value().getBytes(StandardCharsets.UTF_8);
    }
    if (value instanceof ByteValue bytes) {
      return bytes.bytes();
    }
    if (value instanceof Value.Whole whole) {
      return Numbers.bytes(whole.value());
    }
    return value instanceof Value.Real real
        ? Numbers.format(real.value()).getBytes(StandardCharsets.ISO_8859_1)
        : ByteStrings.bytes(value);
  }

  /** Returns the value that a client would store for the bytes of a value. */
  public static Value normalized(Value value) {
    return value instanceof Value.Text ? value : of(bytes(value));
  }

  /** Returns true if a stored value has the bytes of a client's argument, which is a result of {@link #of}. */
  public static boolean matches(Value stored, Value argument) {
    return stored.kind() == argument.kind()
        ? stored.equals(argument)
        : normalized(stored).equals(argument);
  }

  /** Returns the strings, byte strings, numbers and booleans that a client sees as these bytes. The first is {@link #of}. */
  public static List<Value> equivalents(byte[] bytes) {
    String text = ByteStrings.utf8(bytes);
    if (text == null) {
      return List.of(Value.of(bytes));
    }
    Value typed =
        text.equals("true") || text.equals("false") ? Value.of(text.equals("true")) : number(bytes);
    return typed == null
        ? List.of(Value.of(text), Value.of(bytes))
        : List.of(Value.of(text), Value.of(bytes), typed);
  }

  /** Returns the number that a client sees as exactly these bytes, or null if there is none. */
  public static @Nullable Value number(byte[] bytes) {
    OptionalLong whole = Numbers.parseLong(bytes);
    if (whole.isPresent()) {
      return Value.of(whole.getAsLong());
    }
    boolean mayBeNumber =
        bytes.length > 0 && (bytes[0] == '-' || (bytes[0] >= '0' && bytes[0] <= '9'));
    double real = mayBeNumber ? Numbers.parseDouble(bytes) : Double.NaN;
    return !Double.isNaN(real) && Arrays.equals(bytes(Value.of(real)), bytes)
        ? Value.of(real)
        : null;
  }

  /** Returns a bulk string, or {@link Reply#NULL}. */
  public static Reply reply(@Nullable Value value) {
    if (value == null) {
      return Reply.NULL;
    }
    long size = value.weight();
    return size <= MAX_EAGER_BYTES
        ? new Reply.Bulk(bytes(value))
        : new Reply.LazyBulk(size, () -> bytes(value));
  }
}
