package io.miso.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in one file of a directory that belongs to this process. Each failure is a {@link DiskException}. After a failed commit the next
 * one opens the file again, so that a disk that was full and has room again needs no restart.
 */
public final class MvDisk implements Disk {
  private static final Logger LOG = LoggerFactory.getLogger(MvDisk.class);

  /** All of a file up to this size is checked at a start, in a tenth of a second or two. */
  private static final long CHECKED_BYTES = 16 << 20;

  private final DataDirectory directory;
  private final Path path;

  /** Null after a failure. */
  private volatile @Nullable RecordFile file;

  /** Something could not be written: until compaction made what room it could, the file is not to grow for it. */
  private boolean mayBeFull;

  private volatile boolean closed;

  private MvDisk(DataDirectory directory) {
    this.directory = directory;
    path = directory.path().resolve("miso.store");
  }

  /** Takes the directory for this process, and makes it where there is none. */
  public static MvDisk open(Path directory) throws DiskException {
    return open(DataDirectory.take(directory));
  }

  /** Opens the file in a locked directory, and takes ownership of the lock. */
  public static MvDisk open(DataDirectory directory) throws DiskException {
    MvDisk disk = new MvDisk(directory);
    boolean opened = false;
    try {
      disk.create();
      disk.file();
      opened = true;
      return disk;
    } finally {
      if (!opened) {
        disk.close();
      }
    }
  }

  /**
   * A file is there whole or not at all; an empty one is what some systems leave of it after a loss of power. One that is gone although something was
   * committed was lost: a volume that was not mounted, a copy that ended half-way. A node that began anew then would hide that.
   */
  private void create() throws DiskException {
    try {
      boolean exists = Files.exists(path);
      if (!exists && directory.lastCommit() > 0) {
        throw DiskException.missing(path);
      }
      if (exists && (Files.size(path) > 0 || directory.lastCommit() > 0)) {
        return;
      }
      Path unfinished = directory.path().resolve("miso.store.new");
      RecordFile.create(unfinished);
      directory.noteCommit(0);
      directory.force();
      Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
      directory.force();
    } catch (DiskException e) {
      throw e;
    } catch (IOException e) {
      throw DiskException.notWritable(directory.path(), e);
    }
  }

  private RecordFile file() throws DiskException {
    RecordFile open = file;
    return open == null ? again() : open;
  }

  private synchronized RecordFile again() throws DiskException {
    if (closed) {
      throw new IllegalStateException("closed");
    }
    RecordFile open = file;
    if (open == null) {
      open = opened();
      file = open;
    }
    return open;
  }

  private RecordFile opened() throws DiskException {
    try {
      // The store would make a new file of an empty or missing one.
      if (Files.size(path) == 0) {
        throw DiskException.damaged(path, "empty", null);
      }
      long last = directory.lastCommit();
      RecordFile opened = RecordFile.open(path);
      if (!directory.isNoted()) {
        LOG.warn(
            "{} has no miso.lock file next to it, so the node cannot check whether its last commits are missing",
            path);
      }
      if (opened.version() < last) {
        opened.close();
        throw DiskException.damaged(path, "its last commits are missing", null);
      }
      return opened;
    } catch (DiskException e) {
      throw e;
    } catch (IOException e) {
      throw DiskException.notWritable(directory.path(), e);
    }
  }

  /** What the reader took in counts once this returns: that records are missing shows at the end. */
  @Override
  public void read(Reader reader) throws IOException {
    file().read(reader);
  }

  /** Damage to a record that is not read shows when it is, and then at each start. */
  @Override
  public void readIndex(IndexReader reader) throws IOException {
    if (directory.isDamaged() || Files.size(path) <= CHECKED_BYTES) {
      read((number, record) -> {});
      directory.noteDamage(false);
    }
    file().readIndex(reader);
  }

  @Override
  public boolean hasRecords() {
    return true;
  }

  /** An interrupted thread would close the file for all others. */
  @Override
  public byte @Nullable [] record(long number) throws DiskException {
    boolean interrupted = Thread.interrupted();
    try {
      return read(number);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** A commit that fails closes the file, and opens it again. */
  private byte @Nullable [] read(long number) throws DiskException {
    while (true) {
      RecordFile open = file();
      try {
        return open.record(number);
      } catch (DiskException e) {
        if (open == file) {
          throw noted(e);
        }
      }
    }
  }

  private DiskException noted(DiskException failure) {
    try {
      if (failure.reason() == DiskException.Reason.DAMAGED) {
        directory.noteDamage(true);
      }
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
    return failure;
  }

  @Override
  public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws DiskException {
    commit(written, removed, Map.of());
  }

  @Override
  public void commit(Map<Long, byte[]> written, Collection<Long> removed, Map<Long, byte[]> entries)
      throws DiskException {
    change(open -> {
      open.commit(written, removed, entries);
      return true;
    });
  }

  @Override
  public boolean compact() throws DiskException {
    boolean inPlace = mayBeFull;
    boolean gains = change(open -> open.compact(inPlace));
    mayBeFull &= gains;
    return gains;
  }

  /** Commits something, or answers that there is nothing to commit. */
  private interface Change {
    boolean in(RecordFile file) throws DiskException;
  }

  private boolean change(Change change) throws DiskException {
    RecordFile open = file();
    boolean done = false;
    try {
      boolean changed = change.in(open);
      if (changed) {
        directory.noteCommit(open.version());
      }
      done = true;
      return changed;
    } catch (DiskException e) {
      throw e;
    } catch (IOException e) {
      throw DiskException.notWritable(directory.path(), e);
    } finally {
      if (!done) {
        lose(open);
        mayBeFull = true;
      }
    }
  }

  /** Who reads meanwhile opens the file again, as can be done only once it is closed. */
  private synchronized void lose(RecordFile open) {
    file = null;
    open.close();
  }

  @Override
  public long version() throws DiskException {
    return file().version();
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      RecordFile open = file;
      file = null;
      if (open != null) {
        open.close();
      }
      directory.close();
    }
  }
}
