package io.miso.node.recovery.aside;

import io.miso.crdt.Crdt;
import io.miso.grpc.node.v1.SetAsideCursor;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link ExportFile}s of a node, and the number of their values. Thread-safe. Only {@link #values} does not block. */
final class ExportDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(ExportDirectory.class);

  private record Size(long bytes, long values) {}

  private final Path directory;
  private final NavigableMap<String, Size> files = new TreeMap<>();
  private final AtomicLong values = new AtomicLong();
  private long lastFileMs;

  ExportDirectory(Path directory) {
    this.directory = directory;
  }

  long values() {
    return values.get();
  }

  synchronized void add(NodeId self, long nowMs, Map<CrdtKey, Crdt<?>> states) throws IOException {
    Path file;
    do {
      lastFileMs = Math.max(lastFileMs + 1, nowMs);
      file = ExportFile.in(directory, self, lastFileMs);
    } while (Files.exists(file));
    ExportFile.write(file, states);
    record(name(file), measure(name(file)));
  }

  /** Finds the files, and counts the values of those that are new or have changed. */
  synchronized void refresh() throws IOException {
    Set<String> names = new HashSet<>(files.keySet());
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, ExportFile::matches)) {
        found.forEach(file -> names.add(name(file)));
      } catch (DirectoryIteratorException e) {
        throw e.getCause();
      }
    }
    names.forEach(name -> record(name, measure(name)));
  }

  /** Returns the page at a cursor, or empty after the last file. If another command has changed the cursor's file, the file is read from its start. */
  synchronized Optional<FilePage> page(SetAsideCursor cursor, Selection selection) {
    if (files.containsKey(cursor.getFile())) {
      record(cursor.getFile(), measure(cursor.getFile()));
    }
    return Optional.ofNullable(files.ceilingEntry(cursor.getFile())).map(file -> {
      boolean continues = file.getKey().equals(cursor.getFile())
          && file.getValue().bytes() == cursor.getSizeBytes();
      return FilePage.read(
          directory.resolve(file.getKey()), continues ? cursor.getLines() : 0, selection);
    });
  }

  /** Removes lines of a page, and returns the cursor of the next page if there is one. */
  synchronized Optional<SetAsideCursor> finish(FilePage page, Set<Long> removed)
      throws IOException {
    String name = name(page.file());
    long bytes = page.fileBytes();
    if (!removed.isEmpty()) {
      page.remove(removed);
      Size size = measure(name);
      record(name, size);
      bytes = size == null ? 0 : size.bytes();
    }
    SetAsideCursor.Builder next = SetAsideCursor.newBuilder();
    return page.hasMore()
        ? Optional.of(next.setFile(name)
            .setSizeBytes(bytes)
            .setLines(page.last() - removed.size())
            .build())
        : Optional.ofNullable(files.higherKey(name))
            .map(file -> next.setFile(file).build());
  }

  /** Returns null if the file does not exist. An unreadable file counts as one value, so that the status draws attention to it. */
  private @Nullable Size measure(String name) {
    Path file = directory.resolve(name);
    if (Files.notExists(file)) {
      return null;
    }
    Size known = files.get(name);
    try (RawLines lines = new RawLines(file)) {
      long bytes = Files.size(file);
      return known != null && known.bytes() == bytes
          ? known
          : new Size(bytes, lines.skip(Long.MAX_VALUE));
    } catch (IOException e) {
      LOG.warn(
          "cannot count the values that were set aside in {}: {}. Check its permissions and the disk.",
          file,
          e.toString());
      return new Size(-1, 1);
    }
  }

  private void record(String name, @Nullable Size size) {
    Size before = size == null ? files.remove(name) : files.put(name, size);
    values.addAndGet((size == null ? 0 : size.values()) - (before == null ? 0 : before.values()));
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }
}
