package io.miso.node.storage.store;

import io.miso.surroundings.OwnerAlone;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** File operations that survive a power loss. None of them fails because the thread is interrupted. */
public final class DurableFiles {
  private DurableFiles() {}

  public static void createPrivateDirectory(Path directory) throws IOException {
    Files.createDirectory(directory, OwnerAlone.with("rwx------"));
  }

  /** Creates a directory and its missing parents. */
  public static void createPrivateDirectories(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (parent == null || Files.isDirectory(directory)) {
      return;
    }
    if (!Files.exists(parent)) {
      createPrivateDirectories(parent);
    }
    Files.createDirectories(directory, OwnerAlone.with("rwx------"));
    if (Files.isReadable(parent)) {
      syncDirectory(parent);
    }
  }

  public static void syncDirectory(Path directory) throws IOException {
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (AsynchronousFileChannel names =
          AsynchronousFileChannel.open(directory, StandardOpenOption.READ)) {
        names.force(true);
      }
    }
  }

  /** Syncs a file without its modification time, which would cost a write to the file system's journal. */
  static void syncContent(Path file) throws IOException {
    try (AsynchronousFileChannel content =
        AsynchronousFileChannel.open(file, StandardOpenOption.WRITE)) {
      content.force(false);
    }
  }

  /** Replaces a file atomically. */
  public static void replace(Path file, byte[] content) throws IOException {
    Path next = file.resolveSibling("next-" + file.getFileName());
    try (FileOutputStream out = new FileOutputStream(next.toFile())) {
      out.write(content);
      out.getFD().sync();
    }
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    syncDirectory(file.resolveSibling(""));
  }

  /** Replaces a file atomically, appending a checksum. */
  static void writeChecked(Path file, byte[] content) throws IOException {
    replace(
        file,
        ByteBuffer.allocate(content.length + Integer.BYTES)
            .put(content)
            .putInt(checksum(content))
            .array());
  }

  /** Returns what {@link #writeChecked} wrote, or null if the file is missing or damaged. */
  static byte @Nullable [] readChecked(Path file) throws IOException {
    byte[] bytes = readIfExists(file);
    int length = bytes.length - Integer.BYTES;
    if (length <= 0) {
      return null;
    }
    byte[] content = Arrays.copyOf(bytes, length);
    return ByteBuffer.wrap(bytes).getInt(length) == checksum(content) ? content : null;
  }

  /** Returns the content of a file, or no bytes if it is missing. */
  static byte[] readIfExists(Path file) throws IOException {
    if (!Files.exists(file)) {
      return new byte[0];
    }
    try (InputStream in = new FileInputStream(file.toFile())) {
      return in.readAllBytes();
    }
  }

  /** Returns false if the file system of a directory reports that it has less free space. */
  static boolean hasSpace(Path directory, long bytes) {
    return directory.toFile().getTotalSpace() == 0 || directory.toFile().getUsableSpace() >= bytes;
  }

  /** Returns the entries of a directory, sorted by name. */
  public static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    }
  }

  /** Deletes a file or a directory tree if it exists, without following links. */
  public static void delete(Path path) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : list(path)) {
        delete(entry);
      }
    }
    Files.deleteIfExists(path);
  }

  private static int checksum(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content);
    return (int) crc.getValue();
  }
}
