package io.miso.node.storage.store;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the right kind of store in a directory. The caller must keep other processes away from the directory and its parent. */
public final class Stores {
  private static final Logger LOG = LoggerFactory.getLogger(Stores.class);

  /** The directory has a RocksDB, but RocksDB's native library cannot be loaded. The message says why. */
  public static final class NoNativeLibraryException extends IOException {
    private static final long serialVersionUID = 1;

    NoNativeLibraryException(String why) {
      super(why);
    }
  }

  /** The directory has a RocksDB, but RocksDB cannot use its path. The message says why. */
  public static final class UnsupportedPathException extends IOException {
    private static final long serialVersionUID = 1;

    UnsupportedPathException(String why) {
      super(why);
    }
  }

  private Stores() {}

  public static boolean exists(Path directory) {
    return new StoreFiles(directory).exists();
  }

  /**
   * Opens a store, or creates it: RocksDB if its native library loads and supports the path, otherwise the pure-Java store. An existing store keeps its kind.
   *
   * @param memoryBytes the limit for RocksDB's native memory
   * @param explained turns the cause of a failed write into the exception to throw
   */
  public static KeyValueStore open(
      Path directory, long memoryBytes, UnaryOperator<IOException> explained) throws IOException {
    StoreFiles files = new StoreFiles(directory);
    files.recover();
    return DirectoryStore.open(
        files, backend(files, memoryBytes), Scheduler.onOwnThreads(), explained);
  }

  /** Deletes a closed store atomically. */
  public static void discard(Path directory) throws IOException {
    new StoreFiles(directory).discard();
  }

  private static Backend backend(StoreFiles files, long memoryBytes) throws IOException {
    if (JavaBackend.isIn(files.current())) {
      return new JavaBackend();
    }
    Optional<String> badPath = whyRocksDbMisreads(files.current());
    Optional<String> failure =
        badPath.or(() -> RocksLibrary.load(files.current().resolveSibling("")));
    if (failure.isEmpty()) {
      return new RocksBackend(memoryBytes);
    }
    if (files.exists()) {
      throw badPath.isPresent()
          ? new UnsupportedPathException(failure.get())
          : new NoNativeLibraryException(failure.get());
    }
    LOG.warn(
        "cannot use RocksDB's native library ({}); creating a pure-Java store, which is slower and writes more to the disk",
        failure.get());
    return new JavaBackend();
  }

  /** RocksDB's Java binding passes paths in JNI's modified UTF-8, which must match the bytes that the JVM passes to the file system. */
  private static Optional<String> whyRocksDbMisreads(Path directory) {
    String path = directory.toString();
    if (path.codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
      return Optional.of("the path has a character beyond U+FFFF, such as an emoji");
    }
    boolean otherEncoding = File.separatorChar == '/'
        && !System.getProperty("sun.jnu.encoding", "UTF-8").equals("UTF-8");
    return otherEncoding && !path.matches("\\p{ASCII}*")
        ? Optional.of("the path has a non-ASCII character, and the locale does not use UTF-8")
        : Optional.empty();
  }
}
