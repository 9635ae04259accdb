package io.miso.node.storage.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A library that keeps a {@link Database} in a directory. Its methods throw {@link DamageException} if they meet damage. */
interface Backend extends AutoCloseable {

  /** Receives entries in any order. A later value replaces an earlier one. */
  @FunctionalInterface
  interface Sink {
    void put(byte[] key, byte[] value) throws IOException;
  }

  /**
   * The result of {@link #extract}.
   *
   * @param sequence the sequence number of the last batch that was recovered
   * @param soundFiles the files that certainly have no damage
   */
  record Extracted(Loss loss, long sequence, List<Path> soundFiles) {
    Extracted withoutRecentWrites() {
      return new Extracted(loss.plus(Loss.RECENT_WRITES), sequence, soundFiles);
    }
  }

  /** Creates an empty database in an empty directory. */
  Database create(Path directory) throws IOException;

  Database open(Path directory) throws IOException;

  /** Opens a database without writing, which works on a full disk. */
  Database openReadOnly(Path directory) throws IOException;

  /**
   * Returns the sequence number that {@link #open} would recover. Opening discards an unreadable end of the log; this method discards nothing.
   *
   * @param allData whether to verify all checksums, and not only those that recovery needs
   */
  long check(Path directory, boolean allData) throws IOException;

  /** Reads every entry that is still readable, without writing to the directory. */
  Extracted extract(Path directory, Sink sink) throws IOException;

  /** Returns a small backend of the same kind that shares nothing with this one. */
  Backend independent();

  /** Frees the resources that the databases shared. They must be closed. */
  @Override
  void close();
}
