package io.miso.crdt;

/**
 * The position of a value in an {@link ORMap}: a key and a type. Values of different types under
 * the same key are independent.
 *
 * @param key any value except null
 * @param type the type of the value
 */
public record Field(Value key, CrdtType type) implements Comparable<Field> {

  /**
   * Validates that a map can hold this field.
   *
   * @throws IllegalArgumentException if the key is null, or a map cannot hold the type
   */
  public Field {
    if (key.kind() == Value.Kind.NULL) {
      throw new IllegalArgumentException("a map key must not be null");
    }
    if (!type.isMapValue()) {
      throw new IllegalArgumentException("a map cannot contain a " + type.label());
    }
  }

  /** A hash of key and type, the same on every node. */
  long hash() {
    return Hash.of(type.number(), key.hash());
  }

  long weight() {
    return 2 + key.weight();
  }

  /** Compares by key in canonical order, then by type number. */
  @Override
  public int compareTo(Field other) {
    int order = key.compareTo(other.key);
    return order != 0 ? order : Integer.compare(type.number(), other.type.number());
  }

  @Override
  public String toString() {
    return key + "/" + type.label();
  }
}
