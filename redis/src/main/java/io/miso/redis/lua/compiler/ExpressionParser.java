package io.miso.redis.lua.compiler;

import io.miso.redis.lua.Instruction;
import io.miso.redis.lua.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compiles the expressions of one function. */
final class ExpressionParser {

  private static final int UNARY_PRIORITY = 8;

  /** A binary operator, with how tightly it binds to each side. */
  private record Binary(Op op, int left, int right) {}

  private static final Map<String, Op> UNARY = Map.of("not", Op.NOT, "-", Op.UNM, "#", Op.LEN);
  private static final Map<String, Binary> BINARY = Map.ofEntries(
      Map.entry("or", new Binary(Op.OR, 1, 1)),
      Map.entry("and", new Binary(Op.AND, 2, 2)),
      Map.entry("==", new Binary(Op.EQUAL, 3, 3)),
      Map.entry("~=", new Binary(Op.NOT_EQUAL, 3, 3)),
      Map.entry("<", new Binary(Op.LESS, 3, 3)),
      Map.entry("<=", new Binary(Op.LESS_OR_EQUAL, 3, 3)),
      Map.entry(">", new Binary(Op.GREATER, 3, 3)),
      Map.entry(">=", new Binary(Op.GREATER_OR_EQUAL, 3, 3)),
      Map.entry("..", new Binary(Op.CONCAT, 5, 5)),
      Map.entry("+", new Binary(Op.ADD, 6, 6)),
      Map.entry("-", new Binary(Op.SUB, 6, 6)),
      Map.entry("*", new Binary(Op.MUL, 7, 7)),
      Map.entry("/", new Binary(Op.DIV, 7, 7)),
      Map.entry("%", new Binary(Op.MOD, 7, 7)),
      Map.entry("^", new Binary(Op.POW, 10, 9)));

  private final Tokens tokens;
  private final FunctionBuilder code;
  private final Runnable functionBody;

  /**
   * Creates a parser.
   *
   * @param functionBody compiles the parameters and the body of an anonymous function
   */
  ExpressionParser(Tokens tokens, FunctionBuilder code, Runnable functionBody) {
    this.tokens = tokens;
    this.code = code;
    this.functionBody = functionBody;
  }

  /** Compiles an expression that leaves one value on the stack. */
  void value() {
    code.load(expression(0));
  }

  /** Loads all expressions of a list but the last, and returns that one. */
  Operand list() {
    Operand last = expression(0);
    while (tokens.is(",")) {
      code.load(last);
      tokens.advance();
      last = expression(0);
    }
    return last;
  }

  /** Compiles an expression up to the first operator that binds no tighter than a priority. */
  private Operand expression(int priority) {
    tokens.descend();
    Operand result = unary();
    Binary binary = BINARY.get(tokens.type());
    while (binary != null && binary.left() > priority) {
      rightSide(binary, code.load(result));
      result = Operand.VALUE;
      binary = BINARY.get(tokens.type());
    }
    tokens.ascend();
    return result;
  }

  private Operand unary() {
    Op op = UNARY.get(tokens.type());
    if (op == null) {
      return simple();
    }
    tokens.advance();
    Instruction.Origin origin = code.load(expression(UNARY_PRIORITY));
    code.emit(op, 0).setOrigins(List.of(origin));
    return Operand.VALUE;
  }

  private void rightSide(Binary binary, Instruction.Origin left) {
    tokens.advance();
    if (binary.op() == Op.AND || binary.op() == Op.OR) {
      Instruction jump = code.emit(binary.op(), 0);
      code.load(expression(binary.right()));
      code.land(jump);
      return;
    }
    int slot = code.height() - 1;
    List<Instruction.Origin> origins = new ArrayList<>(List.of(left));
    do {
      origins.add(code.load(expression(binary.right())));
    } while (binary.op() == Op.CONCAT && tokens.accept(".."));
    code.emit(binary.op(), slot).setOrigins(List.copyOf(origins));
  }

  private Operand simple() {
    switch (tokens.type()) {
      case Lexer.NUMBER, Lexer.STRING, "nil" -> code.push(Op.CONSTANT, tokens.advance());
      case "true", "false" -> {
        code.push(Op.CONSTANT, tokens.is("true"));
        tokens.advance();
      }
      case "{" -> constructor();
      case "function" -> {
        tokens.advance();
        functionBody.run();
      }
      case "..." -> {
        Operand varargs = code.emitVarargs();
        tokens.advance();
        return varargs;
      }
      default -> {
        return suffixed();
      }
    }
    return Operand.VALUE;
  }

  /** Compiles a name or a parenthesized expression, with the fields, indexes and calls that follow it. */
  Operand suffixed() {
    Operand result = primary();
    while (true) {
      switch (tokens.type()) {
        case "." -> result = field(result);
        case "[" -> result = index(code.load(result));
        case ":" -> result = methodCall(result);
        case "(", "{", Lexer.STRING -> result = call(code.load(result), 0);
        default -> {
          return result;
        }
      }
    }
  }

  private Operand primary() {
    if (tokens.is(Lexer.NAME)) {
      return code.resolve(tokens.name());
    }
    int line = tokens.line();
    if (!tokens.accept("(")) {
      throw tokens.error("unexpected symbol");
    }
    value();
    tokens.expectClosing(")", "(", line);
    return Operand.VALUE;
  }

  /** Compiles a dot or colon and the name after it. */
  Operand field(Operand table) {
    Instruction.Origin origin = code.load(table);
    tokens.advance();
    return new Operand(Operand.Kind.FIELD, code.height() - 1, tokens.name(), origin, null);
  }

  private Operand index(Instruction.Origin table) {
    int slot = code.height() - 1;
    tokens.advance();
    boolean isField = tokens.is(Lexer.STRING) && tokens.isFollowedBy("]");
    String name = isField ? (String) tokens.advance() : "?";
    if (!isField) {
      value();
    }
    tokens.expect("]");
    return new Operand(isField ? Operand.Kind.FIELD : Operand.Kind.INDEX, slot, name, table, null);
  }

  private Operand methodCall(Operand object) {
    Operand method = field(object);
    code.emit(Op.GET_METHOD, 0, method.name(), tokens.previousLine())
        .setOrigins(List.of(method.table()));
    return call(new Instruction.Origin("method", method.name()), 1);
  }

  private Operand call(Instruction.Origin callee, int loadedArguments) {
    int slot = code.height() - 1 - loadedArguments;
    int line = tokens.line();
    switch (tokens.type()) {
      case Lexer.STRING -> code.push(Op.CONSTANT, tokens.advance());
      case "{" -> constructor();
      case "(" -> arguments(line);
      default -> throw tokens.error("function arguments expected");
    }
    return code.emitCall(slot, callee, line);
  }

  private void arguments(int line) {
    if (line != tokens.previousLine()) {
      throw tokens.error("ambiguous syntax (function call x new statement)");
    }
    tokens.advance();
    if (!tokens.is(")")) {
      code.loadAll(list());
    }
    tokens.expectClosing(")", "(", line);
  }

  private void constructor() {
    int line = tokens.line();
    int slot = code.height();
    tokens.advance();
    code.emit(Op.NEW_TABLE, 0);
    int items = 0;
    boolean continues = true;
    while (continues && !tokens.is("}")) {
      if (tokens.is("[") || (tokens.is(Lexer.NAME) && tokens.isFollowedBy("="))) {
        keyedField(slot);
        continues = acceptSeparator();
      } else {
        Operand item = expression(0);
        continues = acceptSeparator();
        if (tokens.is("}")) {
          code.loadAll(item);
        } else {
          code.load(item);
        }
        code.emit(Op.SET_ITEMS, slot).setOperand(++items);
      }
    }
    tokens.expectClosing("}", "{", line);
  }

  private boolean acceptSeparator() {
    return tokens.accept(",") || tokens.accept(";");
  }

  private void keyedField(int slot) {
    Operand target = tokens.is("[")
        ? index(Instruction.Origin.UNKNOWN)
        : Operand.variable(Operand.Kind.FIELD, slot, tokens.name());
    tokens.expect("=");
    value();
    code.store(target);
    code.setTop(slot + 1);
  }
}
