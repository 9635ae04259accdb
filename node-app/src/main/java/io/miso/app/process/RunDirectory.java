package io.miso.app.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.stream.Stream;

/** Temporary directory for the output and the data of the children of one run. */
public record RunDirectory(Path path) {

  public static RunDirectory create(String prefix) {
    try {
      return new RunDirectory(Files.createTempDirectory(prefix));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary directory: " + e.getMessage(), e);
    }
  }

  /** Returns the file for a child's output. */
  public Path logOf(String child) {
    return path.resolve(child + Supervision.LOG);
  }

  /** Returns a child's ready file, for {@link ReadyFile#read}. */
  public Path readyFileOf(String child) {
    return path.resolve(child + Supervision.READY);
  }

  /** Returns a child's data directory, which is removed with its other files. */
  public Path dataOf(String child) {
    return path.resolve(child + Supervision.DATA);
  }

  /** Removes the directory with all that is in it. */
  public void remove() {
    try {
      removeTree(path);
    } catch (IOException e) {
      System.err.println("miso: cannot remove " + path + ": " + e.getMessage());
    }
  }

  /** Removes what killed processes of this user have left: the directories with a prefix that are older than this one by more than an age. */
  public void removeAbandoned(String prefix, Duration age) throws IOException {
    FileTime limit = FileTime.from(Files.getLastModifiedTime(path).toInstant().minus(age));
    try (DirectoryStream<Path> siblings =
        Files.newDirectoryStream(path.resolve(".."), prefix + "[0-9]*")) {
      for (Path sibling : siblings) {
        try {
          if (Files.getOwner(sibling, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(path))
              && Files.getLastModifiedTime(sibling, LinkOption.NOFOLLOW_LINKS).compareTo(limit)
                  < 0) {
            removeTree(sibling);
          }
        } catch (NoSuchFileException e) {
          // Its process has just removed it.
        }
      }
    }
  }

  /** Removes a tree, tolerating a child that removes it concurrently. */
  static void removeTree(Path root) throws IOException {
    if (Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
      try (Stream<Path> files = Files.list(root)) {
        for (Path file : files.toList()) {
          removeTree(file);
        }
      } catch (NoSuchFileException e) {
        return; // already removed
      }
    }
    Files.deleteIfExists(root);
  }
}
