package io.miso.node.storage.space;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** A file that holds disk space back from other programs, so that a node can still delete data and start once they have filled the disk. */
public final class Reserve {
  private static final int BLOCK_BYTES = 64 * 1024;

  private final Path directory;
  private final Path file;

  public Reserve(Path directory) {
    this.directory = directory;
    this.file = directory.resolve("miso.reserve");
  }

  DiskSpace space() {
    long total = directory.toFile().getTotalSpace();
    // A volume can shrink. The surplus of its reserve must not hide that it is full.
    long reserved = Math.min(file.toFile().length(), new DiskSpace(total, 0).reserveBytes());
    return new DiskSpace(total, directory.toFile().getUsableSpace() + reserved);
  }

  /** Frees the reserve unless the disk has as much space again, which a start may need. */
  public void releaseForStart() throws IOException {
    DiskSpace space = space();
    if (space.freeBytes() < 2 * space.reserveBytes()) {
      Files.deleteIfExists(file);
    }
  }

  /** Creates or frees the reserve. */
  void adjust(DiskSpace space) throws IOException {
    if (space.isExhausted()) {
      Files.deleteIfExists(file);
    } else if (space.wantsReserve() && file.toFile().length() < space.reserveBytes()) {
      extend(space.reserveBytes() - file.toFile().length());
    }
  }

  /** Writes random bytes, because a file system may compress or deduplicate others. */
  private void extend(long bytes) throws IOException {
    SplittableRandom random = new SplittableRandom();
    byte[] block = new byte[BLOCK_BYTES];
    try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
      for (long left = bytes; left > 0; left -= block.length) {
        random.nextBytes(block);
        out.write(block);
      }
    }
  }
}
