package io.miso.node.inspection;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.ArrayValue;
import io.miso.crdt.BoundedCounter;
import io.miso.crdt.ByteValue;
import io.miso.crdt.Crdt;
import io.miso.crdt.DWFlag;
import io.miso.crdt.Deadlines;
import io.miso.crdt.EWFlag;
import io.miso.crdt.Field;
import io.miso.crdt.GCounter;
import io.miso.crdt.GSet;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.MVRegister;
import io.miso.crdt.MaxRegister;
import io.miso.crdt.MinRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.ORSet;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.PNCounter;
import io.miso.crdt.RWSet;
import io.miso.crdt.Value;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a CRDT shows, as JSON for people: a number for a counter, true or false for a flag, an array for a set and for a register that keeps
 * several values, a value or null for any other register, an array of entries for a map. Bytes are {@code {"base64": ...}}, and numbers
 * that JSON does not have are text.
 */
public final class ReadableValue {
  private final JsonGenerator json;

  private ReadableValue(JsonGenerator json) {
    this.json = json;
  }

  public static void write(Crdt<?> state, JsonGenerator json) throws IOException {
    new ReadableValue(json).state(state);
  }

  /** Writes the member {@code expiresAt}, unless the time is {@link Deadlines#NEVER}. */
  public static void writeExpiry(long endMs, JsonGenerator json) throws IOException {
    if (endMs != Deadlines.NEVER) {
      json.writeStringField("expiresAt", Instant.ofEpochMilli(endMs).toString());
    }
  }

  private void state(Crdt<?> state) throws IOException {
    switch (state.type()) {
      case GCOUNTER -> json.writeNumber(((GCounter) state).exactValue());
      case PNCOUNTER -> json.writeNumber(((PNCounter) state).exactValue());
      case BOUNDED_COUNTER -> json.writeNumber(((BoundedCounter) state).exactValue());
      case EW_FLAG -> json.writeBoolean(((EWFlag) state).value());
      case DW_FLAG -> json.writeBoolean(((DWFlag) state).value());
      case GSET -> values(((GSet) state).values());
      case OR_SET -> values(((ORSet) state).values());
      case RW_SET -> values(((RWSet) state).values());
      case MV_REGISTER -> values(((MVRegister) state).values());
      case LWW_REGISTER -> value(((LWWRegister) state).value());
      case MAX_REGISTER -> value(((MaxRegister) state).value());
      case MIN_REGISTER -> value(((MinRegister) state).value());
      case OR_MAP -> entries((ORMap) state);
      default -> throw new IllegalArgumentException("unknown type: " + state.type());
    }
  }

  private void entries(ORMap map) throws IOException {
    json.writeStartArray();
    for (Field field : map.fields()) {
      json.writeStartObject();
      json.writeFieldName("key");
      value(field.key());
      json.writeStringField("type", field.type().label());
      json.writeFieldName("value");
      state(map.get(field));
      writeExpiry(map.endMs(field), json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private void values(List<Value> values) throws IOException {
    json.writeStartArray();
    for (Value value : values) {
      value(value);
    }
    json.writeEndArray();
  }

  private void value(Optional<Value> value) throws IOException {
    if (value.isPresent()) {
      value(value.get());
    } else {
      json.writeNull();
    }
  }

  private void value(Value value) throws IOException {
    if (value instanceof Value.Bool bool) {
      json.writeBoolean(bool.value());
    } else if (value instanceof Value.Whole whole) {
      json.writeNumber(whole.value());
    } else if (value instanceof Value.Real real) {
      real(real.value());
    } else if (value instanceof Value.Text text) {
      json.writeString(text.value());
    } else if (value instanceof ByteValue bytes) {
      json.writeStartObject();
      json.writeBinaryField("base64", bytes.bytes());
      json.writeEndObject();
    } else if (value instanceof ArrayValue array) {
      values(array.elements());
    } else if (value instanceof ObjectValue object) {
      json.writeStartObject();
      for (Map.Entry<String, Value> member : object.members().entrySet()) {
        json.writeFieldName(member.getKey());
        value(member.getValue());
      }
      json.writeEndObject();
    } else if (value.equals(Value.nullValue())) {
      json.writeNull();
    } else {
      throw new IllegalArgumentException("unknown value: " + value.getClass());
    }
  }

  private void real(double number) throws IOException {
    if (Double.isFinite(number)) {
      json.writeNumber(number);
    } else {
      json.writeString(Double.toString(number));
    }
  }
}
