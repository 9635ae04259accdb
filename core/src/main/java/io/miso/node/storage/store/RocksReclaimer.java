package io.miso.node.storage.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Compacts the default column family if a third of it is deleted data. RocksDB compacts in proportion to the bytes that are written, and a deletion writes few. It
 * does not know how much a deletion frees either, so this class estimates that from samples of the tables.
 */
final class RocksReclaimer {
  /** A compaction rewrites the remaining data, which is then at most twice as much as it frees. */
  private static final double MIN_DELETED_SHARE = 1.0 / 3;

  /** About this many tables are sampled, however large the database is. */
  private static final int SAMPLED_TABLES = 32;

  /** RocksDB compacts in steps of about 25 tables, and frees the input of each step. */
  private static final int TABLES_PER_STEP = 25;

  private static final double GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

  private final RocksDB db;
  private final Options options;
  private final Path directory;

  /** By file name. Tables never change, so each is read once. */
  private final Map<String, TableSample> samples = new HashMap<>();

  private volatile boolean stopped;

  RocksReclaimer(RocksDB db, Options options) {
    this.db = db;
    this.options = options;
    this.directory = Path.of(db.getName());
  }

  /** Compacts the database if that is worth the work. Reads and writes continue meanwhile. */
  synchronized void run(ManifestCopy manifestCopy) throws IOException {
    try {
      if (!stopped && isWorthCompacting()) {
        db.compactRange();
      }
      if (!stopped) {
        // RocksDB may also have dropped tables of the queue since the last write.
        manifestCopy.update();
      }
    } catch (RocksDBException e) {
      if (!stopped) {
        throw RocksDatabase.writeFailure(e);
      }
    }
  }

  private boolean isWorthCompacting() throws RocksDBException, IOException {
    List<LiveFileMetaData> tables = db.getLiveFilesMetaData().stream()
        .filter(table -> Arrays.equals(table.columnFamilyName(), RocksDB.DEFAULT_COLUMN_FAMILY))
        .toList();
    samples
        .keySet()
        .retainAll(tables.stream().map(LiveFileMetaData::fileName).collect(Collectors.toSet()));
    long bytes = tables.stream().mapToLong(LiveFileMetaData::size).sum();
    // Less than a write buffer does not justify the flush with which a compaction begins.
    long minBytes = Math.max(options.writeBufferSize(), (long) (MIN_DELETED_SHARE * bytes));
    if (bytes < minBytes) {
      return false;
    }
    long deleted = (long) (deletedShare(tables, bytes) * bytes);
    if (deleted < minBytes || stopped) {
      return false;
    }
    // A compaction that fills the disk would make commits fail.
    long needed = Math.min(bytes - deleted, TABLES_PER_STEP * options.targetFileSizeBase());
    if (!DurableFiles.hasSpace(directory, needed)) {
      throw new IOException("the compaction needs " + needed + " bytes of free disk space");
    }
    return true;
  }

  /** Samples each table with a probability in proportion to its size. The choice depends on its name, so that samples are reused. */
  private double deletedShare(List<LiveFileMetaData> tables, long bytes) throws RocksDBException {
    double distance = (double) bytes / SAMPLED_TABLES;
    double deleted = 0;
    double sampled = 0;
    for (LiveFileMetaData table : tables) {
      if (!stopped && lot(table) * distance < table.size()) {
        double weight = Math.max(distance, (double) table.size());
        deleted += weight * deletedShareOf(table.fileName());
        sampled += weight;
      }
    }
    return sampled == 0 ? 0 : deleted / sampled;
  }

  /** Returns a number from 0 to 1. Multiples of the golden ratio spread consecutive file numbers evenly. */
  private static double lot(LiveFileMetaData table) {
    long number = Long.parseLong(table.fileName().replaceAll("\\D", ""));
    return (number * GOLDEN_RATIO) % 1;
  }

  private double deletedShareOf(String name) throws RocksDBException {
    TableSample sample = samples.get(name);
    if (sample == null) {
      Path file = Path.of(db.getName(), name);
      try {
        sample = TableSample.read(file, options, () -> stopped);
      } catch (RocksDBException e) {
        if (Files.exists(file)) {
          throw e;
        }
        return 0; // RocksDB has just compacted the table.
      }
      samples.put(name, sample);
    }
    return sample.deletedShare(db);
  }

  /** Cancels a run and waits for it. The database can only be closed afterwards. */
  void stop() {
    stopped = true;
    db.cancelAllBackgroundWork(false);
    synchronized (this) {
      samples.clear();
    }
  }
}
