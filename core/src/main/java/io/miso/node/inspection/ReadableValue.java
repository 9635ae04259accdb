package io.miso.node.inspection;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.engine.types.JsonValues;
import java.io.IOException;

/**
 * Writes a CRDT's value as human-readable JSON: a number for a counter, a boolean for a flag, an
 * array for a set or a multi-value register, a value or null for any other register, and an array
 * of entries for a map. Bytes are {@code {"base64": ...}}, and numbers that JSON cannot represent
 * are strings.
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
