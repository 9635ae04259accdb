package io.miso.node.storage.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The sequence number of the last acknowledged batch, kept outside the database. A log that has lost its end looks like a sound log of an earlier
 * time; only this number reveals the loss.
 *
 * <p>The file is not synced after each batch. After a power loss it may hold an earlier number, which is still a true lower bound.
 */
final class AcknowledgedSequence implements AutoCloseable {
  private static final String NAME = "acknowledged";

  private final RandomAccessFile file;

  AcknowledgedSequence(Path directory) throws IOException {
    file = new RandomAccessFile(directory.resolve(NAME).toFile(), "rw");
  }

  /** Returns the number, or 0 if the file is missing or damaged. */
  static long read(Path directory) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(DurableFiles.readIfExists(directory.resolve(NAME)));
    if (bytes.remaining() < 2 * Long.BYTES) {
      return 0;
    }
    long sequence = bytes.getLong();
    return bytes.getLong() == ~sequence ? sequence : 0;
  }

  static void create(Path directory, long sequence) throws IOException {
    DurableFiles.replace(directory.resolve(NAME), encode(sequence));
  }

  void set(long sequence) throws IOException {
    file.seek(0);
    file.write(encode(sequence));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private static byte[] encode(long sequence) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(sequence)
        .putLong(~sequence)
        .array();
  }
}
