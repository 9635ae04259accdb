package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.app.DaemonCluster.Daemon;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.node.storage.DataDirectory;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORSet;
import io.miso.sdk.PNCounter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A daemon in mode sync loses no acknowledged write if it is killed under load, or if its disk fills up. */
@Tag("system")
@Tag("long")
final class StorageFaultsIT {
  private static final int KILLS = Integer.getInteger("miso.kills", 20);
  private static final int FULL_DISKS = 4;
  private static final int COUNTERS = 2_000;
  private static final int CALLERS = 8;
  private static final String FUNCTION = "kept";

  @TempDir
  private Path directory;

  /** For each counter, the additions that were acknowledged, and those that were not refused. */
  private final AtomicLongArray acknowledged = new AtomicLongArray(COUNTERS);

  private final AtomicLongArray possible = new AtomicLongArray(COUNTERS);
  private final AtomicLong answers = new AtomicLong();
  private final ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
  private final Random random = new Random(1);

  @AfterEach
  void stopCallers() {
    threads.shutdownNow();
  }

  @Test
  void killsUnderLoad_loseNothingAcknowledged() throws Exception {
    try (DaemonCluster cluster = start(directory.resolve("data"))) {
      Daemon daemon = cluster.daemon(0);
      NodeLabel id = daemon.status().getNode();
      for (int round = 0; round < KILLS; round++) {
        List<Future<?>> callers;
        try (Miso miso = daemon.open(FUNCTION)) {
          callers = write(miso, 1 + random.nextInt(3_000));
          daemon.process().kill();
        }
        await(callers);
        daemon = cluster.restart(daemon);
        check(daemon);
      }
      assertThat(daemon.status().getNode()).isEqualTo(id);
    }
  }

  @Test
  void fullDisk_refusesWrites_untilThereIsSpaceAgain() throws Exception {
    Path disk = Files.createDirectory(directory.resolve("disk"));
    run("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", disk.toString());
    try (DaemonCluster cluster = start(disk.resolve("data"))) {
      Daemon daemon = cluster.daemon(0);
      for (int round = 0; round < FULL_DISKS; round++) {
        try (Miso miso = daemon.open(FUNCTION)) {
          List<Future<?>> callers = write(miso, 1 + random.nextInt(3_000));
          Daemon running = daemon;
          MisoProcess.await("a failed commit, although the reserve is freed", () -> {
            fill(disk.resolve("filler"));
            return !Files.exists(disk.resolve("data/miso.reserve"))
                && !running.status().getStorage().getFault().isEmpty();
          });
          fill(disk.resolve("filler"));
          await(callers);
        }
        assertThat(daemon.status().getStorage().getFault()).contains("No space left");
        // In every other round the daemon is killed while the disk is full.
        if (round % 2 == 0) {
          Files.delete(disk.resolve("filler"));
          awaitRecovery(daemon);
          check(daemon);
        }
        daemon.process().kill();
        daemon.process().awaitExit();
        Files.deleteIfExists(disk.resolve("filler"));
        daemon = cluster.restart(daemon);
        check(daemon);
      }
    } finally {
      run("umount", "--lazy", disk.toString());
    }
  }

  @Test
  void diskThatAnotherProgramFills_allowsARestartAndDeletions() throws Exception {
    Path disk = Files.createDirectory(directory.resolve("disk"));
    run("mount", "-t", "tmpfs", "-o", "size=32m", "tmpfs", disk.toString());
    try (DaemonCluster cluster = start(disk.resolve("data"))) {
      try (Miso miso = cluster.daemon(0).open(FUNCTION)) {
        counter(miso, 0).add(1);
      }
      MisoProcess.await(
          "a reserve", () -> disk.resolve("data/miso.reserve").toFile().length() >= 4 << 20);
      cluster.daemon(0).process().kill();
      cluster.daemon(0).process().awaitExit();
      fill(disk.resolve("filler"));

      Daemon restarted = cluster.restart(cluster.daemon(0));

      MisoProcess.await(
          "a full disk", () -> restarted.status().getFunctions(0).getFull().equals("disk"));
      try (Miso miso = restarted.open(FUNCTION)) {
        assertThatThrownBy(() -> counter(miso, 1).add(1))
            .isInstanceOf(MisoException.LimitExceeded.class)
            .hasMessageContaining("disk is nearly full");
        assertThat(counter(miso, 0).getValue()).isOne();
        miso.statefulObject("object-0").delete();
        assertThat(counter(miso, 0).getValue()).isZero();
      }
    } finally {
      run("umount", "--lazy", disk.toString());
    }
  }

  @Test
  void journalThatIsLargerThanTheReserve_allowsARestart_andTheDeletionThatFreesIt()
      throws Exception {
    Path disk = Files.createDirectory(directory.resolve("disk"));
    run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString());
    try (DaemonCluster cluster = start(disk.resolve("data"))) {
      MisoProcess.await(
          "a reserve", () -> disk.resolve("data/miso.reserve").toFile().length() >= 8 << 20);
      List<String> elements = fillSet(cluster.daemon(0), 1_100);
      cluster.daemon(0).process().kill();
      cluster.daemon(0).process().awaitExit();
      fill(disk.resolve("filler"));

      Daemon restarted = cluster.restart(cluster.daemon(0));
      try (Miso miso = restarted.open(FUNCTION)) {
        assertThat(set(miso).getValue().containsAll(elements)).isTrue();
        miso.statefulObject("object-0").delete();
        MisoProcess.await(
            "free space",
            () -> disk.toFile().getUsableSpace() > 14 << 20
                || disk.resolve("data/miso.reserve").toFile().exists());
        assertThat(set(miso).size()).isZero();
      }
      assertThat(restarted.process().output()).contains("so checkpoints such as that of");
    } finally {
      run("umount", "--lazy", disk.toString());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lostPage_affectsOnlyItsCollection(boolean hasElements) throws Exception {
    Path data = directory.resolve("data");
    try (DaemonCluster cluster = start(data)) {
      List<String> elements = fillSet(cluster.daemon(0), 200);
      cluster.daemon(0).process().terminate();
      cluster.daemon(0).process().awaitExit();
      deletePage(data, hasElements ? elements.get(100) : "");

      Daemon restarted = cluster.restart(cluster.daemon(0));
      try (Miso miso = restarted.open(FUNCTION)) {
        if (hasElements) {
          assertThatThrownBy(set(miso)::getValue)
              .isInstanceOf(MisoException.Unavailable.class)
              .hasMessageContaining("is damaged");
          assertThat(restarted.status().getStorage().getDamagedCrdts()).isOne();
          assertThat(counter(miso, 1).add(1)).isOne();
          miso.statefulObject("object-0").delete();
          assertThat(set(miso).size()).isZero();
        } else {
          MisoProcess.await("the repair", () -> canRemove(set(miso), elements.get(0)));
          assertThat(set(miso).getValue().equals(Set.copyOf(elements.subList(1, 200))))
              .isTrue();
          assertThat(restarted.process().output()).contains("rebuilding the indexes");
        }
        assertThat(restarted.status().getStorage().getDamagedCrdts()).isZero();
      }
    }
  }

  private static boolean canRemove(ORSet<String> set, String element) {
    try {
      set.remove(element);
      return true;
    } catch (MisoException.Unavailable repairing) {
      return false;
    }
  }

  /** Deletes the last page that contains a text. The last of all is the root of an index. */
  private static void deletePage(Path data, String text) throws IOException {
    try (DataDirectory taken = DataDirectory.take(data);
        KeyValueStore store = taken.openStore(8 << 20)) {
      List<byte[]> found = new ArrayList<>();
      for (Keys.Family family : List.of(Keys.Family.PAGE, Keys.Family.TRANSIENT_PAGE)) {
        Scans.forEach(store, Keys.ofAllLives(family), (key, page) -> {
          if (new String(page, StandardCharsets.ISO_8859_1).contains(text)) {
            found.add(key);
          }
        });
      }
      store.write(new Batch().delete(found.get(found.size() - 1)));
    }
  }

  /** Adds elements of 10 kB that cannot be compressed. */
  private List<String> fillSet(Daemon daemon, int count) {
    List<String> elements = new ArrayList<>();
    byte[] bytes = new byte[7_500];
    try (Miso miso = daemon.open(FUNCTION)) {
      while (elements.size() < count) {
        random.nextBytes(bytes);
        elements.add(Base64.getEncoder().encodeToString(bytes));
        set(miso).add(elements.get(elements.size() - 1));
      }
    }
    return elements;
  }

  private static ORSet<String> set(Miso miso) {
    return miso.statefulObject("object-0").getORSet("large");
  }

  @Test
  void temporaryDirectoryWithNoexec_doesNotCostTheNativeStore() throws Exception {
    Path temporary = Files.createDirectory(directory.resolve("tmp"));
    Path data = directory.resolve("data");
    run("mount", "-t", "tmpfs", "-o", "noexec", "tmpfs", temporary.toString());
    Map<String, String> variables = Map.of(
        "MISO_STORAGE_MODE",
        "sync",
        "MISO_DATA_DIR",
        data.toString(),
        "_JAVA_OPTIONS",
        "-Djava.io.tmpdir=" + temporary);
    try (DaemonCluster cluster = DaemonCluster.start(1, directory, variables);
        Miso miso = cluster.daemon(0).open(FUNCTION)) {
      assertThat(counter(miso, 0).add(1)).isOne();
      assertThat(data.resolve("miso.db").resolve("CURRENT"))
          .as("a file of RocksDB")
          .exists();
    } finally {
      run("umount", "--lazy", temporary.toString());
    }
  }

  private DaemonCluster start(Path data) {
    return DaemonCluster.start(
        1, directory, Map.of("MISO_STORAGE_MODE", "sync", "MISO_DATA_DIR", data.toString()));
  }

  /** Starts callers that each add until a call fails, and waits for some answers. */
  private List<Future<?>> write(Miso miso, int awaitedAnswers) {
    long goal = answers.get() + awaitedAnswers;
    List<Future<?>> callers = new ArrayList<>();
    for (int caller = 0; caller < CALLERS; caller++) {
      Random own = new Random(random.nextLong());
      callers.add(threads.submit(() -> addUntilFailure(miso, own)));
    }
    MisoProcess.await(awaitedAnswers + " answers", () -> answers.get() >= goal);
    return callers;
  }

  private void addUntilFailure(Miso miso, Random own) {
    while (true) {
      int number = own.nextInt(COUNTERS);
      possible.incrementAndGet(number);
      try {
        counter(miso, number).add(1);
      } catch (MisoException.LimitExceeded newCounter) {
        possible.decrementAndGet(number);
        continue;
      } catch (MisoException.Unconfirmed e) {
        return;
      } catch (MisoException.Unavailable | IllegalStateException notApplied) {
        possible.decrementAndGet(number);
        return;
      }
      acknowledged.incrementAndGet(number);
      answers.incrementAndGet();
    }
  }

  /** A value that was read is on disk, so later rounds must find it too. */
  private void check(Daemon daemon) {
    try (Miso miso = daemon.open(FUNCTION)) {
      List<CompletableFuture<Long>> reads = new ArrayList<>();
      for (int number = 0; number < COUNTERS; number++) {
        reads.add(counter(miso, number).getValueAsync().toCompletableFuture());
      }
      for (int number = 0; number < COUNTERS; number++) {
        long value = reads.get(number).join();
        assertThat(value)
            .as("counter %d", number)
            .isBetween(acknowledged.get(number), possible.get(number));
        acknowledged.set(number, value);
        possible.set(number, value);
      }
    }
    assertThat(daemon.process().output()).doesNotContain("damaged");
  }

  private static void awaitRecovery(Daemon daemon) {
    MisoProcess.await(
        "the fault is gone", () -> daemon.status().getStorage().getFault().isEmpty());
  }

  private static void await(List<Future<?>> callers) throws Exception {
    for (Future<?> caller : callers) {
      caller.get();
    }
  }

  private static void fill(Path file) {
    assertThatThrownBy(() -> {
          try (OutputStream out =
              Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (true) {
              out.write(new byte[4096]);
            }
          }
        })
        .hasMessageContaining("No space left");
  }

  private static void run(String... command) throws IOException, InterruptedException {
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
  }

  private static PNCounter counter(Miso miso, int number) {
    return miso.statefulObject("object-" + number % 10).getPNCounter("counter-" + number);
  }
}
