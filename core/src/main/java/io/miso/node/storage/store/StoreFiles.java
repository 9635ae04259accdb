package io.miso.node.storage.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * The directory of a store, and the siblings through which it is replaced atomically.
 *
 * <p>Invariant: if {@code NAME.ready} exists, it is the store, whatever is left of {@code NAME}. Everything in {@code NAME.tmp} is disposable.
 */
final class StoreFiles {
  private static final int PROBE_BYTES = 256 * 1024;

  private final Path current;
  private final Path ready;
  private final Path scratch;
  private final Path damaged;

  StoreFiles(Path current) {
    this.current = current;
    ready = current.resolveSibling(current.getFileName() + ".ready");
    scratch = current.resolveSibling(current.getFileName() + ".tmp");
    damaged = current.resolveSibling("miso.damaged");
  }

  Path current() {
    return current;
  }

  boolean exists() {
    return Files.exists(current) || Files.exists(ready);
  }

  /** Cleans up after a crash. */
  void recover() throws IOException {
    finishReplacement();
    DurableFiles.delete(scratch);
  }

  /** Creates an empty directory on the store's file system. The caller deletes it, or else the next start does. */
  Path newScratchDirectory() throws IOException {
    Files.createDirectories(scratch);
    return Files.createTempDirectory(scratch, "");
  }

  /** Fails if the disk is full or read-only. */
  void requireWritable() throws IOException {
    Path probe = newScratchDirectory();
    try {
      DurableFiles.replace(probe.resolve("probe"), new byte[PROBE_BYTES]);
    } finally {
      DurableFiles.delete(probe);
    }
  }

  /** Makes a scratch directory the store. */
  void replaceWith(Path replacement) throws IOException {
    DurableFiles.syncDirectory(replacement);
    move(replacement, ready);
    finishReplacement();
  }

  void finishReplacement() throws IOException {
    if (Files.exists(ready)) {
      DurableFiles.delete(current);
      move(ready, current);
    }
  }

  void discard() throws IOException {
    recover();
    if (Files.exists(current)) {
      move(current, scratch);
      DurableFiles.delete(scratch);
    }
  }

  /** Preserves files of a store that is about to be replaced, and returns the directory that has them. */
  Path keepAside(List<Path> files) throws IOException {
    Files.createDirectories(damaged);
    int number = 1;
    while (Files.exists(damaged.resolve(Integer.toString(number)))) {
      number++;
    }
    Path kept = damaged.resolve(Integer.toString(number));
    DurableFiles.createPrivateDirectory(kept);
    try (FileCopies copies = new FileCopies()) {
      for (Path file : files) {
        copies.add(file, kept);
      }
      copies.finish();
    }
    DurableFiles.syncDirectory(kept);
    DurableFiles.syncDirectory(damaged);
    return kept;
  }

  private void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncDirectory(current.resolveSibling(""));
  }
}
