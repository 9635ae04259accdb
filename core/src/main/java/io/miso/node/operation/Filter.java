package io.miso.node.operation;

import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import java.util.List;

/**
 * A condition on the fields of a document (docs/queries.md). It is true or false for every document, also if a field is missing.
 *
 * @param path the field to test; the root for the kinds that have parts
 * @param operands sorted and distinct
 */
public record Filter(Kind kind, JsonPointer path, List<Value> operands, List<Filter> parts) {
  public static final int MAX_DEPTH = 16;
  public static final int MAX_TERMS = 100;
  public static final int MAX_OPERANDS = 1_000;

  /** The limit of the paths and operands together. */
  public static final int MAX_BYTES = 64 << 10;

  public static final Filter ALL = of(Kind.AND, List.of());

  /** The tests. A comparison is false unless the field has the {@link Value.Kind} of its operand. Arrays compare only if they are {@link IntegerTuples}. */
  public enum Kind {
    /** The field equals one of any number of operands. */
    IN,
    LESS,
    AT_MOST,
    GREATER,
    AT_LEAST,
    /** The field is a string that starts with the operand. */
    PREFIX,
    /** The field is an array with an element that equals the operand. */
    CONTAINS,
    EXISTS,
    AND,
    OR,
    NOT;

    public boolean hasParts() {
      return this == AND || this == OR || this == NOT;
    }
  }

  /**
   * Validates a filter.
   *
   * @throws IllegalArgumentException if it is malformed, or exceeds a limit
   */
  public Filter {
    requireShape(kind, path, operands, parts);
    parts = List.copyOf(parts);
    Size size = Size.of(path, operands, parts);
    require(size.depth <= MAX_DEPTH, "a filter can be nested " + MAX_DEPTH + " levels deep");
    require(size.terms <= MAX_TERMS, "a filter can have " + MAX_TERMS + " terms");
    require(size.operands <= MAX_OPERANDS, "a filter can have " + MAX_OPERANDS + " values");
    require(
        size.bytes <= MAX_BYTES,
        "the paths and values of a filter can have " + MAX_BYTES + " bytes");
    operands = operands.stream().distinct().sorted().toList();
  }

  /** Returns a test of one field. */
  public static Filter of(Kind kind, JsonPointer path, List<Value> operands) {
    return new Filter(kind, path, operands, List.of());
  }

  /** Returns a combination of filters. */
  public static Filter of(Kind kind, List<Filter> parts) {
    return new Filter(kind, JsonPointer.ROOT, List.of(), parts);
  }

  /** Returns the filters that must all be true, without nested conjunctions. */
  public List<Filter> conjuncts() {
    return kind == Kind.AND
        ? parts.stream().flatMap(part -> part.conjuncts().stream()).toList()
        : List.of(this);
  }

  /** Returns a hash that is the same on every node. */
  int fingerprint() {
    int hash = 31 * kind.name().hashCode() + path.toString().hashCode();
    for (Value operand : operands) {
      hash = 31 * hash + Long.hashCode(operand.hash());
    }
    for (Filter part : parts) {
      hash = 31 * hash + part.fingerprint();
    }
    return hash;
  }

  private static void requireShape(
      Kind kind, JsonPointer path, List<Value> operands, List<Filter> parts) {
    require(
        kind.hasParts() ? operands.isEmpty() && path.isRoot() : parts.isEmpty(),
        "a filter either tests a field or combines other filters");
    Value.Kind only = operands.size() == 1 ? operands.get(0).kind() : null;
    switch (kind) {
      case LESS, AT_MOST, GREATER, AT_LEAST -> {
        if (only == null
            || only == Value.Kind.NULL
            || (only == Value.Kind.ARRAY && !IntegerTuples.includes(operands.get(0)))
            || only == Value.Kind.OBJECT) {
          throw invalid("the comparison of '" + path
              + "' needs one number, string, boolean, byte string, or array of 1 to "
              + IntegerTuples.MAX_LENGTH + " integers, such as a local date");
        }
      }
      case PREFIX -> require(only == Value.Kind.TEXT, "a prefix must be one string");
      case CONTAINS -> require(only != null, "a test of an array needs one value");
      case EXISTS -> require(operands.isEmpty(), "a test of existence takes no value");
      case NOT -> require(parts.size() == 1, "a negation needs one filter");
      case IN, AND, OR -> {}
    }
  }

  private static void require(boolean holds, String rule) {
    if (!holds) {
      throw invalid(rule);
    }
  }

  private static IllegalArgumentException invalid(String rule) {
    return new IllegalArgumentException("invalid filter: " + rule);
  }

  private record Size(int depth, long terms, long operands, long bytes) {
    static Size of(JsonPointer path, List<Value> operands, List<Filter> parts) {
      long bytes =
          path.toString().length() + operands.stream().mapToLong(Value::weight).sum();
      Size size = new Size(1, 1, operands.size(), bytes);
      for (Filter part : parts) {
        Size inner = of(part.path, part.operands, part.parts);
        size = new Size(
            Math.max(size.depth, inner.depth + 1),
            size.terms + inner.terms,
            size.operands + inner.operands,
            size.bytes + inner.bytes);
      }
      return size;
    }
  }
}
