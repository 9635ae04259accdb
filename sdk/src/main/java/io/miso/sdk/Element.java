package io.miso.sdk;

import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A set element, register value or map key in the form in which nodes store it. An
 * {@link ElementType} converts between Java values and elements. Elements are immutable, and two
 * elements are equal exactly if nodes treat them as equal.
 */
public sealed interface Element {

  /** The kinds of elements. Elements of different kinds are never equal. */
  enum Kind {
    STRING("string"),
    NUMBER("number"),
    BOOLEAN("boolean"),
    BYTES("bytes"),
    ARRAY("array"),
    OBJECT("object");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    /** Returns the name that error messages use for this kind. */
    public String label() {
      return label;
    }
  }

  Kind kind();

  /**
   * Returns a string element.
   *
   * @throws MisoException.InvalidRequest if the string contains a lone surrogate, which UTF-8
   *     cannot encode
   */
  static Element of(String text) {
    return new Text(text);
  }

  /**
   * Returns a number element. An integral value that fits in 64 bits is stored as an integer, so 5
   * and 5.0 are the same element. Any other value is stored as a double. -0.0 equals 0, and NaN
   * equals itself.
   *
   * @param number a {@code Byte}, {@code Short}, {@code Integer}, {@code Long}, {@code Float} or
   *     {@code Double}
   * @throws MisoException.InvalidRequest if the number has any other class, because converting it
   *     could lose precision
   */
  static Element of(Number number) {
    return new Numeric(number);
  }

  static Element of(boolean truth) {
    return new Truth(truth);
  }

  /** Returns an element with a copy of the bytes. */
  static Bytes of(byte[] bytes) {
    return new Bytes(bytes);
  }

  /**
   * Returns an array element with a copy of the items, in the given order.
   *
   * @param items values of the types that {@link #ofObject} accepts
   * @throws MisoException.InvalidRequest if an item has an unsupported type
   */
  static Element ofArray(List<? extends @Nullable Object> items) {
    return new Array(items);
  }

  /**
   * Returns a JSON object element with a copy of the members. The order of keys does not affect
   * equality.
   *
   * @param members strings, numbers as in {@link #of(Number)}, booleans, null, {@link Bytes} or
   *     {@code byte[]}, and lists and maps of these, nested at most 32 levels deep
   * @throws MisoException.InvalidRequest if a member has an unsupported type or is nested too
   *     deeply
   */
  static Element ofObject(Map<String, ? extends @Nullable Object> members) {
    return new Json(members);
  }

  /**
   * Returns the string.
   *
   * @throws MisoException.WrongType if this element is not a string
   */
  default String asString() {
    throw Canonical.notOf(Kind.STRING, this);
  }

  /**
   * Returns the number: a {@code Long} if it is integral and fits in 64 bits, otherwise a
   * {@code Double}.
   *
   * @throws MisoException.WrongType if this element is not a number
   */
  default Number asNumber() {
    throw Canonical.notOf(Kind.NUMBER, this);
  }

  /**
   * Returns the boolean.
   *
   * @throws MisoException.WrongType if this element is not a boolean
   */
  default boolean asBoolean() {
    throw Canonical.notOf(Kind.BOOLEAN, this);
  }

  /**
   * Returns the bytes.
   *
   * @throws MisoException.WrongType if this element is not a byte string
   */
  default Bytes asBytes() {
    throw Canonical.notOf(Kind.BYTES, this);
  }

  /**
   * Returns the items of the array; see {@link Array#items}.
   *
   * @throws MisoException.WrongType if this element is not an array
   */
  default List<@Nullable Object> asArray() {
    throw Canonical.notOf(Kind.ARRAY, this);
  }

  /**
   * Returns the members of the object; see {@link Json#members}.
   *
   * @throws MisoException.WrongType if this element is not an object
   */
  default Map<String, @Nullable Object> asObject() {
    throw Canonical.notOf(Kind.OBJECT, this);
  }

  /** A string of well-formed Unicode. */
  record Text(String value) implements Element {
    public Text {
      Names.requireWellFormed("value", value);
    }

    @Override
    public Kind kind() {
      return Kind.STRING;
    }

    @Override
    public String asString() {
      return value;
    }
  }

  /**
   * A number.
   *
   * @param value a {@code Long} if the number is integral and fits in 64 bits, otherwise a
   *     {@code Double}
   */
  record Numeric(Number value) implements Element {
    public Numeric {
      value = Canonical.number(value);
    }

    @Override
    public Kind kind() {
      return Kind.NUMBER;
    }

    @Override
    public Number asNumber() {
      return value;
    }
  }

  /** A boolean. */
  record Truth(boolean value) implements Element {
    @Override
    public Kind kind() {
      return Kind.BOOLEAN;
    }

    @Override
    public boolean asBoolean() {
      return value;
    }
  }

  /** An immutable byte string. Unlike a Java array, it is compared by content. */
  final class Bytes implements Element {
    private final byte[] content;

    /** Creates a byte string from a copy of the array. */
    public Bytes(byte[] bytes) {
      this.content = bytes.clone();
    }

    @Override
    public Kind kind() {
      return Kind.BYTES;
    }

    @Override
    public Bytes asBytes() {
      return this;
    }

    public int length() {
      return content.length;
    }

    /** Returns a copy of the bytes. */
    public byte[] toArray() {
      return content.clone();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Bytes bytes && Arrays.equals(content, bytes.content);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(content);
    }

    /** Returns the bytes as hex digits. */
    @Override
    public String toString() {
      return HexFormat.of().formatHex(content);
    }
  }

  /**
   * An array.
   *
   * @param items an unmodifiable list of the types described in {@link Json#members}
   */
  record Array(List<? extends @Nullable Object> items) implements Element {
    public Array {
      items = Canonical.array(items, 1);
    }

    @Override
    public Kind kind() {
      return Kind.ARRAY;
    }

    @Override
    public List<@Nullable Object> asArray() {
      return Collections.unmodifiableList(items);
    }
  }

  /**
   * A JSON object.
   *
   * @param members an unmodifiable map, sorted by key. Numbers are {@code Long} or {@code Double}
   *     as in {@link Numeric}, and bytes are {@link Bytes}. Other values are {@code String},
   *     {@code Boolean}, null, {@code List} or {@code Map}.
   */
  record Json(Map<String, ? extends @Nullable Object> members) implements Element {
    public Json {
      members = Canonical.object(members, 1);
    }

    @Override
    public Kind kind() {
      return Kind.OBJECT;
    }

    @Override
    public Map<String, @Nullable Object> asObject() {
      return Collections.unmodifiableMap(members);
    }
  }
}
