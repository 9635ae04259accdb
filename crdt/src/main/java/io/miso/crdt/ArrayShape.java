package io.miso.crdt;

/** What an array stands for in a program's type, if it is not a list. It decides how a {@link DocumentPatch.Op#CHANGE} is written. */
public enum ArrayShape {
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
