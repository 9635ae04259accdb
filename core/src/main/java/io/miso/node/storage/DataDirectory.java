package io.miso.node.storage;

import io.miso.node.storage.store.DamageException;
import io.miso.node.storage.store.DurableFiles;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.node.storage.store.Stores;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A data directory that this process has locked.
 *
 * <p>The lock file also holds the number of the last commit in storage format 1. If that number is not zero, the directory had data, so every release
 * refuses to start if it finds none. Starting empty would hide an unmounted volume or an incomplete copy.
 */
public final class DataDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  static final String STORE = "miso.db";
  static final String RESTORED = "miso.restored";
  private static final String LOCK = "miso.lock";
  private static final String FORMAT_ONE_FILE = "miso.store";

  /** POSIX releases a lock when the process closes any handle of the file, so a second owner must not even open it. */
  private static final Set<Path> LOCKED_BY_THIS_PROCESS = ConcurrentHashMap.newKeySet();

  private final Path path;

  /** Not a channel: an interrupted thread would close a channel and release the lock. */
  private final RandomAccessFile lock;

  private boolean closed;

  private DataDirectory(Path path, RandomAccessFile lock) {
    this.path = path;
    this.lock = lock;
  }

  /** Locks a directory, which is created if necessary. */
  public static DataDirectory take(Path directory) throws DiskException {
    Path path;
    try {
      DurableFiles.createPrivateDirectories(directory);
      path = directory.toRealPath();
    } catch (IOException e) {
      throw DiskException.notWritable(directory, e);
    }
    if (!LOCKED_BY_THIS_PROCESS.add(path)) {
      throw DiskException.inUse(path);
    }
    boolean taken = false;
    try {
      DataDirectory locked = new DataDirectory(path, lock(path));
      taken = true;
      return locked;
    } finally {
      if (!taken) {
        LOCKED_BY_THIS_PROCESS.remove(path);
      }
    }
  }

  /** Returns true if this process has locked a directory. */
  public static boolean isLockedHere(Path directory) throws IOException {
    return LOCKED_BY_THIS_PROCESS.contains(directory.toRealPath());
  }

  private static RandomAccessFile lock(Path path) throws DiskException {
    try {
      RandomAccessFile file = new RandomAccessFile(path.resolve(LOCK).toFile(), "rw");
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

  public Path path() {
    return path;
  }

  /** Returns whether {@link #openStore} has created a store here. */
  public boolean hasStore() {
    return Stores.exists(path.resolve(STORE));
  }

  /**
   * Opens the store, or creates it. Close the store before this directory.
   *
   * @param memoryBytes the limit for RocksDB's native memory
   */
  public KeyValueStore openStore(long memoryBytes) throws DiskException {
    try {
      if (!hasStore() && lastCommit() > 0 && !Files.exists(path.resolve(FORMAT_ONE_FILE))) {
        throw DiskException.missing(path.resolve(STORE));
      }
      KeyValueStore store = Stores.open(
          path.resolve(STORE), memoryBytes, cause -> DiskException.notWritable(path, cause));
      boolean noted = false;
      try {
        noteThatDataExists();
        noted = true;
        return store;
      } finally {
        if (!noted) {
          store.close();
        }
      }
    } catch (DiskException e) {
      throw e;
    } catch (Stores.NoNativeLibraryException e) {
      throw DiskException.needsNativeCode(path.resolve(STORE), String.valueOf(e.getMessage()));
    } catch (Stores.UnsupportedPathException e) {
      throw DiskException.unsupportedPath(path, String.valueOf(e.getMessage()));
    } catch (DamageException e) {
      throw DiskException.damaged(path.resolve(STORE), String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw DiskException.notWritable(path, e);
    }
  }

  /** Deletes the store, which must be closed. For a migration that did not finish. */
  public void discardStore() throws IOException {
    Stores.discard(path.resolve(STORE));
  }

  /** Returns whether this directory is a {@link Backup} that no node has adopted yet. */
  public boolean isRestored() {
    return Files.exists(path.resolve(RESTORED));
  }

  /** Records that the node has durably stopped using the replica ids and sessions of the backup. */
  public void clearRestored() throws IOException {
    Files.deleteIfExists(path.resolve(RESTORED));
    DurableFiles.syncDirectory(path);
  }

  void noteThatDataExists() throws IOException {
    if (lastCommit() == 0) {
      noteCommit(1);
      force();
    }
  }

  /** Returns whether the lock file holds a commit number. */
  private boolean isNoted() throws IOException {
    return lock.length() >= 2 * Long.BYTES;
  }

  /** Returns the commit number in the lock file, or 0 if there is none. */
  public synchronized long lastCommit() throws IOException {
    if (!isNoted()) {
      return 0;
    }
    lock.seek(0);
    long number = lock.readLong();
    return lock.readLong() == ~number ? number : 0;
  }

  /** Writes a commit number to the lock file, without waiting for the disk. */
  public synchronized void noteCommit(long number) throws IOException {
    lock.seek(0);
    lock.write(
        ByteBuffer.allocate(2 * Long.BYTES).putLong(number).putLong(~number).array());
  }

  /** Makes the commit number and the names of new files durable. */
  public void force() throws IOException {
    lock.getFD().sync();
    DurableFiles.syncDirectory(path);
  }

  /** Releases the lock. May be repeated. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      lock.close();
    } catch (IOException e) {
      LOG.warn("{} may stay locked until this process exits", path, e);
    }
    LOCKED_BY_THIS_PROCESS.remove(path);
  }
}
