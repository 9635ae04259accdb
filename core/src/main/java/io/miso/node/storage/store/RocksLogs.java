package io.miso.node.storage.store;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Distinguishes a torn tail from damage in RocksDB's write-ahead logs and its manifest, which RocksDB's recovery modes cannot do. Both files have the
 * <a href="https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format">log format</a>: blocks of records, each with a checksum, a length and a
 * type.
 */
final class RocksLogs {
  private static final int BLOCK_BYTES = 32 * 1024;
  private static final int LENGTH_OFFSET = 4;
  private static final int TYPE_OFFSET = 6;
  private static final int HEADER_BYTES = 7;
  private static final int CHECKSUM_ROTATION = 15;
  private static final int CHECKSUM_MASK = 0xa282ead8;

  /** The types of the records that start a batch. */
  private static final byte FULL = 1;

  private static final byte FIRST = 2;

  private static final byte MIDDLE = 3;

  /** The types of the records in a recycled log. MISO never recycles logs. */
  private static final Set<Integer> RECYCLED_TYPES = Set.of(5, 6, 7, 8, 11, 131);

  /** A batch starts with its first sequence number and the number of its changes. */
  private static final int BATCH_HEADER_BYTES = Long.BYTES + Integer.BYTES;

  private RocksLogs() {}

  static List<Path> writeAheadLogs(Path directory) throws IOException {
    return DurableFiles.list(directory).stream()
        .filter(file -> file.toString().endsWith(".log"))
        .toList();
  }

  /** Gives an ordinary type to each unreadable record that looks like one of a recycled log. RocksDB would read such a header in an endless loop. */
  static void replaceRecycledTypes(Path file) throws IOException {
    try (InputStream in = new FileInputStream(file.toFile())) {
      long start = 0;
      for (ByteBuffer block = nextBlock(in); block.hasRemaining(); block = nextBlock(in)) {
        int at = firstUnreadable(block);
        if (at >= 0 && RECYCLED_TYPES.contains(Byte.toUnsignedInt(block.get(at + TYPE_OFFSET)))) {
          try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(start + at + TYPE_OFFSET);
            out.write(MIDDLE);
          }
        }
        start += block.limit();
      }
    }
  }

  /** Returns the number of bytes before the first unreadable record. */
  static long soundLength(Path file) throws IOException {
    long length = 0;
    try (InputStream in = new FileInputStream(file.toFile())) {
      for (ByteBuffer block = nextBlock(in); block.hasRemaining(); block = nextBlock(in)) {
        int at = firstUnreadable(block);
        if (at >= 0) {
          return length + at;
        }
        length += block.limit();
      }
    }
    return length;
  }

  /**
   * Returns whether recovery has dropped a batch that has a successor. Invariant: a batch is synced before the next one is written, so a power loss can
   * only tear the last one.
   *
   * @param recovered the sequence number that recovery has reached
   */
  static boolean lostSyncedBatch(Path directory, long recovered) throws IOException {
    for (Path log : writeAheadLogs(directory)) {
      try (InputStream in = new FileInputStream(log.toFile())) {
        if (hasBatchAfterGap(in, recovered)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean hasBatchAfterGap(InputStream log, long recovered) throws IOException {
    // Recovery skips a block that starts with zeros, so there can be a gap before its end too.
    long expected = 0;
    for (ByteBuffer block = nextBlock(log); block.hasRemaining(); block = nextBlock(log)) {
      for (int at = findBatch(block, 0); at >= 0; at = findBatch(block, end(block, at))) {
        if (end(block, at) < at + HEADER_BYTES + BATCH_HEADER_BYTES) {
          expected = 0; // The numbers continue in the next block.
          continue;
        }
        long sequence = block.getLong(at + HEADER_BYTES);
        if (sequence > recovered + 1 || (expected > 0 && sequence > expected)) {
          return true;
        }
        expected = Math.max(expected, sequence + block.getInt(at + HEADER_BYTES + Long.BYTES));
      }
    }
    return false;
  }

  /** Returns the offset of the next sound record that starts a batch, or -1. Searches byte by byte after an unreadable record. */
  private static int findBatch(ByteBuffer block, int from) {
    int at = from;
    while (at + HEADER_BYTES <= block.limit()) {
      byte type = block.get(at + TYPE_OFFSET);
      boolean startsBatch = type == FULL || type == FIRST;
      boolean sound = (at == from || startsBatch) && isSound(block, at);
      if (sound && startsBatch) {
        return at;
      }
      at = sound ? end(block, at) : at + 1;
    }
    return -1;
  }

  /** Returns the offset of a block's first unreadable record, or -1. */
  private static int firstUnreadable(ByteBuffer block) {
    for (int at = 0; at + HEADER_BYTES <= block.limit(); at = end(block, at)) {
      if (!isSound(block, at)) {
        return at;
      }
    }
    return -1;
  }

  private static boolean isSound(ByteBuffer block, int at) {
    int end = end(block, at);
    if (end > block.limit()) {
      return false;
    }
    CRC32C crc = new CRC32C();
    crc.update(block.slice(at + TYPE_OFFSET, end - at - TYPE_OFFSET));
    return block.getInt(at)
        == Integer.rotateRight((int) crc.getValue(), CHECKSUM_ROTATION) + CHECKSUM_MASK;
  }

  private static int end(ByteBuffer block, int at) {
    return at + HEADER_BYTES + Short.toUnsignedInt(block.getShort(at + LENGTH_OFFSET));
  }

  private static ByteBuffer nextBlock(InputStream in) throws IOException {
    return ByteBuffer.wrap(in.readNBytes(BLOCK_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
  }
}
