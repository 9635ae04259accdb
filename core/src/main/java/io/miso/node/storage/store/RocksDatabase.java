package io.miso.node.storage.store;

import io.miso.node.storage.store.KeyValueStore.Visitor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An open RocksDB, whose {@link RocksFamilies} appear as one key space. */
final class RocksDatabase implements Database {
  private static final Logger LOG = LoggerFactory.getLogger(RocksDatabase.class);

  /** Rewriting a shorter queue costs less than the flushes that avoid it. */
  private static final long LONG_QUEUE_BYTES = 1 << 20;

  private final RocksDB db;
  private final RocksFamilies families;
  private final Options options;
  private final RocksReclaimer reclaimer;
  private final WriteOptions synced = new WriteOptions().setSync(true);

  /** Null if the database is read-only. */
  private final @Nullable ManifestCopy manifestCopy;

  /** Takes ownership of the database and its options. */
  RocksDatabase(RocksFamilies families, Options options, @Nullable ManifestCopy manifestCopy) {
    this.db = families.db();
    this.families = families;
    this.options = options;
    this.reclaimer = new RocksReclaimer(db, options);
    this.manifestCopy = manifestCopy;
  }

  RocksDB db() {
    return db;
  }

  RocksFamilies families() {
    return families;
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws IOException {
    try {
      return db.get(families.of(key), key);
    } catch (RocksDBException e) {
      throw readFailure(e);
    }
  }

  @Override
  public boolean mayContain(byte[] key) {
    return db.keyMayExist(families.of(key), key, null);
  }

  @Override
  public void scan(KeyRange range, Visitor visitor) throws IOException {
    byte[] to = range.to();
    try (Slice bound = to == null ? null : new Slice(to);
        ReadOptions bounded = new ReadOptions()) {
      if (bound != null) {
        bounded.setIterateUpperBound(bound);
      }
      scanParts(RocksFamilies.split(range), bounded, visitor);
    } catch (RocksDBException e) {
      throw readFailure(e);
    }
  }

  private void scanParts(List<KeyRange> parts, ReadOptions bounded, Visitor visitor)
      throws IOException, RocksDBException {
    List<ColumnFamilyHandle> handles = new ArrayList<>(parts.size());
    parts.forEach(part -> handles.add(families.of(part.from())));
    // Iterators that are created together see the same batches.
    List<RocksIterator> iterators = db.newIterators(handles, bounded);
    try {
      boolean more = true;
      for (int i = 0; more && i < parts.size(); i++) {
        more = scanPart(parts.get(i), iterators.get(i), visitor);
      }
    } finally {
      iterators.forEach(RocksIterator::close);
    }
  }

  /** Returns false if the visitor has ended the scan. */
  private static boolean scanPart(KeyRange part, RocksIterator entries, Visitor visitor)
      throws IOException, RocksDBException {
    for (entries.seek(part.from()); entries.isValid(); entries.next()) {
      byte[] key = entries.key();
      if (!part.endsAfter(key)) {
        return true;
      }
      if (!visitor.visit(key, entries.value())) {
        return false;
      }
    }
    entries.status();
    return true;
  }

  @Override
  public long estimateBytes(KeyRange range) {
    try (Slice from = new Slice(range.from());
        Slice to = new Slice(Objects.requireNonNull(range.to()))) {
      return db.getApproximateSizes(
              families.of(range.from()),
              List.of(new Range(from, to)),
              SizeApproximationFlag.INCLUDE_FILES,
              SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
    }
  }

  @Override
  public void write(Batch batch) throws IOException {
    // With room for RocksDB's framing, the native buffer rarely has to grow and be copied.
    int capacity = (int) Math.min(Integer.MAX_VALUE, batch.bytes() + batch.bytes() / 8);
    try (WriteBatch changes = new WriteBatch(capacity)) {
      BatchTarget target = new BatchTarget(changes);
      batch.applyInKeyOrder(target);
      if (target.deletesFromQueue && families.queueTableBytes() >= LONG_QUEUE_BYTES) {
        writeToOwnTable(changes);
      } else {
        db.write(synced, changes);
      }
    } catch (RocksDBException e) {
      throw writeFailure(e);
    }
    if (manifestCopy != null) {
      manifestCopy.update();
    }
  }

  /** A table with both the queue's newest entries and deletions of its oldest would overlap all others, and its compaction would rewrite them. */
  private void writeToOwnTable(WriteBatch changes) throws RocksDBException {
    families.startFlush();
    db.write(synced, changes);
    families.startFlush();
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
      try {
        families.flush();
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

  private final class BatchTarget implements Batch.Target {
    private final WriteBatch changes;
    boolean deletesFromQueue;

    BatchTarget(WriteBatch changes) {
      this.changes = changes;
    }

    @Override
    public void put(byte[] key, byte[] value) throws IOException {
      try {
        changes.put(families.of(key), key, value);
      } catch (RocksDBException e) {
        throw writeFailure(e);
      }
    }

    @Override
    public void delete(byte[] key) throws IOException {
      try {
        changes.delete(families.of(key), key);
        deletesFromQueue |= RocksFamilies.isQueued(key);
      } catch (RocksDBException e) {
        throw writeFailure(e);
      }
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) throws IOException {
      try {
        for (KeyRange part : RocksFamilies.split(KeyRange.of(from, to))) {
          changes.deleteRange(
              families.of(part.from()), part.from(), Objects.requireNonNull(part.to()));
          deletesFromQueue |= KeyValueStore.QUEUE.overlaps(part);
        }
      } catch (RocksDBException e) {
        throw writeFailure(e);
      }
    }
  }
}
