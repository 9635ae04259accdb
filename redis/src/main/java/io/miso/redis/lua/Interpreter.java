package io.miso.redis.lua;

import static io.miso.redis.lua.Nil.NIL;

import java.util.Objects;

/** Executes instructions on one {@link CallStack}. Operands stay on the stack while a metamethod runs, so that their memory is counted. */
final class Interpreter {

  /** A builtin can take time linear in its arguments, so the clock is read more often than its one instruction would cause. */
  private static final int BUILTIN_STEPS = 16;

  final CallStack stack;
  private final Vm vm;
  private final Meter meter;
  private final Operators operators;

  /** True from a call of {@code coroutine.yield}, whose frame stays on the stack, until the coroutine is resumed. */
  boolean isYielding;

  /** The number of active calls from Java. A coroutine cannot yield across them. */
  int callsFromJava;

  Interpreter(Vm vm) {
    this.vm = vm;
    meter = vm.meter();
    operators = vm.operators();
    stack = new CallStack(meter);
  }

  /** Runs until the stack has no more than a number of frames, or until the coroutine yields. */
  void run(int depth) {
    while (stack.depth() > depth && !isYielding) {
      Frame frame = stack.frame();
      Closure closure = Objects.requireNonNull(frame.closure);
      Instruction[] code = closure.prototype.code;
      boolean staysInFrame = true;
      while (staysInFrame) {
        meter.beginInstruction();
        staysInFrame = execute(code[frame.next++], frame, closure);
      }
    }
  }

  /** Returns false if the current frame may have changed. */
  private boolean execute(Instruction in, Frame frame, Closure closure) {
    int slot = frame.base + in.slot;
    switch (in.op) {
      case CONSTANT -> stack.push(in.constant);
      case GET_LOCAL -> stack.push(getLocal(slot));
      case GET_UPVALUE -> stack.push(closure.upvalues[in.slot].value);
      case GET_GLOBAL -> stack.push(operators.index(closure.environment(), in.constant));
      case GET_FIELD -> stack.replace(1, operators.index(stack.peek(), in.constant));
      case GET_INDEX -> stack.replace(2, operators.index(left(), stack.peek()));
      case GET_METHOD -> stack.insert(stack.top() - 1, operators.index(stack.peek(), in.constant));
      case SET_LOCAL -> setLocal(slot, stack.pop());
      case SET_UPVALUE -> closure.upvalues[in.slot].value = stack.pop();
      case SET_GLOBAL -> operators.assign(closure.environment(), in.constant, stack.pop());
      case SET_FIELD -> operators.assign(stack.get(slot), in.constant, stack.pop());
      case SET_INDEX -> operators.assign(stack.get(slot), stack.get(slot + 1), stack.pop());
      case SET_TOP -> stack.setTop(slot);
      case NEW_TABLE -> stack.push(new LuaTable(meter));
      case SET_ITEMS -> setItems(slot, in.operand);
      case CLOSURE -> pushClosure((Prototype) in.constant, frame.base, closure);
      case VARARGS -> pushVarargs(frame.varargs, in.operand);
      case ADD, SUB, MUL, DIV, MOD, POW ->
        stack.replace(2, operators.arithmetic(in.op, left(), stack.peek()));
      case UNM -> stack.replace(1, operators.arithmetic(in.op, stack.peek(), stack.peek()));
      case NOT -> stack.replace(1, !Lua.isTrue(stack.peek()));
      case LEN -> stack.replace(1, operators.length(stack.peek()));
      case CONCAT -> operators.concatenate(stack, slot);
      case EQUAL -> stack.replace(2, operators.equal(left(), stack.peek()));
      case NOT_EQUAL -> stack.replace(2, !operators.equal(left(), stack.peek()));
      case LESS -> stack.replace(2, operators.less(left(), stack.peek()));
      case LESS_OR_EQUAL -> stack.replace(2, operators.lessOrEqual(left(), stack.peek()));
      case GREATER -> stack.replace(2, operators.less(stack.peek(), left()));
      case GREATER_OR_EQUAL -> stack.replace(2, operators.lessOrEqual(stack.peek(), left()));
      case JUMP -> frame.next = in.operand;
      case JUMP_IF_FALSE -> jumpUnless(Lua.isTrue(stack.pop()), frame, in);
      case AND, OR -> jumpUnless(popIf(in.op == Op.AND), frame, in);
      case FOR_PREPARE -> prepareLoop(slot);
      case FOR_NEXT -> jumpUnless(advanceLoop(slot), frame, in);
      case FOR_CHECK -> jumpUnless(advanceIterator(slot), frame, in);
      case CALL -> call(slot, in.operand);
      case TAIL_CALL -> tailCall(slot, frame);
      case RETURN -> stack.returnFrom(slot);
    }
    return in.op != Op.CALL && in.op != Op.TAIL_CALL && in.op != Op.RETURN;
  }

  private Object left() {
    return stack.get(stack.top() - 2);
  }

  private Object getLocal(int slot) {
    Object value = stack.get(slot);
    return value instanceof Upvalue captured ? captured.value : value;
  }

  private void setLocal(int slot, Object value) {
    if (stack.get(slot) instanceof Upvalue captured) {
      captured.value = value;
    } else {
      stack.set(slot, value);
    }
  }

  private void setItems(int slot, int firstKey) {
    LuaTable table = (LuaTable) stack.get(slot);
    for (int i = slot + 1; i < stack.top(); i++) {
      table.initialize(firstKey + i - slot - 1, stack.get(i));
    }
    stack.setTop(slot + 1);
  }

  private void pushClosure(Prototype prototype, int base, Closure enclosing) {
    meter.allocate(
        HeapObject.OBJECT_BYTES + 2L * prototype.captures.length * HeapObject.SLOT_BYTES);
    Closure closure = new Closure(prototype, enclosing.environment());
    for (int i = 0; i < closure.upvalues.length; i++) {
      int capture = prototype.captures[i];
      closure.upvalues[i] = capture < 0 ? enclosing.upvalues[~capture] : capture(base + capture);
    }
    stack.push(closure);
  }

  private Upvalue capture(int slot) {
    Upvalue upvalue =
        stack.get(slot) instanceof Upvalue shared ? shared : new Upvalue(stack.get(slot));
    stack.set(slot, upvalue);
    return upvalue;
  }

  private void pushVarargs(Object[] varargs, int wanted) {
    int count = wanted == Instruction.ALL_VALUES ? varargs.length : wanted;
    meter.work(count);
    for (int i = 0; i < count; i++) {
      stack.push(i < varargs.length ? varargs[i] : NIL);
    }
  }

  private static void jumpUnless(boolean condition, Frame frame, Instruction jump) {
    if (!condition) {
      frame.next = jump.operand;
    }
  }

  private boolean popIf(boolean truth) {
    boolean matches = Lua.isTrue(stack.peek()) == truth;
    if (matches) {
      stack.pop();
    }
    return matches;
  }

  private void prepareLoop(int slot) {
    double start = loopNumber(slot, "initial value");
    stack.set(slot + 1, loopNumber(slot + 1, "limit"));
    double step = loopNumber(slot + 2, "step");
    stack.set(slot + 2, step);
    stack.set(slot, start - step);
  }

  private double loopNumber(int slot, String role) {
    Double number = Lua.asNumber(stack.get(slot));
    if (number == null) {
      throw new LuaError("'for' " + role + " must be a number");
    }
    return number;
  }

  private boolean advanceLoop(int slot) {
    double limit = (Double) stack.get(slot + 1);
    double step = (Double) stack.get(slot + 2);
    Double value = (Double) stack.get(slot) + step;
    stack.set(slot, value);
    stack.push(value);
    return step > 0 ? value <= limit : limit <= value;
  }

  private boolean advanceIterator(int slot) {
    Object control = stack.get(slot + 3);
    stack.set(slot + 2, control);
    return control != NIL;
  }

  /** Runs the builtin in a slot, or enters the frame of the Lua function there. */
  void call(int slot, int wanted) {
    LuaFunction function = callable(slot);
    if (function instanceof Closure closure) {
      enter(closure, slot + 1, wanted);
      return;
    }
    meter.work(BUILTIN_STEPS);
    stack.enter(new Frame(null, slot + 1, wanted));
    Object result = ((Builtin) function).body.call(new Args(vm, stack.copyFrom(slot + 1)));
    if (!isYielding) {
      returnFromBuiltin(result);
    }
  }

  void returnFromBuiltin(Object result) {
    int first = stack.top();
    if (result instanceof Object[] several) {
      stack.pushAll(several);
    } else {
      stack.push(result);
    }
    stack.returnFrom(first);
  }

  private void tailCall(int slot, Frame frame) {
    if (callable(slot) instanceof Closure closure) {
      stack.moveDown(slot, frame.base - 1);
      stack.leave();
      enter(closure, frame.base, frame.wanted);
      stack.frame().tailCalls = Math.min(frame.tailCalls + 1, CallStack.MAX_FRAMES);
    } else {
      call(slot, Instruction.ALL_VALUES);
    }
  }

  /** Returns the function in a slot. For another value, inserts its metamethod {@code __call} first. */
  private LuaFunction callable(int slot) {
    Object value = stack.get(slot);
    if (value instanceof LuaFunction function) {
      return function;
    }
    if (vm.metamethod(value, "__call") instanceof LuaFunction handler) {
      stack.insert(slot, handler);
      return handler;
    }
    throw operators.typeError("call", value, 0);
  }

  private void enter(Closure closure, int base, int wanted) {
    Prototype prototype = closure.prototype;
    Frame frame = new Frame(closure, base, wanted);
    stack.enter(frame);
    if (prototype.varargs != Prototype.Varargs.NONE) {
      frame.varargs = stack.copyFrom(base + prototype.parameters);
      meter.allocate((long) frame.varargs.length * HeapObject.SLOT_BYTES);
    }
    stack.setTop(base + prototype.parameters);
    if (prototype.varargs != Prototype.Varargs.NONE) {
      stack.push(prototype.varargs == Prototype.Varargs.TABLE ? argTable(frame.varargs) : NIL);
    }
  }

  private LuaTable argTable(Object[] varargs) {
    LuaTable table = new LuaTable(meter);
    for (int i = 0; i < varargs.length; i++) {
      table.initialize(i + 1, varargs[i]);
    }
    table.put("n", (double) varargs.length);
    return table;
  }
}
