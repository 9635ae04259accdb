package io.miso.node.storage.store;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library. An installed MISO has it unpacked in {@code native/} beside RocksDB's jar. Otherwise it is extracted from the jar to
 * the temporary directory or, if that is read-only or {@code noexec}, to the data directory.
 *
 * <p>RocksDB's own extraction is not used: it leaves 17 MB behind whenever the process is killed, and cannot be retried after a failure.
 */
final class RocksLibrary {
  private static final Logger LOG = LoggerFactory.getLogger(RocksLibrary.class);

  private RocksLibrary() {}

  /** Loads the library unless it is loaded, and returns why that is impossible. */
  static synchronized Optional<String> load(Path dataDirectory) {
    List<String> failures = new ArrayList<>();
    try {
      boolean loaded = RocksDB.rocksdbVersion() != null
          || loadInstalled(failures)
          || extractAndLoad(Path.of(System.getProperty("java.io.tmpdir")), failures)
          || extractAndLoad(dataDirectory, failures);
      if (loaded) {
        return Optional.empty();
      }
    } catch (NoClassDefFoundError e) {
      failures.add("org.rocksdb:rocksdbjni is not on the class path");
    } catch (UnsupportedOperationException e) {
      failures.add(noLibrary());
    }
    return Optional.of(String.join("; ", failures.stream().distinct().toList()));
  }

  /** Does not use the class's code source, because an AOT cache keeps the path that the jar had when the cache was created. */
  private static boolean loadInstalled(List<String> failures) {
    URL member = RocksDB.class.getResource("RocksDB.class");
    try {
      if (member == null
          || !(member.openConnection() instanceof JarURLConnection jar)
          || !jar.getJarFileURL().getProtocol().equals("file")) {
        return false;
      }
      Path directory = Path.of(jar.getJarFileURL().toURI()).resolveSibling("native");
      return Files.exists(directory.resolve(fileName())) && loadFrom(directory, failures);
    } catch (IOException | URISyntaxException | IllegalArgumentException e) {
      failures.add("cannot locate " + member);
      return false;
    }
  }

  private static boolean extractAndLoad(Path parent, List<String> failures) {
    String resource = "/" + Environment.getJniLibraryFileName("rocksdb");
    try (InputStream library = RocksDB.class.getResourceAsStream(resource)) {
      // RocksDB takes every 32-bit Linux for x86.
      if (library == null || System.getProperty("os.arch").startsWith("arm")) {
        failures.add(noLibrary());
        return false;
      }
      Path directory = Files.createTempDirectory(parent, "miso.native-");
      try {
        Files.copy(library, directory.resolve(fileName()));
        return loadFrom(directory, failures);
      } finally {
        remove(directory);
      }
    } catch (IOException e) {
      failures.add("cannot extract it to " + parent + ": " + e);
      return false;
    }
  }

  private static boolean loadFrom(Path directory, List<String> failures) {
    try {
      RocksDB.loadLibrary(List.of(directory.toAbsolutePath().toString()));
      return true;
    } catch (UnsatisfiedLinkError e) {
      failures.add(String.valueOf(e.getMessage()));
      return false;
    }
  }

  private static void remove(Path directory) {
    try {
      DurableFiles.delete(directory);
    } catch (IOException e) {
      LOG.debug("cannot delete {}; Windows keeps a loaded library locked", directory, e);
    }
  }

  /** Returns the name that {@link RocksDB#loadLibrary(List)} looks for, which differs from the name in the jar. */
  private static String fileName() {
    return Environment.getJniLibraryFileName("rocksdbjni");
  }

  private static String noLibrary() {
    return "there is none for " + System.getProperty("os.name") + " on "
        + System.getProperty("os.arch");
  }
}
