package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.miso.crdt.ByteValue;
import io.miso.crdt.Value;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Relates values to the byte strings of Redis clients. The Redis port stores UTF-8 as a string, and anything else as bytes. */
public final class ByteStrings {

  private static final JsonFactory JSON = new JsonFactory();

  /** Writes one JSON value. */
  public interface JsonContent {
    void writeTo(JsonGenerator json) throws IOException;
  }

  private ByteStrings() {}

  /** Returns null if the bytes are not valid UTF-8. */
  public static @Nullable String utf8(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes).isValidUtf8()
        ? new String(bytes, StandardCharsets.UTF_8)
        : null;
  }

  /** Returns a string for bytes that are valid UTF-8, and any other value unchanged. */
  static Value normalized(Value value) {
    String text = value instanceof ByteValue bytes ? utf8(bytes.bytes()) : null;
    return text == null ? value : Value.of(text);
  }

  /** Returns the bytes of a string or of a byte array, and the JSON text of any other value. */
  public static byte[] bytes(Value value) {
    if (value instanceof Value.Text text) {
      return text.value().getBytes(StandardCharsets.UTF_8);
    }
    if (value instanceof ByteValue bytes) {
      return bytes.bytes();
    }
    return json(json -> JsonValues.write(value, json));
  }

  /** Returns JSON text in UTF-8. */
  public static byte[] json(JsonContent content) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    json(content, bytes);
    return bytes.toByteArray();
  }

  /** Writes JSON text in UTF-8 to a stream that does no I/O. */
  public static void json(JsonContent content, OutputStream out) {
    try (JsonGenerator json = JSON.createGenerator(out)) {
      content.writeTo(json);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write JSON to memory", e);
    }
  }

  /** Copies an encoded value to a generator of {@link #json}. */
  public static void writeJson(ByteString value, JsonGenerator json) throws IOException {
    // The generator takes raw values only as text, so it just writes the separator.
    json.writeRawValue("");
    json.flush();
    value.writeTo((OutputStream) json.getOutputTarget());
  }
}
