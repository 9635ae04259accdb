package io.miso.node.storage.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** The files of a store at one point in time. Copied into a directory, they are a store. They take disk space until this is closed. Thread-safe. */
public final class Snapshot implements AutoCloseable {
  private final Path directory;
  private final Map<String, Long> sizes = new TreeMap<>();

  /** @param directory is deleted on close */
  Snapshot(Path directory) throws IOException {
    this.directory = directory;
    for (Path file : DurableFiles.list(directory)) {
      sizes.put(String.valueOf(file.getFileName()), Files.size(file));
    }
  }

  /** Returns the size in bytes of each file, by name. */
  public Map<String, Long> sizes() {
    return Collections.unmodifiableMap(sizes);
  }

  /**
   * Returns a part of a file, which is empty at its end.
   *
   * @throws IllegalArgumentException if the snapshot has no such file or offset
   */
  public byte[] read(String file, long offset, int maxBytes) throws IOException {
    Long size = sizes.get(file);
    if (size == null || offset < 0 || offset > size) {
      throw new IllegalArgumentException("the snapshot has no such file or offset");
    }
    byte[] part = new byte[(int) Math.min(maxBytes, size - offset)];
    try (RandomAccessFile in = new RandomAccessFile(directory.resolve(file).toFile(), "r")) {
      in.seek(offset);
      in.readFully(part);
    }
    return part;
  }

  @Override
  public synchronized void close() throws IOException {
    DurableFiles.delete(directory);
  }
}
