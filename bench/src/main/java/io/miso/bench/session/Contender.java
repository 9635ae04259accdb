package io.miso.bench.session;

import io.miso.bench.comparison.Latencies;
import io.miso.bench.comparison.MeasuredProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** A server and a client that calls it. */
record Contender(MeasuredProcess server, MeasuredProcess client) {
  private static final Pattern CONNECTED = Pattern.compile(SessionClient.READY);

  /**
   * What one caller got.
   *
   * @param cpuMicros of both processes, for each call
   */
  record Calls(Latencies latencies, double cpuMicros) {}

  /**
   * What many operations under way came to.
   *
   * @param serverCpuMicros for each operation
   * @param clientCpuMicros likewise; NaN where it is not known
   */
  record Load(double perSecond, double serverCpuMicros, double clientCpuMicros) {}

  /**
   * Starts a client as functions run, without options for the JVM.
   *
   * @param kind of client
   */
  static Contender of(String kind, MeasuredProcess server) throws IOException {
    List<String> command =
        MeasuredProcess.java(List.of(), SessionClient.class, kind, Integer.toString(server.port()));
    return new Contender(
        server, MeasuredProcess.start(kind + " client", new ProcessBuilder(command), CONNECTED));
  }

  Calls call(int calls) throws IOException {
    Duration before = cpu();
    Latencies latencies = Latencies.parse(client.ask(SessionClient.BLOCKING + calls));
    return new Calls(latencies, micros(before, cpu(), calls));
  }

  Load load(int operations, int underWay) throws IOException {
    Duration before = server.cpu();
    Duration ofClient = client.cpu();
    String rate = client.ask(SessionClient.OUTSTANDING + underWay + " " + operations);
    return new Load(
        Double.parseDouble(rate),
        micros(before, server.cpu(), operations),
        micros(ofClient, client.cpu(), operations));
  }

  private Duration cpu() {
    return server.cpu().plus(client.cpu());
  }

  static double micros(Duration before, Duration after, int operations) {
    return after.minus(before).toNanos() / 1e3 / operations;
  }
}
