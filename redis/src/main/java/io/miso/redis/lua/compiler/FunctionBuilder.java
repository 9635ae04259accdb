package io.miso.redis.lua.compiler;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Instruction;
import io.miso.redis.lua.Meter;
import io.miso.redis.lua.Op;
import io.miso.redis.lua.Prototype;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The code and the variables of a function that is being compiled. Between statements, the stack holds exactly the local variables. */
final class FunctionBuilder {

  private static final int MAX_LOCALS = 200;
  private static final int MAX_UPVALUES = 60;

  private final Tokens tokens;
  private final Meter meter;
  private final @Nullable FunctionBuilder enclosing;
  private final int firstLine;
  private final List<Instruction> code = new ArrayList<>();
  private final List<String> locals = new ArrayList<>();
  private final List<Integer> captures = new ArrayList<>();
  private Prototype.Varargs varargs = Prototype.Varargs.NONE;
  private int parameters;

  /** The height of the stack. An open list of values counts as one. */
  private int height;

  FunctionBuilder(Tokens tokens, Meter meter, @Nullable FunctionBuilder enclosing) {
    this.tokens = tokens;
    this.meter = meter;
    this.enclosing = enclosing;
    firstLine = tokens.line();
  }

  FunctionBuilder nested() {
    return new FunctionBuilder(tokens, meter, this);
  }

  void addParameter(String name) {
    declare(name);
    parameters++;
    height++;
  }

  void acceptVarargs() {
    boolean isChunk = enclosing == null;
    varargs = isChunk ? Prototype.Varargs.DOTS : Prototype.Varargs.TABLE;
    declare(isChunk ? "(arg)" : "arg");
    height++;
  }

  Operand emitVarargs() {
    if (varargs == Prototype.Varargs.NONE) {
      throw tokens.error("cannot use '...' outside a vararg function");
    }
    varargs = Prototype.Varargs.DOTS;
    Instruction instruction = emit(Op.VARARGS, 0);
    instruction.setOperand(1);
    return Operand.several(Operand.Kind.VARARGS, instruction);
  }

  /** Names the lowest slot that has no name yet. */
  void declare(String name) {
    requireAtMost(locals.size() + 1, MAX_LOCALS, "local variables");
    locals.add(name);
  }

  /** Ends the scope of the local variables from a slot on, and pops them. */
  void closeScope(int slot) {
    locals.subList(slot, locals.size()).clear();
    setTop(slot);
  }

  Operand resolve(String name) {
    int slot = locals.lastIndexOf(name);
    if (slot >= 0) {
      return Operand.variable(Operand.Kind.LOCAL, slot, name);
    }
    Operand outer = enclosing == null
        ? Operand.variable(Operand.Kind.GLOBAL, 0, name)
        : enclosing.resolve(name);
    if (outer.kind() == Operand.Kind.GLOBAL) {
      return outer;
    }
    Integer capture = outer.kind() == Operand.Kind.LOCAL ? outer.slot() : ~outer.slot();
    if (!captures.contains(capture)) {
      requireAtMost(captures.size() + 1, MAX_UPVALUES, "upvalues");
      captures.add(capture);
    }
    return Operand.variable(Operand.Kind.UPVALUE, captures.indexOf(capture), name);
  }

  private void requireAtMost(int count, int max, String subject) {
    if (count > max) {
      String function = enclosing == null ? "main function" : "function at line " + firstLine;
      throw tokens.errorWithoutToken(function + " has more than " + max + " " + subject);
    }
  }

  /** Puts an operand's value on the stack, and returns its origin. */
  Instruction.Origin load(Operand operand) {
    switch (operand.kind()) {
      case LOCAL -> access(Op.GET_LOCAL, operand);
      case UPVALUE -> access(Op.GET_UPVALUE, operand);
      case GLOBAL -> access(Op.GET_GLOBAL, operand);
      case FIELD -> access(Op.GET_FIELD, operand);
      case INDEX -> access(Op.GET_INDEX, operand);
      case VALUE, CALL, VARARGS -> {}
    }
    return operand.origin();
  }

  /** Loads the last operand of a list, where a call or {@code ...} keeps all of its values. */
  void loadAll(Operand operand) {
    load(operand);
    if (operand.producer() != null) {
      operand.producer().setOperand(Instruction.ALL_VALUES);
    }
  }

  /** Loads the last operand of a list, and adds or drops values so that the stack reaches a height. */
  void loadUpTo(Operand operand, int wantedHeight) {
    load(operand);
    if (operand.producer() != null) {
      int count = Math.max(0, wantedHeight - height + 1);
      operand.producer().setOperand(count);
      height += count - 1;
    }
    setTop(wantedHeight);
  }

  /** Pops a value into a variable. */
  void store(Operand target) {
    switch (target.kind()) {
      case LOCAL -> access(Op.SET_LOCAL, target);
      case UPVALUE -> access(Op.SET_UPVALUE, target);
      case GLOBAL -> access(Op.SET_GLOBAL, target);
      case FIELD -> access(Op.SET_FIELD, target);
      case INDEX -> access(Op.SET_INDEX, target);
      case VALUE, CALL, VARARGS -> throw new IllegalArgumentException("not assignable: " + target);
    }
  }

  private void access(Op op, Operand variable) {
    emit(op, variable.slot(), variable.name(), tokens.previousLine())
        .setOrigins(List.of(variable.table()));
  }

  void push(Op op, Object constant) {
    emit(op, 0, constant, tokens.previousLine());
  }

  Instruction emit(Op op, int slot) {
    return emit(op, slot, NIL, tokens.previousLine());
  }

  Instruction emit(Op op, int slot, Object constant, int line) {
    meter.allocate(Instruction.BYTES);
    Instruction instruction = new Instruction(op, slot, constant, line);
    code.add(instruction);
    height = switch (op) {
      case SET_TOP, RETURN -> slot;
      case CALL, CONCAT -> slot + 1;
      default -> height + op.growth();
    };
    return instruction;
  }

  Operand emitCall(int slot, Instruction.Origin callee, int line) {
    Instruction call = emit(Op.CALL, slot, NIL, line);
    call.setOperand(1);
    call.setOrigins(List.of(callee));
    return Operand.several(Operand.Kind.CALL, call);
  }

  void setTop(int slot) {
    if (height != slot) {
      emit(Op.SET_TOP, slot);
    }
  }

  int height() {
    return height;
  }

  /** Returns the address of the next instruction. */
  int here() {
    return code.size();
  }

  /** Makes a jump continue at the next instruction. */
  void land(Instruction jump) {
    jump.setOperand(here());
  }

  Prototype build(String chunkName) {
    emit(Op.RETURN, height);
    return new Prototype(chunkName, code, parameters, varargs, captures);
  }
}
