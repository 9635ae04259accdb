package io.miso.node.storage.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sequence number of the last acknowledged batch, kept outside the database. A log that has lost its end looks like a sound log of an earlier
 * time; only this number reveals the loss.
 *
 * <p>The file is synced in the background, a second after it has changed. After a power loss it may therefore hold an earlier number, which is still
 * a true lower bound. It has two slots in different pages. Invariant: the slot that was synced last is not written, so a torn write cannot destroy it.
 */
final class AcknowledgedSequence implements AutoCloseable {
  /** Limits both the age of the synced number and the wear: one page per delay. */
  static final long SYNC_DELAY_MS = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(AcknowledgedSequence.class);
  private static final String NAME = "acknowledged";
  private static final int SLOT_BYTES = 2 * Long.BYTES;

  /** The offset of the second slot. Release 0.3 has only the first, at offset 0. */
  private static final int SECOND_SLOT = 4096;

  private final Path path;
  private final RandomAccessFile file;
  private final DeferredTask syncer;
  private int slot;
  private long latest;
  private long written;
  private boolean unsynced;
  private boolean syncing;

  private AcknowledgedSequence(Path path, long sequence, Scheduler scheduler) throws IOException {
    this.path = path;
    file = new RandomAccessFile(path.toFile(), "rw");
    syncer = new DeferredTask(scheduler, this::syncInBackground);
    latest = sequence;
    written = sequence;
  }

  /** Opens the file for writing. Replaces it first, because a killed process may have left either slot unsynced. */
  static AcknowledgedSequence open(Path directory, Scheduler scheduler) throws IOException {
    long sequence = read(directory);
    create(directory, sequence);
    return new AcknowledgedSequence(directory.resolve(NAME), sequence, scheduler);
  }

  /** Returns the number, or 0 if the file is missing or both slots are damaged. */
  static long read(Path directory) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(DurableFiles.readIfExists(directory.resolve(NAME)));
    return Math.max(decode(bytes, 0), decode(bytes, SECOND_SLOT));
  }

  static void create(Path directory, long sequence) throws IOException {
    byte[] encoded = encode(sequence);
    DurableFiles.replace(
        directory.resolve(NAME),
        ByteBuffer.allocate(SECOND_SLOT + SLOT_BYTES)
            .put(0, encoded)
            .put(SECOND_SLOT, encoded)
            .array());
  }

  /** Sets the number of a batch that is on disk. Does not wait for the disk. */
  synchronized void set(long sequence) throws IOException {
    latest = sequence;
    if (!syncing) {
      writeLatest();
    }
  }

  private synchronized void writeLatest() throws IOException {
    if (latest != written) {
      file.seek(slot);
      file.write(encode(latest));
      written = latest;
      unsynced = true;
      syncer.request(SYNC_DELAY_MS);
    }
  }

  private void syncInBackground() {
    try {
      sync();
    } catch (IOException e) {
      LOG.warn("cannot sync {}: {}. Retrying after the next commit.", path, e.getMessage());
    }
  }

  private void sync() throws IOException {
    synchronized (this) {
      if (!unsynced) {
        return;
      }
      syncing = true;
    }
    boolean synced = false;
    try {
      DurableFiles.syncContent(path);
      synced = true;
    } finally {
      endSync(synced);
    }
  }

  private synchronized void endSync(boolean synced) throws IOException {
    syncing = false;
    if (synced) {
      unsynced = false;
      slot = SECOND_SLOT - slot;
    }
    writeLatest();
  }

  /** Syncs the file and closes it. */
  @Override
  public void close() throws IOException {
    syncer.stop();
    try (file) {
      sync();
    }
  }

  private static byte[] encode(long sequence) {
    return ByteBuffer.allocate(SLOT_BYTES).putLong(sequence).putLong(~sequence).array();
  }

  private static long decode(ByteBuffer bytes, int offset) {
    if (bytes.limit() < offset + SLOT_BYTES) {
      return 0;
    }
    long sequence = bytes.getLong(offset);
    return bytes.getLong(offset + Long.BYTES) == ~sequence ? sequence : 0;
  }
}
