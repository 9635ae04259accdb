package io.miso.node.storage.store;

import io.miso.node.storage.DiskStore;
import io.miso.node.storage.ForwardingDisk;
import io.miso.node.storage.MemoryDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;

/** The implementations of {@link KeyValueStore}. */
enum StoreKind {
  ROCKS,
  JAVA,
  DISK,
  DISK_WITHOUT_SINGLE_READS;

  static final long MEMORY_BYTES = 8 << 20;

  /** Opens the store in a data directory; for the first two kinds only. */
  KeyValueStore open(Path dataDirectory) throws IOException {
    return open(dataDirectory, new MemoryDisk());
  }

  /** Like {@link #open(Path)}, but the caller decides when background work runs. */
  KeyValueStore open(Path dataDirectory, ManualScheduler scheduler) throws IOException {
    return open(dataDirectory, new MemoryDisk(), scheduler);
  }

  /** Opens the store in a data directory or on a disk, depending on the kind. No background work runs. */
  KeyValueStore open(Path dataDirectory, MemoryDisk disk) throws IOException {
    return open(dataDirectory, disk, new ManualScheduler());
  }

  private KeyValueStore open(Path dataDirectory, MemoryDisk disk, Scheduler scheduler)
      throws IOException {
    StoreFiles files = new StoreFiles(dataDirectory.resolve("miso.db"));
    files.recover();
    return switch (this) {
      case ROCKS -> {
        RocksLibrary.load(dataDirectory).ifPresent(why -> {
          throw new AssertionError(why);
        });
        yield DirectoryStore.open(files, new RocksBackend(MEMORY_BYTES), scheduler, cause -> cause);
      }
      case JAVA -> DirectoryStore.open(files, new JavaBackend(), scheduler, cause -> cause);
      case DISK -> DiskStore.open(disk.mount());
      case DISK_WITHOUT_SINGLE_READS ->
        DiskStore.open(new ForwardingDisk(disk.mount()) {
          @Override
          public boolean hasRecords() {
            return false;
          }
        });
    };
  }

  /** Waits for the flushes and compactions that the last write or the start has caused. */
  static void finishBackgroundWork(RocksDatabase database) {
    try {
      // Pausing waits for the running jobs. Two flushes and their compactions can follow each
      // other.
      for (int job = 0; job < 8; job++) {
        database.db().pauseBackgroundWork();
        database.db().continueBackgroundWork();
      }
    } catch (RocksDBException e) {
      throw new AssertionError(e);
    }
  }
}
