package io.miso.redis.lua.compiler;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.Meter;
import io.miso.redis.lua.NumberText;
import java.util.List;
import java.util.Set;

/** Splits source into tokens. The type of a keyword or an operator is its text. */
final class Lexer {

  static final String NAME = "<name>";
  static final String NUMBER = "<number>";
  static final String STRING = "<string>";
  static final String END = "<eof>";

  private static final Set<String> KEYWORDS = Set.of(
      "and",
      "break",
      "do",
      "else",
      "elseif",
      "end",
      "false",
      "for",
      "function",
      "if",
      "in",
      "local",
      "nil",
      "not",
      "or",
      "repeat",
      "return",
      "then",
      "true",
      "until",
      "while");
  private static final List<String> LONG_OPERATORS = List.of("...", "..", "==", "~=", "<=", ">=");
  private static final String ESCAPE_LETTERS = "abfnrtv";
  private static final String ESCAPED = "\007\b\f\n\r\t\013";
  private static final int END_OF_SOURCE = -1;

  /**
   * A token.
   *
   * @param value the name, number or string
   * @param line the line on which it ends
   */
  record Token(String type, Object value, int start, int end, int line) {}

  private final String source;
  private final String chunkName;
  private final Meter meter;
  private int position;
  private int start;
  private int line = 1;

  Lexer(String source, String chunkName, Meter meter) {
    this.source = source;
    this.chunkName = chunkName;
    this.meter = meter;
  }

  Token next() {
    skipSpaceAndComments();
    start = position;
    int first = peek(0);
    if (first == END_OF_SOURCE) {
      return token(END, NIL);
    } else if (isDigit(first) || (first == '.' && isDigit(peek(1)))) {
      return token(NUMBER, number());
    } else if (isNamePart(first)) {
      skipNameParts();
      return KEYWORDS.contains(text()) ? token(text(), NIL) : token(NAME, text());
    } else if (first == '"' || first == '\'') {
      return token(STRING, quotedString());
    } else if (first == '[' && (peek(1) == '[' || peek(1) == '=')) {
      return token(STRING, longString("string"));
    }
    return token(operator(), NIL);
  }

  private Token token(String type, Object value) {
    meter.allocateString(position - start);
    return new Token(type, value, start, position, line);
  }

  private String operator() {
    for (String operator : LONG_OPERATORS) {
      if (source.startsWith(operator, position)) {
        position += operator.length();
        return operator;
      }
    }
    char single = source.charAt(position++);
    return single < ' ' || single == 127 ? "char(" + (int) single + ")" : String.valueOf(single);
  }

  private void skipSpaceAndComments() {
    while (true) {
      int next = peek(0);
      if (isNewline(next)) {
        skipNewline();
      } else if (next == ' ' || (next >= '\t' && next <= '\r')) {
        position++;
      } else if (next == '-' && peek(1) == '-') {
        position += 2;
        skipComment();
      } else {
        return;
      }
    }
  }

  private void skipComment() {
    if (peek(0) == '[' && peek(1 + bracketLevel()) == '[') {
      longString("comment");
      return;
    }
    while (peek(0) != END_OF_SOURCE && !isNewline(peek(0))) {
      position++;
    }
  }

  private void skipNewline() {
    position += isNewline(peek(1)) && peek(1) != peek(0) ? 2 : 1;
    line++;
  }

  private void skipNameParts() {
    while (isNamePart(peek(0))) {
      position++;
    }
  }

  private double number() {
    while (isDigit(peek(0)) || peek(0) == '.') {
      position++;
    }
    if ((peek(0) == 'e' || peek(0) == 'E') && (peek(1) == '+' || peek(1) == '-')) {
      position += 2;
    }
    skipNameParts();
    Double number = NumberText.parse(text());
    if (number == null) {
      throw error("malformed number", line, text());
    }
    return number;
  }

  private String quotedString() {
    int quote = source.charAt(position++);
    StringBuilder value = new StringBuilder();
    while (peek(0) != quote) {
      if (peek(0) == END_OF_SOURCE || isNewline(peek(0))) {
        throw error("unfinished string", line, peek(0) == END_OF_SOURCE ? END : text());
      }
      char next = source.charAt(position++);
      value.append(next == '\\' && peek(0) != END_OF_SOURCE ? escape() : next);
    }
    position++;
    return value.toString();
  }

  private char escape() {
    if (isNewline(peek(0))) {
      skipNewline();
      return '\n';
    }
    if (!isDigit(peek(0))) {
      char letter = source.charAt(position++);
      int known = ESCAPE_LETTERS.indexOf(letter);
      return known < 0 ? letter : ESCAPED.charAt(known);
    }
    String before = source.substring(start, start + 1);
    int code = 0;
    for (int i = 0; i < 3 && isDigit(peek(0)); i++) {
      code = code * 10 + source.charAt(position++) - '0';
    }
    if (code > 255) {
      throw error("escape sequence too large", line, before);
    }
    return (char) code;
  }

  /** Returns the number of equals signs after the bracket at the current position. */
  private int bracketLevel() {
    int level = 0;
    while (peek(1 + level) == '=') {
      level++;
    }
    return level;
  }

  private String longString(String kind) {
    int level = bracketLevel();
    position += level + 1;
    if (peek(0) != '[') {
      throw error("invalid long string delimiter", line, text());
    }
    position++;
    if (isNewline(peek(0))) {
      skipNewline();
    }
    StringBuilder value = new StringBuilder();
    while (peek(0) != ']' || bracketLevel() != level || peek(level + 1) != ']') {
      if (peek(0) == END_OF_SOURCE) {
        throw error("unfinished long " + kind, line, END);
      } else if (level == 0 && peek(0) == '[' && peek(1) == '[') {
        throw error("nesting of [[...]] is deprecated", line, "[");
      } else if (isNewline(peek(0))) {
        skipNewline();
        value.append('\n');
      } else {
        value.append(source.charAt(position++));
      }
    }
    position += level + 2;
    return value.toString();
  }

  private int peek(int offset) {
    return position + offset < source.length() ? source.charAt(position + offset) : END_OF_SOURCE;
  }

  private String text() {
    return source.substring(start, position);
  }

  LuaError error(String message, Token near) {
    return error(
        message,
        near.line(),
        near.value() == NIL ? near.type() : source.substring(near.start(), near.end()));
  }

  private LuaError error(String message, int errorLine, String near) {
    return error(message + " near '" + near + "'", errorLine);
  }

  LuaError error(String message, int errorLine) {
    return LuaError.of(chunkName + ":" + errorLine + ": " + message);
  }

  private static boolean isNewline(int character) {
    return character == '\n' || character == '\r';
  }

  private static boolean isDigit(int character) {
    return character >= '0' && character <= '9';
  }

  private static boolean isNamePart(int character) {
    return character == '_' || (character < 128 && Character.isLetterOrDigit(character));
  }
}
