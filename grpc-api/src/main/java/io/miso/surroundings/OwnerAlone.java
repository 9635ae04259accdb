package io.miso.surroundings;

import java.nio.file.FileSystems;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Makes new files and directories readable only by their owner, from the moment of creation. */
public final class OwnerAlone {
  private OwnerAlone() {}

  /**
   * Returns the attributes for creating a file or directory. On systems other than Unix, the parent
   * directory determines access.
   *
   * @param permissions such as {@code rw-------}
   */
  public static FileAttribute<?>[] with(String permissions) {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }
}
