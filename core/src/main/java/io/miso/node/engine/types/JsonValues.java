package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.ArrayValue;
import io.miso.crdt.ByteValue;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.Value;
import java.io.IOException;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Writes values as JSON for people. Bytes become {@code {"base64": ...}}, and NaN and the infinities become strings. */
public final class JsonValues {
  private JsonValues() {}

  /** Writes the member {@code expiresAt}, unless the time is {@link Deadlines#NEVER}. */
  public static void writeExpiry(long timeMs, JsonGenerator json) throws IOException {
    if (timeMs != Deadlines.NEVER) {
      json.writeStringField("expiresAt", Instant.ofEpochMilli(timeMs).toString());
    }
  }

  static void writeAll(List<Value> values, JsonGenerator json) throws IOException {
    json.writeStartArray();
    for (Value value : values) {
      write(value, json);
    }
    json.writeEndArray();
  }

  /** Writes an array of objects that each have a key and a value under the given names. */
  static void writePairs(
      Stream<CountingMap.Entry> entries, String keyName, String valueName, JsonGenerator json)
      throws IOException {
    json.writeStartArray();
    for (Iterator<CountingMap.Entry> rest = entries.iterator(); rest.hasNext(); ) {
      CountingMap.Entry entry = rest.next();
      json.writeStartObject();
      json.writeFieldName(keyName);
      write(entry.key(), json);
      json.writeFieldName(valueName);
      write(entry.value(), json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  public static void write(Value value, JsonGenerator json) throws IOException {
    if (value instanceof Value.Bool bool) {
      json.writeBoolean(bool.value());
    } else if (value instanceof Value.Whole whole) {
      json.writeNumber(whole.value());
    } else if (value instanceof Value.Real real) {
      writeReal(real.value(), json);
    } else if (value instanceof Value.Text text) {
      json.writeString(text.value());
    } else if (value instanceof ByteValue bytes) {
      json.writeStartObject();
      json.writeBinaryField("base64", bytes.bytes());
      json.writeEndObject();
    } else if (value instanceof ArrayValue array) {
      writeAll(array.elements(), json);
    } else if (value instanceof ObjectValue object) {
      json.writeStartObject();
      for (Map.Entry<String, Value> member : object.members().entrySet()) {
        json.writeFieldName(member.getKey());
        write(member.getValue(), json);
      }
      json.writeEndObject();
    } else if (value.equals(Value.nullValue())) {
      json.writeNull();
    } else {
      throw new IllegalArgumentException("unknown value: " + value.getClass());
    }
  }

  private static void writeReal(double number, JsonGenerator json) throws IOException {
    if (Double.isFinite(number)) {
      json.writeNumber(number);
    } else {
      json.writeString(Double.toString(number));
    }
  }
}
