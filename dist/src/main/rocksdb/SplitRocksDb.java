import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Splits RocksDB's jar, which has 90 MB of native libraries for 15 platforms, into a jar without them and the unpacked libraries for Linux with glibc
 * on amd64 and arm64. An unpacked library loads without a writable, executable temporary directory.
 *
 * <p>Usage: {@code java -cp CLASS_PATH_WITH_ROCKSDB SplitRocksDb.java FOLDER}
 */
final class SplitRocksDb {
  private static final String IN_JAR = "librocksdbjni-";

  /** The prefix that {@code RocksDB.loadLibrary(List)} expects. */
  private static final String UNPACKED = "librocksdbjnijni-";

  private static final List<String> PLATFORMS = List.of("linux64.so", "linux-aarch64.so");

  public static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[0]);
    Path libraries = Files.createDirectories(folder.resolve("native"));
    JarURLConnection source =
        (JarURLConnection) ClassLoader.getSystemResource("org/rocksdb/RocksDB.class").openConnection();
    try (JarFile jar = source.getJarFile()) {
      copyWithoutLibraries(jar, folder.resolve(Path.of(jar.getName()).getFileName()));
      for (String platform : PLATFORMS) {
        try (InputStream library = jar.getInputStream(jar.getEntry(IN_JAR + platform))) {
          Files.copy(library, libraries.resolve(UNPACKED + platform), StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  private static void copyWithoutLibraries(JarFile jar, Path target) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(target))) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        if (!entry.getName().startsWith(IN_JAR)) {
          ZipEntry copy = new ZipEntry(entry.getName());
          copy.setTimeLocal(entry.getTimeLocal());
          out.putNextEntry(copy);
          jar.getInputStream(entry).transferTo(out);
        }
      }
    }
  }
}
