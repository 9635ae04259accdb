package io.miso.redis.lua;

import org.jspecify.annotations.Nullable;

/** One active call. */
final class Frame {

  /** Null for a {@link Builtin}. */
  final @Nullable Closure closure;

  /** The position of slot 0 in the stack. The function is just below it. */
  final int base;

  /** The number of results that the caller wants, or {@link Instruction#ALL_VALUES}. */
  final int wanted;

  Object[] varargs = Lua.NO_VALUES;
  int next;

  /** The number of frames that tail calls have replaced by this one. */
  int tailCalls;

  Frame(@Nullable Closure closure, int base, int wanted) {
    this.closure = closure;
    this.base = base;
    this.wanted = wanted;
  }

  /** Returns the instruction that is running, or null. */
  @Nullable
  Instruction instruction() {
    return closure == null || next == 0 ? null : closure.prototype.code[next - 1];
  }

  /** Returns the chunk's name and the line, such as {@code user_script:3}, or null for a builtin. */
  @Nullable
  String position() {
    Instruction instruction = instruction();
    return closure == null || instruction == null
        ? null
        : closure.prototype.chunkName + ":" + instruction.line;
  }
}
