package io.miso.crdt.page;

import java.util.zip.CRC32C;

/**
 * The stored reference to a page, with the totals of {@link Page}. A leaf is stored as its {@link Rows}. A branch is stored as the number of its
 * children, their links, and its separators. A {@link PatchedLeaf} is stored like a branch with one child, but with its insertions and its patch instead of separators.
 *
 * @param patchBytes the stored size of a patched leaf; otherwise 0
 */
record PageLink(
    long id,
    int checksum,
    int patchBytes,
    int height,
    int count,
    int length,
    long sum,
    long storedBytes) {
  static final int USUAL_BYTES = 24;

  static PageLink to(Page page, long id, int checksum, int patchBytes) {
    return new PageLink(
        id, checksum, patchBytes, page.height, page.count, page.length, page.sum, page.storedBytes);
  }

  boolean hasChildren() {
    return height > 0 || patchBytes > 0;
  }

  /** Estimates the space of this page without its children. */
  int ownBytes() {
    return patchBytes > 0 ? patchBytes : length;
  }

  void writeTo(ByteWriter out) {
    out.putVarint(id)
        .putFixed(checksum, Integer.BYTES)
        .putVarint(patchBytes)
        .putByte(height)
        .putVarint(count)
        .putVarint(length)
        .putVarint(sum)
        .putVarint(storedBytes);
  }

  static PageLink read(ByteReader in) {
    return new PageLink(
        in.readVarint(),
        (int) in.readFixed(Integer.BYTES),
        in.readCount(),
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
