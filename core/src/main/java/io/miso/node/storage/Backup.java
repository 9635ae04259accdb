package io.miso.node.storage;

import io.miso.node.storage.store.DurableFiles;
import io.miso.node.storage.store.KeyValueStore.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Writes a backup: a data directory that is marked as {@linkplain DataDirectory#isRestored restored}. A node refuses an unfinished one. */
public final class Backup {

  /** {@link KeyValueStore#copyTo} of the store to back up. */
  @FunctionalInterface
  public interface Source {
    void copyTo(Path directory, Progress progress) throws IOException;
  }

  private Backup() {}

  /**
   * Writes a backup, and removes its files again if that fails.
   *
   * @param directory must be empty or not exist
   */
  public static void write(Source source, Path directory, Progress progress) throws IOException {
    boolean existed = Files.exists(directory);
    if (existed
        && !(Files.isDirectory(directory) && DurableFiles.list(directory).isEmpty())) {
      throw new IOException(directory + " is not an empty directory; choose a new one");
    }
    try (DataDirectory backup = DataDirectory.take(directory)) {
      try {
        fill(backup, source, progress);
      } catch (IOException e) {
        remove(existed ? DurableFiles.list(directory) : List.of(directory), e);
        throw e;
      }
    }
  }

  private static void fill(DataDirectory backup, Source source, Progress progress)
      throws IOException {
    Path path = backup.path();
    Files.createFile(path.resolve(DataDirectory.RESTORED));
    backup.noteThatDataExists();
    Path unfinished = path.resolve(DataDirectory.STORE + ".unfinished");
    source.copyTo(unfinished, progress);
    Files.move(unfinished, path.resolve(DataDirectory.STORE), StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncDirectory(path);
    Path parent = path.getParent();
    if (parent != null && Files.isReadable(parent)) {
      DurableFiles.syncDirectory(parent);
    }
  }

  private static void remove(List<Path> written, IOException failure) {
    try {
      for (Path each : written) {
        DurableFiles.delete(each);
      }
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }
}
