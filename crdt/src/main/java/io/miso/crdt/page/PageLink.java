package io.miso.crdt.page;

import java.util.zip.CRC32C;

/**
 * The stored reference to a page, with the totals of {@link Page}. A leaf is stored as its {@link Rows}. A branch is stored as the number of its
 * children, their links, and its separators.
 */
record PageLink(
    long id, int checksum, int height, int count, int length, long sum, long leafBytes) {
  static final int USUAL_BYTES = 24;

  static PageLink to(Page page, long id, int checksum) {
    return new PageLink(
        id, checksum, page.height, page.count, page.length, page.sum, page.leafBytes);
  }

  void writeTo(ByteWriter out) {
    out.putVarint(id)
        .putFixed(checksum, Integer.BYTES)
        .putByte(height)
        .putVarint(count)
        .putVarint(length)
        .putVarint(sum)
        .putVarint(leafBytes);
  }

  static PageLink read(ByteReader in) {
    return new PageLink(
        in.readVarint(),
        (int) in.readFixed(Integer.BYTES),
        in.readByte(),
        in.readCount(),
        in.readCount(),
        in.readVarint(),
        in.readVarint());
  }

  static int checksum(byte[] page) {
    CRC32C crc = new CRC32C();
    crc.update(page);
    return (int) crc.getValue();
  }
}
