package io.miso.node.storage.store;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The column families of an open RocksDB: one for {@link KeyValueStore#QUEUE}, and the default one for all other keys. The queue's tables do not
 * overlap, so RocksDB moves them between levels without rewriting them.
 *
 * <p>Invariant: the families are flushed together and atomically. A damaged write-ahead log therefore takes both back to the same batch.
 *
 * @param queue the same as {@code main} in a read-only database of release 0.4 or earlier
 */
record RocksFamilies(RocksDB db, ColumnFamilyHandle main, ColumnFamilyHandle queue) {
  private static final byte[] QUEUE_NAME = "queue".getBytes(StandardCharsets.US_ASCII);
  private static final byte QUEUE_PREFIX = KeyValueStore.QUEUE.from()[0];
  private static final byte[] QUEUE_END = Objects.requireNonNull(KeyValueStore.QUEUE.to());
  private static final List<KeyRange> SECTIONS = List.of(
      KeyRange.of(new byte[0], KeyValueStore.QUEUE.from()),
      KeyValueStore.QUEUE,
      KeyRange.of(QUEUE_END, null));
  private static final int MOVED_BYTES_PER_BATCH = 1 << 20;

  private interface Opener {
    RocksDB open(
        DBOptions options,
        String path,
        List<ColumnFamilyDescriptor> families,
        List<ColumnFamilyHandle> handles)
        throws RocksDBException;
  }

  static RocksFamilies open(Path directory, Options options) throws RocksDBException {
    RocksFamilies families = openBoth(directory, options, RocksDB::open);
    try {
      families.moveQueueOutOfMain();
      return families;
    } catch (RocksDBException e) {
      families.db.close();
      throw e;
    }
  }

  static RocksFamilies openReadOnly(Path directory, Options options) throws RocksDBException {
    try {
      return openBoth(directory, options, RocksDB::openReadOnly);
    } catch (RocksDBException e) {
      Status status = e.getStatus();
      boolean lacksFamily = status != null && status.getCode() == Status.Code.InvalidArgument;
      if (!lacksFamily
          || RocksDB.listColumnFamilies(options, directory.toString()).size() != 1) {
        throw e;
      }
      RocksDB db = RocksDB.openReadOnly(options, directory.toString());
      return new RocksFamilies(db, db.getDefaultColumnFamily(), db.getDefaultColumnFamily());
    }
  }

  private static RocksFamilies openBoth(Path directory, Options options, Opener opener)
      throws RocksDBException {
    try (DBOptions shared = new DBOptions(options);
        ColumnFamilyOptions main = new ColumnFamilyOptions(options);
        ColumnFamilyOptions queue = new ColumnFamilyOptions(options)) {
      shared.setCreateMissingColumnFamilies(true).setAtomicFlush(true);
      // Each table leaves level 0 at once, so a deletion frees its space without further writes.
      queue.setNumLevels(2).setLevel0FileNumCompactionTrigger(1);
      List<ColumnFamilyDescriptor> families = List.of(
          new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, main),
          new ColumnFamilyDescriptor(QUEUE_NAME, queue));
      List<ColumnFamilyHandle> handles = new ArrayList<>();
      RocksDB db = opener.open(shared, directory.toString(), families, handles);
      return new RocksFamilies(db, handles.get(0), handles.get(1));
    }
  }

  /** Converts a database of release 0.4 or earlier. Each entry is in exactly one family at any time, so the next start continues after a failure. */
  private void moveQueueOutOfMain() throws RocksDBException {
    try (Slice end = new Slice(QUEUE_END);
        ReadOptions bounded = new ReadOptions().setIterateUpperBound(end);
        RocksIterator entries = db.newIterator(main, bounded);
        WriteOptions synced = new WriteOptions().setSync(true);
        WriteBatch batch = new WriteBatch()) {
      entries.seek(KeyValueStore.QUEUE.from());
      while (entries.isValid()) {
        batch.put(queue, entries.key(), entries.value());
        batch.delete(main, entries.key());
        entries.next();
        if (!entries.isValid() || batch.getDataSize() >= MOVED_BYTES_PER_BATCH) {
          db.write(synced, batch);
          batch.clear();
        }
      }
      entries.status();
    }
  }

  /** Splits a range into ascending parts, each of which is in one family and is not empty. */
  static List<KeyRange> split(KeyRange range) {
    List<KeyRange> parts = new ArrayList<>(SECTIONS.size());
    for (KeyRange section : SECTIONS) {
      if (section.overlaps(range)) {
        parts.add(section.intersection(range));
      }
    }
    return parts;
  }

  ColumnFamilyHandle of(byte[] key) {
    return isQueued(key) ? queue : main;
  }

  static boolean isQueued(byte[] key) {
    return key.length > 0 && key[0] == QUEUE_PREFIX;
  }

  List<ColumnFamilyHandle> both() {
    return List.of(main, queue);
  }

  long queueTableBytes() throws RocksDBException {
    return db.getLongProperty(queue, "rocksdb.live-sst-files-size");
  }

  /** Writes the write buffers to tables, and waits for that. */
  void flush() throws RocksDBException {
    try (FlushOptions waiting = new FlushOptions().setAllowWriteStall(true)) {
      db.flush(waiting, both());
    }
  }

  /** Starts new write buffers, and lets RocksDB write the previous ones to tables in the background. */
  void startFlush() throws RocksDBException {
    try (FlushOptions background =
        new FlushOptions().setAllowWriteStall(true).setWaitForFlush(false)) {
      db.flush(background, both());
    }
  }
}
