package io.miso.sdk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A condition on the fields of a document, for a {@link Query}. It is immutable, but does not copy its values; {@link Query#where} reads them.
 *
 * <pre>{@code
 * field("/site").is("vienna").and(field("/restarts").greaterThan(3))
 * }</pre>
 *
 * <p>A filter is true or false for every document. Each test of a missing field is false, so its negation is true. {@link Query#where} encodes a value as
 * the query's type encodes a field, so with a record it can be an {@code Instant}, a {@code UUID} or an enum constant. With any type, it can be a string, a number, a boolean, null,
 * a byte array, a list or a map of these, or an {@link Element}.
 */
public final class Filter {
  private static final int MAX_DEPTH = 16;

  /** The tests of a field, followed by the combinations of filters. */
  public enum Kind {
    IN,
    LESS,
    AT_MOST,
    GREATER,
    AT_LEAST,
    PREFIX,
    CONTAINS,
    EXISTS,
    AND,
    OR,
    NOT
  }

  private final Kind kind;
  private final String path;
  private final List<@Nullable Object> operands;
  private final List<Filter> parts;
  private final int depth;

  private Filter(Kind kind, String path, List<@Nullable Object> operands, List<Filter> parts) {
    this.kind = kind;
    this.path = path;
    this.operands = operands;
    this.parts = List.copyOf(parts);
    this.depth = 1 + parts.stream().mapToInt(part -> part.depth).max().orElse(0);
    if (depth > MAX_DEPTH) {
      throw new MisoException.InvalidRequest(
          "query", "query: invalid filter: a filter can be nested " + MAX_DEPTH + " levels deep");
    }
  }

  /**
   * Starts a test of a field.
   *
   * @param path a JSON pointer, such as {@code /owner/name}
   */
  public static Field field(String path) {
    return new Field(Names.requireWellFormed("path", path));
  }

  /** Returns a filter that is true if all of these are, and so also if there are none. */
  public static Filter allOf(Filter... filters) {
    return combine(Kind.AND, filters);
  }

  /** Returns a filter that is true if at least one of these is. */
  public static Filter anyOf(Filter... filters) {
    return combine(Kind.OR, filters);
  }

  public static Filter not(Filter filter) {
    return new Filter(Kind.NOT, "", List.of(), List.of(filter));
  }

  public Filter and(Filter other) {
    return allOf(this, other);
  }

  public Filter or(Filter other) {
    return anyOf(this, other);
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the field of a test; empty for a combination. */
  public String path() {
    return path;
  }

  /** Returns the values of a test. */
  public List<@Nullable Object> operands() {
    return operands;
  }

  /** Returns the filters of a combination. */
  public List<Filter> parts() {
    return parts;
  }

  /**
   * Returns this filter with its values in the forms of {@link Element.Array#items}.
   *
   * @param encoder converts each value that is not null, given the path of its field. A prefix is no whole value, so it stays.
   */
  public Filter encoded(BiFunction<String, Object, Object> encoder) {
    List<@Nullable Object> values = new ArrayList<>();
    operands.forEach(value ->
        values.add(value == null || kind == Kind.PREFIX ? value : encoder.apply(path, value)));
    return new Filter(
        kind,
        path,
        Canonical.array(values, 0),
        parts.stream().map(part -> part.encoded(encoder)).toList());
  }

  @Override
  public String toString() {
    return kind.compareTo(Kind.AND) >= 0 ? kind + " " + parts : path + " " + kind + " " + operands;
  }

  private static Filter combine(Kind kind, Filter[] filters) {
    List<Filter> parts = new ArrayList<>();
    for (Filter filter : filters) {
      parts.addAll(filter.kind == kind ? filter.parts : List.of(filter));
    }
    return parts.size() == 1 ? parts.get(0) : new Filter(kind, "", List.of(), parts);
  }

  /** The tests of one field. A comparison is false unless the field has the type of its value. Strings are compared by code point. */
  public static final class Field {
    private final String path;

    private Field(String path) {
      this.path = path;
    }

    /** Tests for equality. Null matches only a field that is null, and not a missing one. */
    public Filter is(@Nullable Object value) {
      return test(Kind.IN, value);
    }

    /** Negates {@link #is}, so it is true if the field is missing. */
    public Filter isNot(@Nullable Object value) {
      return not(is(value));
    }

    /** Tests whether the field equals one of the values. */
    public Filter in(Collection<? extends @Nullable Object> values) {
      List<@Nullable Object> copy = new ArrayList<>(values);
      return new Filter(Kind.IN, path, Collections.unmodifiableList(copy), List.of());
    }

    /** Tests whether the field equals one of the values. */
    public Filter in(@Nullable Object... values) {
      return in(Arrays.asList(values));
    }

    public Filter lessThan(Object value) {
      return test(Kind.LESS, value);
    }

    public Filter atMost(Object value) {
      return test(Kind.AT_MOST, value);
    }

    public Filter greaterThan(Object value) {
      return test(Kind.GREATER, value);
    }

    public Filter atLeast(Object value) {
      return test(Kind.AT_LEAST, value);
    }

    /** Tests whether the field is a string with a prefix. */
    public Filter startsWith(String prefix) {
      return test(Kind.PREFIX, prefix);
    }

    /** Tests whether the field is an array with an element that equals the value. */
    public Filter contains(@Nullable Object value) {
      return test(Kind.CONTAINS, value);
    }

    /** Tests whether the document has the field, even if it is null. */
    public Filter exists() {
      return new Filter(Kind.EXISTS, path, List.of(), List.of());
    }

    private Filter test(Kind kind, @Nullable Object value) {
      return new Filter(kind, path, Collections.singletonList(value), List.of());
    }
  }
}
