package io.miso.redis.keyspace;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.ByteValue;
import io.miso.crdt.Value;
import io.miso.node.engine.types.JsonValues;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Converts between Redis's byte strings and the values in CRDTs. UTF-8 is stored as a string, so that SDKs and the console show it as text. */
public final class Values {

  private static final JsonFactory JSON = new JsonFactory();
  private static final char REPLACEMENT = '\uFFFD';

  /** A copy of this size takes about as much memory as a {@link Reply.LazyBulk}. */
  private static final int MAX_EAGER_BYTES = 32;

  private Values() {}

  public static Value of(byte[] bytes) {
    String text = utf8(bytes);
    return text == null ? Value.of(bytes) : Value.of(text);
  }

  /** Returns null if the bytes are not valid UTF-8. */
  static @Nullable String utf8(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    return text.indexOf(REPLACEMENT) < 0
            || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)
        ? text
        : null;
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
        : json(value);
  }

  /** Returns the value that a client would store for the bytes of a value. */
  public static Value normalized(Value value) {
    return value instanceof Value.Text ? value : of(bytes(value));
  }

  /** Returns the strings, byte strings, numbers and booleans that a client sees as these bytes. The first is {@link #of}. */
  public static List<Value> equivalents(byte[] bytes) {
    String text = utf8(bytes);
    if (text == null) {
      return List.of(Value.of(bytes));
    }
    Value typed =
        text.equals("true") || text.equals("false") ? Value.of(text.equals("true")) : number(bytes);
    return typed == null
        ? List.of(Value.of(text), Value.of(bytes))
        : List.of(Value.of(text), Value.of(bytes), typed);
  }

  private static @Nullable Value number(byte[] bytes) {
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

  private static byte[] json(Value value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = JSON.createGenerator(bytes)) {
      JsonValues.write(value, json);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write JSON to memory", e);
    }
    return bytes.toByteArray();
  }
}
