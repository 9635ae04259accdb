package io.miso.crdt;

import java.util.List;
import java.util.Map;

/**
 * An immutable set element, register value or map key: a string, a number, a boolean, bytes, or a
 * JSON-like array or object of these.
 *
 * <p><b>Numbers</b> are normalized. An integral number that fits in 64 bits is always a
 * {@link Whole}, so 5, 5.0 and the parsed text "5" are equal. Any other number is a {@link Real}:
 * fractions, magnitudes of 2^63 or more, infinities, and NaN, which equals itself. -0.0 equals 0.
 *
 * <p><b>Objects</b> are equal regardless of key order. {@link Null} is allowed only inside arrays
 * and objects.
 *
 * <p>The <b>canonical order</b> is total and consistent with equals: null, booleans (false first),
 * numbers by value (NaN last), strings by UTF-16 code units, bytes as unsigned values, arrays
 * element by element, and objects entry by entry in key order. A prefix sorts before the longer
 * value. {@code toString} is for display and not for storage.
 */
public sealed interface Value extends Write<Value>
    permits Value.Null,
        Value.Bool,
        Value.Whole,
        Value.Real,
        Value.Text,
        ByteValue,
        ArrayValue,
        ObjectValue {

  /** The maximum nesting depth of arrays and objects. */
  int MAX_DEPTH = 32;

  /** The kinds in canonical order. */
  enum Kind {
    NULL("null"),
    BOOLEAN("boolean"),
    NUMBER("number"),
    TEXT("string"),
    BYTES("bytes"),
    ARRAY("array"),
    OBJECT("object");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    /** Returns the name that messages, the SDKs and the wire protocol use for this kind. */
    public String label() {
      return label;
    }
  }

  Kind kind();

  /** Returns an estimate of the encoded size in bytes, in constant time. */
  @Override
  long weight();

  /** Returns a 64-bit hash of the content that is the same on every node and in every release. */
  default long hash() {
    return ValueHash.of(this);
  }

  @Override
  default long hash(long own) {
    return own;
  }

  /** Returns this value. */
  @Override
  default Value term() {
    return this;
  }

  /**
   * Returns the nesting depth: 0 for a scalar, 1 for an array of scalars, at most
   * {@link #MAX_DEPTH}.
   */
  default int depth() {
    return 0;
  }

  @Override
  default int compareTo(Value other) {
    return ValueOrder.compare(this, other);
  }

  /**
   * Returns a string value, which is never interpreted as a number.
   *
   * @throws IllegalArgumentException if the string contains a lone surrogate
   */
  static Value of(String text) {
    return new Text(text);
  }

  static Value of(long number) {
    return new Whole(number);
  }

  /**
   * Returns a {@link Whole} if the number is integral and fits in 64 bits, otherwise a
   * {@link Real}.
   */
  static Value of(double number) {
    return Numbers.of(number);
  }

  static Value of(boolean value) {
    return value ? Bool.TRUE : Bool.FALSE;
  }

  /** Returns a value with a copy of the bytes. */
  static Value of(byte[] bytes) {
    return ByteValue.copyOf(bytes, 0, bytes.length);
  }

  /**
   * Parses a number: a decimal with optional fraction and exponent, such as "5", "-0.5" or "1e3",
   * or one of "NaN", "Infinity" and "-Infinity". Integers that fit in 64 bits are exact in any
   * notation; other numbers are rounded to the nearest double.
   *
   * @throws NumberFormatException if the text is not such a number, is longer than 1,000
   *     characters, or is finite but outside the range of a double
   */
  static Value number(String text) {
    return Numbers.parse(text);
  }

  /**
   * Returns an array of the elements, in the given order.
   *
   * @throws IllegalArgumentException if it would be nested deeper than {@link #MAX_DEPTH}
   */
  static Value array(List<Value> elements) {
    return new ArrayValue(elements);
  }

  /**
   * Returns an object with the given members.
   *
   * @throws IllegalArgumentException if it would be nested deeper than {@link #MAX_DEPTH}, or a key
   *     contains a lone surrogate
   */
  static Value object(Map<String, Value> members) {
    return new ObjectValue(members);
  }

  /** Returns the JSON null, for use inside arrays and objects. */
  static Value nullValue() {
    return Null.NULL;
  }

  /** The JSON null. */
  record Null() implements Value {

    static final Null NULL = new Null();

    @Override
    public Kind kind() {
      return Kind.NULL;
    }

    @Override
    public long weight() {
      return 2;
    }

    @Override
    public String toString() {
      return "null";
    }
  }

  /** A boolean. */
  record Bool(boolean value) implements Value {

    static final Bool TRUE = new Bool(true);
    static final Bool FALSE = new Bool(false);

    @Override
    public Kind kind() {
      return Kind.BOOLEAN;
    }

    @Override
    public long weight() {
      return 2;
    }

    @Override
    public String toString() {
      return Boolean.toString(value);
    }
  }

  /** An integral number that fits in 64 bits. */
  record Whole(long value) implements Value {

    @Override
    public Kind kind() {
      return Kind.NUMBER;
    }

    @Override
    public long weight() {
      return 6;
    }

    @Override
    public String toString() {
      return Long.toString(value);
    }
  }

  /** Any other number: fractional, 2^63 or more in magnitude, infinite, or NaN. */
  record Real(double value) implements Value {

    /**
     * Validates that the number cannot be represented as a {@link Whole}.
     *
     * @throws IllegalArgumentException if the number is integral and fits in 64 bits; use
     *     {@link Value#of(double)}
     */
    public Real {
      if (Numbers.isWhole(value)) {
        throw new IllegalArgumentException("a 64-bit integer cannot be stored as a real number");
      }
      value = Double.isNaN(value) ? Double.NaN : value; // one NaN, of one form in bytes
    }

    @Override
    public Kind kind() {
      return Kind.NUMBER;
    }

    @Override
    public long weight() {
      return 9;
    }

    @Override
    public String toString() {
      return Double.toString(value);
    }
  }

  /** A string of well-formed Unicode. */
  record Text(String value) implements Value {

    /**
     * Validates that the string is well-formed.
     *
     * @throws IllegalArgumentException if the string contains a lone surrogate
     */
    public Text {
      WellFormed.require(value);
    }

    @Override
    public Kind kind() {
      return Kind.TEXT;
    }

    @Override
    public long weight() {
      return 3L + value.length();
    }

    @Override
    public String toString() {
      return '"' + value + '"';
    }
  }
}
