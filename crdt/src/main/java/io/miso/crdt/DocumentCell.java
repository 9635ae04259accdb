package io.miso.crdt;

import java.util.List;

/**
 * The payload of a dot in a {@link Document}: a scalar, the marker of an object or array, or one replica's increments of a number
 * (docs/adr/0059-documents.md).
 *
 * @param path the encoded place in the document
 * @param value a scalar, an empty object or array as a marker, or the total of the increments. The marker of a default array has the hash of its elements.
 * @param stamp a timestamp of a hybrid logical clock; at least 0
 * @param flags a sum of {@link #INCREMENT}, {@link #DEFAULT} and {@link #PINNED}
 * @param parents in ascending order, the markers of the enclosing value, or the assignments to which increments add. Only a root has none.
 */
public record DocumentCell(ByteValue path, Value value, long stamp, int flags, List<Dot> parents)
    implements Write<DocumentCell> {

  /** The cell has increments. */
  public static final int INCREMENT = 1;

  /** The cell only fills a missing place, and loses against any assignment. */
  public static final int DEFAULT = 2;

  /** The cell is an element that was assigned with its array, and shows only while that array wins. */
  public static final int PINNED = 4;

  private static final long FIXED_WEIGHT = 4;
  private static final long PARENT_WEIGHT = 4;

  public DocumentCell {
    parents = List.copyOf(parents);
  }

  /** @throws IllegalArgumentException if no edit writes such a cell */
  void validate() {
    DocumentPaths.validate(path);
    require(stamp >= 0, "a negative stamp");
    require(flags == INCREMENT || (flags & ~(DEFAULT | PINNED)) == 0, "an unknown set of flags");
    require(
        isIncrement()
            ? Amounts.isTotal(value)
            : (value.equals(DocumentEditor.contentOf(value)) || hasArrayHash()),
        "a value that does not fit its kind");
    require(parents.isEmpty() == isRoot(), "no parents, or is a root with parents");
    for (int i = 1; i < parents.size(); i++) {
      require(parents.get(i - 1).compareTo(parents.get(i)) < 0, "unordered parents");
    }
  }

  private boolean hasArrayHash() {
    return isDefault()
        && value instanceof ArrayValue array
        && array.elements().size() == 1
        && array.elements().get(0) instanceof Value.Whole;
  }

  private static void require(boolean condition, String defect) {
    if (!condition) {
      throw new IllegalArgumentException("a cell of a document has " + defect);
    }
  }

  boolean isIncrement() {
    return flags == INCREMENT;
  }

  boolean isDefault() {
    return (flags & DEFAULT) != 0;
  }

  boolean isPinned() {
    return (flags & PINNED) != 0;
  }

  boolean isRoot() {
    return !isIncrement() && DocumentPaths.depth(path) == 0;
  }

  boolean isContainer() {
    return value.depth() > 0;
  }

  boolean isAssignedNumber() {
    return !isIncrement() && value.kind() == Value.Kind.NUMBER;
  }

  /** Returns true if the other cell has the place and the kind of one of this cell's parents. */
  boolean fitsUnder(DocumentCell parent) {
    return isIncrement()
        ? parent.isAssignedNumber() && path.equals(parent.path)
        : parent.isContainer() && DocumentPaths.isChild(path, parent);
  }

  long timeMs() {
    return stamp >>> Cell.LOGICAL_BITS;
  }

  @Override
  public Value term() {
    return path;
  }

  @Override
  public long hash(long pathHash) {
    long hash = Hash.of(Hash.of(flags, pathHash), stamp, value.hash());
    for (int i = 0; i < parents.size(); i++) {
      hash = Hash.of(hash, Hash.of(parents.get(i)));
    }
    return hash;
  }

  @Override
  public long weight() {
    return path.length() + value.weight() + FIXED_WEIGHT + PARENT_WEIGHT * parents.size();
  }

  @Override
  public int compareTo(DocumentCell other) {
    int order = path.compareTo(other.path);
    order = order != 0 ? order : Long.compare(stamp, other.stamp);
    order = order != 0 ? order : Integer.compare(flags, other.flags);
    order = order != 0 ? order : value.compareTo(other.value);
    order = order != 0 ? order : Integer.compare(parents.size(), other.parents.size());
    for (int i = 0; order == 0 && i < parents.size(); i++) {
      order = parents.get(i).compareTo(other.parents.get(i));
    }
    return order;
  }
}
