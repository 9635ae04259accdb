package io.miso.app.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class ExportTargetTest {
  @TempDir
  private Path directory;

  private static void export(Path path) throws IOException {
    try (ExportTarget target = ExportTarget.of(path)) {
      target.stream().write("new".getBytes(UTF_8));
      target.commit();
    }
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void exportThatIsNotCommitted_leavesTheOldFile_andNoOther() throws IOException {
    Path file = Files.writeString(directory.resolve("backup"), "old");
    try (ExportTarget target = ExportTarget.of(file)) {
      target.stream().write(new byte[100_000]);
    }

    assertThat(file).hasContent("old");
    assertThat(directory.toFile().list()).containsExactly("backup");
  }

  @Test
  void newFile_isPrivate_andAReplacedFile_keepsItsPermissions() throws IOException {
    Path file = directory.resolve("b".repeat(255));
    export(file);
    assertThat(permissions(file)).isEqualTo("rw-------");

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
    export(file);
    assertThat(permissions(file)).isEqualTo("r--r-----");
  }

  @Test
  void symbolicLinks_areFollowed_whetherOrNotTheFileExists() throws IOException {
    Path disk = Files.createDirectories(directory.resolve("disk/deep"));
    Files.createSymbolicLink(directory.resolve("mount"), disk);
    Files.createSymbolicLink(disk.resolve("second"), Path.of("../backup"));
    Path link = Files.createSymbolicLink(directory.resolve("first"), Path.of("mount/second"));
    Path file = directory.resolve("disk/backup");

    export(link);
    assertThat(file).hasContent("new");
    Files.writeString(file, "old");
    export(link);

    assertThat(file).hasContent("new");
    assertThat(link).isSymbolicLink();
  }

  @Test
  void linkLoopsAndDirectories_areRejected() throws IOException {
    Path loop = Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));

    assertThatThrownBy(() -> export(loop)).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> export(directory)).hasMessageContaining("it is a directory");
  }

  @Test
  void namedPipe_isWrittenDirectly() throws Exception {
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    FutureTask<String> reader = new FutureTask<>(() -> {
      try (InputStream in = Files.newInputStream(pipe)) {
        return String.valueOf((char) in.read());
      }
    });
    new Thread(reader).start();

    export(pipe);

    assertThat(reader.get(30, TimeUnit.SECONDS)).isEqualTo("n");
    assertThat(Files.isRegularFile(pipe)).isFalse();
  }

  /** As with {@code --output /dev/fd/3 3>>log}. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void fileThatTheShellOpened_isAppendedTo() throws IOException {
    Path log = directory.toRealPath().resolve("log");
    try (OutputStream open = Files.newOutputStream(log)) {
      open.write("old ".getBytes(UTF_8));
      for (String descriptor : Path.of("/dev/fd").toFile().list()) {
        Path path = Path.of("/dev/fd", descriptor);
        if (Files.exists(path) && Files.isSameFile(path, log)) {
          export(path);
        }
      }
    }

    assertThat(log).hasContent("old new");
  }

  @Test
  void temporaryCopyOfStandardInput_isPrivate() throws IOException {
    try (ImportSource source = ImportSource.of(null, new ByteArrayInputStream(new byte[1]))) {
      assertThat(permissions(source.file())).isEqualTo("rw-------");
    }
  }
}
