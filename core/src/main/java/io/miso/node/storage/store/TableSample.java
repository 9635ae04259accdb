package io.miso.node.storage.store;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.TableProperties;

/** Some entries of one of RocksDB's tables, chosen at equal distances in bytes, so that a large value counts for its size. */
final class TableSample {
  private static final int POINTS = 16;
  private static final byte[] NO_BYTES = {};

  /** @param points how many of the equidistant points fall into the entry */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Entry(byte[] key, int valueBytes, long points) {}

  private final List<Entry> entries = new ArrayList<>();

  private TableSample() {}

  /** Reads a whole table, unless the reading is cancelled. */
  static TableSample read(Path table, Options options, BooleanSupplier cancelled)
      throws RocksDBException {
    TableSample sample = new TableSample();
    try (SstFileReader reader = new SstFileReader(options);
        ReadOptions uncached = new ReadOptions().setFillCache(false)) {
      reader.open(table.toString());
      TableProperties properties = reader.getTableProperties();
      long distance = (properties.getRawKeySize() + properties.getRawValueSize()) / POINTS + 1;
      try (SstFileReaderIterator all = reader.newIterator(uncached)) {
        sample.choose(all, distance, cancelled);
        all.status();
      }
    }
    return sample;
  }

  private void choose(SstFileReaderIterator all, long distance, BooleanSupplier cancelled) {
    // Reading into an empty buffer returns the length, and copies nothing.
    ByteBuffer empty = ByteBuffer.allocateDirect(0);
    long position = distance / 2;
    for (all.seekToFirst(); all.isValid() && !cancelled.getAsBoolean(); all.next()) {
      int valueBytes = all.value(empty);
      position += (long) all.key(empty) + valueBytes;
      if (position >= distance) {
        entries.add(new Entry(all.key(), valueBytes, position / distance));
        position %= distance;
      }
    }
  }

  /** Returns the share of the table, from 0 to 1, that later changes have deleted or replaced by shorter values. */
  double deletedShare(RocksDB db) throws RocksDBException {
    double deleted = 0;
    long points = 0;
    try (ReadOptions uncached = new ReadOptions().setFillCache(false)) {
      for (Entry entry : entries) {
        int valueBytes = db.get(uncached, entry.key(), NO_BYTES);
        double before = (double) entry.key().length + entry.valueBytes();
        double now = valueBytes == RocksDB.NOT_FOUND ? 0 : (double) entry.key().length + valueBytes;
        deleted += entry.points() * Math.max(0, 1 - now / before);
        points += entry.points();
      }
    }
    // A table without points consists of tombstones.
    return points == 0 ? 1 : deleted / points;
  }
}
