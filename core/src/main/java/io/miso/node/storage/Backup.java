package io.miso.node.storage;

import io.miso.node.storage.store.DurableFiles;
import io.miso.node.storage.store.Snapshot;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Writes a {@link Snapshot} as a data directory that is marked as {@linkplain DataDirectory#isRestored restored}. If the process is killed before
 * {@link #finish}, a node refuses the directory.
 */
public final class Backup implements AutoCloseable {

  /** Reads the files of a snapshot, like {@link Snapshot#read}. */
  @FunctionalInterface
  public interface Source {
    byte[] read(String file, long offset) throws IOException;
  }

  private static final Pattern FILE_NAME = Pattern.compile("\\w[\\w.-]*");

  /** Unsynced data can delay the commits of a node on the same disk. */
  private static final int SYNC_EVERY_BYTES = 8 << 20;

  private final DataDirectory directory;
  private final Path unfinished;
  private final boolean existed;
  private boolean finished;

  private Backup(DataDirectory directory, boolean existed) {
    this.directory = directory;
    this.unfinished = directory.path().resolve(DataDirectory.STORE + ".unfinished");
    this.existed = existed;
  }

  /** Claims a directory, which must be empty or not exist. */
  public static Backup into(Path directory) throws IOException {
    boolean existed = Files.exists(directory);
    if (existed
        && !(Files.isDirectory(directory) && DurableFiles.list(directory).isEmpty())) {
      throw new IOException("it is not an empty directory; choose a new one");
    }
    try {
      return new Backup(DataDirectory.take(directory), existed);
    } catch (DiskException e) {
      throw e.getCause() instanceof IOException cause ? cause : e;
    }
  }

  /** Copies the files of a snapshot, given their sizes by name. */
  public void copy(Map<String, Long> sizes, Source source) throws IOException {
    Files.createFile(directory.path().resolve(DataDirectory.RESTORED));
    directory.noteThatDataExists();
    DurableFiles.createPrivateDirectory(unfinished);
    for (Map.Entry<String, Long> file : sizes.entrySet()) {
      copy(file.getKey(), file.getValue(), source);
    }
  }

  private void copy(String name, long size, Source source) throws IOException {
    if (!FILE_NAME.matcher(name).matches()) {
      throw new IOException("the snapshot has an invalid file name");
    }
    try (FileOutputStream out = new FileOutputStream(unfinished.resolve(name).toFile())) {
      for (long offset = 0; offset < size; ) {
        byte[] part = source.read(name, offset);
        offset += part.length;
        if (part.length == 0 || offset > size) {
          throw new IOException("the file " + name + " of the snapshot has the wrong size");
        }
        out.write(part);
        if (offset % SYNC_EVERY_BYTES < part.length) {
          out.getFD().sync();
        }
      }
      out.getFD().sync();
    }
  }

  /** Makes the backup valid and durable. */
  public void finish() throws IOException {
    Path path = directory.path();
    DurableFiles.syncDirectory(unfinished);
    Files.move(unfinished, path.resolve(DataDirectory.STORE), StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncDirectory(path);
    Path parent = path.getParent();
    if (parent != null && Files.isReadable(parent)) {
      DurableFiles.syncDirectory(parent);
    }
    finished = true;
  }

  /** Removes the written files, unless the backup is finished. */
  @Override
  public void close() throws IOException {
    directory.close();
    if (!finished) {
      for (Path written :
          existed ? DurableFiles.list(directory.path()) : List.of(directory.path())) {
        DurableFiles.delete(written);
      }
    }
  }
}
