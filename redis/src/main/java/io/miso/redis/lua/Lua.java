package io.miso.redis.lua;

import static io.miso.redis.lua.Nil.NIL;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Conversions of Lua values. A value is a {@link Nil}, {@link Boolean}, {@link Double}, {@link String} with one character per byte, {@link LuaTable},
 * {@link LuaFunction}, {@link Coroutine} or {@link Userdata}.
 */
public final class Lua {

  /** The results of a function that returns nothing. */
  static final Object[] NO_VALUES = {};

  private Lua() {}

  /** Returns values as the results of a {@link Builtin}. */
  public static Object[] results(Object... values) {
    return values;
  }

  /** Returns the first value, or nil. */
  public static Object first(Object[] values) {
    return values.length == 0 ? NIL : values[0];
  }

  public static boolean isTrue(Object value) {
    return value instanceof Boolean flag ? flag : value != NIL;
  }

  public static String typeName(Object value) {
    if (value instanceof String) {
      return "string";
    } else if (value instanceof Double) {
      return "number";
    } else if (value instanceof LuaTable) {
      return "table";
    } else if (value instanceof Boolean) {
      return "boolean";
    } else if (value instanceof LuaFunction) {
      return "function";
    } else if (value instanceof Coroutine) {
      return "thread";
    }
    return value == NIL ? "nil" : "userdata";
  }

  /** Returns a number, or the number in a string. Returns null for any other value. */
  public static @Nullable Double asNumber(Object value) {
    if (value instanceof Double number) {
      return number;
    }
    return value instanceof String text ? NumberText.parse(text) : null;
  }

  /** Returns a string, or the text of a number. Returns null for any other value. */
  public static @Nullable String asString(Object value) {
    if (value instanceof String text) {
      return text;
    }
    return value instanceof Double number ? NumberText.format(number) : null;
  }

  /** Describes any value as {@code tostring} does without a metamethod. */
  public static String describe(Object value) {
    if (value instanceof HeapObject) {
      return String.format(
          Locale.ROOT, "%s: 0x%08x", typeName(value), System.identityHashCode(value));
    } else if (value instanceof Double number) {
      return NumberText.format(number);
    } else if (value == Userdata.NULL) {
      return "userdata: (nil)";
    }
    return value == NIL ? "nil" : value.toString();
  }

  /** Compares values without metamethods. */
  public static boolean rawEquals(Object left, Object right) {
    return (left instanceof Double x && right instanceof Double y)
        ? x.doubleValue() == y.doubleValue()
        : left.equals(right);
  }

  /** Converts a number as C does on x86-64, where a number that is out of range gives the lowest integer. */
  public static long toLong(double number) {
    return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
  }

  public static String string(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  public static byte[] bytes(String string) {
    return string.getBytes(StandardCharsets.ISO_8859_1);
  }
}
