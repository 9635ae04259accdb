package io.miso.redis.lua;

import static io.miso.redis.lua.Nil.NIL;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One Lua state. It is not thread-safe. Exceptions other than {@link LuaError} pass through all Lua code, and leave the state usable. */
public final class Vm {

  /** Calls from Java, such as {@code pcall} and metamethods, use the Java stack. */
  private static final int MAX_CALLS_FROM_JAVA = 200;

  /** The results of a protected call, or its error as the only value. */
  public static final class Outcome {
    private final boolean succeeded;
    private final Object[] values;

    Outcome(boolean succeeded, Object... values) {
      this.succeeded = succeeded;
      this.values = values;
    }

    public boolean succeeded() {
      return succeeded;
    }

    public Object[] values() {
      return values;
    }

    /** Returns the values after a boolean for the success, as {@code pcall} does. */
    public Object[] withStatus() {
      Object[] all = new Object[values.length + 1];
      all[0] = succeeded;
      System.arraycopy(values, 0, all, 1, values.length);
      return all;
    }
  }

  private final Meter meter;
  private final Operators operators;
  private final LuaTable globals;
  private final LuaTable stringMetatable;

  /** The main coroutine, and those that have been resumed from it. The last one is running. */
  private final List<Coroutine> active = new ArrayList<>();

  private Supplier<Stream<?>> roots = Stream::empty;
  private int callsFromJava;

  public Vm(LongSupplier nanoTime, long maxBytes) {
    meter = new Meter(nanoTime, maxBytes, this::addRoots);
    operators = new Operators(this);
    globals = new LuaTable(meter);
    stringMetatable = new LuaTable(meter);
    active.add(new Coroutine(this));
  }

  public Meter meter() {
    return meter;
  }

  public Operators operators() {
    return operators;
  }

  public LuaTable globals() {
    return globals;
  }

  public LuaTable stringMetatable() {
    return stringMetatable;
  }

  public LuaTable newTable() {
    return new LuaTable(meter);
  }

  /** Names the values that the host keeps between runs, so that their memory is counted. */
  public void setRoots(Supplier<Stream<?>> roots) {
    this.roots = roots;
  }

  private void addRoots(Census census) {
    census.add(globals);
    active.forEach(census::add);
    roots.get().forEach(census::add);
  }

  /** Drops all that a run has left on the stack. Call this after each run, however it has ended. */
  public void reset() {
    active.clear();
    active.add(new Coroutine(this));
  }

  private Coroutine current() {
    return active.get(active.size() - 1);
  }

  CallStack stack() {
    return current().interpreter.stack;
  }

  /** Counts a value's memory until the current builtin returns. A builtin needs this for values that it keeps while it calls Lua code. */
  public void hold(Object value) {
    stack().push(value);
  }

  public Object[] call(Object function, Object... args) {
    Interpreter interpreter = current().interpreter;
    CallStack stack = interpreter.stack;
    int height = stack.top();
    int slot = height + args.length;
    int depth = stack.depth();
    enterFromJava();
    interpreter.callsFromJava++;
    try {
      // The caller keeps the arguments alive even if the function overwrites its parameters.
      stack.pushAll(args);
      stack.push(function);
      stack.pushAll(args);
      interpreter.call(slot, Instruction.ALL_VALUES);
      interpreter.run(depth);
      Object[] results = stack.popFrom(slot);
      stack.setTop(height);
      return results;
    } finally {
      interpreter.callsFromJava--;
      callsFromJava--;
    }
  }

  public Object callForValue(Object function, Object... args) {
    return Lua.first(call(function, args));
  }

  private void enterFromJava() {
    if (callsFromJava == MAX_CALLS_FROM_JAVA) {
      throw LimitExceededException.depth(
          "protected calls, metamethods and callbacks", MAX_CALLS_FROM_JAVA);
    }
    callsFromJava++;
  }

  /**
   * Calls a function, and catches its Lua errors.
   *
   * @param handler converts the error's value while the stack is still as the error left it
   */
  public Outcome protectedCall(Object function, Object[] args, UnaryOperator<Object> handler) {
    CallStack stack = stack();
    int depth = stack.depth();
    int height = stack.top();
    try {
      return new Outcome(true, call(function, args));
    } catch (LuaError e) {
      Object handled = handler.apply(e.value(stack, meter));
      stack.unwind(depth, height);
      return new Outcome(false, handled);
    }
  }

  public Outcome resume(Coroutine coroutine, Object[] args) {
    if (coroutine.status != Coroutine.Status.SUSPENDED) {
      return new Outcome(
          false,
          "cannot resume " + coroutine.status.name().toLowerCase(Locale.ROOT) + " coroutine");
    }
    Coroutine resumer = current();
    enterFromJava();
    resumer.status = Coroutine.Status.NORMAL;
    active.add(coroutine);
    try {
      return coroutine.proceed(args, meter);
    } finally {
      active.remove(active.size() - 1);
      resumer.status = Coroutine.Status.RUNNING;
      callsFromJava--;
    }
  }

  /** Suspends the running coroutine when the current builtin returns. The builtin's arguments go to the resumer. */
  public void suspend() {
    if (active.size() == 1 || current().interpreter.callsFromJava > 0) {
      throw LuaError.of("attempt to yield across metamethod/C-call boundary");
    }
    current().interpreter.isYielding = true;
  }

  /** Returns the running coroutine, or nil for the main one. */
  public Object running() {
    return active.size() == 1 ? NIL : current();
  }

  public @Nullable LuaTable metatable(Object value) {
    if (value instanceof LuaTable table) {
      return table.metatable();
    }
    return value instanceof String ? stringMetatable : null;
  }

  /** Returns a field of a value's metatable, or nil. */
  public Object metamethod(Object value, String event) {
    LuaTable metatable = metatable(value);
    return metatable == null ? NIL : metatable.get(event);
  }

  /** Returns the prefix of an error message, such as {@code "user_script:3: "}. Level 1 is the caller of the current builtin. */
  public String where(int level) {
    return stack().where(level);
  }

  /** Returns the chunk's name and the line of the innermost Lua function, or null. */
  public @Nullable String position() {
    return stack().innermostPosition();
  }

  /** Returns the function at a level, or nil. */
  public Object functionAt(int level) {
    Frame frame = stack().atLevel(level);
    return frame == null ? NIL : stack().get(frame.base - 1);
  }
}
