package io.miso.node.storage;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Numbered records that survive a crash and a power loss. One thread at a time uses a disk, apart from {@link #record}. */
public interface Disk extends AutoCloseable {

  /** Receives one record. */
  @FunctionalInterface
  interface Reader {
    void record(long number, byte[] record) throws IOException;
  }

  /**
   * Reads all records, by ascending numbers.
   *
   * @throws IOException if they cannot be read, or if the reader throws it
   */
  void read(Reader reader) throws IOException;

  /** Receives a record's index entry, or else the record. Only storage format 1 used the index. */
  interface IndexReader {
    /** False where the record is to be read all the same. */
    boolean entry(long number, byte[] entry) throws IOException;

    /** Answers the entry that it has from the next commit on; null for none. */
    byte @Nullable [] record(long number, byte[] record) throws IOException;
  }

  /**
   * As {@link #read}, but a record that has an entry in the index is not read. It has one from when it is given one until it is replaced. A disk may forget entries, or keep none.
   */
  default void readIndex(IndexReader reader) throws IOException {
    read(reader::record);
  }

  /** Returns true if {@link #record} may be called. Otherwise the node keeps all records in memory. */
  default boolean hasRecords() {
    return false;
  }

  /** A record as it was committed last; null where there is none. By any thread, also while another one commits. */
  default byte @Nullable [] record(long number) throws IOException {
    throw new UnsupportedOperationException();
  }

  /**
   * Writes and removes records. When this returns all of it is on disk; when it throws, all or nothing, and it may be tried again: what a
   * number stands for is replaced.
   *
   * @param written new and replaced records
   * @param removed numbers, also such as stand for nothing
   */
  void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException;

  /**
   * Like the other method, with index entries. Only storage format 1 used the index.
   *
   * @param entries of records as they are before this commit: those that it writes or removes have none after it
   */
  default void commit(
      Map<Long, byte[]> written, Collection<Long> removed, Map<Long, byte[]> entries)
      throws IOException {
    commit(written, removed);
  }

  /**
   * Makes what is on disk smaller by one short step, where there is much to gain. Loses nothing, whenever it ends.
   *
   * @return whether another step may gain more
   */
  default boolean compact() throws IOException {
    return false;
  }

  /** Returns a number that rises with each commit, or 0 if that is unknown. Only the migration from storage format 1 uses it. */
  default long version() throws IOException {
    return 0;
  }

  /** Frees the directory for another process. Never throws. */
  @Override
  void close();
}
