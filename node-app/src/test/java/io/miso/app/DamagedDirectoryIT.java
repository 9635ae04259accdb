package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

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

  @TempDir
  private Path directory;

  private final long[] values = new long[COUNTERS];

  @Test
  void withoutAPeer_everyReadIsRightOrFails() throws IOException {
    Path data = directory.resolve("data");
    Path crashed = directory.resolve("crashed");
    for (int start = 0; start < 3; start++) {
      try (MisoNode node = LocalNodes.start(data);
          Miso miso = LocalNodes.function(node)) {
        write(miso, new Random(start), COUNTERS);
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
        served += readable(miso, what);
      }
    }
    assertThat(served).as("reads that succeeded").isGreaterThan(DAMAGES * COUNTERS / 4);
  }

  @Test
  void withAPeer_everyValueComesBack() throws IOException {
    Path data = directory.resolve("data");
    try (MisoNode peer = LocalNodes.start(directory.resolve("peer"));
        Miso there = LocalNodes.function(peer)) {
      there.statefulObject().registerServerlessFunction();
      String what = "no damage";
      for (int seed = FIRST_SEED; seed <= FIRST_SEED + DAMAGES; seed++) {
        Path next = directory.resolve("" + seed);
        try (MisoNode node = LocalNodes.start(data, peer);
            Miso here = LocalNodes.function(node)) {
          String last = what;
          MisoProcess.await("all values after " + last, () -> readable(here, last) == COUNTERS);
          write(here, new Random(seed), seed == FIRST_SEED ? 3 * COUNTERS : COUNTERS / 10);
          DaemonCluster.sync(here, 1);
          assertThat(readable(there, "the peer, after " + last)).isEqualTo(COUNTERS);
          if (seed % 2 == 1) {
            data = LocalNodes.copy(data, next); // as a crash leaves it
          }
        }
        what = damage(data, seed);
      }
    }
  }

  private void write(Miso miso, Random random, int additions) {
    random.ints(additions, 0, COUNTERS).forEach(number -> {
      counter(miso, number).add(1);
      values[number]++;
    });
  }

  /** Returns how many counters can be read. Each of them must be right. */
  private int readable(Miso miso, String what) {
    return (int) IntStream.range(0, COUNTERS)
        .filter(number -> {
          try {
            assertThat(counter(miso, number).getValue())
                .as("counter %d, %s", number, what)
                .isEqualTo(values[number]);
            return true;
          } catch (MisoException.Unavailable e) {
            return false;
          }
        })
        .count();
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
