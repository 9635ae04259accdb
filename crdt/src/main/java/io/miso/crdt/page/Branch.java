package io.miso.crdt.page;

import java.util.Arrays;
import java.util.List;

/** The immutable content of an inner page. Separator i is above all keys of child i, and not above any key of the next child. */
final class Branch {
  /** The share of {@link #length} that each child has. It limits a branch to about 32 children, because every change copies their array. */
  private static final int CHILD_LENGTH = 112;

  /** A branch may have this {@link #length} even if pages are smaller. */
  static final int MIN_LIMIT = 5 * CHILD_LENGTH;

  /** A child's {@link Page} and {@link PageAddress}, and its places in the arrays. */
  private static final int CHILD_HEAP_BYTES = 136;

  /** In the form of {@link Rows}. */
  final byte[] separators;

  final Page[] children;

  /** For each child, the number of rows up to its end. */
  private final int[] ends;

  Branch(byte[] separators, Page... children) {
    this(separators, children, new int[children.length]);
    assert Rows.size(separators) == children.length - 1 : "a separator is missing";
    for (int i = 0; i < children.length; i++) {
      ends[i] = rowsBefore(i) + children[i].count;
    }
  }

  private Branch(byte[] separators, Page[] children, int[] ends) {
    this.separators = separators;
    this.children = children;
    this.ends = ends;
  }

  int length() {
    return CHILD_LENGTH * children.length + separators.length;
  }

  int heapBytes() {
    return CHILD_HEAP_BYTES * children.length + separators.length;
  }

  int rowsBefore(int child) {
    return child == 0 ? 0 : ends[child - 1];
  }

  int childWithKey(byte[] key) {
    int found = Rows.search(separators, key);
    return found < 0 ? ~found : found + 1;
  }

  /** Returns the index of the first of some ascending keys that belongs to a later child, given one that belongs to the child. */
  int endOfChild(int child, List<byte[]> keys, int first, int until) {
    int low = first + 1;
    int high = until;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (childWithKey(keys.get(middle)) == child) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  int childWithRank(int rank) {
    int found = Arrays.binarySearch(ends, rank);
    return found < 0 ? ~found : found + 1;
  }

  /** Replaces one child. It does not read the others, which would be cache misses. */
  Branch with(int index, Page child) {
    int added = child.count - children[index].count;
    Page[] newChildren = Arrays.copyOf(children, children.length);
    newChildren[index] = child;
    if (added == 0) {
      return new Branch(separators, newChildren, ends);
    }
    int[] newEnds = Arrays.copyOf(ends, ends.length);
    for (int i = index; i < newEnds.length; i++) {
      newEnds[i] += added;
    }
    return new Branch(separators, newChildren, newEnds);
  }

  /** Replaces one or more children, and the separators between them. */
  Branch splice(int from, int until, Branch inserted) {
    return new Branch(
        Rows.splice(separators, from, until - 1, inserted.separators),
        splicedChildren(from, until, inserted.children));
  }

  /** Removes one of several children. */
  Branch without(int index) {
    int separator = Math.max(0, index - 1);
    return new Branch(
        Rows.splice(separators, separator, separator + 1, Rows.NONE),
        splicedChildren(index, index + 1));
  }

  Branch slice(int from, int until) {
    return new Branch(
        Rows.slice(separators, from, until - 1), Arrays.copyOfRange(children, from, until));
  }

  /** Returns the separator before a child, as one row. */
  byte[] separatorBefore(int child) {
    return Rows.slice(separators, child - 1, child);
  }

  Branch concat(byte[] separator, Branch next) {
    return new Branch(
        Rows.concat(Rows.concat(separators, separator), next.separators),
        splicedChildren(children.length, children.length, next.children));
  }

  private Page[] splicedChildren(int from, int until, Page... inserted) {
    Page[] all = Arrays.copyOf(children, children.length - (until - from) + inserted.length);
    System.arraycopy(inserted, 0, all, from, inserted.length);
    System.arraycopy(children, until, all, from + inserted.length, children.length - until);
    return all;
  }
}
