package io.miso.node.operation;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * A compiled Redis pattern with {@code *}, {@code ?}, {@code [a-z]}, {@code [^a]} and backslash escapes. Matching never backtracks over a star, so it
 * needs at most {@link #MAX_INNER_RUN} comparisons per byte of the text, and only a few if the text is long. Immutable.
 */
public class GlobPattern {

  /** The maximum length of a pattern. */
  public static final int MAX_BYTES = 64 * 1024;

  /** The maximum number of bytes that a pattern matches between two stars. */
  public static final int MAX_INNER_RUN = 256;

  private static final int BYTE_VALUES = 256;

  // The estimated heap usage of an empty pattern, and of a character class.
  private static final int BASE_BYTES = 128;
  private static final int CLASS_BYTES = 80;

  // A token is a byte value, one of these two, or BYTE_VALUES plus the index of a class.
  private static final int ANY = -1;
  private static final int STAR = -2;

  /** After a partial match of this length, a long text is searched in one pass. */
  private static final int LONG_PARTIAL_MATCH = 8;

  private final List<BitSet> classes = new ArrayList<>();
  private final boolean ignoresCase;
  private final int[] tokens;

  /**
   * Compiles a pattern.
   *
   * @param ignoresCase true to ignore the case of ASCII letters
   * @throws IllegalArgumentException if the pattern exceeds a limit
   */
  public GlobPattern(byte[] pattern, boolean ignoresCase) {
    if (pattern.length > MAX_BYTES) {
      throw new IllegalArgumentException("the pattern is longer than " + MAX_BYTES + " bytes");
    }
    this.ignoresCase = ignoresCase;
    this.tokens = compile(pattern);
  }

  private int[] compile(byte[] pattern) {
    int[] compiled = new int[pattern.length];
    int count = 0;
    int lastStar = -1;
    for (int at = 0; at < pattern.length; at++) {
      if (pattern[at] == '*') {
        if (lastStar >= 0 && count - lastStar - 1 > MAX_INNER_RUN) {
          throw new IllegalArgumentException(
              "the pattern has more than " + MAX_INNER_RUN + " characters between two stars");
        }
        if (lastStar < 0 || lastStar < count - 1) {
          lastStar = count;
          compiled[count++] = STAR;
        }
      } else if (pattern[at] == '?') {
        compiled[count++] = ANY;
      } else if (pattern[at] == '[') {
        compiled[count++] = BYTE_VALUES + classes.size();
        at = compileClass(pattern, at + 1);
      } else {
        at += pattern[at] == '\\' && at + 1 < pattern.length ? 1 : 0;
        compiled[count++] = fold(pattern[at]);
      }
    }
    return Arrays.copyOf(compiled, count);
  }

  /** Adds a class, and returns the position of its closing bracket. The end of the pattern also closes it. */
  private int compileClass(byte[] pattern, int start) {
    BitSet members = new BitSet(BYTE_VALUES);
    boolean isNegated = start < pattern.length && pattern[start] == '^';
    int at = isNegated ? start + 1 : start;
    for (; at < pattern.length && pattern[at] != ']'; at++) {
      if (pattern[at] == '\\' && at + 1 < pattern.length) {
        members.set(fold(pattern[++at]));
      } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
        int one = fold(pattern[at]);
        int other = fold(pattern[at + 2]);
        members.set(Math.min(one, other), Math.max(one, other) + 1);
        at += 2;
      } else {
        members.set(fold(pattern[at]));
      }
    }
    if (isNegated) {
      members.flip(0, BYTE_VALUES);
    }
    classes.add(members);
    return at;
  }

  private int fold(byte value) {
    return ignoresCase && value >= 'A' && value <= 'Z'
        ? value - 'A' + 'a'
        : Byte.toUnsignedInt(value);
  }

  /** Returns true if the pattern matches the whole text. */
  public boolean matches(byte[] text) {
    int position = 0;
    for (int from = 0; ; ) {
      int until = from;
      while (until < tokens.length && tokens[until] != STAR) {
        if (++until - from > text.length - position) {
          return false;
        }
      }
      int latest = text.length - (until - from);
      boolean isLast = until == tokens.length;
      int start = find(from, until, text, isLast ? latest : position, from == 0 ? 0 : latest);
      if (start < 0 || isLast) {
        return start >= 0;
      }
      position = start + until - from;
      from = until + 1;
    }
  }

  /** Returns the first position within inclusive bounds at which a run of tokens matches, or -1. */
  private int find(int from, int until, byte[] text, int earliest, int latest) {
    for (int start = earliest; start <= latest; start++) {
      int token = from;
      while (token < until && accepts(tokens[token], fold(text[start + token - from]))) {
        token++;
      }
      if (token == until) {
        return start;
      }
      if (token - from >= LONG_PARTIAL_MATCH && latest - start >= MAX_INNER_RUN) {
        return findInOnePass(from, until, text, start + 1);
      }
    }
    return -1;
  }

  /** Finds a run with the Shift-And algorithm: bit i of the state is set if the run's first i + 1 tokens match up to the current byte. */
  private int findInOnePass(int from, int until, byte[] text, int earliest) {
    int last = until - from - 1;
    long[] state = new long[last / Long.SIZE + 1];
    long[][] masks = new long[BYTE_VALUES][];
    for (int at = earliest; at < text.length; at++) {
      int value = fold(text[at]);
      if (masks[value] == null) {
        masks[value] = Arrays.copyOf(accepting(from, until, value).toLongArray(), state.length);
      }
      long carry = 1;
      for (int word = 0; word < state.length; word++) {
        long before = state[word];
        state[word] = (before << 1 | carry) & masks[value][word];
        carry = before >>> (Long.SIZE - 1);
      }
      if (state[state.length - 1] >>> (last % Long.SIZE) != 0) {
        return at - last;
      }
    }
    return -1;
  }

  /** Returns the offsets of a run's tokens that accept a value. */
  private BitSet accepting(int from, int until, int value) {
    BitSet offsets = new BitSet(until - from);
    for (int token = from; token < until; token++) {
      offsets.set(token - from, accepts(tokens[token], value));
    }
    return offsets;
  }

  private boolean accepts(int token, int value) {
    return token == value
        || token == ANY
        || (token >= BYTE_VALUES && classes.get(token - BYTE_VALUES).get(value));
  }

  /** Returns the estimated heap usage. */
  public long heapBytes() {
    return BASE_BYTES + (long) Integer.BYTES * tokens.length + (long) CLASS_BYTES * classes.size();
  }

  /** Returns the bytes before the first wildcard, with which every match starts. */
  public byte[] prefix() {
    ByteArrayOutputStream prefix = new ByteArrayOutputStream();
    for (int token : tokens) {
      if (ignoresCase || token < 0 || token >= BYTE_VALUES) {
        break;
      }
      prefix.write(token);
    }
    return prefix.toByteArray();
  }
}
