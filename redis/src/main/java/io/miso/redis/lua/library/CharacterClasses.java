package io.miso.redis.lua.library;

import io.miso.redis.lua.LuaError;
import java.util.HexFormat;

/** The items of a pattern that match one character, in the C locale. */
final class CharacterClasses {

  private CharacterClasses() {}

  /** Returns the end of the item that starts at a position. */
  static int end(String pattern, int start) {
    if (pattern.charAt(start) == '%') {
      if (start + 1 == pattern.length()) {
        throw new LuaError("malformed pattern (ends with '%')");
      }
      return start + 2;
    } else if (pattern.charAt(start) != '[') {
      return start + 1;
    }
    int position = pattern.startsWith("^", start + 1) ? start + 2 : start + 1;
    do {
      if (position >= pattern.length()) {
        throw new LuaError("malformed pattern (missing ']')");
      }
      position += pattern.charAt(position) == '%' ? 2 : 1;
    } while (!pattern.startsWith("]", position));
    return position + 1;
  }

  /** Returns true if the item between two positions matches a character. */
  static boolean matches(String pattern, int start, int end, char character) {
    return switch (pattern.charAt(start)) {
      case '.' -> true;
      case '%' -> isInClass(pattern.charAt(start + 1), character);
      case '[' ->
        pattern.charAt(start + 1) == '^'
            ? !isInSet(pattern, start + 2, end - 1, character)
            : isInSet(pattern, start + 1, end - 1, character);
      default -> pattern.charAt(start) == character;
    };
  }

  private static boolean isInSet(String pattern, int from, int until, char character) {
    int position = from;
    boolean found = false;
    while (position < until && !found) {
      char first = pattern.charAt(position);
      if (first == '%') {
        found = isInClass(pattern.charAt(position + 1), character);
        position += 2;
      } else if (position + 2 < until && pattern.charAt(position + 1) == '-') {
        found = character >= first && character <= pattern.charAt(position + 2);
        position += 3;
      } else {
        found = first == character;
        position++;
      }
    }
    return found;
  }

  private static boolean isInClass(char name, char character) {
    boolean isAscii = character < 128;
    boolean isComplement = name >= 'A' && name <= 'Z';
    return switch (name) {
      case 'a', 'A' -> (isAscii && Character.isLetter(character)) != isComplement;
      case 'c', 'C' -> (isAscii && Character.isISOControl(character)) != isComplement;
      case 'd', 'D' -> Character.isDigit(character) != isComplement;
      case 'l', 'L' -> (isAscii && Character.isLowerCase(character)) != isComplement;
      case 'p', 'P' ->
        (character > ' ' && character < 127 && !Character.isLetterOrDigit(character))
            != isComplement;
      case 's', 'S' ->
        (character == ' ' || (character >= '\t' && character <= '\r')) != isComplement;
      case 'u', 'U' -> (isAscii && Character.isUpperCase(character)) != isComplement;
      case 'w', 'W' -> (isAscii && Character.isLetterOrDigit(character)) != isComplement;
      case 'x', 'X' -> HexFormat.isHexDigit(character) != isComplement;
      case 'z', 'Z' -> (character == 0) != isComplement;
      default -> name == character;
    };
  }
}
