package io.miso.redis.lua;

import static io.miso.redis.lua.Nil.NIL;

import java.util.Arrays;

/** The arguments of a {@link Builtin}, numbered from 1. The typed accessors raise Lua's usual errors. */
public final class Args {

  /** The highest number of values that a builtin returns, as in C Lua. */
  public static final int MAX_RESULTS = 8000;

  private final Vm vm;
  private final Object[] values;

  Args(Vm vm, Object[] values) {
    this.vm = vm;
    this.values = values;
  }

  public Vm vm() {
    return vm;
  }

  public Meter meter() {
    return vm.meter();
  }

  public int count() {
    return values.length;
  }

  /** Returns an argument, or nil if it is missing. */
  public Object get(int position) {
    return position <= values.length ? values[position - 1] : NIL;
  }

  /** Returns the arguments from a position on. */
  public Object[] from(int position) {
    return Arrays.copyOfRange(values, Math.min(position - 1, values.length), values.length);
  }

  /** Returns an argument of any type, which must be present. */
  public Object any(int position) {
    check(position <= values.length, position, "value expected");
    return values[position - 1];
  }

  public double number(int position) {
    Double number = Lua.asNumber(get(position));
    if (number == null) {
      throw typeError(position, "number");
    }
    return number;
  }

  /** Returns a number without its fraction, limited to the range of an {@code int}. */
  public int integer(int position) {
    return (int) number(position);
  }

  public int integer(int position, int fallback) {
    return get(position) == NIL ? fallback : integer(position);
  }

  public String string(int position) {
    String text = Lua.asString(get(position));
    if (text == null) {
      throw typeError(position, "string");
    }
    meter().work(text.length() / Long.BYTES);
    return text;
  }

  public String string(int position, String fallback) {
    return get(position) == NIL ? fallback : string(position);
  }

  public LuaTable table(int position) {
    if (get(position) instanceof LuaTable table) {
      return table;
    }
    throw typeError(position, "table");
  }

  public LuaFunction function(int position) {
    if (get(position) instanceof LuaFunction function) {
      return function;
    }
    throw typeError(position, "function");
  }

  public void check(boolean condition, int position, String problem) {
    if (!condition) {
      throw error(position, problem);
    }
  }

  public LuaError typeError(int position, String expected) {
    String actual = position <= values.length ? Lua.typeName(get(position)) : "no value";
    return error(position, expected + " expected, got " + actual);
  }

  public LuaError error(int position, String problem) {
    Instruction.Origin callee = vm.stack().origin(1, 0);
    boolean isMethod = callee.kind().equals("method");
    int shown = isMethod ? position - 1 : position;
    return new LuaError(
        isMethod && shown == 0
            ? "calling '" + callee.name() + "' on bad self (" + problem + ")"
            : "bad argument #" + shown + " to '" + callee.name() + "' (" + problem + ")");
  }
}
