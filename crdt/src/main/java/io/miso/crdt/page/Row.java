package io.miso.crdt.page;

import java.util.ArrayList;
import java.util.List;

/** One row of a {@link PageTree}. It keeps its leaf in memory. */
public final class Row {
  final byte[] rows;
  final int index;

  Row(byte[] rows, int index) {
    this.rows = rows;
    this.index = index;
  }

  static List<byte[]> keys(List<Row> rows) {
    List<byte[]> keys = new ArrayList<>(rows.size());
    rows.forEach(row -> keys.add(row.key().readRest()));
    return keys;
  }

  public ByteReader key() {
    return Rows.key(rows, index);
  }

  public ByteReader value() {
    return Rows.value(rows, index);
  }

  /** Returns true if some bytes start with this row's key, or are equal to it. */
  public boolean isPrefixOf(byte[] key) {
    return commonBytes(key) == key().remaining();
  }

  int commonBytes(byte[] key) {
    return Rows.commonBytes(rows, index, key);
  }

  int compareKey(Row other) {
    return Rows.compareKeys(rows, index, other.rows, other.index);
  }

  /** Returns this row's share of its leaf's length. */
  int length() {
    return Rows.lengthOfRow(rows, index);
  }
}
