package io.miso.bench.session;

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

  /** Adds so often with so many under way; prints additions per second. */
  public static final String OUTSTANDING = "outstanding ";

  /** Prints what the counter holds. */
  public static final String VALUE = "value";

  private SessionClient() {}

  /** Takes {@code miso} or {@code embedded}, and a port, which an embedded node does not need. */
  public static void main(String[] args) throws IOException, InterruptedException {
    int port = Integer.parseInt(args[1]);
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (Miso miso = args[0].equals("embedded") ? EmbeddedMiso.start() : connect(port)) {
      PNCounter counter = miso.statefulObject().getPNCounter("operations");
      System.out.println(READY + port);
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        System.out.println(answer(counter, line));
      }
    }
  }

  private static Miso connect(int port) {
    return Miso.builder().host("127.0.0.1").port(port).function("bench").connect();
  }

  private static String answer(PNCounter counter, String line) throws InterruptedException {
    if (line.equals(VALUE)) {
      return Long.toString(counter.getValue());
    }
    String[] numbers = line.substring(OUTSTANDING.length()).split(" ", 2);
    int operations = Integer.parseInt(numbers[1]);
    double seconds =
        new Outstanding(() -> counter.addAsync(1), operations).run(Integer.parseInt(numbers[0]));
    return String.format(Locale.ROOT, "%.0f", operations / seconds);
  }
}
