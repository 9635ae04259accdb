package io.miso.node.storage.store;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A compact copy of a store that continues to be written. The entries are copied page by page, and the batches since the start are repeated in their
 * order. No change depends on the value that it replaces, so repeating one that a page already had does no harm. Thread-safe.
 */
final class LiveCopy implements AutoCloseable {
  private static final int PAGE_BYTES = 512 * 1024;

  /** Limits the heap. Beyond it, the writer has to help. */
  private static final int MAX_BACKLOG_BYTES = 8 << 20;

  /** The disk space that the copy leaves for commits. */
  private static final int RESERVE_BYTES = 1 << 20;

  private final KeyValueStore source;
  private final Path directory;
  private final Database target;
  private final Object backlogLock = new Object();
  private Batch backlog = new Batch();

  /** Null once all pages are copied. */
  private @Nullable KeyRange uncopied = KeyRange.ALL;

  private boolean failed;
  private boolean closed;

  /** @param directory is empty */
  LiveCopy(KeyValueStore source, Backend backend, Path directory) throws IOException {
    this.source = source;
    this.directory = directory;
    this.target = backend.create(directory);
  }

  /** Notes a batch that the source has applied. Returns true if the backlog is so long that the caller must take a {@link #step}. */
  boolean follow(Batch batch) {
    synchronized (backlogLock) {
      backlog.addAll(batch);
      return backlog.bytes() > MAX_BACKLOG_BYTES;
    }
  }

  /** Applies the backlog, and copies at least as many bytes, so that no writer can outrun the copy. Returns true if pages remain. */
  synchronized boolean step() throws IOException {
    if (failed || closed) {
      throw new IOException("the copy was abandoned");
    }
    failed = true;
    Batch changes = takeBacklog();
    write(changes);
    for (long copied = 0; uncopied != null && copied <= changes.bytes(); copied += PAGE_BYTES) {
      uncopied = copyPage(uncopied);
    }
    failed = false;
    return uncopied != null;
  }

  /** Makes the directory a complete store. All pages must be copied, and the source must not be written any more. */
  synchronized void finish() throws IOException {
    if (step()) {
      throw new IllegalStateException("the copy is incomplete");
    }
    AcknowledgedSequence.create(directory, target.sequence());
    close();
  }

  private Batch takeBacklog() {
    synchronized (backlogLock) {
      Batch taken = backlog;
      backlog = new Batch();
      return taken;
    }
  }

  /** Returns the rest of the range, or null if the page was the last. */
  private @Nullable KeyRange copyPage(KeyRange range) throws IOException {
    Batch page = new Batch();
    source.scan(range, (key, value) -> page.put(key, value).bytes() < PAGE_BYTES);
    write(page);
    return page.bytes() < PAGE_BYTES ? null : range.after(page.lastKey());
  }

  private void write(Batch batch) throws IOException {
    if (batch.isEmpty()) {
      return;
    }
    if (!DurableFiles.hasSpace(directory, batch.bytes() + RESERVE_BYTES)) {
      throw new IOException("the disk has no space for a copy of the data");
    }
    target.write(batch);
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      target.close();
    }
  }
}
