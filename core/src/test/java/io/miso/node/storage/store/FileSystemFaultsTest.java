package io.miso.node.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.Effort;
import io.miso.node.identity.NodeClock;
import io.miso.node.security.OperatorToken;
import io.miso.node.storage.Backup;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.Turns;
import io.miso.node.storage.store.TracedDisk.Call;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a store under strace, which shows what each file has synced, and can refuse system calls. */
@Tag("system")
final class FileSystemFaultsTest {
  private static final int STARTS = 2;
  private static final int BATCHES_PER_START = 30;
  private static final int KEYS = 300;

  /** So little that the batches cause flushes and a compaction. */
  private static final long MEMORY_BYTES = 384 << 10;

  private static final String DATA = "state/data";
  private static final String ACKNOWLEDGED = "acknowledged";

  /** The content after each batch. */
  private final List<Map<String, String>> history = new ArrayList<>();

  @TempDir
  private Path root;

  FileSystemFaultsTest() throws IOException {
    Model model = new Model();
    for (int number = 0; number <= STARTS * BATCHES_PER_START + 1; number++) {
      history.add(new TreeMap<>(model.entries));
      batch(number).applyTo(model);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "JAVA"})
  void powerCutBeforeAnySync_losesNothingAcknowledged(StoreKind kind) throws Exception {
    Path mount = Files.createDirectory(root.toRealPath().resolve("mount"));
    Path trace = trace(
        Child.class, TracedDisk.STRACE_OPTIONS, kind.name(), mount.resolve(DATA).toString());
    TracedDisk disk = new TracedDisk(mount);
    int acknowledged = 0;
    int seed = 0;
    for (Call call : TracedDisk.calls(trace)) {
      if (disk.isTargetOf(call)) {
        int cuts = call.name().endsWith("sync") ? Effort.of("miso.cuts", 1, 10) : 0;
        for (int cut = 0; cut < cuts; cut++) {
          cutPower(disk, seed++, acknowledged, call);
        }
        disk.apply(call);
      } else if (call.prints(ACKNOWLEDGED)) {
        acknowledged++;
      }
    }
    assertThat(acknowledged).isEqualTo(STARTS * BATCHES_PER_START).isLessThan(seed);
  }

  @ParameterizedTest
  @EnumSource(names = {"ROCKS", "JAVA"})
  void lastCommitDestroyedAtAPowerCut_isReportedAfterTheBackgroundSync(StoreKind kind)
      throws Exception {
    Path mount = Files.createDirectory(root.toRealPath().resolve("mount"));
    Path trace = trace(Crash.class, TracedDisk.STRACE_OPTIONS, kind.name(), mount.toString());
    TracedDisk disk = new TracedDisk(mount);
    TracedDisk.calls(trace).stream().filter(disk::isTargetOf).forEach(disk::apply);

    for (int seed = 0; seed < 8; seed++) {
      Path image = root.resolve("image-" + seed);
      disk.cutPower(image, new Random(new Random(seed).nextLong()));
      for (Path log :
          DamageTrial.files(image.resolve("miso.db"), name -> name.matches(".*\\.(log|mv)"))) {
        byte[] bytes = Files.readAllBytes(log);
        Files.write(log, Arrays.copyOf(bytes, bytes.length - 1));
      }
      try (KeyValueStore store = kind.open(image)) {
        assertThat(store.loss().recentWrites()).as("seed %d", seed).isTrue();
      }
    }
  }

  @Test
  void backup_needsNoHardLinks() throws Exception {
    Path backup = root.resolve("backup");

    Path trace = trace(
        Child.class,
        List.of("--trace=/^link", "--inject=/^link:error=EPERM"),
        StoreKind.ROCKS.name(),
        root.resolve(DATA).toString(),
        backup.toString());

    assertThat(trace).content().contains("INJECTED");
    assertRecovers(backup, STARTS * BATCHES_PER_START);
  }

  private void cutPower(TracedDisk disk, int seed, int acknowledged, Call before)
      throws IOException {
    Path image = root.resolve("image");
    // The first numbers of generators with consecutive seeds are similar.
    disk.cutPower(image, new Random(new Random(seed).nextLong()));
    try {
      assertRecovers(image.resolve(DATA), acknowledged);
    } catch (AssertionError | IOException e) {
      throw new AssertionError("seed " + seed + ", before the sync of " + before.text(0), e);
    }
    DurableFiles.delete(image);
  }

  private void assertRecovers(Path data, int acknowledged) throws IOException {
    Model model = new Model();
    try (DataDirectory directory = take(data)) {
      assertThat(OperatorToken.in(data)).matches("\\p{XDigit}{64}");
      try (KeyValueStore store = directory.openStore(StoreKind.MEMORY_BYTES)) {
        model.entries.putAll(Model.read(store, KeyRange.ALL));
        assertThat(history.indexOf(model.entries)).isBetween(acknowledged, acknowledged + 1);
        model.write(store, Model.randomBatch(new Random(acknowledged), KEYS, 5));
      }
      try (KeyValueStore store = directory.openStore(StoreKind.MEMORY_BYTES)) {
        assertThat(store.loss()).isEqualTo(Loss.NONE);
        assertThat(Model.read(store, KeyRange.ALL).equals(model.entries)).isTrue();
      }
    }
    assertThat(data.resolve("miso.damaged")).doesNotExist();
  }

  private Path trace(Class<?> main, List<String> options, String... arguments) throws Exception {
    Path trace = root.resolve("trace");
    List<String> command = new ArrayList<>(
        List.of("strace", "-fqq", "--seccomp-bpf", "--signal=none", "--output=" + trace));
    command.addAll(options);
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(
        "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = Model.text(child.getInputStream().readAllBytes());
    assertThat(child.waitFor()).as(output).isZero();
    return trace;
  }

  private static DataDirectory take(Path data) throws IOException {
    return new Turns(data, "box")
        .take(Address.parse("127.0.0.1:1"), Duration.ZERO, NodeClock.system(), () -> {})
        .directory();
  }

  /** Every third batch spans blocks of RocksDB's log. */
  private static Batch batch(int number) {
    return Model.randomBatch(new Random(number), KEYS, number % 3 == 0 ? 500 : 20);
  }

  /** A traced process that ends without closing its store. Its arguments are the kind of store and the data directory. */
  static final class Crash {
    private Crash() {}

    public static void main(String[] arguments) throws IOException {
      ManualScheduler scheduler = new ManualScheduler();
      KeyValueStore store = StoreKind.valueOf(arguments[0]).open(Path.of(arguments[1]), scheduler);
      store.write(batch(1));
      store.write(batch(2));
      scheduler.runAll();
      TracedDisk.endTrace();
      Runtime.getRuntime().halt(0);
    }
  }

  /** The traced process. Its arguments are the kind of store, the data directory and, optionally, the directory for a backup. */
  static final class Child {
    private Child() {}

    public static void main(String[] arguments) throws IOException {
      try (DataDirectory directory = take(Path.of(arguments[1]))) {
        OperatorToken.in(directory.path());
        StoreKind.valueOf(arguments[0]).open(directory.path()).close();
        for (int start = 0; start < STARTS; start++) {
          try (KeyValueStore store = directory.openStore(MEMORY_BYTES)) {
            for (int number = 0; number < BATCHES_PER_START; number++) {
              store.write(batch(start * BATCHES_PER_START + number));
              System.out.print(ACKNOWLEDGED);
              System.out.flush();
            }
            if (arguments.length > 2 && start == STARTS - 1) {
              backUp(store, Path.of(arguments[2]));
            }
          }
        }
      }
      TracedDisk.endTrace();
    }

    private static void backUp(KeyValueStore store, Path target) throws IOException {
      try (Snapshot snapshot = store.snapshot();
          Backup backup = Backup.into(target)) {
        backup.copy(snapshot.sizes(), (file, offset) -> snapshot.read(file, offset, 1 << 20));
        backup.finish();
      }
    }
  }
}
