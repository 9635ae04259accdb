import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Copies the jars that have native libraries without those that MISO does not use, and unpacks RocksDB's libraries for Linux with glibc on amd64 and
 * arm64. An unpacked library loads without a writable, executable temporary directory.
 *
 * <p>Netty keeps its epoll transport. Its OpenSSL is unused, because TLS comes from the JDK, and so are JLine's libraries, because {@code miso top}
 * runs {@code stty}.
 *
 * <p>Usage: {@code java -cp CLASS_PATH_WITH_THE_JARS TrimJars.java FOLDER}
 */
final class TrimJars {
  private static final String ROCKSDB = "org/rocksdb/RocksDB.class";

  /** One class of each jar. The archive's descriptor must exclude the same jars. */
  private static final List<String> JARS =
      List.of(ROCKSDB, "io/grpc/netty/shaded/io/grpc/netty/NettyChannelBuilder.class", "org/jline/nativ/JLineLibrary.class");

  private static final Pattern UNUSED = Pattern.compile("(?!.*_epoll_).*\\.(so|dll|jnilib|dylib)");
  private static final List<String> PLATFORMS = List.of("linux64.so", "linux-aarch64.so");
  private static final String IN_JAR = "librocksdbjni-";

  /** The prefix that {@code RocksDB.loadLibrary(List)} expects. */
  private static final String UNPACKED = "librocksdbjnijni-";

  public static void main(String[] arguments) throws IOException {
    Path folder = Path.of(arguments[0]);
    Path libraries = Files.createDirectories(folder.resolve("native"));
    for (String member : JARS) {
      try (JarFile jar = jarWith(member)) {
        copyWithoutUnused(jar, folder.resolve(Path.of(jar.getName()).getFileName()));
      }
    }
    try (JarFile jar = jarWith(ROCKSDB)) {
      for (String platform : PLATFORMS) {
        try (InputStream library = jar.getInputStream(jar.getEntry(IN_JAR + platform))) {
          Files.copy(library, libraries.resolve(UNPACKED + platform), StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  private static JarFile jarWith(String member) throws IOException {
    JarURLConnection connection = (JarURLConnection) ClassLoader.getSystemResource(member).openConnection();
    connection.setUseCaches(false);
    return connection.getJarFile();
  }

  private static void copyWithoutUnused(JarFile jar, Path target) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(target))) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        if (!UNUSED.matcher(entry.getName()).matches()) {
          ZipEntry copy = new ZipEntry(entry.getName());
          copy.setTimeLocal(entry.getTimeLocal());
          out.putNextEntry(copy);
          jar.getInputStream(entry).transferTo(out);
        }
      }
    }
  }
}
