package io.miso.bench.failover;

import io.miso.bench.comparison.Series;
import java.util.List;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;

/**
 * One failover, as the clients saw it.
 *
 * @param failoverMs the longest time that a client had no acknowledgement while the old primary was away
 * @param replacementMs the same while its replacement started and copied the data
 */
record Outage(double failoverMs, double replacementMs, long acknowledged, long lost) {
  private static final int WRITERS = 4;
  private static final long STEADY_MS = 1_000;

  static Outage cause(ServerSet servers, Fault fault) throws Exception {
    Server primary = servers.awaitPrimary();
    List<SetWriter> writers = IntStream.range(0, WRITERS)
        .mapToObj(
            client -> new SetWriter("writer:" + client, () -> servers.clientPort(client, primary)))
        .toList();
    writers.forEach(SetWriter::start);
    longestGapMs(writers);

    primary.fail(fault);
    double failoverMs = longestGapMs(writers);

    servers.replace(primary);
    Server successor = servers.awaitPrimary();
    double replacementMs = longestGapMs(writers);

    long acknowledged = 0;
    long lost = 0;
    try (Jedis client = successor.connect()) {
      for (SetWriter writer : writers) {
        acknowledged += writer.stop();
        lost += writer.countLostAndDelete(client);
      }
    }
    return new Outage(failoverMs, replacementMs, acknowledged, lost);
  }

  /** Ends a phase once all clients have written for a while, so that a second interruption counts too. */
  private static double longestGapMs(List<SetWriter> writers) throws Exception {
    for (SetWriter writer : writers) {
      writer.awaitWrite();
    }
    Thread.sleep(STEADY_MS);
    for (SetWriter writer : writers) {
      writer.awaitWrite();
    }
    return Series.of(writers, SetWriter::takeLongestGapMs).most();
  }
}
