package io.miso.node.storage;

import io.miso.surroundings.OwnerAlone;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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

  private final OwnedDirectory directory;
  private final Path path;

  /** Null after a failure. */
  private volatile @Nullable RecordFile file;

  /** Something could not be written: until compaction made what room it could, the file is not to grow for it. */
  private boolean mayBeFull;

  private volatile boolean closed;

  private MvDisk(OwnedDirectory directory) {
    this.directory = directory;
    path = directory.path().resolve("miso.store");
  }

  /** Takes the directory for this process, and makes it where there is none. */
  public static MvDisk open(Path directory) throws DiskException {
    MvDisk disk = new MvDisk(OwnedDirectory.take(directory));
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

  /**
   * A directory that no other process uses, and the number of the last commit in it. The number is kept apart from the records: a file of
   * records that lost its end is in itself a good file of an earlier time.
   */
  static final class OwnedDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OwnedDirectory.class);
    private static final boolean POSIX =
        FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

    /** POSIX frees a process's lock when the process closes any handle of the file, so a second owner must not even open it. */
    private static final Set<Path> OWNED_BY_THIS_PROCESS = ConcurrentHashMap.newKeySet();

    private final Path path;
    /** No channel writes here: an interrupted thread would close it, and free the lock. */
    private final RandomAccessFile lock;

    private OwnedDirectory(Path path, RandomAccessFile lock) {
      this.path = path;
      this.lock = lock;
    }

    static OwnedDirectory take(Path directory) throws DiskException {
      Path path;
      try {
        if (!Files.isDirectory(directory)) {
          Files.createDirectories(directory, OwnerAlone.with("rwx------"));
        }
        path = directory.toRealPath();
      } catch (IOException e) {
        throw DiskException.notWritable(directory, e);
      }
      if (!OWNED_BY_THIS_PROCESS.add(path)) {
        throw DiskException.inUse(path);
      }
      boolean taken = false;
      try {
        OwnedDirectory owned = new OwnedDirectory(path, locked(path));
        taken = true;
        return owned;
      } finally {
        if (!taken) {
          OWNED_BY_THIS_PROCESS.remove(path);
        }
      }
    }

    private static RandomAccessFile locked(Path path) throws DiskException {
      try {
        RandomAccessFile file = new RandomAccessFile(path.resolve("miso.lock").toFile(), "rw");
        boolean locked = false;
        try {
          locked = file.getChannel().tryLock() != null;
        } finally {
          if (!locked) {
            file.close();
          }
        }
        if (!locked) {
          throw DiskException.inUse(path);
        }
        return file;
      } catch (DiskException e) {
        throw e;
      } catch (IOException e) {
        throw DiskException.notWritable(path, e);
      }
    }

    Path path() {
      return path;
    }

    /** Whether a number was ever noted: before there is a file of records. */
    boolean isNoted() throws IOException {
      return lock.length() >= 2 * Long.BYTES;
    }

    /** The number last noted, 0 where none is. */
    synchronized long lastCommit() throws IOException {
      if (!isNoted()) {
        return 0;
      }
      lock.seek(0);
      long number = lock.readLong();
      return lock.readLong() == ~number ? number : 0;
    }

    /** Survives the process at once, and a loss of power soon; until then an earlier number stands there, which is as true. */
    synchronized void noteCommit(long number) throws IOException {
      lock.seek(0);
      lock.write(
          ByteBuffer.allocate(2 * Long.BYTES).putLong(number).putLong(~number).array());
    }

    /** Whether a record was found damaged since all were last found sound: a byte behind the number tells. */
    boolean isDamaged() throws IOException {
      return lock.length() > 2 * Long.BYTES;
    }

    synchronized void noteDamage(boolean isDamaged) throws IOException {
      if (isDamaged != isDamaged()) {
        lock.setLength(2 * Long.BYTES + (isDamaged ? 1 : 0));
      }
    }

    /** Puts the number and the names of new files on disk. */
    void force() throws IOException {
      lock.getFD().sync();
      if (POSIX) {
        try (FileChannel names = FileChannel.open(path, StandardOpenOption.READ)) {
          names.force(true);
        }
      }
    }

    @Override
    public void close() {
      try {
        lock.close();
      } catch (IOException e) {
        LOG.warn("{} may stay locked until this process ends", path, e);
      }
      OWNED_BY_THIS_PROCESS.remove(path);
    }
  }
}
