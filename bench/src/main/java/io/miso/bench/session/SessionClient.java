package io.miso.bench.session;

import io.miso.bench.comparison.Latencies;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** A function in a JVM of its own, with a daemon or with a node in that JVM. Does what it reads from its standard input, a line each, and prints a line for each. */
public final class SessionClient {
  public static final String READY = "connected to port ";

  /** Adds so often, one after the other; prints the median and the 99th percentile, in microseconds. */
  public static final String BLOCKING = "blocking ";

  /** Adds so often with so many under way; prints additions per second. */
  public static final String OUTSTANDING = "outstanding ";

  /** Prints what the counter holds. */
  public static final String VALUE = "value";

  private SessionClient() {}

  /** Takes what it talks to, {@code miso}, {@code embedded} or {@code echo}, and a port, which an embedded node does not need. */
  public static void main(String[] args) throws IOException, InterruptedException {
    int port = Integer.parseInt(args[1]);
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    if (args[0].equals("echo")) {
      try (EchoClient echo = new EchoClient(port)) {
        System.out.println(READY + port);
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
          System.out.println(answer(echo, line));
        }
      }
    } else {
      try (Miso miso = args[0].equals("embedded") ? EmbeddedMiso.start() : connect(port)) {
        PNCounter counter = miso.statefulObject().getPNCounter("operations");
        System.out.println(READY + port);
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
          System.out.println(answer(counter, line));
        }
      }
    }
  }

  private static Miso connect(int port) {
    return Miso.builder().host("127.0.0.1").port(port).function("bench").connect();
  }

  private static String answer(EchoClient echo, String line) throws InterruptedException {
    return line.startsWith(BLOCKING)
        ? Latencies.of(argument(line, BLOCKING), echo::exchange).toString()
        : Long.toString(
            Math.round(echo.load(argument(line, OUTSTANDING + SessionBenchmark.UNDER_WAY + " "))));
  }

  private static String answer(PNCounter counter, String line) throws InterruptedException {
    if (line.equals(VALUE)) {
      return Long.toString(counter.getValue());
    }
    if (line.startsWith(BLOCKING)) {
      return Latencies.of(argument(line, BLOCKING), () -> counter.add(1)).toString();
    }
    String[] numbers = line.substring(OUTSTANDING.length()).split(" ", 2);
    int operations = Integer.parseInt(numbers[1]);
    double seconds =
        new Outstanding(() -> counter.addAsync(1), operations).run(Integer.parseInt(numbers[0]));
    return String.format(Locale.ROOT, "%.0f", operations / seconds);
  }

  private static int argument(String line, String command) {
    if (!line.startsWith(command)) {
      throw new IllegalArgumentException("'" + line + "' is not a command");
    }
    return Integer.parseInt(line.substring(command.length()));
  }
}
