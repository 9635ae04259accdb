package io.miso.bench.failover;

import io.miso.bench.comparison.FailoverStatus;
import io.miso.bench.comparison.Series;
import io.miso.bench.comparison.Wait;
import io.miso.bench.report.Report;
import io.miso.bench.report.Table;
import io.miso.grpc.node.v1.PrimaryStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import redis.clients.jedis.Jedis;

/** Compares a node that has missed the changes to a hundredth of the keys with one that needs a full copy. */
final class CatchUpComparison {
  private static final int KEYS_PER_CHANGE = 100;
  private static final double TARGET = 0.2;
  private static final Duration POLL = Duration.ofMillis(50);

  private record Round(double catchUpMs, double copyMs) {}

  private CatchUpComparison() {}

  static void run(Report report, int rounds, int keys) throws Exception {
    List<Round> results = new ArrayList<>();
    try (MisoSet servers = new MisoSet(MisoSet.FAILOVER)) {
      OutageComparison.fill(servers.awaitPrimary(), keys);
      for (int round = 0; round < rounds; round++) {
        results.add(measure(servers, keys, "%0100d".formatted(round)));
        report.progress(results.get(round).toString());
      }
    }
    Series catchUps = Series.of(results, Round::catchUpMs);
    Series copies = Series.of(results, Round::copyMs);
    Table table = report.table("returning node", "until it is a candidate, ms");
    table.row(
        Table.text(keys / KEYS_PER_CHANGE) + " changed keys", report.samples("catch-up", catchUps));
    table.row("full copy of " + Table.text(keys) + " keys", report.samples("full copy", copies));
    report.atMost("time of a catch-up / full copy", catchUps.over(copies), TARGET);
  }

  private static Round measure(MisoSet servers, int keys, String value) throws Exception {
    Server primary = servers.awaitPrimary();
    MisoSet.Member returning = servers.named(servers.status(primary).roles().getCandidates(0));
    returning.daemon().stop();
    try (Jedis client = primary.connect()) {
      for (int key = 0; key < keys; key += KEYS_PER_CHANGE) {
        client.set("key:" + key, value);
      }
    }
    // Afterwards, the missed commits are only on disk.
    for (MisoSet.Member server : servers.servers()) {
      if (!server.equals(returning)) {
        server.restart();
        awaitPair(servers, server);
      }
    }
    FutureTask<Double> catchUp = timeReturn(servers, primary);
    returning.restart();
    double catchUpMs = catchUp.get();

    returning.daemon().stop();
    FutureTask<Double> copy = timeReturn(servers, primary);
    returning.replace();
    return new Round(catchUpMs, copy.get());
  }

  private static void awaitPair(MisoSet servers, Server asked) throws Exception {
    Wait.until("only a primary and its standby run", POLL, () -> {
      FailoverStatus status = servers.status(asked);
      return status.hasPair() && !hasThirdNode(status.roles());
    });
  }

  /** Measures from the third node's connection until it is a candidate, in milliseconds. */
  private static FutureTask<Double> timeReturn(MisoSet servers, Server asked) throws Exception {
    awaitPair(servers, asked);
    FutureTask<Double> time = new FutureTask<>(() -> {
      Wait.until(
          "the third node connects",
          POLL,
          () -> hasThirdNode(servers.status(asked).roles()));
      long startNanos = System.nanoTime();
      Wait.until(
          "it is a candidate", POLL, () -> servers.status(asked).roles().getCandidatesCount() > 0);
      return Wait.millisSince(startNanos);
    });
    new Thread(time, "catch-up").start();
    return time;
  }

  private static boolean hasThirdNode(PrimaryStatus roles) {
    return roles.getCatchingUpCount() > 0 || roles.getCandidatesCount() > 0;
  }
}
