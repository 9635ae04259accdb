package io.miso.redis.lua.library;

import static io.miso.redis.lua.Nil.NIL;

import io.miso.redis.lua.Buffer;
import io.miso.redis.lua.Lua;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.LuaTable;
import io.miso.redis.lua.Meter;
import io.miso.redis.lua.NumberText;
import io.miso.redis.lua.Userdata;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code cjson.decode}, with cjson's error messages and its extensions for numbers. */
final class JsonDecoder {

  private static final String PUNCTUATION = "{}[]:,";
  private static final List<String> PUNCTUATION_NAMES =
      List.of("T_OBJ_BEGIN", "T_OBJ_END", "T_ARR_BEGIN", "T_ARR_END", "T_COLON", "T_COMMA");
  private static final String END = "T_END";
  private static final Pattern NONSTANDARD_NUMBER =
      Pattern.compile("\\+|-?+(0[0-9x]|inf|nan)", Pattern.CASE_INSENSITIVE);
  private static final int UNICODE_ESCAPE_CHARS = 6;

  private final JsonLibrary settings;
  private final Meter meter;
  private final String json;
  private int position;

  /** The current token's type as cjson names it, or the description of a lexical error. */
  private String token = END;

  private int tokenStart;
  private Object scalar = NIL;

  JsonDecoder(JsonLibrary settings, Meter meter, String json) {
    this.settings = settings;
    this.meter = meter;
    this.json = json;
  }

  Object decode() {
    if (json.length() >= 2 && (json.charAt(0) == 0 || json.charAt(1) == 0)) {
      throw new LuaError("JSON parser does not support UTF-16 or UTF-32");
    }
    advance();
    Object value = value(0);
    expect(END, "the end");
    return value;
  }

  /** Parses the value that starts with the current token, and advances past it. */
  private Object value(int depth) {
    Object value = scalar;
    if (token.equals("T_OBJ_BEGIN")) {
      value = object(descend(depth));
    } else if (token.equals("T_ARR_BEGIN")) {
      value = array(descend(depth));
    } else if (scalar == NIL) {
      throw unexpected("value");
    }
    advance();
    return value;
  }

  private int descend(int depth) {
    if (depth >= settings.decodeDepth.integer()) {
      throw new LuaError(
          "Found too many nested data structures (" + (depth + 1) + ") at character " + position);
    }
    JsonLibrary.requireDepth(depth + 1);
    advance();
    return depth + 1;
  }

  private LuaTable object(int depth) {
    LuaTable object = new LuaTable(meter);
    boolean continues = !token.equals("T_OBJ_END");
    while (continues) {
      Object key = scalar;
      expect("T_STRING", "object key string");
      expect("T_COLON", "colon");
      object.put(key, value(depth));
      continues = !token.equals("T_OBJ_END");
      if (continues) {
        expect("T_COMMA", "comma or object end");
      }
    }
    return object;
  }

  private LuaTable array(int depth) {
    LuaTable array = new LuaTable(meter);
    for (int key = 1; !token.equals("T_ARR_END"); key++) {
      if (key > 1) {
        expect("T_COMMA", "comma or array end");
      }
      array.initialize(key, value(depth));
    }
    return array;
  }

  private void expect(String type, String description) {
    if (!token.equals(type)) {
      throw unexpected(description);
    }
    advance();
  }

  private LuaError unexpected(String expected) {
    return new LuaError(
        "Expected " + expected + " but found " + token + " at character " + (tokenStart + 1));
  }

  private void advance() {
    meter.work(1);
    while (" \t\n\r".indexOf(peek(0)) >= 0) {
      position++;
    }
    tokenStart = position;
    scalar = NIL;
    token = scan(peek(0));
  }

  private char peek(int offset) {
    return position + offset < json.length() ? json.charAt(position + offset) : '\0';
  }

  private String scan(char first) {
    if (first == 0) {
      return END;
    } else if (PUNCTUATION.indexOf(first) >= 0) {
      position++;
      return PUNCTUATION_NAMES.get(PUNCTUATION.indexOf(first));
    } else if (first == '"') {
      return string();
    } else if (literal("true", true) || literal("false", false)) {
      return "T_BOOLEAN";
    }
    return literal("null", Userdata.NULL)
        ? "T_NULL"
        : number(first == '-' || Character.isDigit(first));
  }

  private boolean literal(String word, Object value) {
    boolean matches = json.startsWith(word, position);
    if (matches) {
      position += word.length();
      scalar = value;
    }
    return matches;
  }

  private String number(boolean startsAsUsual) {
    boolean isNonstandard =
        NONSTANDARD_NUMBER.matcher(json).region(position, json.length()).lookingAt();
    boolean isRefused = isNonstandard && !settings.decodesInvalidNumbers.isOn();
    if (!startsAsUsual && (!isNonstandard || isRefused)) {
      return "invalid token";
    }
    int end = NumberText.endOfNumber(json, position);
    Double number = isRefused ? null : NumberText.parse(json.substring(position, end));
    if (number == null) {
      return "invalid number";
    }
    scalar = number;
    position = end;
    return "T_NUMBER";
  }

  private String string() {
    Buffer text = new Buffer(meter);
    position++;
    while (peek(0) != '"') {
      String fault = peek(0) == 0 ? "unexpected end of string" : character(text);
      if (fault != null) {
        tokenStart = position;
        return fault;
      }
    }
    position++;
    scalar = text.build();
    return "T_STRING";
  }

  /** Adds one character of a string. Returns the description of an error, or null. */
  private @Nullable String character(Buffer text) {
    if (peek(0) != '\\') {
      text.add(json.charAt(position++));
      return null;
    } else if (peek(1) == 'u') {
      return unicodeEscape(text) ? null : "invalid unicode escape code";
    }
    int known = JsonEncoder.ESCAPE_LETTERS.indexOf(peek(1));
    if (known < 0) {
      return "invalid escape code";
    }
    text.add(JsonEncoder.ESCAPED.charAt(known));
    position += 2;
    return null;
  }

  private boolean unicodeEscape(Buffer text) {
    int code = codeUnit(0);
    if (code >= 0 && Character.isSurrogate((char) code)) {
      int low = codeUnit(UNICODE_ESCAPE_CHARS);
      code = low >= 0 && Character.isSurrogatePair((char) code, (char) low)
          ? Character.toCodePoint((char) code, (char) low)
          : -1;
    }
    if (code >= 0) {
      text.add(Lua.string(Character.toString(code).getBytes(StandardCharsets.UTF_8)));
      position += UNICODE_ESCAPE_CHARS * Character.charCount(code);
    }
    return code >= 0;
  }

  /** Returns the value of the Unicode escape at an offset, or -1. */
  private int codeUnit(int offset) {
    boolean isValid = peek(offset) == '\\'
        && peek(offset + 1) == 'u'
        && IntStream.range(2, UNICODE_ESCAPE_CHARS)
            .allMatch(i -> HexFormat.isHexDigit(peek(offset + i)));
    return isValid
        ? HexFormat.fromHexDigits(
            json, position + offset + 2, position + offset + UNICODE_ESCAPE_CHARS)
        : -1;
  }
}
