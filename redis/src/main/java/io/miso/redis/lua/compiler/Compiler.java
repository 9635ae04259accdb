package io.miso.redis.lua.compiler;

import io.miso.redis.lua.Instruction;
import io.miso.redis.lua.Meter;
import io.miso.redis.lua.Op;
import io.miso.redis.lua.Prototype;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/** Compiles the statements of one function. */
public final class Compiler {

  private static final Set<String> BLOCK_ENDS = Set.of("else", "elseif", "end", "until", Lexer.END);

  /** The hidden variables of a {@code for} loop. */
  private static final int CONTROL_SLOTS = 3;

  private final String chunkName;
  private final Tokens tokens;
  private final FunctionBuilder code;
  private final ExpressionParser expressions;

  /** For each enclosing loop, the jumps that leave it. */
  private final Deque<List<Instruction>> exits = new ArrayDeque<>();

  private Compiler(String chunkName, Tokens tokens, FunctionBuilder code) {
    this.chunkName = chunkName;
    this.tokens = tokens;
    this.code = code;
    expressions = new ExpressionParser(tokens, code, () -> functionBody(false, tokens.line()));
  }

  /**
   * Compiles a chunk.
   *
   * @param chunkName its name in error messages
   * @throws LuaError if the syntax is wrong
   */
  public static Prototype compile(String source, String chunkName, Meter meter) {
    Tokens tokens = new Tokens(new Lexer(source, chunkName, meter));
    FunctionBuilder code = new FunctionBuilder(tokens, meter, null);
    code.acceptVarargs();
    new Compiler(chunkName, tokens, code).statements();
    tokens.expect(Lexer.END);
    return code.build(chunkName);
  }

  private void statements() {
    tokens.descend();
    boolean isLast = false;
    while (!isLast && !BLOCK_ENDS.contains(tokens.type())) {
      isLast = tokens.is("return") || tokens.is("break");
      statement();
      tokens.accept(";");
    }
    tokens.ascend();
  }

  private void block() {
    int slot = code.height();
    statements();
    code.closeScope(slot);
  }

  private void statement() {
    int line = tokens.line();
    if (tokens.accept("if")) {
      conditional(line);
    } else if (tokens.accept("while")) {
      whileLoop(line);
    } else if (tokens.accept("do")) {
      block();
      tokens.expectClosing("end", "do", line);
    } else if (tokens.accept("for")) {
      forLoop(line);
    } else if (tokens.accept("repeat")) {
      repeatLoop(line);
    } else if (tokens.accept("function")) {
      functionStatement(line);
    } else if (tokens.accept("local")) {
      local();
    } else if (tokens.accept("return")) {
      returnStatement();
    } else if (tokens.accept("break")) {
      if (exits.isEmpty()) {
        throw tokens.error("no loop to break");
      }
      exits.element().add(code.emit(Op.JUMP, 0));
    } else {
      callOrAssignment();
    }
  }

  private void conditional(int line) {
    List<Instruction> ends = new ArrayList<>();
    do {
      Instruction skip = condition();
      tokens.expect("then");
      block();
      if (!tokens.is("end")) {
        ends.add(code.emit(Op.JUMP, 0));
      }
      code.land(skip);
    } while (tokens.accept("elseif"));
    if (tokens.accept("else")) {
      block();
    }
    ends.forEach(code::land);
    tokens.expectClosing("end", "if", line);
  }

  /** Compiles a condition, and returns the jump that is taken if it is false. */
  private Instruction condition() {
    expressions.value();
    return code.emit(Op.JUMP_IF_FALSE, 0);
  }

  private void whileLoop(int line) {
    int slot = code.height();
    int start = code.here();
    loopBody(condition(), start, slot);
    tokens.expectClosing("end", "while", line);
    endLoop(slot);
  }

  private void repeatLoop(int line) {
    int slot = code.height();
    int start = code.here();
    exits.push(new ArrayList<>());
    code.emit(Op.SET_TOP, slot);
    statements();
    tokens.expectClosing("until", "repeat", line);
    condition().setOperand(start);
    endLoop(slot);
  }

  private void forLoop(int line) {
    int slot = code.height();
    List<String> names = names();
    boolean isNumeric = names.size() == 1 && tokens.accept("=");
    if (isNumeric) {
      numericRange(slot);
    } else if (tokens.accept("in")) {
      code.loadUpTo(expressions.list(), slot + CONTROL_SLOTS);
    } else {
      throw tokens.error(names.size() == 1 ? "'=' or 'in' expected" : "'in' expected");
    }
    Collections.nCopies(CONTROL_SLOTS, "(for)").forEach(code::declare);
    int start = code.here();
    Instruction exit =
        isNumeric ? code.emit(Op.FOR_NEXT, slot) : callIterator(slot, names.size(), line);
    names.forEach(code::declare);
    loopBody(exit, start, slot + CONTROL_SLOTS);
    tokens.expectClosing("end", "for", line);
    endLoop(slot);
  }

  private void numericRange(int slot) {
    expressions.value();
    tokens.expect(",");
    expressions.value();
    if (tokens.accept(",")) {
      expressions.value();
    } else {
      code.push(Op.CONSTANT, 1.0);
    }
    code.emit(Op.FOR_PREPARE, slot);
  }

  private Instruction callIterator(int slot, int variables, int line) {
    for (int i = 0; i < CONTROL_SLOTS; i++) {
      code.emit(Op.GET_LOCAL, slot + i);
    }
    Operand call = code.emitCall(slot + CONTROL_SLOTS, Instruction.Origin.UNKNOWN, line);
    code.loadUpTo(call, slot + CONTROL_SLOTS + variables);
    return code.emit(Op.FOR_CHECK, slot);
  }

  /** Compiles a loop's block, whose variables from a slot on are new in each iteration. */
  private void loopBody(Instruction exit, int start, int slot) {
    exits.push(new ArrayList<>(List.of(exit)));
    tokens.expect("do");
    statements();
    code.closeScope(slot);
    code.emit(Op.JUMP, 0).setOperand(start);
  }

  /** Lands the jumps that leave a loop. They arrive with different heights of the stack. */
  private void endLoop(int slot) {
    exits.pop().forEach(code::land);
    code.emit(Op.SET_TOP, slot);
    code.closeScope(slot);
  }

  private List<String> names() {
    List<String> names = new ArrayList<>();
    do {
      names.add(tokens.name());
    } while (tokens.accept(","));
    return names;
  }

  private void local() {
    int slot = code.height();
    if (tokens.accept("function")) {
      String name = tokens.name();
      code.setTop(slot + 1);
      code.declare(name);
      functionBody(false, tokens.line());
      code.store(code.resolve(name));
      return;
    }
    List<String> names = names();
    code.loadUpTo(tokens.accept("=") ? expressions.list() : Operand.VALUE, slot + names.size());
    names.forEach(code::declare);
  }

  private void functionStatement(int line) {
    int slot = code.height();
    Operand target = code.resolve(tokens.name());
    while (tokens.is(".")) {
      target = expressions.field(target);
    }
    boolean isMethod = tokens.is(":");
    if (isMethod) {
      target = expressions.field(target);
    }
    functionBody(isMethod, line);
    code.store(target);
    code.setTop(slot);
  }

  private void functionBody(boolean isMethod, int line) {
    FunctionBuilder nested = code.nested();
    if (isMethod) {
      nested.addParameter("self");
    }
    tokens.expect("(");
    if (!tokens.is(")")) {
      parameters(nested);
    }
    tokens.expect(")");
    new Compiler(chunkName, tokens, nested).statements();
    tokens.expectClosing("end", "function", line);
    code.push(Op.CLOSURE, nested.build(chunkName));
  }

  private void parameters(FunctionBuilder function) {
    do {
      if (tokens.accept("...")) {
        function.acceptVarargs();
        return;
      } else if (!tokens.is(Lexer.NAME)) {
        throw tokens.error("<name> or '...' expected");
      }
      function.addParameter(tokens.name());
    } while (tokens.accept(","));
  }

  private void returnStatement() {
    int slot = code.height();
    if (!BLOCK_ENDS.contains(tokens.type()) && !tokens.is(";")) {
      Operand last = expressions.list();
      code.loadAll(last);
      if (last.producer() != null && code.height() == slot + 1) {
        last.producer().makeTailCall();
      }
    }
    code.emit(Op.RETURN, slot);
  }

  private void callOrAssignment() {
    int slot = code.height();
    Operand first = expressions.suffixed();
    if (first.kind() == Operand.Kind.CALL) {
      code.loadUpTo(first, slot);
      return;
    }
    Deque<Operand> targets = new ArrayDeque<>();
    targets.push(assignable(first));
    while (tokens.accept(",")) {
      targets.push(assignable(expressions.suffixed()));
    }
    tokens.expect("=");
    int height = code.height() + targets.size();
    code.loadUpTo(expressions.list(), height);
    targets.forEach(code::store);
    code.setTop(slot);
  }

  private Operand assignable(Operand target) {
    if (!target.isAssignable()) {
      throw tokens.error("syntax error");
    }
    return target;
  }
}
