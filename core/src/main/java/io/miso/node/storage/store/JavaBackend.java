package io.miso.node.storage.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Databases in pure Java, for platforms on which RocksDB does not run. */
final class JavaBackend implements Backend {
  private static final String FILE = "entries.mv";

  static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(FILE));
  }

  @Override
  public Database create(Path directory) throws IOException {
    JavaDatabase database = JavaDatabase.open(directory.resolve(FILE), false);
    try {
      database.initialize();
      return database;
    } catch (IOException e) {
      database.close();
      throw e;
    }
  }

  @Override
  public Database open(Path directory) throws IOException {
    return JavaDatabase.open(directory.resolve(FILE), false);
  }

  @Override
  public JavaDatabase openReadOnly(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (file.toFile().length() == 0) {
      throw new DamageException(FILE + " is empty or missing", null);
    }
    return JavaDatabase.open(file, true);
  }

  @Override
  public long check(Path directory, boolean allData) throws IOException {
    try (JavaDatabase database = openReadOnly(directory)) {
      database.scan(KeyRange.ALL, (key, value) -> allData);
      return database.sequence();
    }
  }

  @Override
  public Extracted extract(Path directory, Sink sink) throws IOException {
    JavaDatabase database;
    try {
      database = openReadOnly(directory);
    } catch (DamageException unreadable) {
      return new Extracted(new Loss(List.of(KeyRange.ALL), true), 0, List.of());
    }
    try (database) {
      return new Extracted(
          new Loss(extract(database, sink), false), database.sequence(), List.of());
    }
  }

  /** Returns the gaps in the chain. */
  private static List<KeyRange> extract(JavaDatabase database, Sink sink) throws IOException {
    List<KeyRange> gaps = new ArrayList<>();
    byte[] expected = ChainedEntry.HEAD;
    long entries = database.claimedEntries();
    for (long index = 0; index < entries; index++) {
      ChainedEntry entry;
      try {
        entry = database.entryAt(index);
      } catch (DamageException e) {
        continue; // The next sound entry shows the gap.
      }
      if (Arrays.compareUnsigned(entry.key, expected) < 0) {
        continue;
      }
      if (!Arrays.equals(entry.key, expected)) {
        gaps.add(KeyRange.of(expected, entry.key));
      }
      if (entry.key.length > 0) {
        sink.put(entry.key, entry.value);
      }
      if (entry.isLast()) {
        return gaps;
      }
      expected = entry.next;
    }
    gaps.add(KeyRange.of(expected, null));
    return gaps;
  }

  @Override
  public Backend independent() {
    return this;
  }

  @Override
  public void close() {
    // Databases share nothing.
  }
}
