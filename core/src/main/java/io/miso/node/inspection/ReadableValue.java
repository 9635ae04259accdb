package io.miso.node.inspection;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.engine.types.JsonValues;
import java.io.IOException;

/**
 * What a CRDT shows, as JSON for people: a number for a counter, true or false for a flag, an array for a set and for a register that keeps
 * several values, a value or null for any other register, an array of entries for a map. Bytes are {@code {"base64": ...}}, and numbers
 * that JSON does not have are text.
 */
public final class ReadableValue {
  private ReadableValue() {}

  public static void write(Crdt<?> state, JsonGenerator json) throws IOException {
    DataTypes.of(state).describe(state, json);
  }

  /** Writes the member {@code expiresAt}, unless the time is {@link Deadlines#NEVER}. */
  public static void writeExpiry(long endMs, JsonGenerator json) throws IOException {
    JsonValues.writeExpiry(endMs, json);
  }
}
