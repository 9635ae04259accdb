package io.miso.node.storage;

import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the store of a data directory, and first migrates a file of format 1 if there is one.
 *
 * <p>Until the old file is renamed, it is the node's data and the store is disposable. The rename
 * is the atomic step that completes the migration. Earlier releases then refuse the directory,
 * because their file is missing although the lock file says that it held data.
 */
final class DirectoryMigration {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryMigration.class);

  static final String OLD_FILE = "miso.store";
  static final String KEPT_FILE = "miso.store.format1";

  /** Distinguishes an unfinished store from one that a node has used. */
  static final String MARKER = "miso.migrating";

  /** The records are stored twice for a while, and the store has logs. */
  private static final int SPACE_FACTOR = 3;

  private static final long SPACE_RESERVE = 8 << 20;

  private final DataDirectory directory;
  private final long memoryBytes;
  private final Path oldFile;
  private final Path marker;

  DirectoryMigration(DataDirectory directory, long memoryBytes) {
    this.directory = directory;
    this.memoryBytes = memoryBytes;
    this.oldFile = directory.path().resolve(OLD_FILE);
    this.marker = directory.path().resolve(MARKER);
  }

  KeyValueStore openStore() throws IOException {
    return openStore(() -> Files.getFileStore(directory.path()).getUsableSpace());
  }

  KeyValueStore openStore(StoreWriter.Step<Long> freeBytes) throws IOException {
    if (Files.exists(oldFile) && Files.size(oldFile) == 0 && directory.lastCommit() == 0) {
      // A power loss during the first start leaves this.
      Files.delete(oldFile);
    }
    if (Files.exists(oldFile)) {
      migrate(freeBytes);
    }
    if (Files.deleteIfExists(marker)) {
      directory.force();
    }
    return directory.openStore(memoryBytes);
  }

  private void migrate(StoreWriter.Step<Long> freeBytes) throws IOException {
    if (directory.hasStore() && !Files.exists(marker)) {
      throw new IOException("it has data of two releases, " + OLD_FILE
          + " and the newer miso.db. Move the one that is out of date out of the directory");
    }
    try (FormatOneFile source = FormatOneFile.open(oldFile, directory.lastCommit())) {
      directory.discardStore();
      requireSpace(freeBytes.run());
      LOG.info(
          "migrating {} ({} records) to the current storage format. If the node is stopped, the migration starts again.",
          oldFile,
          source.count());
      Files.write(marker, new byte[0]);
      directory.force();
      convert(source);
    }
    Path kept = oldFile.resolveSibling(KEPT_FILE);
    Files.move(oldFile, kept, StandardCopyOption.ATOMIC_MOVE);
    directory.force();
    LOG.info(
        "migration complete. The previous data is in {}; delete that file once you will not go back to the previous release.",
        kept);
  }

  private void requireSpace(long free) throws IOException {
    long needed = SPACE_FACTOR * Files.size(oldFile) + SPACE_RESERVE;
    if (free < needed) {
      throw new IOException("the migration to the current storage format needs " + (needed >> 20)
          + " MiB of free disk space, but only " + (free >> 20)
          + " MiB are free. Nothing was changed. Free some space, or start the previous release");
    }
  }

  private void convert(FormatOneFile source) throws IOException {
    try (KeyValueStore store = directory.openStore(memoryBytes)) {
      store.write(new Migration(source, store).run());
    } catch (IOException e) {
      // The previous release may need the space.
      try {
        directory.discardStore();
        Files.delete(marker);
      } catch (IOException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
  }
}
