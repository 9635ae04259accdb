package io.miso.node.storage.space;

import java.nio.file.Path;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps checkpoints from using up the space that commits need on a full disk. A checkpoint can wait, because the journal has its changes. The deletion that
 * frees space cannot. Thread-safe.
 */
public final class Headroom {
  /** For a store whose space is unknown. */
  public static final Headroom UNLIMITED = new Headroom(() -> new DiskSpace(0, 0));

  /** The store keeps a write in its log until it has a second copy in a table. */
  private static final int COPIES = 2;

  /** The space for a series of writes, as of one measurement. Not thread-safe. */
  public static final class Budget {
    private final DiskSpace space;
    private long takenBytes;

    private Budget(DiskSpace space) {
      this.space = space;
    }

    /**
     * Counts a write, or returns false if it has to wait.
     *
     * @param grows true if it adds data, and so must leave half of the {@link Reserve}. A write that replaces data may use half of any free space.
     */
    public boolean take(long bytes, boolean grows) {
      long keptBytes = grows ? space.reserveBytes() / 2 : space.freeBytes() / 2;
      boolean fits =
          space.totalBytes() == 0 || COPIES * (takenBytes + bytes) <= space.freeBytes() - keptBytes;
      takenBytes += fits ? bytes : 0;
      return fits;
    }
  }

  private final Supplier<DiskSpace> space;

  private Headroom(Supplier<DiskSpace> space) {
    this.space = space;
  }

  /** Measures the file system of a data directory. */
  public static Headroom of(Path directory) {
    return new Headroom(new Reserve(directory)::space);
  }

  /** Describes a disk that is not a file system. */
  public static Headroom of(long totalBytes, LongSupplier freeBytes) {
    return new Headroom(() -> new DiskSpace(totalBytes, freeBytes.getAsLong()));
  }

  /** Measures the disk. */
  public Budget budget() {
    return new Budget(space.get());
  }
}
