package io.miso.node.storage.store;

import static io.miso.node.storage.store.Model.bytes;
import static io.miso.node.storage.store.StoreKind.MEMORY_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.DiskException;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What needs a process of its own: a kill, a disk that refuses writes, and a missing native library. */
@EnabledOnOs({OS.LINUX, OS.MAC})
final class StoreProcessTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir
  private Path directory;

  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "JAVA"})
  void kill_losesNothingAcknowledged(StoreKind kind) throws Exception {
    kind.open(directory).close();
    Process child = start(CLASS_PATH, "count");
    int acknowledged;
    try (BufferedReader lines = child.inputReader(StandardCharsets.UTF_8)) {
      assertThat(lines.lines().anyMatch("> 50"::equals)).isTrue();
      child.toHandle().destroyForcibly();
      acknowledged =
          50 + (int) lines.lines().filter(line -> line.startsWith("> ")).count();
    } finally {
      child.destroyForcibly().waitFor();
    }

    Model model = new Model();
    try (KeyValueStore store = kind.open(directory)) {
      int last = Integer.parseInt(Model.text(Objects.requireNonNull(store.get(bytes("last")))));
      for (int number = 1; number <= last; number++) {
        Child.batch(number).applyTo(model);
      }
      assertThat(last).isGreaterThanOrEqualTo(acknowledged);
      assertThat(Model.read(store, KeyRange.ALL)).isEqualTo(model.entries);
      assertThat(store.loss()).isEqualTo(Loss.NONE);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "JAVA"})
  void failedWrite_leavesTheStoreReadable_andWritesResume(StoreKind kind) throws Exception {
    kind.open(directory).close();

    assertThat(run(CLASS_PATH, "overflow")).containsExactly("NOT_WRITABLE", "before");

    try (KeyValueStore store = kind.open(directory)) {
      assertThat(Model.read(store, KeyRange.ALL).keySet()).containsExactly("after", "before");
      assertThat(store.loss()).isEqualTo(Loss.NONE);
    }
  }

  @Test
  void withoutRocksDb_aNewStoreIsPureJava_andARocksDbIsRefused(@TempDir Path rocks)
      throws Exception {
    StoreKind.ROCKS.open(rocks).close();
    String withoutRocks = Pattern.compile(File.pathSeparator)
        .splitAsStream(CLASS_PATH)
        .filter(entry -> !entry.contains("rocksdbjni"))
        .collect(Collectors.joining(File.pathSeparator));

    assertThat(run(withoutRocks, "open", rocks.toString()))
        .singleElement()
        .asString()
        .contains("was written by RocksDB", "rocksdbjni is not on the class path");
    assertThat(directory.resolve("miso.db/entries.mv")).exists();
  }

  private List<String> run(String classPath, String... arguments) throws Exception {
    Process child = start(classPath, arguments);
    try (BufferedReader lines = child.inputReader(StandardCharsets.UTF_8)) {
      List<String> said = lines
          .lines()
          .filter(line -> line.startsWith("> "))
          .map(line -> line.substring(2))
          .toList();
      assertThat(child.waitFor()).isZero();
      return said;
    }
  }

  /** Starts a process whose files cannot exceed 20 MB. It has no temporary directory, so RocksDB's library goes to the data directory. */
  private Process start(String classPath, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(
        "bash",
        "-c",
        "ulimit -f 20000 && exec \"$0\" \"$@\"",
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-Xmx256m",
        "-Djava.io.tmpdir=" + directory.resolve("absent"),
        "-cp",
        classPath,
        Child.class.getName(),
        directory.toString()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /** The other process. */
  static final class Child {
    private Child() {}

    public static void main(String[] arguments) throws IOException {
      try (DataDirectory directory = DataDirectory.take(Path.of(arguments[0]));
          KeyValueStore store = directory.openStore(MEMORY_BYTES)) {
        switch (arguments[1]) {
          case "count" -> count(store);
          case "overflow" -> overflow(store);
          case "open" -> open(Path.of(arguments[2]));
          default -> throw new IllegalArgumentException(arguments[1]);
        }
      }
    }

    static Batch batch(int number) {
      return Model.randomBatch(new Random(number), 500, 20).put(bytes("last"), bytes("" + number));
    }

    private static void count(KeyValueStore store) throws IOException {
      for (int number = 1; number < 100_000; number++) {
        store.write(batch(number));
        say(number);
      }
    }

    private static void overflow(KeyValueStore store) throws IOException {
      store.write(new Batch().put(bytes("before"), new byte[0]));
      try {
        store.write(new Batch().put(bytes("large"), new byte[21 << 20]));
      } catch (DiskException e) {
        say(e.reason());
      }
      Model.read(store, KeyRange.ALL).keySet().forEach(Child::say);
      store.write(new Batch().put(bytes("after"), new byte[0]));
    }

    private static void open(Path other) throws IOException {
      try (DataDirectory directory = DataDirectory.take(other)) {
        directory.openStore(MEMORY_BYTES).close();
      } catch (DiskException e) {
        say(String.valueOf(e.getMessage()));
      }
    }

    private static void say(Object line) {
      System.out.println("> " + line);
    }
  }
}
