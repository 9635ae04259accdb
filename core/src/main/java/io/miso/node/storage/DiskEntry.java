package io.miso.node.storage;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One record of a {@link DiskStore}: the key's length, the key, a checksum, the value, a checksum. Each checksum covers all bytes before it, so a
 * damaged value still has a known key. The first byte is zero, which a release that expects storage format 1 refuses to parse.
 */
final class DiskEntry {
  private final byte[] record;

  DiskEntry(byte[] record) {
    this.record = record;
  }

  static DiskEntry of(byte[] key, byte[] value) {
    ByteBuffer out = ByteBuffer.allocate(3 * Integer.BYTES + key.length + value.length);
    out.putInt(key.length).put(key);
    out.putInt(checksum(out.array(), out.position())).put(value);
    out.putInt(checksum(out.array(), out.position()));
    return new DiskEntry(out.array());
  }

  byte[] record() {
    return record;
  }

  /** Returns the key, or null if it is damaged. */
  byte @Nullable [] key() {
    int end = keyEnd();
    return end >= 0 && isSoundUpTo(end) ? Arrays.copyOfRange(record, Integer.BYTES, end) : null;
  }

  /** Returns the value, or null if any part of the record is damaged. */
  byte @Nullable [] value() {
    int keyEnd = keyEnd();
    int end = record.length - Integer.BYTES;
    return keyEnd >= 0 && isSoundUpTo(end)
        ? Arrays.copyOfRange(record, keyEnd + Integer.BYTES, end)
        : null;
  }

  private int keyEnd() {
    int room = record.length - 3 * Integer.BYTES;
    int length = room < 0 ? -1 : ByteBuffer.wrap(record).getInt();
    return length < 0 || length > room ? -1 : Integer.BYTES + length;
  }

  private boolean isSoundUpTo(int end) {
    return ByteBuffer.wrap(record).getInt(end) == checksum(record, end);
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
