package io.miso.redis.lua;

/** A Lua value of the type {@code thread}. It has its own stack of values and frames, and needs no Java thread. */
public final class Coroutine extends HeapObject {

  /** The states that {@code coroutine.status} reports. */
  public enum Status {
    SUSPENDED,
    RUNNING,
    /** It has resumed another coroutine. */
    NORMAL,
    DEAD
  }

  private static final int BYTES = 1024;

  final Interpreter interpreter;
  Status status = Status.SUSPENDED;

  Coroutine(Vm vm) {
    interpreter = new Interpreter(vm);
  }

  public Coroutine(Vm vm, Closure body) {
    this(vm);
    vm.meter().allocate(BYTES);
    interpreter.stack.push(body);
  }

  public Status status() {
    return status;
  }

  /** Runs until the next yield, the end or an error, and sets the status accordingly. */
  Vm.Outcome proceed(Object[] args, Meter meter) {
    CallStack stack = interpreter.stack;
    status = Status.RUNNING;
    try {
      if (interpreter.isYielding) {
        interpreter.isYielding = false;
        interpreter.returnFromBuiltin(args);
      } else {
        stack.pushAll(args);
        interpreter.call(0, Instruction.ALL_VALUES);
      }
      interpreter.run(0);
      return new Vm.Outcome(true, stack.popFrom(interpreter.isYielding ? stack.frame().base : 0));
    } catch (LuaError e) {
      return new Vm.Outcome(false, e.value(stack, meter));
    } finally {
      status = interpreter.isYielding ? Status.SUSPENDED : Status.DEAD;
    }
  }

  @Override
  long measure(Census census) {
    census.add(interpreter.stack);
    return 2L * OBJECT_BYTES;
  }
}
