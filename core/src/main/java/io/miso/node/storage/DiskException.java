package io.miso.node.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A data directory cannot be used. The message is one line that tells the operator what to do. */
public final class DiskException extends IOException {
  private static final long serialVersionUID = 1;

  /** The cause, which determines the remedy. */
  public enum Reason {
    /** Another running node keeps its records there. */
    IN_USE,
    /** Something other than a node changed the files. Nothing was written to them since that was seen. */
    DAMAGED,
    /** Full, read-only, without permission, or broken. The same call may succeed later. */
    NOT_WRITABLE,
    /** The files need native code that this process cannot load, or that cannot use their path. */
    UNSUPPORTED
  }

  private static final String REMEDY =
      "restore the whole directory from a backup, or move all miso.* files out of it to start empty";

  private final Reason reason;

  private DiskException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  static DiskException inUse(Path place) {
    return new DiskException(
        Reason.IN_USE,
        "another running node uses " + place
            + ": stop that node, or give this node its own directory",
        null);
  }

  static DiskException notHandedOver(Path place, Duration within) {
    return new DiskException(
        Reason.IN_USE,
        "another running node uses " + place + " and did not hand it over within "
            + within.toSeconds()
            + " s (miso.storage.take-over-within): stop that node, or give this node its own directory",
        null);
  }

  static DiskException damaged(Path file, String what, @Nullable Throwable cause) {
    return new DiskException(Reason.DAMAGED, file + " is damaged (" + what + "): " + REMEDY, cause);
  }

  static DiskException missing(Path file) {
    return new DiskException(
        Reason.DAMAGED,
        file + " is missing, but the lock file shows that it held data: put it back, " + REMEDY,
        null);
  }

  static DiskException notWritable(Path place, Throwable cause) {
    return new DiskException(
        Reason.NOT_WRITABLE,
        "cannot write to " + place + " (" + origin(cause)
            + "): free disk space, give the user of this process write permission, or choose another directory (MISO_DATA_DIR)",
        cause);
  }

  static DiskException needsNativeCode(Path store, String why) {
    return new DiskException(
        Reason.UNSUPPORTED,
        store + " was written by RocksDB, whose native library cannot be loaded (" + why
            + "): run the node on the platform that wrote it, or move all miso.* files out of the"
            + " directory to start empty and fetch the data from peers",
        null);
  }

  static DiskException unsupportedPath(Path place, String why) {
    return new DiskException(
        Reason.UNSUPPORTED,
        "RocksDB cannot open the data in " + place + " (" + why
            + "): move the directory to a path without such characters, and set MISO_DATA_DIR to it",
        null);
  }

  /** Returns the operating system's message, which is in the innermost exception. */
  private static String origin(Throwable failure) {
    Throwable origin = failure;
    while (origin.getCause() != null) {
      origin = origin.getCause();
    }
    String message = origin.getMessage();
    String name = origin.getClass().getSimpleName();
    return message == null ? name : name + ": " + message.lines().findFirst().orElse("");
  }
}
