package io.miso.crdt;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An immutable path into a JSON value, as in RFC 6901: {@code /alarms/0/text}. The empty string is the whole value. In a token, {@code ~0} stands for
 * {@code ~} and {@code ~1} for {@code /}.
 */
public final class JsonPointer implements Comparable<JsonPointer> {
  /** The pointer to the whole value. */
  public static final JsonPointer ROOT = new JsonPointer(List.of());

  /** The token for the place after the last element of an array. */
  public static final String END = "-";

  private static final int MAX_INDEX_DIGITS = 9;

  private final List<String> tokens;

  private JsonPointer(List<String> tokens) {
    this.tokens = tokens;
  }

  /**
   * Returns the pointer with some unescaped tokens.
   *
   * @throws IllegalArgumentException if there are more than {@link Value#MAX_DEPTH}, or one has a lone surrogate
   */
  public static JsonPointer of(List<String> tokens) {
    if (tokens.size() > Value.MAX_DEPTH) {
      throw tooDeep();
    }
    tokens.forEach(WellFormed::require);
    return tokens.isEmpty() ? ROOT : new JsonPointer(List.copyOf(tokens));
  }

  /**
   * Parses the text form.
   *
   * @throws IllegalArgumentException if the text is not a JSON pointer, or has more than {@link Value#MAX_DEPTH} tokens
   */
  public static JsonPointer parse(String text) {
    if (!text.isEmpty() && text.charAt(0) != '/') {
      throw new IllegalArgumentException(
          "a path must be empty or start with '/', as in \"/owner/name\"");
    }
    List<String> tokens = new ArrayList<>();
    for (int slash = 0; slash < text.length(); ) {
      if (tokens.size() == Value.MAX_DEPTH) {
        throw tooDeep();
      }
      int next = text.indexOf('/', slash + 1);
      int end = next < 0 ? text.length() : next;
      tokens.add(unescape(text.substring(slash + 1, end)));
      slash = end;
    }
    return of(tokens);
  }

  private static IllegalArgumentException tooDeep() {
    return new IllegalArgumentException("a path can have at most " + Value.MAX_DEPTH + " parts");
  }

  private static String unescape(String token) {
    for (int at = token.indexOf('~'); at >= 0; at = token.indexOf('~', at + 1)) {
      if (!token.startsWith("~0", at) && !token.startsWith("~1", at)) {
        throw new IllegalArgumentException(
            "in a path, '~' must be followed by 0 (for '~') or 1 (for '/')");
      }
    }
    return token.replace("~1", "/").replace("~0", "~");
  }

  /** Returns the array index that a token denotes, or -1 if it is not a decimal number without leading zeros. */
  public static int index(String token) {
    boolean isCanonical = !token.isEmpty()
        && token.length() <= MAX_INDEX_DIGITS
        && (token.charAt(0) != '0' || token.length() == 1);
    for (int i = 0; isCanonical && i < token.length(); i++) {
      isCanonical = token.charAt(i) >= '0' && token.charAt(i) <= '9';
    }
    return isCanonical ? Integer.parseInt(token) : -1;
  }

  /** Returns the unescaped tokens. */
  public List<String> tokens() {
    return tokens;
  }

  public boolean isRoot() {
    return tokens.isEmpty();
  }

  /**
   * Returns the pointer to a member or element.
   *
   * @throws IllegalArgumentException as {@link #of}
   */
  public JsonPointer child(String token) {
    List<String> longer = new ArrayList<>(tokens);
    longer.add(token);
    return of(longer);
  }

  /** Returns the pointer to the enclosing value. This must not be the root. */
  public JsonPointer parent() {
    return prefix(tokens.size() - 1);
  }

  /** Returns the pointer with the first tokens of this one. */
  public JsonPointer prefix(int length) {
    return new JsonPointer(tokens.subList(0, length));
  }

  /** Returns the last token. This must not be the root. */
  public String last() {
    return tokens.get(tokens.size() - 1);
  }

  /** Returns true if this points to the other pointer's value or into it. */
  public boolean startsWith(JsonPointer other) {
    return other.tokens.size() <= tokens.size() && prefix(other.tokens.size()).equals(other);
  }

  /** Returns the part of a value to which this points; empty if it has none. */
  public Optional<Value> find(Value root) {
    Value at = root;
    for (int i = 0; at != null && i < tokens.size(); i++) {
      if (at instanceof ArrayValue array) {
        int index = index(tokens.get(i));
        at = index >= 0 && index < array.elements().size() ? array.elements().get(index) : null;
      } else {
        at = at instanceof ObjectValue object ? object.members().get(tokens.get(i)) : null;
      }
    }
    return Optional.ofNullable(at);
  }

  @Override
  public int compareTo(JsonPointer other) {
    for (int i = 0; i < Math.min(tokens.size(), other.tokens.size()); i++) {
      int order = tokens.get(i).compareTo(other.tokens.get(i));
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(tokens.size(), other.tokens.size());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof JsonPointer that && tokens.equals(that.tokens);
  }

  @Override
  public int hashCode() {
    return tokens.hashCode();
  }

  /** Returns the text form, which {@link #parse} reads. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    tokens.forEach(token -> text.append('/').append(token.replace("~", "~0").replace("/", "~1")));
    return text.toString();
  }
}
