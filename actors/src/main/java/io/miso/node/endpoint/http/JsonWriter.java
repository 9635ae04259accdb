package io.miso.node.endpoint.http;

import akka.util.ByteString;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.miso.crdt.Value;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Writes a tree of maps, lists, strings, integers, booleans and {@link Value}s as JSON. A {@link Supplier} in the tree is called when the writer
 * reaches it, so a result that exceeds the size limit is not computed in full.
 */
final class JsonWriter {
  static final Value NULL = Value.nullValue();

  private static final JsonFactory FACTORY = JsonFactory.builder()
      .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
      .build();

  private final ByteArrayOutputStream bytes;
  private final JsonGenerator json;
  private final long maxBytes;

  private JsonWriter(ByteArrayOutputStream bytes, JsonGenerator json, long maxBytes) {
    this.bytes = bytes;
    this.json = json;
    this.maxBytes = maxBytes;
  }

  /** Returns a mutable, ordered object from alternating names and values. */
  static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> members = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      members.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return members;
  }

  /** Returns the tree as one line, with its line break. */
  static ByteString line(Object tree) {
    return line(tree, Long.MAX_VALUE).orElseThrow();
  }

  /** Like {@link #line(Object)}, but returns empty if the line would exceed a size. */
  static Optional<ByteString> line(Object tree, long maxBytes) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
      new JsonWriter(bytes, json, maxBytes).write(tree);
      json.writeRaw('\n');
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write JSON to memory", e);
    }
    return bytes.size() > maxBytes
        ? Optional.empty()
        : Optional.of(ByteString.fromArrayUnsafe(bytes.toByteArray()));
  }

  private void write(Object tree) throws IOException {
    if (tree instanceof Value value) {
      writeValue(value);
    } else if (tree instanceof String text) {
      json.writeString(text);
    } else if (tree instanceof Long || tree instanceof Integer) {
      json.writeNumber(((Number) tree).longValue());
    } else if (tree instanceof Boolean flag) {
      json.writeBoolean(flag);
    } else if (tree instanceof Supplier<?> lazy) {
      write(lazy.get());
    } else if (tree instanceof List<?> elements) {
      writeArray(elements);
    } else {
      writeObject((Map<?, ?>) tree);
    }
  }

  private void writeValue(Value value) throws IOException {
    if (value instanceof Value.Real real && Double.isFinite(real.value())) {
      json.writeNumber(real.value());
    } else if (value instanceof Value.Null) {
      json.writeNull();
    } else {
      write(Elements.encode(value));
    }
  }

  private void writeArray(List<?> elements) throws IOException {
    json.writeStartArray();
    for (Object element : elements) {
      if (bytes.size() > maxBytes) {
        break;
      }
      write(element);
    }
    json.writeEndArray();
  }

  private void writeObject(Map<?, ?> members) throws IOException {
    json.writeStartObject();
    for (Map.Entry<?, ?> member : members.entrySet()) {
      json.writeFieldName((String) member.getKey());
      write(member.getValue());
    }
    json.writeEndObject();
  }
}
