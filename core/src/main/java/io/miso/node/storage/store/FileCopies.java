package io.miso.node.storage.store;

import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Copies immutable files, as hard links if the file system has them. Only {@link #finish} takes long, so a caller can release its locks first. */
final class FileCopies implements AutoCloseable {

  /** The open source of each target that could not be linked. */
  private final Map<Path, InputStream> pending = new LinkedHashMap<>();

  /** Starts to copy a file into a directory. The file may be deleted afterwards. */
  void add(Path file, Path directory) throws IOException {
    Path target = directory.resolve(file.getFileName());
    try {
      Files.createLink(target, file);
    } catch (FileSystemException | UnsupportedOperationException noHardLinks) {
      pending.put(target, new FileInputStream(file.toFile()));
    }
  }

  void finish() throws IOException {
    for (Map.Entry<Path, InputStream> copy : pending.entrySet()) {
      try (FileOutputStream out = new FileOutputStream(copy.getKey().toFile())) {
        copy.getValue().transferTo(out);
        out.getFD().sync();
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (InputStream source : pending.values()) {
      source.close();
    }
  }
}
