package io.miso.redis.lua;

import org.jspecify.annotations.Nullable;

/** An error that {@code pcall} can catch. */
public final class LuaError extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final transient @Nullable Object value;

  /** Creates an error whose message gets the current position in the script as a prefix. */
  public LuaError(String message) {
    this(message, null);
  }

  private LuaError(String message, @Nullable Object value) {
    super(message, null, false, false);
    this.value = value;
  }

  /** Returns an error with exactly this value. */
  public static LuaError of(Object value) {
    return new LuaError(value instanceof String text ? text : Lua.typeName(value), value);
  }

  /** Returns the message without a position. */
  public String text() {
    return String.valueOf(getMessage());
  }

  /** Returns the error's value. The stack must still have the frames that raised the error. */
  Object value(CallStack stack, Meter meter) {
    Object result = value != null ? value : stack.where(stack.isInBuiltin() ? 1 : 0) + text();
    return result instanceof String message ? meter.counted(message) : result;
  }
}
