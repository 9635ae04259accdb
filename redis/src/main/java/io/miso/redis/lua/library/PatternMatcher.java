package io.miso.redis.lua.library;

import io.miso.redis.lua.LimitExceededException;
import io.miso.redis.lua.LuaError;
import io.miso.redis.lua.Meter;
import java.util.Arrays;

/** Matches a Lua pattern by backtracking. Every step counts towards the time limit. */
final class PatternMatcher {

  private static final int MAX_CAPTURES = 32;
  private static final int MAX_DEPTH = 200;
  private static final int BYTES = 384;
  private static final int NO_MATCH = -1;

  /** The length of a capture whose end has not been reached. */
  private static final int OPEN = -1;

  /** The length of the capture {@code ()}. */
  private static final int POSITION = -2;

  private final Meter meter;
  private final String text;
  private final String pattern;
  private final boolean isAnchored;
  private final int[] captureStarts = new int[MAX_CAPTURES];
  private final int[] captureLengths = new int[MAX_CAPTURES];
  private int captures;
  private int start;
  private int end;
  private int resumeAt;

  /**
   * Creates a matcher.
   *
   * @param allowsAnchor false if a leading {@code ^} is an ordinary character
   */
  PatternMatcher(Meter meter, String text, String pattern, boolean allowsAnchor) {
    meter.allocate(BYTES);
    this.meter = meter;
    this.text = text;
    this.pattern = StringFormat.untilZero(pattern);
    isAnchored = allowsAnchor && pattern.startsWith("^");
  }

  boolean find(int from) {
    int last = isAnchored ? Math.min(from, text.length()) : text.length();
    for (start = from; start <= last; start++) {
      captures = 0;
      end = match(start, isAnchored ? 1 : 0, 0);
      if (end != NO_MATCH) {
        return true;
      }
    }
    return false;
  }

  /** Finds the match after the previous one. */
  boolean findNext() {
    boolean found = find(resumeAt);
    resumeAt = found && !isAnchored ? Math.max(end, start + 1) : text.length() + 1;
    return found;
  }

  int start() {
    return start;
  }

  int end() {
    return end;
  }

  String matched() {
    return meter.counted(text.substring(start, end));
  }

  /** Returns a capture, numbered from 0. Without captures, the first one is the whole match. */
  Object capture(int index) {
    if (index >= captures) {
      if (index > 0) {
        throw new LuaError("invalid capture index");
      }
      return matched();
    } else if (captureLengths[index] == OPEN) {
      throw new LuaError("unfinished capture");
    }
    int from = captureStarts[index];
    return captureLengths[index] == POSITION
        ? Double.valueOf(from + 1.0)
        : meter.counted(text.substring(from, from + captureLengths[index]));
  }

  Object[] captures(boolean orWholeMatch) {
    Object[] values = new Object[Math.max(captures, orWholeMatch ? 1 : 0)];
    Arrays.setAll(values, this::capture);
    return values;
  }

  /** Matches the rest of the pattern at a position of the text, and returns the end of the match. */
  private int match(int from, int firstItem, int depth) {
    if (depth > MAX_DEPTH) {
      throw LimitExceededException.depth("captures and repetitions in a pattern", MAX_DEPTH);
    }
    int position = from;
    int item = firstItem;
    while (item < pattern.length() && position != NO_MATCH) {
      char first = pattern.charAt(item);
      char second = at(item + 1);
      if (first == '(' || first == ')') {
        return first == '('
            ? openCapture(position, item + 1, depth)
            : closeCapture(position, item + 1, depth);
      } else if (first == '$' && item + 1 == pattern.length()) {
        meter.work(1);
        return position == text.length() ? position : NO_MATCH;
      } else if (first == '%' && second == 'b') {
        position = balanced(position, item + 2);
        item += 4;
      } else if (first == '%' && second == 'f') {
        position = frontier(position, item + 2);
        item = CharacterClasses.end(pattern, item + 2);
      } else if (first == '%' && second >= '0' && second <= '9') {
        position = backReference(position, second - '1');
        item += 2;
      } else {
        int next = CharacterClasses.end(pattern, item);
        if ("*+?-".indexOf(at(next)) >= 0) {
          return repetition(position, item, next, depth);
        }
        position = accepts(position, item, next) ? position + 1 : NO_MATCH;
        item = next;
      }
    }
    return position;
  }

  private char at(int item) {
    return item < pattern.length() ? pattern.charAt(item) : '\0';
  }

  private boolean accepts(int position, int item, int itemEnd) {
    meter.work(itemEnd - item);
    return position < text.length()
        && CharacterClasses.matches(pattern, item, itemEnd, text.charAt(position));
  }

  private int repetition(int position, int item, int suffix, int depth) {
    char kind = at(suffix);
    if (kind == '-') {
      return shortest(position, item, suffix, depth);
    }
    int count = 0;
    while ((kind != '?' || count == 0) && accepts(position + count, item, suffix)) {
      count++;
    }
    int result = NO_MATCH;
    for (; count >= (kind == '+' ? 1 : 0) && result == NO_MATCH; count--) {
      result = match(position + count, suffix + 1, depth + 1);
    }
    return result;
  }

  private int shortest(int from, int item, int suffix, int depth) {
    for (int position = from; ; position++) {
      int result = match(position, suffix + 1, depth + 1);
      if (result != NO_MATCH || !accepts(position, item, suffix)) {
        return result;
      }
    }
  }

  private int openCapture(int position, int item, int depth) {
    if (captures == MAX_CAPTURES) {
      throw new LuaError("too many captures");
    }
    boolean isPosition = at(item) == ')';
    captureStarts[captures] = position;
    captureLengths[captures++] = isPosition ? POSITION : OPEN;
    int result = match(position, isPosition ? item + 1 : item, depth + 1);
    if (result == NO_MATCH) {
      captures--;
    }
    return result;
  }

  private int closeCapture(int position, int item, int depth) {
    int index = captures - 1;
    while (index >= 0 && captureLengths[index] != OPEN) {
      index--;
    }
    if (index < 0) {
      throw new LuaError("invalid pattern capture");
    }
    captureLengths[index] = position - captureStarts[index];
    int result = match(position, item, depth + 1);
    if (result == NO_MATCH) {
      captureLengths[index] = OPEN;
    }
    return result;
  }

  private int balanced(int from, int item) {
    if (item + 1 >= pattern.length()) {
      throw new LuaError("unbalanced pattern");
    }
    meter.work(1);
    if (from == text.length() || text.charAt(from) != at(item)) {
      return NO_MATCH;
    }
    int open = 1;
    for (int position = from + 1; position < text.length(); position++) {
      meter.work(1);
      char next = text.charAt(position);
      open += next == at(item + 1) ? -1 : next == at(item) ? 1 : 0;
      if (open == 0) {
        return position + 1;
      }
    }
    return NO_MATCH;
  }

  @SuppressWarnings("OrphanedFormatString") // the message quotes a Lua pattern
  private int frontier(int position, int item) {
    if (at(item) != '[') {
      throw new LuaError("missing '[' after '%f' in pattern");
    }
    int itemEnd = CharacterClasses.end(pattern, item);
    meter.work(itemEnd - item);
    char before = position == 0 ? '\0' : text.charAt(position - 1);
    char after = position == text.length() ? '\0' : text.charAt(position);
    return !CharacterClasses.matches(pattern, item, itemEnd, before)
            && CharacterClasses.matches(pattern, item, itemEnd, after)
        ? position
        : NO_MATCH;
  }

  private int backReference(int position, int index) {
    if (index < 0 || index >= captures || captureLengths[index] == OPEN) {
      throw new LuaError("invalid capture index");
    }
    int length = captureLengths[index];
    meter.work(Math.max(1, length));
    return length != POSITION && text.regionMatches(position, text, captureStarts[index], length)
        ? position + length
        : NO_MATCH;
  }
}
