package io.miso.node.storage.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the pure-Java store. MVStore does not checksum its pages, so each entry has a checksum and names the next key. The entry before a gap
 * thereby proves that the keys in the gap are absent and not lost.
 */
final class ChainedEntry {

  /** The key of the first entry, which always exists. As a next key, it marks the last entry. */
  static final byte[] HEAD = new byte[0];

  private static final int HEADER_BYTES = 2 * Integer.BYTES;

  final byte[] key;
  final byte[] next;
  final byte[] value;

  ChainedEntry(byte[] key, byte[] next, byte[] value) {
    this.key = key;
    this.next = next;
    this.value = value;
  }

  static ChainedEntry decode(byte @Nullable [] key, byte @Nullable [] stored)
      throws DamageException {
    if (key == null || stored == null) {
      throw new DamageException("an entry is missing", null);
    }
    ByteBuffer in = ByteBuffer.wrap(stored);
    if (stored.length < HEADER_BYTES || in.getInt() != checksum(key, stored)) {
      throw new DamageException("an entry has a wrong checksum", null);
    }
    int valueStart = HEADER_BYTES + in.getInt();
    return new ChainedEntry(
        key,
        Arrays.copyOfRange(stored, HEADER_BYTES, valueStart),
        Arrays.copyOfRange(stored, valueStart, stored.length));
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + next.length + value.length);
    out.putInt(0).putInt(next.length).put(next).put(value);
    return out.putInt(0, checksum(key, out.array())).array();
  }

  boolean isLast() {
    return next.length == 0;
  }

  /** Returns whether this entry is the greatest one that is not greater than a key. */
  boolean isFloorOf(byte[] other) {
    return KeyRange.of(key, isLast() ? null : next).contains(other);
  }

  ChainedEntry withNext(byte[] nextKey) {
    return new ChainedEntry(key, nextKey, value);
  }

  private static int checksum(byte[] key, byte[] stored) {
    CRC32C crc = new CRC32C();
    crc.update(key);
    crc.update(stored, Integer.BYTES, stored.length - Integer.BYTES);
    return (int) crc.getValue();
  }
}
