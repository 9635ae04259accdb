package io.miso.redis.lua.library;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Buffer;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Meter;
import io.miso.redis.lua.NumberText;
import io.miso.redis.lua.Userdata;
import java.util.HexFormat;

/** {@code cjson.encode}. It passes bytes above 127 through, whether or not they are UTF-8. */
final class JsonEncoder {

  /** The characters that have a short escape, and their letters. */
  static final String ESCAPED = "\"\\/\b\f\n\r\t";

  static final String ESCAPE_LETTERS = "\"\\/bfnrt";

  private final JsonLibrary settings;
  private final Buffer json;

  JsonEncoder(JsonLibrary settings, Meter meter) {
    this.settings = settings;
    json = new Buffer(meter);
  }

  String encode(Object value) {
    value(value, 0);
    return json.build();
  }

  private void value(Object value, int depth) {
    if (value instanceof String text) {
      string(text);
    } else if (value instanceof Double number) {
      json.add(number(number));
    } else if (value instanceof LuaTable table) {
      table(table, depth + 1);
    } else if (value instanceof Boolean) {
      json.add(value.toString());
    } else if (value == NIL || value == Userdata.NULL) {
      json.add("null");
    } else {
      throw cannotSerialize(value, "type not supported");
    }
  }

  private void table(LuaTable table, int depth) {
    if (depth > settings.encodeDepth.integer()) {
      throw new LuaError("Cannot serialise, excessive nesting (" + depth + ")");
    }
    JsonLibrary.requireDepth(depth);
    int length = arrayLength(table);
    if (length == 0) {
      object(table, depth);
      return;
    }
    for (int i = 0; i < length; i++) {
      json.add(i == 0 ? '[' : ',');
      value(table.get(i + 1), depth);
    }
    json.add(']');
  }

  private void object(LuaTable table, int depth) {
    String separator = "";
    json.add('{');
    for (Object key : table.keys()) {
      json.add(separator);
      separator = ",";
      if (!(key instanceof String || key instanceof Double)) {
        throw cannotSerialize(key, "table key must be a number or string");
      }
      string(key instanceof Double number ? number(number) : (String) key);
      json.add(':');
      value(table.get(key), depth);
    }
    json.add('}');
  }

  /** Returns the highest key of a table that becomes an array, or 0 for one that becomes an object. */
  private int arrayLength(LuaTable table) {
    int highest = 0;
    long count = 0;
    for (Object key : table.keys()) {
      if (!(key instanceof Double number) || number < 1 || number != Math.floor(number)) {
        return 0;
      }
      highest = Math.max(highest, number.intValue());
      count++;
    }
    int ratio = settings.sparseRatio.integer();
    boolean isSparse =
        ratio > 0 && highest > count * ratio && highest > settings.safeArrayLength.integer();
    if (isSparse && !settings.convertsSparseArrays.isOn()) {
      throw cannotSerialize(table, "excessively sparse array");
    }
    return isSparse ? 0 : highest;
  }

  private String number(double value) {
    if (Double.isFinite(value)) {
      return NumberText.format(value, 'g', settings.precision.integer(), false);
    } else if (!settings.encodesInvalidNumbers.isOn()) {
      throw cannotSerialize(value, "must not be NaN or Inf");
    } else if (settings.encodesInvalidNumbers.isNull()) {
      return "null";
    }
    return Double.isNaN(value) ? "nan" : NumberText.format(value);
  }

  private void string(String text) {
    json.add('"');
    int copied = 0;
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next < ' ' || next == '"' || next == '\\' || next == '/' || next == 127) {
        int known = ESCAPED.indexOf(next);
        json.add(text, copied, i).add('\\');
        json.add(
            known >= 0
                ? ESCAPE_LETTERS.substring(known, known + 1)
                : "u" + HexFormat.of().toHexDigits(next));
        copied = i + 1;
      }
    }
    json.add(text, copied, text.length()).add('"');
  }

  private static LuaError cannotSerialize(Object value, String reason) {
    return new LuaError("Cannot serialise " + Lua.typeName(value) + ": " + reason);
  }
}
