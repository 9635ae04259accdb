package io.miso.node.storage.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Databases in RocksDB. {@link RocksLibrary} must have loaded the native library. */
final class RocksBackend implements Backend {
  private static final long INDEPENDENT_MEMORY_BYTES = 8 << 20;

  /** With any limit, a read-only database opens its tables on demand. */
  private static final int READ_ONLY_OPEN_FILES = 500;

  private static final String OBSOLETE_LOG = "000000.log";

  private final RocksOptions shared;

  /** @param memoryBytes the limit for the native memory of all databases together */
  RocksBackend(long memoryBytes) {
    shared = new RocksOptions(memoryBytes);
  }

  @Override
  public Database create(Path directory) throws IOException {
    return open(directory, shared.copy().setCreateIfMissing(true));
  }

  @Override
  public Database open(Path directory) throws IOException {
    try {
      return open(directory, shared.copy());
    } catch (IOException e) {
      if (!lacksSpace(e)) {
        throw e;
      }
      // Opening copies the write-ahead log into tables. The log can stay until there is space.
      return open(directory, shared.copy().setAvoidFlushDuringRecovery(true));
    }
  }

  private static boolean lacksSpace(IOException failure) {
    return failure.getCause() instanceof RocksDBException cause
        && cause.getStatus() != null
        && cause.getStatus().getSubCode() == Status.SubCode.NoSpace;
  }

  private static Database open(Path directory, Options options) throws IOException {
    RocksFamilies families;
    try {
      families = RocksFamilies.open(directory, options);
    } catch (RocksDBException e) {
      options.close();
      throw RocksDatabase.writeFailure(e);
    }
    ManifestCopy manifestCopy = new ManifestCopy(directory);
    Database database = new RocksDatabase(families, options, manifestCopy);
    try {
      manifestCopy.update();
      return database;
    } catch (IOException e) {
      database.close();
      throw e;
    }
  }

  /**
   * Tolerates damaged tables: only reads that need them fail. Turning off {@code paranoid_checks} would do that too, but recovery would then skip
   * damaged batches and apply later ones.
   */
  @Override
  public RocksDatabase openReadOnly(Path directory) throws IOException {
    repair(directory);
    Options options = shared
        .copy()
        .setOpenFilesAsync(true)
        .setSkipStatsUpdateOnDbOpen(true)
        .setMaxOpenFiles(READ_ONLY_OPEN_FILES);
    try {
      return new RocksDatabase(RocksFamilies.openReadOnly(directory, options), options, null);
    } catch (RocksDBException e) {
      options.close();
      throw RocksDatabase.readFailure(e);
    }
  }

  @Override
  public long check(Path directory, boolean allData) throws IOException {
    try (RocksDatabase database = openReadOnly(directory)) {
      if (RocksLogs.lostSyncedBatch(directory, database.sequence())) {
        throw new DamageException("the write-ahead log lacks a synced batch", null);
      }
      if (allData) {
        database.db().verifyChecksum();
      }
      return database.sequence();
    } catch (RocksDBException e) {
      throw RocksDatabase.readFailure(e);
    }
  }

  private static void repair(Path directory) throws IOException {
    for (Path log : RocksLogs.writeAheadLogs(directory)) {
      RocksLogs.replaceRecycledTypes(log);
    }
    ManifestCopy.repair(directory);
    for (Path file : DurableFiles.list(directory)) {
      if (file.getFileName().toString().startsWith("MANIFEST-")) {
        RocksLogs.replaceRecycledTypes(file);
      }
    }
    // RocksDB refuses to open without any log. The sequence number shows whether the log had data.
    if (RocksLogs.writeAheadLogs(directory).isEmpty()) {
      Files.createFile(directory.resolve(OBSOLETE_LOG));
    }
  }

  @Override
  public Extracted extract(Path directory, Sink sink) throws IOException {
    RocksSalvage.requireAccess(directory);
    try (Options options = shared.copy()) {
      RocksSalvage salvage = new RocksSalvage(directory, options, sink);
      RocksDatabase database;
      try {
        database = openReadOnly(directory);
      } catch (DamageException noManifest) {
        return salvage.withoutManifest();
      }
      try (database) {
        Extracted extracted = salvage.from(database);
        return RocksLogs.lostSyncedBatch(directory, extracted.sequence())
            ? extracted.withoutRecentWrites()
            : extracted;
      }
    }
  }

  @Override
  public Backend independent() {
    return new RocksBackend(INDEPENDENT_MEMORY_BYTES);
  }

  @Override
  public void close() {
    shared.close();
  }
}
