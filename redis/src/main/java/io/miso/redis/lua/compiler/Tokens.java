package io.miso.redis.lua.compiler;

import io.miso.redis.lua.LimitExceededException;
import io.miso.redis.lua.LuaError;
import org.jspecify.annotations.Nullable;

/** The parser's position in the tokens, and its depth of nesting. */
final class Tokens {

  private static final int MAX_NESTING = 200;

  private final Lexer lexer;
  private Lexer.Token current;
  private Lexer.@Nullable Token ahead;
  private int previousLine = 1;
  private int nesting;

  Tokens(Lexer lexer) {
    this.lexer = lexer;
    current = lexer.next();
  }

  String type() {
    return current.type();
  }

  boolean is(String type) {
    return current.type().equals(type);
  }

  boolean isFollowedBy(String type) {
    if (ahead == null) {
      ahead = lexer.next();
    }
    return ahead.type().equals(type);
  }

  int line() {
    return current.line();
  }

  int previousLine() {
    return previousLine;
  }

  /** Consumes the current token, and returns its value. */
  Object advance() {
    Object value = current.value();
    previousLine = current.line();
    current = ahead == null ? lexer.next() : ahead;
    ahead = null;
    return value;
  }

  /** Consumes the current token if it has a type. */
  boolean accept(String type) {
    boolean matches = is(type);
    if (matches) {
      advance();
    }
    return matches;
  }

  Object expect(String type) {
    if (!is(type)) {
      throw error("'" + type + "' expected");
    }
    return advance();
  }

  void expectClosing(String closing, String opening, int openingLine) {
    if (!is(closing) && openingLine != line()) {
      throw error(
          "'" + closing + "' expected (to close '" + opening + "' at line " + openingLine + ")");
    }
    expect(closing);
  }

  String name() {
    return (String) expect(Lexer.NAME);
  }

  void descend() {
    if (++nesting > MAX_NESTING) {
      throw LimitExceededException.depth("syntax", MAX_NESTING);
    }
  }

  void ascend() {
    nesting--;
  }

  LuaError error(String message) {
    return lexer.error(message, current);
  }

  LuaError errorWithoutToken(String message) {
    return lexer.error(message, line());
  }
}
