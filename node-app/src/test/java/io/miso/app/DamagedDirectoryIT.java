package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts on a randomly damaged data directory, never returns a wrong value, and gets the damaged values back from a peer. */
@Tag("system")
@Tag("long")
final class DamagedDirectoryIT {
  private static final int DAMAGES = Integer.getInteger("miso.damages", 20);
  private static final int FIRST_SEED = Integer.getInteger("miso.seed", 0);
  private static final int COUNTERS = 1_000;
  private static final int SERIES = 5;

  @TempDir
  private Path directory;

  @Test
  void withoutAPeer_everyReadIsRightOrFails() throws IOException {
    Path data = directory.resolve("data");
    Path crashed = directory.resolve("crashed");
    long[] values = new long[COUNTERS];
    for (int start = 0; start < 3; start++) {
      try (MisoNode node = LocalNodes.start(data);
          Miso miso = LocalNodes.function(node)) {
        write(miso, values, new Random(start), COUNTERS);
        if (start == 2) {
          var unused = miso.statefulObject().sync(Duration.ofSeconds(10)); // waits for the commit
          LocalNodes.copy(data, crashed);
        }
      }
    }
    int served = 0;
    for (int seed = FIRST_SEED; seed < FIRST_SEED + DAMAGES; seed++) {
      Path copy = LocalNodes.copy(seed % 2 == 0 ? data : crashed, directory.resolve("" + seed));
      String what = damage(copy, seed);
      try (MisoNode node = LocalNodes.start(copy);
          Miso miso = LocalNodes.function(node)) {
        served += readable(miso, values, what);
      }
    }
    assertThat(served).as("reads that succeeded").isGreaterThan(DAMAGES * COUNTERS / 4);
  }

  /** A node that has become incomplete stays so, and asks its peer about every name. So each series starts with new nodes. */
  @Test
  void withAPeer_everyValueComesBack() throws Exception {
    List<Callable<Void>> all = new ArrayList<>();
    for (int seed = FIRST_SEED; seed < FIRST_SEED + DAMAGES; seed += SERIES) {
      int first = seed;
      all.add(() -> {
        damageRepeatedly(first, Math.min(first + SERIES, FIRST_SEED + DAMAGES));
        return null;
      });
    }
    // A series mostly waits for its nodes to connect and to stop.
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      assertThat(threads.invokeAll(all))
          .allSatisfy(series -> assertThatCode(series::get).doesNotThrowAnyException());
    } finally {
      threads.shutdownNow();
    }
  }

  private void damageRepeatedly(int firstSeed, int endSeed) throws IOException {
    Path series = Files.createDirectory(directory.resolve("from-" + firstSeed));
    Path data = series.resolve("data");
    long[] values = new long[COUNTERS];
    try (MisoNode peer = LocalNodes.start(series.resolve("peer"));
        Miso there = LocalNodes.function(peer)) {
      there.statefulObject().registerServerlessFunction();
      String what = "no damage";
      for (int seed = firstSeed; seed <= endSeed; seed++) {
        try (MisoNode node = recover(data, peer, values, what);
            Miso here = LocalNodes.function(node)) {
          write(here, values, new Random(seed), seed == firstSeed ? 3 * COUNTERS : COUNTERS / 10);
          DaemonCluster.sync(here, 1);
          assertThat(readable(there, values, "the peer, after " + what)).isEqualTo(COUNTERS);
          if (seed % 2 == 1) {
            data = LocalNodes.copy(data, series.resolve("" + seed)); // as a crash leaves it
          }
        }
        what = damage(data, seed);
      }
    }
  }

  /** Starts a node and waits for all values. A running node stops if it cannot name its loss, so it may take a second start. */
  private static MisoNode recover(Path data, MisoNode peer, long[] values, String what) {
    for (int start = 0; start < 2; start++) {
      MisoNode node = LocalNodes.start(data, peer);
      Future<?> stopped = node.whenStopped().toCompletableFuture();
      boolean isRecovered = false;
      try (Miso miso = LocalNodes.function(node)) {
        MisoProcess.await(
            "all values after " + what,
            () -> stopped.isDone() || readable(miso, values, what) == COUNTERS);
        isRecovered = !stopped.isDone();
      } finally {
        if (!isRecovered) {
          node.close();
        }
      }
      if (isRecovered) {
        return node;
      }
    }
    throw new AssertionError("the node stopped twice after " + what);
  }

  private static void write(Miso miso, long[] values, Random random, int additions) {
    List<CompletableFuture<Long>> writes = new ArrayList<>();
    random.ints(additions, 0, COUNTERS).forEach(number -> {
      writes.add(counter(miso, number).addAsync(1).toCompletableFuture());
      values[number]++;
    });
    writes.forEach(CompletableFuture::join);
  }

  /** Returns how many counters can be read. Each of them must be right. */
  private static int readable(Miso miso, long[] values, String what) {
    List<CompletableFuture<Long>> reads = IntStream.range(0, COUNTERS)
        .mapToObj(number -> counter(miso, number).getValueAsync().toCompletableFuture())
        .toList();
    int readable = 0;
    for (int number = 0; number < COUNTERS; number++) {
      try {
        assertThat(reads.get(number).join())
            .as("counter %d, %s", number, what)
            .isEqualTo(values[number]);
        readable++;
      } catch (CompletionException e) {
        assertThat(e).as(what).hasCauseInstanceOf(MisoException.Unavailable.class);
      }
    }
    return readable;
  }

  /** Damages one file, mostly a table or a log, and returns a description. */
  private static String damage(Path data, int seed) throws IOException {
    Random random = new Random(new Random(seed).nextLong());
    List<Path> files = new ArrayList<>();
    try (Stream<Path> all = Files.list(data.resolve("miso.db"))) {
      all.sorted()
          .filter(file -> file.toFile().length() > 0)
          .forEach(file -> files.addAll(
              Collections.nCopies(file.toString().matches(".*\\.(sst|log)") ? 8 : 1, file)));
    }
    Path file = files.get(random.nextInt(files.size()));
    byte[] bytes = Files.readAllBytes(file);
    int at = random.nextInt(bytes.length);
    String what = "seed " + seed + ", " + file.getFileName() + " at " + at + " of " + bytes.length;
    switch (random.nextInt(8)) {
      case 0 -> {
        Files.delete(file);
        return what + ", deleted";
      }
      case 1 -> bytes = Arrays.copyOf(bytes, at);
      case 2, 3 -> Arrays.fill(bytes, at, Math.min(bytes.length, at + 512), (byte) 0);
      default -> bytes[at] ^= (byte) (1 << random.nextInt(8));
    }
    Files.write(file, bytes);
    return what;
  }

  private static PNCounter counter(Miso miso, int number) {
    return miso.statefulObject().getPNCounter("counter-" + number);
  }
}
