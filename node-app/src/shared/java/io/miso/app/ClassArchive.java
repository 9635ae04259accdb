package io.miso.app;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.daemon.WarmUp;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A class data archive like the launcher's, which halves the start time of the processes that tests run. */
final class ClassArchive {
  private static final List<String> ENTRIES =
      List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));
  private static final List<String> JARS =
      ENTRIES.stream().filter(entry -> entry.endsWith(".jar")).toList();

  private ClassArchive() {}

  /**
   * Returns the JVM options for the class path of this test, and creates the archive on first use. Only the daemon's integration tests ask for one: a JVM
   * archives only classes from jars, and other tests start too few processes to win back the training run.
   *
   * @param java the command that starts a JVM, with its options
   */
  static synchronized List<String> options(List<String> java) {
    // The class path of an archive has to be a prefix of the one in use.
    Stream<String> folders = ENTRIES.stream().filter(entry -> !JARS.contains(entry));
    List<String> options = new ArrayList<>(List.of(
        "-cp",
        String.join(File.pathSeparator, Stream.concat(JARS.stream(), folders).toList())));
    if (Boolean.getBoolean("miso.test.class-archive")) {
      options.add("-XX:SharedArchiveFile=" + archive(java));
      // As in the launcher: the JVM prints remarks about the archive on standard output.
      options.add(Runtime.version().feature() < 25 ? "-Xlog:cds*=off" : "-Xlog:cds*=off,aot*=off");
    }
    return options;
  }

  private static Path archive(List<String> java) {
    List<Long> times = JARS.stream().map(jar -> new File(jar).lastModified()).toList();
    int build = List.of(Runtime.version().toString(), JARS, times).hashCode();
    Path archive = Path.of("target", "test-classes-%08x.jsa".formatted(build)).toAbsolutePath();
    // The lock lets a second test JVM wait for the archive of the first.
    try (FileChannel lock = FileChannel.open(Path.of(archive + ".lock"), CREATE, WRITE)) {
      lock.lock();
      if (!Files.exists(archive)) {
        create(java, archive);
      }
      return archive;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes under another name first, so that an interrupted run leaves no partial archive. */
  private static void create(List<String> java, Path archive) throws IOException {
    Path partial = Path.of(archive + ".partial");
    List<String> command = new ArrayList<>(java);
    command.add("-XX:ArchiveClassesAtExit=" + partial);
    command.addAll(List.of("-cp", String.join(File.pathSeparator, JARS), WarmUp.class.getName()));
    Process warmUp = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(warmUp.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(warmUp.onExit().join().exitValue()).as(output).isZero();
    Files.move(partial, archive, StandardCopyOption.ATOMIC_MOVE);
  }
}
