package io.miso.redis.lua;

/** A function that is written in Java. */
public final class Builtin extends LuaFunction {

  /** The code of a function. */
  @FunctionalInterface
  public interface Body {

    /** Returns one value, or any number of {@link Lua#results}. */
    Object call(Args args);
  }

  /** The estimated size of the Java objects in a body that has state, such as an iterator. */
  private static final int STATE_BYTES = 384;

  final Body body;
  private final Object[] captured;

  /**
   * Creates a function.
   *
   * @param captured the Lua values that the body keeps alive, so that their memory is counted
   */
  public Builtin(Body body, Object... captured) {
    this.body = body;
    this.captured = captured;
  }

  @Override
  long measure(Census census) {
    return OBJECT_BYTES
        + (captured.length == 0 ? 0 : STATE_BYTES)
        + census.addAll(captured, captured.length);
  }
}
