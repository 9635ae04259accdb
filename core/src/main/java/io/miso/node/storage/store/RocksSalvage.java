package io.miso.node.storage.store;

import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * Extracts the readable entries from a damaged RocksDB.
 *
 * <p>RocksDB's merged iterator stops at the first bad block of any table. So each table is read on its own, only to find keys, and a point lookup then
 * gives each key's current value. A lookup fails only if a damaged block may hold a newer version. The key then keeps the newest readable version, and
 * is reported as outdated.
 */
final class RocksSalvage {

  /** Beyond this many, the outdated ranges of a table are joined into one. */
  private static final int MAX_RANGES_PER_TABLE = 200;

  private final Path directory;
  private final Options options;
  private final Backend.Sink sink;
  private final List<KeyRange> missing = new ArrayList<>();
  private final List<KeyRange> outdated = new ArrayList<>();
  private final List<Path> soundFiles = new ArrayList<>();

  RocksSalvage(Path directory, Options options, Backend.Sink sink) {
    this.directory = directory;
    this.options = options;
    this.sink = sink;
  }

  /** Fails if a file cannot be opened. A lack of permissions or file handles must not be taken for damage. */
  static void requireAccess(Path directory) throws IOException {
    for (Path file : DurableFiles.list(directory)) {
      if (Files.isRegularFile(file)) {
        new FileInputStream(file.toFile()).close();
      }
    }
  }

  Backend.Extracted from(RocksDatabase database) throws IOException {
    List<LiveFileMetaData> tables = new ArrayList<>(database.db().getLiveFilesMetaData());
    tables.sort(Comparator.comparingInt((LiveFileMetaData table) -> -table.level())
        .thenComparingLong(LiveFileMetaData::largestSeqno));
    List<Path> unlisted = tableFiles();
    boolean allExist = true;
    for (LiveFileMetaData table : tables) {
      Path file = directory.resolve(Path.of(table.fileName()).getFileName());
      KeyRange keys = KeyRange.of(table.smallestKey(), KeyRange.successor(table.largestKey()));
      allExist &= unlisted.remove(file);
      missing.add(lookUpKeys(database, file, keys));
    }
    if (!allExist) {
      // If the manifest has lost the record of a compaction, the output has the missing tables'
      // keys.
      for (Path file : unlisted) {
        lookUpKeys(database, file, KeyRange.ALL);
      }
      soundFiles.removeAll(unlisted);
    }
    for (ColumnFamilyHandle family : database.families().both()) {
      readLog(database, family);
    }
    return new Backend.Extracted(
        new Loss(missing, outdated, false), database.sequence(), soundFiles);
  }

  /** The last resort: reads the tables in their probable order. Deletions and the log are lost. */
  Backend.Extracted withoutManifest() throws IOException {
    Map<Path, Long> createdAt = new HashMap<>();
    List<Path> tables = tableFiles();
    tables.forEach(table -> createdAt.put(table, oldestDataTime(table)));
    tables.sort(Comparator.comparing(table -> createdAt.getOrDefault(table, 0L)));
    for (Path table : tables) {
      readTable(table, KeyRange.ALL, sink);
    }
    return new Backend.Extracted(Loss.UNKNOWN, 0, List.of());
  }

  private List<Path> tableFiles() throws IOException {
    List<Path> tables = new ArrayList<>(DurableFiles.list(directory));
    tables.removeIf(file -> !file.toString().endsWith(".sst"));
    return tables;
  }

  /** Passes on the current values of a table's keys, and returns the range that is unreadable. */
  private KeyRange lookUpKeys(RocksDatabase database, Path file, KeyRange keys) throws IOException {
    Lookups lookups = new Lookups(database);
    KeyRange unread = readTable(file, keys, lookups);
    outdated.addAll(lookups.failed);
    return unread;
  }

  private long oldestDataTime(Path table) {
    try (SstFileReader reader = new SstFileReader(options)) {
      reader.open(table.toString());
      return reader.getTableProperties().getCreationTime();
    } catch (RocksDBException unreadable) {
      return 0;
    }
  }

  /** Reads a table from both ends up to the damage, and returns the range in between; it is empty if all entries were readable. */
  private KeyRange readTable(Path file, KeyRange keys, Backend.Sink found) throws IOException {
    try (SstFileReader reader = new SstFileReader(options);
        ReadOptions uncached = new ReadOptions().setFillCache(false)) {
      try {
        reader.open(file.toString());
      } catch (RocksDBException unreadable) {
        requireAccess(directory);
        return keys;
      }
      KeyRange unread = readForward(reader, uncached, keys, found);
      if (!unread.isEmpty()) {
        return readBackward(reader, uncached, unread, found);
      }
      if (hasSoundChecksums(reader)) {
        soundFiles.add(file);
      }
      return unread;
    }
  }

  private static KeyRange readForward(
      SstFileReader reader, ReadOptions options, KeyRange keys, Backend.Sink found)
      throws IOException {
    KeyRange unread = keys;
    try (SstFileReaderIterator entries = reader.newIterator(options)) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        byte[] key = entries.key();
        found.put(key, entries.value());
        unread = unread.after(key);
      }
      entries.status();
      return KeyRange.of(unread.from(), unread.from());
    } catch (RocksDBException damaged) {
      return unread;
    }
  }

  private static KeyRange readBackward(
      SstFileReader reader, ReadOptions options, KeyRange keys, Backend.Sink found)
      throws IOException {
    KeyRange unread = keys;
    try (SstFileReaderIterator entries = reader.newIterator(options)) {
      for (entries.seekToLast();
          entries.isValid() && keys.contains(entries.key());
          entries.prev()) {
        found.put(entries.key(), entries.value());
        unread = KeyRange.of(keys.from(), entries.key());
      }
    }
    return unread;
  }

  private static boolean hasSoundChecksums(SstFileReader reader) {
    try {
      reader.verifyChecksum();
      return true;
    } catch (RocksDBException damaged) {
      return false;
    }
  }

  /** Reads the entries that recovery replayed from the write-ahead log, which are newer than every table. */
  private void readLog(RocksDatabase database, ColumnFamilyHandle family) throws IOException {
    try (ReadOptions inMemory = new ReadOptions().setReadTier(ReadTier.MEMTABLE_TIER);
        RocksIterator entries = database.db().newIterator(family, inMemory)) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        sink.put(entries.key(), entries.value());
      }
      entries.status();
    } catch (RocksDBException e) {
      throw RocksDatabase.readFailure(e);
    }
  }

  /** Passes on the current value of each key of one table, and collects the runs of keys whose lookup failed. */
  private final class Lookups implements Backend.Sink {
    final List<KeyRange> failed = new ArrayList<>();
    private final RocksDatabase database;
    private boolean inRun;

    Lookups(RocksDatabase database) {
      this.database = database;
    }

    @Override
    public void put(byte[] key, byte[] valueInTable) throws IOException {
      byte @Nullable [] value;
      try {
        value = currentValue(key);
        inRun = false;
      } catch (RocksDBException damaged) {
        value = valueInTable;
        noteFailure(key);
      }
      if (value != null) {
        sink.put(key, value);
      }
    }

    private byte @Nullable [] currentValue(byte[] key) throws RocksDBException {
      RocksFamilies families = database.families();
      byte[] value = families.db().get(families.of(key), key);
      // The damage may have interrupted the move of the queue into its own family.
      return value == null && KeyValueStore.QUEUE.contains(key)
          ? families.db().get(families.main(), key)
          : value;
    }

    private void noteFailure(byte[] key) {
      KeyRange range = KeyRange.only(key);
      if (inRun || failed.size() >= MAX_RANGES_PER_TABLE) {
        range = range.span(failed.remove(failed.size() - 1));
      }
      failed.add(range);
      inRun = true;
    }
  }
}
