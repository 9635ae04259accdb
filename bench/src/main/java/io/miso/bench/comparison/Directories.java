package io.miso.bench.comparison;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The temporary directories of an experiment. */
public final class Directories {
  private Directories() {}

  /** Returns an empty directory, which {@code bench/prepare} removes at the end. */
  public static Path create() throws IOException {
    return Files.createTempDirectory(Path.of(System.getenv("BENCH_WORK")), "data");
  }

  /** Returns the size of all files. Unlike {@code Files.walk}, it tolerates files that are deleted meanwhile. */
  public static long bytes(Path directory) {
    File[] children = directory.toFile().listFiles();
    return children == null
        ? directory.toFile().length()
        : Stream.of(children).map(File::toPath).mapToLong(Directories::bytes).sum();
  }

  static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
