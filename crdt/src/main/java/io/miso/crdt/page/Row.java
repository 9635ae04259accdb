package io.miso.crdt.page;

/** One row of a {@link PageTree}. It keeps its leaf in memory. */
public final class Row {
  private final byte[] rows;
  private final int index;

  Row(byte[] rows, int index) {
    this.rows = rows;
    this.index = index;
  }

  public ByteReader key() {
    return Rows.key(rows, index);
  }

  public ByteReader value() {
    return Rows.value(rows, index);
  }
}
