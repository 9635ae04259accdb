package io.miso.crdt;

/** The type that a program has declared for an array. It decides how a {@link DocumentPatch.Op#CHANGE} is written. */
public enum ArrayShape {
  /** It is written like an array without a shape, but never counts as a {@linkplain LocalDates date}. */
  LIST("list"),
  /** It has a fixed length, so it is created as a whole and changes by index. */
  TUPLE("tuple"),
  /** Its elements are only added and removed, except for edits of a record that keeps its id. Their order is ignored. */
  SET("set"),
  /** Like {@link #SET}, but the order is written too. */
  ORDERED_SET("orderedSet");

  private final String label;

  ArrayShape(String label) {
    this.label = label;
  }

  /** Returns the name in a JSON Patch. */
  public String label() {
    return label;
  }
}
