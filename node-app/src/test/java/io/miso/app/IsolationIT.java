package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.DaemonCluster.Daemon;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.StatefulObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One function fills two daemons through the SDK. They refuse it, keep serving another, and never exit. */
@Tag("system")
@Tag("long")
final class IsolationIT {
  private static final long SEED = Long.getLong("miso.seed", 1);
  private static final int ROUNDS = 4;
  private static final int CALLS_AT_ONCE = 100;
  private static final int[] VALUE_BYTES = {8, 100, 1_000, 10_000};

  /** A collection of one type. */
  private record Filled(Function<String, CompletionStage<?>> add, LongSupplier size) {}

  @TempDir
  private Path directory;

  private final List<Daemon> daemons = new ArrayList<>();
  private final Random random = new Random(SEED);

  @Test
  void quota_stopsOnlyItsFunction_alsoAfterARestart_untilItDeletes() throws InterruptedException {
    try (DaemonCluster cluster = start("MISO_QUOTAS", "large=20MB")) {
      try (Miso miso = daemons.get(0).open("large")) {
        assertThat(fill(collection(miso, 0), 1_000, 100_000))
            .hasValueSatisfying(refusal -> assertThat(refusal).contains("disk quota"));
      }
      Daemon restarted = crashAndRestart(cluster, 0);

      try (Miso miso = restarted.open("large")) {
        // The restart has compressed the data a little. Alone, these values would fit.
        assertThat(fill(collection(miso, 0), 1_000, 10_000)).isPresent();
        assertSmallFunctionWorks(0);

        miso.statefulObject().delete();
        MisoProcess.await("a free quota", () -> !isAnyFull(restarted));
        assertThat(fill(collection(miso, 0), 1_000, 1_000)).isEmpty();
      }
    }
  }

  @Test
  void randomCollections_fillTheHeaps_underRestarts() throws InterruptedException {
    int first = random.nextInt(ROUNDS);
    List<String> refusals = new ArrayList<>();
    try (DaemonCluster cluster =
        start("_JAVA_OPTIONS", "-Xmx128m -XX:MaxNewSize=16m -XX:+ExitOnOutOfMemoryError")) {
      for (int round = 0; round < ROUNDS; round++) {
        int writer = random.nextInt(2);
        int bytes = VALUE_BYTES[random.nextInt(VALUE_BYTES.length)];
        try (Miso miso = daemons.get(writer).open("large");
            Miso peer = daemons.get(1 - writer).open("large")) {
          Filled collection = collection(miso, first + round);
          fill(collection, bytes, 15_000_000 * (round + 1) / (2 * bytes + 300))
              .ifPresent(refusals::add);
          assertThat(collection(peer, first + round).size().getAsLong())
              .isLessThanOrEqualTo(collection.size().getAsLong());
        }
        assertSmallFunctionWorks(round);
        try (Miso miso = crashAndRestart(cluster, random.nextInt(2)).open("large")) {
          assertThat(IntStream.rangeClosed(first, first + round)
                  .mapToLong(number -> collection(miso, number).size().getAsLong())
                  .sum())
              .isPositive();
        }
      }
      // The collections above move to disk as they grow. A map stays in the heap.
      int writer = random.nextInt(2);
      try (Miso miso = daemons.get(writer).open("large")) {
        fill(map(miso), 1_000, 100_000).ifPresent(refusals::add);
      }
      assertSmallFunctionWorks(ROUNDS);
      try (Miso miso = crashAndRestart(cluster, writer).open("large")) {
        assertThat(map(miso).size().getAsLong()).isPositive();
      }
      assertSmallFunctionWorks(ROUNDS + 1);
      assertThat(refusals).isNotEmpty().allMatch(message -> message.contains("heap"));
    }
  }

  private DaemonCluster start(String variable, String value) {
    DaemonCluster cluster =
        DaemonCluster.start(2, directory, Map.of("MISO_STORAGE_MODE", "async", variable, value));
    daemons.addAll(List.of(cluster.daemon(0), cluster.daemon(1)));
    return cluster;
  }

  private Daemon crashAndRestart(DaemonCluster cluster, int index) throws InterruptedException {
    Daemon daemon = daemons.get(index);
    assertThat(daemon.process().output()).doesNotContain("java.lang.OutOfMemoryError");
    daemon.process().kill();
    daemons.set(index, cluster.restart(daemon));
    return daemons.get(index);
  }

  private static boolean isAnyFull(Daemon daemon) {
    return daemon.status().getFunctionsList().stream()
        .anyMatch(function -> !function.getFull().isEmpty());
  }

  private static Filled collection(Miso miso, int number) {
    StatefulObject object = miso.statefulObject();
    String name = "collection " + number;
    var list = object.getList(name);
    var log = object.getLog(name);
    var set = object.getORSet(name);
    var sorted = object.getSortedSet(name);
    return switch (number % 4) {
      case 0 -> new Filled(list::pushBackAsync, list::size);
      case 1 -> new Filled(log::appendAsync, log::size);
      case 2 -> new Filled(set::addAsync, set::size);
      default -> new Filled(member -> sorted.putAsync(member, member.hashCode()), sorted::size);
    };
  }

  private static Filled map(Miso miso) {
    var map = miso.statefulObject().getORMap("map");
    return new Filled(
        value -> map.getLWWRegister(value.substring(0, 16)).assignAsync(value), map::size);
  }

  /** Adds random values until one is refused, and returns that message. */
  private Optional<String> fill(Filled collection, int bytes, int count) {
    byte[] value = new byte[bytes];
    for (int added = 0; added < count; added += CALLS_AT_ONCE) {
      CompletableFuture<?>[] calls = new CompletableFuture<?>[CALLS_AT_ONCE];
      for (int i = 0; i < calls.length; i++) {
        random.nextBytes(value);
        calls[i] =
            collection.add().apply(Base64.getEncoder().encodeToString(value)).toCompletableFuture();
      }
      try {
        CompletableFuture.allOf(calls).join();
      } catch (CompletionException e) {
        assertThat(e).hasCauseInstanceOf(MisoException.LimitExceeded.class);
        return Optional.of(e.toString());
      }
    }
    return Optional.empty();
  }

  private void assertSmallFunctionWorks(int round) {
    try (Miso one = daemons.get(0).open("small");
        Miso other = daemons.get(1).open("small")) {
      var first = one.statefulObject().getORSet("logins " + round);
      var second = other.statefulObject().getORSet("logins " + round);
      first.add("one");
      second.add("other");
      MisoProcess.await("both logins on both nodes", () -> first.size() == 2 && second.size() == 2);
    }
  }
}
