package io.miso.bench.fetch;

import io.miso.bench.comparison.Arguments;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Latencies;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Turns;
import io.miso.sdk.Miso;
import io.miso.sdk.RestoreMode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** The latency of the first call on a name, with a distant or a frozen peer. The daemons have the default settings, which include storage. */
public final class NewNamesBenchmark {

  private static final int CALLS = 2_000;
  private static final int FROZEN_CALLS = 200;
  private static final long ONE_WAY_MS = 25;

  /** A call that takes longer has waited for a peer. */
  private static final double WAIT_MS = 40;

  private static final String NEW = "new name";
  private static final String KNOWN = "known name";

  private final AtomicLong names = new AtomicLong();
  private final Report report;
  private final int rounds;

  private NewNamesBenchmark(Report report, int rounds) {
    this.report = report;
    this.rounds = rounds;
  }

  public static void main(String[] args) {
    Report.of(report -> {
      int rounds = report.setting(
          "rounds", new Arguments(Set.of("--rounds"), args).number("--rounds", 1, 5));
      NewNamesBenchmark benchmark = new NewNamesBenchmark(report, rounds);
      benchmark.nearPeer();
      benchmark.distantPeer();
    });
  }

  private void nearPeer() throws Exception {
    try (Daemon peer = new Daemon().start();
        Daemon node = new Daemon().withSeeds(List.of(peer)).start();
        Miso atPeer = connect(peer, RestoreMode.NODE_DEFAULT);
        Miso miso = connect(node, RestoreMode.NODE_DEFAULT)) {
      awaitPeer(miso, atPeer);
      frozenPeer(miso, peer.process());
    }
  }

  private void frozenPeer(Miso miso, MeasuredProcess peer) throws Exception {
    double[] longest = new double[rounds];
    double[] waits = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      var unused = Latencies.of(CALLS, () -> addToNewName(miso, "frozen"));
      peer.signal("STOP");
      try {
        for (int call = 0; call < FROZEN_CALLS; call++) {
          long began = System.nanoTime();
          addToNewName(miso, "frozen");
          double ms = Wait.millisSince(began);
          longest[round] = Math.max(longest[round], ms);
          waits[round] += ms > WAIT_MS ? 1 : 0;
        }
      } finally {
        peer.signal("CONT");
      }
      if (waits[round] == 0) {
        throw new IllegalStateException(
            "no call waited, so the node does not treat its peer as near");
      }
      miso.statefulObject("frozen").sync(Duration.ofMinutes(1));
    }
    report.atMost(
        "frozen near peer: longest call, ms",
        report.samples("frozen; ms", Series.of(longest)),
        100);
    report.atMost(
        "frozen near peer: calls that wait", report.samples("frozen; waits", Series.of(waits)), 1);
  }

  private void distantPeer() throws Exception {
    // The nodes advertise an address at which neither listens, so their only stream is the delayed
    // one.
    Map<String, String> hidden = Map.of("MISO_GRPC_HOST", "127.0.0.1", "MISO_NODE_IP", "127.0.0.2");
    try (Daemon peer = new Daemon().set(hidden).start();
        DelayProxy proxy = new DelayProxy(peer.port(), ONE_WAY_MS);
        Daemon node = new Daemon()
            .set(hidden)
            .set("MISO_SEEDS", "127.0.0.1:" + proxy.port())
            .start();
        Miso atPeer = connect(peer, RestoreMode.NODE_DEFAULT);
        Miso miso = connect(node, RestoreMode.NODE_DEFAULT);
        Miso asking = connect(node, RestoreMode.ALWAYS)) {
      awaitPeer(miso, atPeer);
      AtomicLong known = new AtomicLong();
      Turns<String, Latencies> turns = new Turns<String, Latencies>()
          .add(NEW, () -> Latencies.of(CALLS, () -> addToNewName(miso, "distant")))
          .add(
              KNOWN,
              () -> Latencies.of(
                  CALLS, () -> add(miso, "distant", "known-" + known.incrementAndGet() % CALLS)))
          .run(report, 10, 3 * rounds);
      double askingMs = Latencies.of(10, () -> addToNewName(asking, "distant")).median() / 1e3;
      Report.require("the peer is 50 ms away", askingMs >= 2 * ONE_WAY_MS ? 1 : 0, 1);
      turns.table(report, "latency", "peer 50 ms away", Map.of("p99, µs", Latencies::percentile99));
      report.atMost(
          "p99 with a peer 50 ms away: new name / known name",
          turns.ratio(NEW, KNOWN, Latencies::percentile99),
          1.5);
    }
  }

  private void addToNewName(Miso miso, String object) {
    Report.require("a new counter", add(miso, object, "new-" + names.incrementAndGet()), 1);
  }

  private static long add(Miso miso, String object, String name) {
    return miso.statefulObject(object).getPNCounter(name).add(1);
  }

  private static void awaitPeer(Miso one, Miso other) throws Exception {
    for (Miso miso : List.of(one, other)) {
      Wait.until("the nodes to meet", Duration.ofMillis(200), () -> {
        add(miso, "meeting", "calls");
        return !miso.statefulObject("meeting")
            .sync(Duration.ofSeconds(5))
            .acknowledged()
            .isEmpty();
      });
    }
  }

  private static Miso connect(Daemon daemon, RestoreMode mode) {
    return daemon.client(Daemon.FUNCTION).restoreMode(mode).connect();
  }
}
