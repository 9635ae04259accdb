package io.miso.bench.session;

import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.session.Contender.Load;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A Redis or Valkey server that keeps nothing on disk, and the load generator that comes with Redis. */
final class Redis {
  private static final Pattern RATE = Pattern.compile("\"INCR\",\"([0-9.]+)\"");

  /** Fifty connections with sixteen requests under way on each. */
  private static final List<String> LOAD = List.of("-t", "incr", "-c", "50", "-P", "16", "--csv");

  private final RedisServer server;
  private final String port;

  Redis(String program) throws IOException {
    this.server = RedisServer.start(program, List.of("--appendonly", "no"));
    this.port = Integer.toString(server.port());
  }

  /** Increments a counter so often. */
  Load load(int operations) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("redis-benchmark", "-p", port, "-n"));
    command.add(Integer.toString(operations));
    command.addAll(LOAD);
    Duration before = server.cpu();
    double perSecond = rate(MeasuredProcess.output(command));
    return new Load(perSecond, Contender.micros(before, server.cpu(), operations), Double.NaN);
  }

  static double rate(String output) {
    Matcher rate = RATE.matcher(output);
    if (!rate.find()) {
      throw new IllegalArgumentException("redis-benchmark printed unexpected output:\n" + output);
    }
    return Double.parseDouble(rate.group(1));
  }

  /** What the counter holds. */
  long value() throws IOException, InterruptedException {
    // The name that redis-benchmark uses where it was not asked to make up others.
    return Long.parseLong(
        MeasuredProcess.output(List.of("redis-cli", "-p", port, "get", "counter:__rand_int__"))
            .strip());
  }
}
