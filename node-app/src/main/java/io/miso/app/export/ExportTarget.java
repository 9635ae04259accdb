package io.miso.app.export;

import io.miso.surroundings.OwnerAlone;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The destination of an export. A regular file is written under a temporary name and replaced atomically by {@link #commit}; anything else (standard
 * output, a pipe, a device) is written directly.
 */
public final class ExportTarget implements AutoCloseable {
  /** The directories that list a process's open files, on Linux and on BSD. */
  private static final Pattern DESCRIPTORS = Pattern.compile("/proc/\\d+(/task/\\d+)?/fd|/dev/fd");

  private static final Set<PosixFilePermission> GROUP_PERMISSIONS = Set.of(
      PosixFilePermission.GROUP_READ,
      PosixFilePermission.GROUP_WRITE,
      PosixFilePermission.GROUP_EXECUTE);

  /** A temporary file, and the file in the same directory that it will replace. */
  private record Replacement(Path directory, Path temporary, Path file) {}

  private final OutputStream stream;
  private final @Nullable Replacement replacement;

  private ExportTarget(OutputStream stream, @Nullable Replacement replacement) {
    this.stream = new BufferedOutputStream(stream);
    this.replacement = replacement;
  }

  /** Writes to standard output. Unlike {@code System.out}, this reports a full disk or a closed pipe. */
  public static ExportTarget standardOutput() {
    return new ExportTarget(new FileOutputStream(FileDescriptor.out), null);
  }

  /** Writes to a path, following symbolic links, including a link to a file that does not exist yet. */
  public static ExportTarget of(Path path) throws IOException {
    // The kernel resolves the path first, so that it rejects link loops and links that it protects.
    Optional<BasicFileAttributes> existing = attributes(path);
    if (existing.filter(BasicFileAttributes::isDirectory).isPresent()) {
      throw new FileSystemException(path.toString(), null, "it is a directory; name a file");
    }
    Path file = path.toAbsolutePath();
    while (true) {
      Path directory = file.resolveSibling(".").toRealPath();
      file = directory.resolve(file.getFileName());
      if (DESCRIPTORS.matcher(directory.toString()).matches()) {
        // The shell opened this file, perhaps to append: never replace or truncate it.
        return file.endsWith("1") ? standardOutput() : direct(file);
      }
      if (!Files.isSymbolicLink(file)) {
        return existing.filter(BasicFileAttributes::isOther).isPresent()
            ? direct(file)
            : replacing(directory, file);
      }
      file = directory.resolve(Files.readSymbolicLink(file));
    }
  }

  private static Optional<BasicFileAttributes> attributes(Path path) throws IOException {
    try {
      return Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static ExportTarget direct(Path file) throws IOException {
    return new ExportTarget(Files.newOutputStream(file, StandardOpenOption.APPEND), null);
  }

  private static ExportTarget replacing(Path directory, Path file) throws IOException {
    Path temporary =
        Files.createTempFile(directory, ".miso-export-", ".tmp", OwnerAlone.with("rw-------"));
    temporary.toFile().deleteOnExit(); // Ctrl-C and SIGTERM
    return new ExportTarget(
        Files.newOutputStream(temporary), new Replacement(directory, temporary, file));
  }

  public OutputStream stream() {
    return stream;
  }

  /** Returns whether the export replaces a regular file, or creates one. */
  public boolean isFile() {
    return replacement != null;
  }

  /** Returns whether {@link #commit} would replace a larger file. Call it after the last write. */
  public boolean wouldShrinkFile() throws IOException {
    stream.close();
    return replacement != null
        && Files.exists(replacement.file())
        && Files.size(replacement.file()) > Files.size(replacement.temporary());
  }

  /** Makes the export durable and gives it its name. */
  public void commit() throws IOException {
    stream.close();
    if (replacement != null) {
      publish(replacement, replacement.file());
    }
  }

  /**
   * Saves an incomplete export beside the file that it must not replace.
   *
   * @return the saved file; empty if the export went to a stream
   */
  public Optional<Path> commitAsIncomplete() throws IOException {
    stream.close();
    if (replacement == null) {
      return Optional.empty();
    }
    Path file = replacement.directory().resolve(replacement.file().getFileName() + ".incomplete");
    publish(replacement, file);
    return Optional.of(file);
  }

  private static void publish(Replacement replacement, Path name) throws IOException {
    @Nullable
    PosixFileAttributeView posix =
        Files.getFileAttributeView(replacement.temporary(), PosixFileAttributeView.class);
    try (FileChannel written =
        FileChannel.open(replacement.temporary(), StandardOpenOption.WRITE)) {
      if (posix != null && Files.exists(replacement.file())) {
        copyAccess(Files.readAttributes(replacement.file(), PosixFileAttributes.class), posix);
      }
      written.force(true);
    }
    Files.move(replacement.temporary(), name, StandardCopyOption.ATOMIC_MOVE);
    if (posix != null && Files.isReadable(replacement.directory())) {
      try (FileChannel names = FileChannel.open(replacement.directory())) {
        names.force(true);
      }
    }
  }

  /** Gives the new file the group, permissions and owner of the old one, as far as this user may. */
  private static void copyAccess(PosixFileAttributes old, PosixFileAttributeView file)
      throws IOException {
    Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
    permissions.addAll(old.permissions());
    try {
      file.setGroup(old.group());
    } catch (FileSystemException notAMember) {
      permissions.removeAll(GROUP_PERMISSIONS); // they were granted to another group
    }
    if (!permissions.equals(file.readAttributes().permissions())) {
      file.setPermissions(permissions);
    }
    try {
      file.setOwner(old.owner());
    } catch (FileSystemException notRoot) {
      // Only root may give a file away. It then belongs to the user who exported it.
    }
  }

  /** Discards whatever was not committed. */
  @Override
  public void close() throws IOException {
    try {
      stream.close();
    } finally {
      if (replacement != null) {
        Files.deleteIfExists(replacement.temporary());
      }
    }
  }
}
