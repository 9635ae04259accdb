package io.miso.node.storage.store;

import io.miso.node.storage.store.KeyValueStore.Visitor;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The open files of a {@link Backend}. The methods are those of {@link KeyValueStore}, with two differences: only {@link #reclaim} may run during or after {@link
 * #close}, and a database must be reopened after a failed write.
 */
interface Database extends AutoCloseable {
  byte @Nullable [] get(byte[] key) throws IOException;

  boolean mayContain(byte[] key);

  void scan(KeyRange range, Visitor visitor) throws IOException;

  /** The range must have an end. */
  long estimateBytes(KeyRange range) throws IOException;

  void write(Batch batch) throws IOException;

  /** Returns a number that increases with each batch that changes something, also across restarts. */
  long sequence();

  /** Returns how many bytes a copy of the entries would save, if that is worth the work; otherwise 0. */
  long reclaimableBytes();

  /** Frees the space of deleted data in place, if the library can and it is worth the work. Other calls continue meanwhile, and closing cancels it. */
  void reclaim() throws IOException;

  /** Fills an empty directory with a consistent copy, which is complete once the caller has finished {@code copies}. No write may run meanwhile. */
  void checkpoint(Path directory, FileCopies copies) throws IOException;

  /** Closes the database, and logs any failure. */
  @Override
  void close();
}
