package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.app.DaemonCluster.Daemon;
import io.miso.app.process.Stopwatch;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Daemons that are killed, and started again on what they had on disk. */
@Timeout(300)
final class StorageIT {
  private static final String FUNCTION = "kept";
  private static final int CALLERS = 4;
  private static final int SOME = 200;

  /** Many times the longest that mode async keeps an answered change in memory alone. */
  private static final Duration IDLE = Duration.ofSeconds(1);

  @TempDir
  private Path directory;

  @Test
  void sync_hasEveryAnsweredIncrement_ofCallersThatWroteWhenTheNodeWasKilled() throws Exception {
    try (DaemonCluster cluster =
        DaemonCluster.start(1, directory, Map.of("MISO_STORAGE_MODE", "sync"))) {
      Daemon killed = cluster.daemon(0);
      StatusResponse before = killed.status();
      long answered = answeredUntilKilled(killed);

      Daemon back = cluster.restart(killed);

      try (Miso miso = back.open(FUNCTION)) {
        assertThat(sum(miso).getValue())
            .as("what was answered, and what each caller had under way at most")
            .isBetween(answered, answered + CALLERS);
      }
      assertThatItIsTheSameNode(before, back.status());
    }
  }

  @Test
  void async_hasEverything_whenTheNodeWasKilledAfterAnIdleSecond() throws Exception {
    try (DaemonCluster cluster =
        DaemonCluster.start(1, directory, Map.of("MISO_STORAGE_MODE", "async"))) {
      Daemon killed = cluster.daemon(0);
      StatusResponse before = killed.status();
      try (Miso miso = killed.open(FUNCTION)) {
        StatefulObject object = miso.statefulObject();
        object.getPNCounter("sum").add(7);
        object.getORSet("tags").add("kept");
        object.getORSet("tags").add("removed");
        object.getORSet("tags").remove("removed");
        object.getEWFlag("on").assign(true);
        idle();
        killed.process().kill();
      }

      Daemon back = cluster.restart(killed);

      try (Miso miso = back.open(FUNCTION)) {
        StatefulObject object = miso.statefulObject();
        assertThat(object.getPNCounter("sum").getValue()).isEqualTo(7);
        assertThat(object.getORSet("tags").getValue()).containsExactly("kept");
        assertThat(object.getEWFlag("on").getValue()).isTrue();
        assertThat(sum(miso).add(1)).isEqualTo(8);
      }
      assertThatItIsTheSameNode(before, back.status());
    }
  }

  /** What each of them wrote is on its disk alone: changes go out after an hour, unless the nodes compare what they hold. */
  @Test
  @Tag("long") // StorageClusterSimTest covers this in the quick run
  void nodesThatWereAllKilledAtOnce_showWhatAnyOfThemHad() throws Exception {
    Map<String, String> variables = Map.of("MISO_MIDDLEWARE_REPLICATION_DELAY_MS", "3600000");
    try (DaemonCluster cluster = DaemonCluster.start(3, directory, variables)) {
      List<Daemon> killed = List.of(cluster.daemon(0), cluster.daemon(1), cluster.daemon(2));
      List<Miso> instances = open(killed);
      DaemonCluster.acquaint(instances);
      instances.forEach(miso -> sum(miso).add(5));
      idle();
      killed.forEach(daemon -> daemon.process().kill());
      instances.forEach(Miso::close);

      List<Daemon> back = new ArrayList<>();
      for (Daemon daemon : killed) {
        back.add(cluster.restart(daemon));
      }

      List<Miso> again = open(back);
      MisoProcess.await(
          "the sum on every node",
          () -> again.stream().allMatch(miso -> sum(miso).getValue() == 15));
      again.forEach(Miso::close);
    }
  }

  /** Kills the daemon while callers write, and returns how many increments it had answered. */
  private static long answeredUntilKilled(Daemon daemon) throws Exception {
    AtomicLong answered = new AtomicLong();
    ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    try (Miso miso = daemon.open(FUNCTION)) {
      List<Future<?>> callers = new ArrayList<>();
      for (int i = 0; i < CALLERS; i++) {
        callers.add(threads.submit(() -> incrementUntilItFails(sum(miso), answered)));
      }
      MisoProcess.await(SOME + " increments", () -> answered.get() >= SOME);
      daemon.process().kill();
      daemon.process().awaitExit();
      // Calls in flight would wait for the dead daemon until their timeout.
      threads.shutdownNow();
      for (Future<?> caller : callers) {
        caller.get();
      }
      return answered.get();
    } finally {
      threads.shutdownNow();
    }
  }

  private static void incrementUntilItFails(PNCounter counter, AtomicLong answered) {
    try {
      while (true) {
        counter.add(1);
        answered.incrementAndGet();
      }
    } catch (MisoException.Unconfirmed | MisoException.Unavailable e) {
      // The node is gone, as it was to be.
    }
  }

  private static void assertThatItIsTheSameNode(StatusResponse before, StatusResponse after) {
    assertThat(after.getNode()).isEqualTo(before.getNode());
    assertThat(after.getIncarnation()).isGreaterThan(before.getIncarnation());
  }

  private static List<Miso> open(List<Daemon> daemons) {
    return daemons.stream().map(daemon -> daemon.open(FUNCTION)).toList();
  }

  private static PNCounter sum(Miso miso) {
    return miso.statefulObject().getPNCounter("sum");
  }

  private static void idle() {
    Stopwatch watch = Stopwatch.start();
    MisoProcess.await("an idle second", () -> watch.elapsed().compareTo(IDLE) >= 0);
  }
}
