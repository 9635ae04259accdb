package io.miso.crdt.page;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Sorted rows in one immutable array: a leaf, its patch, or the separators of a branch. Keys compare as unsigned bytes. In a patch, a row without a
 * value is a removal.
 *
 * <pre>
 * rows: width of an offset (2 or 4), offset*, row*
 * row:  length of the key as a varint, key, value
 * </pre>
 */
final class Rows {
  private static final int NARROW = 2;
  private static final int WIDE = 4;
  private static final int SMALL_BYTES = 1_024;

  static final byte[] NONE = {NARROW};
  static final byte[] NO_VALUE = {};

  private Rows() {}

  static byte[] of(byte[] key, byte[] value) {
    return new ByteWriter(1 + length(key.length, value.length))
        .putByte(NARROW)
        .putFixed(1 + NARROW, NARROW)
        .putVarint(key.length)
        .putBytes(key)
        .putBytes(value)
        .toArray();
  }

  /** Copies ascending rows, given the sum of their {@linkplain Row#length lengths}. */
  static byte[] of(List<Row> rows, int length) {
    Builder result = new Builder(rows.size(), length - NARROW * rows.size());
    rows.forEach(row -> result.copy(row.rows, row.index, row.index + 1));
    return result.rows;
  }

  /** Returns a row's share of {@link #length(byte[])}. */
  static int length(int keyBytes, int valueBytes) {
    return NARROW + ByteWriter.varintBytes(keyBytes) + keyBytes + valueBytes;
  }

  /** Returns the bytes of all rows, as if their offsets were narrow. */
  static int length(byte[] rows) {
    return rows.length - start(rows, 0) + NARROW * size(rows);
  }

  /** Returns the share of one of the rows. */
  static int lengthOfRow(byte[] rows, int index) {
    return NARROW + bytes(rows, index, index + 1);
  }

  static int size(byte[] rows) {
    return rows.length == 1 ? 0 : (offset(rows, 0) - 1) >> (rows[0] >> 1);
  }

  private static int offset(byte[] rows, int index) {
    int at = 1 + index * rows[0];
    return rows[0] == NARROW
        ? twoBytes(rows, at)
        : twoBytes(rows, at) << Short.SIZE | twoBytes(rows, at + 2);
  }

  private static int twoBytes(byte[] rows, int at) {
    return (rows[at] & 0xff) << Byte.SIZE | (rows[at + 1] & 0xff);
  }

  /** Like {@link #offset}, but also for the index after the last row. */
  private static int start(byte[] rows, int index) {
    return index == size(rows) ? rows.length : offset(rows, index);
  }

  private static int keyLength(byte[] rows, int offset) {
    return rows[offset] >= 0 ? rows[offset] : new ByteReader(rows, offset, rows.length).readCount();
  }

  private static int keyStart(byte[] rows, int offset) {
    return offset + (rows[offset] >= 0 ? 1 : ByteWriter.varintBytes(keyLength(rows, offset)));
  }

  private static int keyEnd(byte[] rows, int offset) {
    return keyStart(rows, offset) + keyLength(rows, offset);
  }

  static ByteReader key(byte[] rows, int index) {
    int offset = offset(rows, index);
    return new ByteReader(rows, keyStart(rows, offset), keyEnd(rows, offset));
  }

  static ByteReader value(byte[] rows, int index) {
    return new ByteReader(rows, keyEnd(rows, offset(rows, index)), start(rows, index + 1));
  }

  static boolean isRemoval(byte[] patch, int index) {
    return keyEnd(patch, offset(patch, index)) == start(patch, index + 1);
  }

  /** Returns the index of a key, or the complement of the index that it would get. */
  static int search(byte[] rows, byte[] key) {
    return search(rows, 0, size(rows), key, 0, key.length);
  }

  /** Like {@link #search(byte[], byte[])}, for a key that is not below a row and may well be its key. */
  static int searchFrom(byte[] rows, int firstIndex, byte[] key) {
    return firstIndex < size(rows) && compare(rows, firstIndex, key, 0, key.length, 0) == 0
        ? firstIndex
        : search(rows, firstIndex, size(rows), key, 0, key.length);
  }

  /** Searches for the key of a row in another array. */
  static int search(byte[] rows, int firstIndex, byte[] others, int otherIndex) {
    int offset = offset(others, otherIndex);
    return search(
        rows, firstIndex, size(rows), others, keyStart(others, offset), keyEnd(others, offset));
  }

  /** Searches for the key of a row in another array, at first only among a number of rows. */
  private static int searchNear(
      byte[] rows, int firstIndex, int reach, byte[] others, int otherIndex) {
    int offset = offset(others, otherIndex);
    int end = Math.min(size(rows), firstIndex + reach);
    int found =
        search(rows, firstIndex, end, others, keyStart(others, offset), keyEnd(others, offset));
    return found == ~end ? search(rows, end, others, otherIndex) : found;
  }

  private static int search(
      byte[] rows, int firstIndex, int endIndex, byte[] key, int from, int until) {
    int low = firstIndex;
    int high = endIndex - 1;
    // The rows between two others have the bytes that both share with the key.
    int sharedBelow = 0;
    int sharedAbove = 0;
    // The last row comes first, because new dots and log entries follow it.
    // In a large array, that would cost other keys a cache miss.
    int first = rows.length <= SMALL_BYTES ? high : (low + high) >>> 1;
    for (int middle = first; low <= high; middle = (low + high) >>> 1) {
      int order = compare(rows, middle, key, from, until, Math.min(sharedBelow, sharedAbove));
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
        sharedBelow = -order - 1;
      } else {
        high = middle - 1;
        sharedAbove = order - 1;
      }
    }
    return ~low;
  }

  /** Returns the number of rows below a key. */
  static int rank(byte[] rows, byte[] key) {
    int found = search(rows, key);
    return found < 0 ? ~found : found;
  }

  /** Compares a row's key with another. Unless they are equal, the magnitude is one more than the length of their common prefix. */
  private static int compare(
      byte[] rows, int index, byte[] key, int from, int until, int equalBytes) {
    int offset = offset(rows, index);
    int start = keyStart(rows, offset);
    int length = keyLength(rows, offset);
    int common = Math.min(length, until - from);
    // Keys are too short to pay for the range checks of Arrays.mismatch.
    for (int i = equalBytes; i < common; i++) {
      if (rows[start + i] != key[from + i]) {
        return (rows[start + i] & 0xff) < (key[from + i] & 0xff) ? -i - 1 : i + 1;
      }
    }
    return Integer.signum(length - (until - from)) * (common + 1);
  }

  static int compareKeys(byte[] rows, int index, byte[] others, int otherIndex) {
    int offset = offset(others, otherIndex);
    return compare(rows, index, others, keyStart(others, offset), keyEnd(others, offset), 0);
  }

  /** Returns the length of the common prefix of a row's key and another. */
  static int commonBytes(byte[] rows, int index, byte[] key) {
    int order = compare(rows, index, key, 0, key.length, 0);
    return order == 0 ? key.length : Math.abs(order) - 1;
  }

  static boolean areEqual(byte[] rows, int index, byte[] others, int otherIndex) {
    return Arrays.equals(
        rows,
        offset(rows, index),
        start(rows, index + 1),
        others,
        offset(others, otherIndex),
        start(others, otherIndex + 1));
  }

  /** Returns the index that divides the bytes of two or more rows about evenly. */
  static int middle(byte[] rows) {
    int half = (offset(rows, 0) + rows.length) >>> 1;
    int index = 1;
    while (index < size(rows) - 1 && offset(rows, index) < half) {
      index++;
    }
    return index;
  }

  /** Replaces the rows from one index up to, but not including, another. */
  static byte[] splice(byte[] rows, int from, int until, byte[] inserted) {
    int size = size(rows);
    int added = size(inserted);
    return new Builder(
            size - (until - from) + added,
            bytes(rows, 0, from) + bytes(inserted, 0, added) + bytes(rows, until, size))
        .copy(rows, 0, from)
        .copy(inserted, 0, added)
        .copy(rows, until, size)
        .rows;
  }

  static byte[] concat(byte[] first, byte[] second) {
    return splice(second, 0, 0, first);
  }

  static byte[] slice(byte[] rows, int from, int until) {
    return new Builder(until - from, bytes(rows, from, until)).copy(rows, from, until).rows;
  }

  static byte[] without(byte[] rows, BitSet removed) {
    int size = size(rows);
    int removedBytes = removed.stream().map(i -> bytes(rows, i, i + 1)).sum();
    Builder result = new Builder(size - removed.cardinality(), bytes(rows, 0, size) - removedBytes);
    int next = 0;
    for (int i = removed.nextSetBit(0); i >= 0; i = removed.nextSetBit(next)) {
      result.copy(rows, next, i);
      next = i + 1;
    }
    return result.copy(rows, next, size).rows;
  }

  private static int bytes(byte[] rows, int from, int until) {
    return start(rows, until) - start(rows, from);
  }

  /** Applies a patch, given the size and {@link #length(byte[])} of the result. */
  static byte[] patched(byte[] rows, byte[] patch, int size, int length) {
    Builder result = new Builder(size, length - NARROW * size);
    int next = 0;
    int reach = 2 * (size(rows) / Math.max(1, size(patch)) + 1);
    for (int i = 0; i < size(patch); i++) {
      int found = searchNear(rows, next, reach, patch, i);
      result.copy(rows, next, found < 0 ? ~found : found);
      next = found < 0 ? ~found : found + 1;
      if (!isRemoval(patch, i)) {
        result.copy(patch, i, i + 1);
      }
    }
    if (result.copy(rows, next, size(rows)).end != result.rows.length) {
      throw new IllegalStateException("a page has lost a row, because a key was inserted twice");
    }
    return result.rows;
  }

  /** Fills an array of the exact size with runs of rows. */
  private static final class Builder {
    private final byte[] rows;
    private int offsetsEnd = 1;
    private int end;

    private Builder(int size, int rowBytes) {
      int width = 1 + NARROW * size + rowBytes <= 0xffff ? NARROW : WIDE;
      end = 1 + width * size;
      rows = new byte[end + rowBytes];
      rows[0] = (byte) width;
    }

    private Builder copy(byte[] source, int from, int until) {
      if (from < until) {
        int first = offset(source, from);
        for (int i = from; i < until; i++) {
          putOffset(offset(source, i) - first + end);
        }
        int bytes = start(source, until) - first;
        System.arraycopy(source, first, rows, end, bytes);
        end += bytes;
      }
      return this;
    }

    private void putOffset(int offset) {
      if (rows[0] == WIDE) {
        putTwoBytes(offset >>> Short.SIZE);
      }
      putTwoBytes(offset);
    }

    private void putTwoBytes(int value) {
      rows[offsetsEnd++] = (byte) (value >>> Byte.SIZE);
      rows[offsetsEnd++] = (byte) value;
    }
  }
}
