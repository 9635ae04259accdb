package io.miso.node.security;

import io.miso.surroundings.OwnerAlone;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates files that only their owner can read, from the moment of creation. */
final class PrivateFile {
  private PrivateFile() {}

  static void create(Path file, String text) throws IOException {
    Files.createFile(file, OwnerAlone.with("rw-------"));
    try (FileOutputStream out = new FileOutputStream(file.toFile())) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
      out.getFD().sync();
    }
  }

  static void createDirectory(Path directory) throws IOException {
    Files.createDirectory(directory, OwnerAlone.with("rwx------"));
  }
}
