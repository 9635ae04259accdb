package io.miso.node.storage.store;

import io.miso.node.storage.store.KeyValueStore.Visitor;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An open RocksDB with one column family. */
final class RocksDatabase implements Database {
  private static final Logger LOG = LoggerFactory.getLogger(RocksDatabase.class);

  private final RocksDB db;
  private final Options options;
  private final RocksReclaimer reclaimer;
  private final WriteOptions synced = new WriteOptions().setSync(true);

  /** Null if the database is read-only. */
  private final @Nullable ManifestCopy manifestCopy;

  /** Takes ownership of the database and its options. */
  RocksDatabase(RocksDB db, Options options, @Nullable ManifestCopy manifestCopy) {
    this.db = db;
    this.options = options;
    this.reclaimer = new RocksReclaimer(db, options);
    this.manifestCopy = manifestCopy;
  }

  RocksDB db() {
    return db;
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws IOException {
    try {
      return db.get(key);
    } catch (RocksDBException e) {
      throw readFailure(e);
    }
  }

  @Override
  public boolean mayContain(byte[] key) {
    return db.keyMayExist(key, null);
  }

  @Override
  public void scan(KeyRange range, Visitor visitor) throws IOException {
    byte[] to = range.to();
    try (Slice bound = to == null ? null : new Slice(to);
        ReadOptions bounded = new ReadOptions()) {
      if (bound != null) {
        bounded.setIterateUpperBound(bound);
      }
      try (RocksIterator entries = db.newIterator(bounded)) {
        entries.seek(range.from());
        while (entries.isValid() && visitor.visit(entries.key(), entries.value())) {
          entries.next();
        }
        entries.status();
      }
    } catch (RocksDBException e) {
      throw readFailure(e);
    }
  }

  @Override
  public void write(Batch batch) throws IOException {
    try (WriteBatch changes = new WriteBatch()) {
      batch.applyInKeyOrder(new BatchTarget(changes));
      db.write(synced, changes);
    } catch (RocksDBException e) {
      throw writeFailure(e);
    }
    if (manifestCopy != null) {
      manifestCopy.update();
    }
  }

  @Override
  public long sequence() {
    return db.getLatestSequenceNumber();
  }

  /** Returns 0: RocksDB compacts in place. */
  @Override
  public long reclaimableBytes() {
    return 0;
  }

  @Override
  public void reclaim() throws IOException {
    if (manifestCopy != null) {
      reclaimer.run(manifestCopy);
    }
  }

  /** Does not use RocksDB's {@code Checkpoint}, which fails if the file system refuses hard links with {@code EPERM}, as FAT and exFAT do. */
  @Override
  public void checkpoint(Path directory, FileCopies copies) throws IOException {
    try {
      db.disableFileDeletions();
      try {
        // This flushes, so the checkpoint needs no write-ahead log.
        RocksDB.LiveFiles live = db.getLiveFiles(true);
        for (String name : live.files) {
          Path file = Path.of(db.getName(), name);
          if (ManifestCopy.isManifest(file)) {
            ManifestCopy.checkpoint(file, live.manifestFileSize, directory);
          } else if (name.endsWith(".sst")) {
            copies.add(file, directory);
          }
        }
      } finally {
        db.enableFileDeletions();
      }
    } catch (RocksDBException e) {
      throw writeFailure(e);
    }
    if (manifestCopy != null) {
      manifestCopy.update();
    }
  }

  /** Flushes first, because damage to a table loses one block, but damage to a log loses everything after it. */
  @Override
  public void close() {
    if (manifestCopy != null) {
      try (FlushOptions now = new FlushOptions().setAllowWriteStall(true)) {
        db.flush(now);
      } catch (RocksDBException e) {
        LOG.debug("cannot flush {}; the write-ahead log has the data", db.getName(), e);
      }
      reclaimer.stop();
    }
    try {
      db.closeE();
      if (manifestCopy != null) {
        manifestCopy.update();
      }
    } catch (RocksDBException | IOException e) {
      LOG.debug("RocksDB did not close cleanly; the next open recovers it", e);
    }
    synced.close();
    options.close();
  }

  /** Any failure to read counts as damage, since a bad sector is an I/O error. Salvage finds out whether anything is lost. */
  static DamageException readFailure(RocksDBException failure) {
    return new DamageException(message(failure), failure);
  }

  static IOException writeFailure(RocksDBException failure) {
    Status status = failure.getStatus();
    return status != null && status.getCode() == Status.Code.Corruption
        ? readFailure(failure)
        : new IOException(message(failure), failure);
  }

  private static String message(RocksDBException failure) {
    return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
  }

  private record BatchTarget(WriteBatch changes) implements Batch.Target {
    @Override
    public void put(byte[] key, byte[] value) throws IOException {
      try {
        changes.put(key, value);
      } catch (RocksDBException e) {
        throw writeFailure(e);
      }
    }

    @Override
    public void delete(byte[] key) throws IOException {
      try {
        changes.delete(key);
      } catch (RocksDBException e) {
        throw writeFailure(e);
      }
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) throws IOException {
      try {
        changes.deleteRange(from, to);
      } catch (RocksDBException e) {
        throw writeFailure(e);
      }
    }
  }
}
