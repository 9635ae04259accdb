package io.miso.node.storage.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second copy of RocksDB's manifest, the small file that says which tables are current and in which order. Without a manifest every key is in
 * doubt, and RocksDB's repair is not available from Java.
 *
 * <p>The copy treats the manifest as opaque bytes. Invariant: RocksDB only appends to a manifest, so the copy is a prefix of the sound manifest of the
 * same name.
 */
final class ManifestCopy {
  private static final Logger LOG = LoggerFactory.getLogger(ManifestCopy.class);
  private static final String COPY = "copy-of-manifest";
  private static final String CURRENT = "CURRENT";
  private static final Pattern MANIFEST = Pattern.compile("MANIFEST-\\d{1,18}");

  private final Path directory;
  private @Nullable Path copied;
  private byte[] content = new byte[0];

  ManifestCopy(Path directory) {
    this.directory = directory;
  }

  /** Copies the manifest if it has changed. That happens with flushes and compactions, so most calls only read the file's length. */
  synchronized void update() throws IOException {
    if (copied != null && copied.toFile().length() == content.length) {
      return;
    }
    Path manifest = namedByCurrent(directory).orElse(null);
    byte[] now = manifest == null ? new byte[0] : readIfStillThere(manifest);
    // A manifest that did not merely grow is damaged, and must not replace its copy.
    if (manifest != null
        && now.length > 0
        && (!manifest.equals(copied) || startsWith(now, content))) {
      DurableFiles.writeChecked(
          directory.resolve(COPY),
          ByteBuffer.allocate(Long.BYTES + now.length)
              .putLong(number(manifest))
              .put(now)
              .array());
      copied = manifest;
      content = now;
    }
  }

  /** Repairs the manifest of a closed database, and the file that names it, as far as the copy allows. */
  static void repair(Path directory) throws IOException {
    byte[] copy = DurableFiles.readChecked(directory.resolve(COPY));
    Optional<Path> manifest = namedByCurrent(directory);
    Optional<Path> newest = manifest.isPresent() ? manifest : newestManifest(directory);
    if (copy != null) {
      long number = ByteBuffer.wrap(copy).getLong();
      if (newest.isEmpty() || number(newest.get()) <= number) {
        newest =
            Optional.of(directory.resolve(String.format(Locale.ROOT, "MANIFEST-%06d", number)));
        restore(newest.get(), Arrays.copyOfRange(copy, Long.BYTES, copy.length));
        dropTornTail(newest.get(), copy.length - Long.BYTES);
      } else {
        dropTornTail(newest.get(), 0);
      }
    }
    if (newest.isPresent() && !newest.equals(namedByCurrent(directory))) {
      LOG.warn("repairing the damaged file {}; no data is lost", directory.resolve(CURRENT));
      makeCurrent(newest.get());
    }
  }

  /** Gives a checkpoint the start of a manifest as its current manifest, with a copy. */
  static void checkpoint(Path manifest, long length, Path directory) throws IOException {
    Path target = directory.resolve(manifest.getFileName());
    byte[] start = new byte[Math.toIntExact(length)];
    try (RandomAccessFile file = new RandomAccessFile(manifest.toFile(), "r")) {
      file.readFully(start);
    }
    DurableFiles.replace(target, start);
    makeCurrent(target);
    new ManifestCopy(directory).update();
  }

  static boolean isManifest(Path file) {
    return MANIFEST.matcher(String.valueOf(file.getFileName())).matches();
  }

  private static void makeCurrent(Path manifest) throws IOException {
    DurableFiles.replace(
        manifest.resolveSibling(CURRENT),
        (manifest.getFileName() + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  /**
   * Truncates a manifest at an unreadable record that the copy lacks. RocksDB deletes the files that a record replaces only after syncing it. So a torn
   * record loses nothing, and a damaged one shows as a missing table or log.
   */
  private static void dropTornTail(Path manifest, long copiedBytes) throws IOException {
    long length = Math.max(copiedBytes, RocksLogs.soundLength(manifest));
    if (length < Files.size(manifest)) {
      LOG.info("discarding an incomplete record at the end of {}", manifest);
      try (RandomAccessFile file = new RandomAccessFile(manifest.toFile(), "rw")) {
        file.setLength(length);
        file.getFD().sync();
      }
    }
  }

  private static void restore(Path manifest, byte[] prefix) throws IOException {
    byte[] found = DurableFiles.readIfExists(manifest);
    if (!startsWith(found, prefix)) {
      LOG.warn("repairing the damaged file {} from its copy", manifest);
      byte[] repaired = Arrays.copyOf(found, Math.max(found.length, prefix.length));
      System.arraycopy(prefix, 0, repaired, 0, prefix.length);
      DurableFiles.replace(manifest, repaired);
    }
  }

  private static Optional<Path> namedByCurrent(Path directory) throws IOException {
    String line = new String(
        DurableFiles.readIfExists(directory.resolve(CURRENT)), StandardCharsets.US_ASCII);
    return Optional.of(line)
        .filter(text -> text.endsWith("\n"))
        .map(text -> text.substring(0, text.length() - 1))
        .filter(MANIFEST.asMatchPredicate())
        .map(directory::resolve)
        .filter(Files::exists);
  }

  private static Optional<Path> newestManifest(Path directory) throws IOException {
    return DurableFiles.list(directory).stream()
        .filter(ManifestCopy::isManifest)
        .max(Comparator.comparingLong(ManifestCopy::number));
  }

  /** RocksDB may replace its manifest at any time; the next update then copies the new one. */
  private static byte[] readIfStillThere(Path manifest) throws IOException {
    try {
      return DurableFiles.readIfExists(manifest);
    } catch (IOException e) {
      if (Files.exists(manifest)) {
        throw e;
      }
      return new byte[0];
    }
  }

  private static long number(Path manifest) {
    String name = String.valueOf(manifest.getFileName());
    return Long.parseLong(name.substring(name.indexOf('-') + 1));
  }

  private static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length >= prefix.length
        && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }
}
