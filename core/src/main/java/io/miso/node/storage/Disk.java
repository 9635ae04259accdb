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
    /** Returns false if the record has to be read anyway. */
    boolean entry(long number, byte[] entry) throws IOException;

    /** Returns the record's index entry for the next commit, or null if it has none. */
    byte @Nullable [] record(long number, byte[] record) throws IOException;
  }

  /**
   * Like {@link #read}, but passes the index entry instead of a record that has one. Replacing a record removes its entry. A disk may discard entries, or keep none.
   */
  default void readIndex(IndexReader reader) throws IOException {
    read(reader::record);
  }

  /** Returns true if {@link #record} may be called. Otherwise the node keeps all records in memory. */
  default boolean hasRecords() {
    return false;
  }

  /** Returns the committed record with this number, or null if there is none. Any thread may call this, even during a commit. */
  default byte @Nullable [] record(long number) throws IOException {
    throw new UnsupportedOperationException();
  }

  /**
   * Writes and removes records atomically, and returns when the change is on disk. If it throws, the change may or may not have
   * taken effect, and can be repeated.
   *
   * @param written new and replaced records
   * @param removed the numbers of the records to remove; unused numbers are ignored
   */
  void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException;

  /**
   * Like the other method, with index entries. Only storage format 1 used the index.
   *
   * @param entries the entries of existing records; a record that this commit writes or removes loses its entry
   */
  default void commit(
      Map<Long, byte[]> written, Collection<Long> removed, Map<Long, byte[]> entries)
      throws IOException {
    commit(written, removed);
  }

  /**
   * Takes one short step to free disk space, if that is worthwhile. The node does not call this method; it exists for released programs.
   *
   * @return true if another step may free more space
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
