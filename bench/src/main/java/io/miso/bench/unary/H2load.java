package io.miso.bench.unary;

import io.miso.bench.comparison.MeasuredProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** nghttp2's load generator, with ten connections of ten streams each. */
public final class H2load {
  private static final Pattern RATE = Pattern.compile("finished in \\S+, ([0-9.]+) req/s");
  private static final Pattern SUCCEEDED = Pattern.compile("requests: .* ([0-9]+) succeeded,");
  private static final Pattern STATUS = Pattern.compile("status codes: ([0-9]+) 2xx");
  private static final Pattern DATA = Pattern.compile("\\(([0-9]+)\\) data");

  /**
   * What one run reports.
   *
   * @param succeeded requests that got an HTTP status 2xx, whatever their gRPC status
   * @param dataBytes bytes of the bodies: gRPC frames without the bytes of HTTP/2
   */
  public record Run(double requestsPerSecond, long succeeded, long dataBytes) {
    static Run parse(String output) {
      return new Run(
          Double.parseDouble(find(RATE, output)),
          Math.min(Long.parseLong(find(SUCCEEDED, output)), Long.parseLong(find(STATUS, output))),
          Long.parseLong(find(DATA, output)));
    }

    private static String find(Pattern pattern, String output) {
      Matcher matcher = pattern.matcher(output);
      if (!matcher.find()) {
        throw new IllegalArgumentException("h2load printed unexpected output:\n" + output);
      }
      return matcher.group(1);
    }
  }

  private final Path body;

  /**
   * @param body the file that every request sends
   */
  public H2load(Path body) {
    this.body = body;
  }

  public Run run(int port, String path, long requests) throws IOException, InterruptedException {
    return run(port, path, requests, "");
  }

  /**
   * Sends requests, all alike.
   *
   * @param token that each carries; empty for none
   */
  public Run run(int port, String path, long requests, String token)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(command(port, path, requests));
    if (!token.isEmpty()) {
      command.addAll(1, List.of("-H", "authorization: Bearer " + token));
    }
    return Run.parse(MeasuredProcess.output(command));
  }

  private List<String> command(int port, String path, long requests) {
    return List.of(
        "h2load",
        "-c",
        "10",
        "-m",
        "10",
        "-n",
        Long.toString(requests),
        "-H",
        "content-type: application/grpc",
        "-H",
        "te: trailers",
        "-d",
        body.toString(),
        String.format(Locale.ROOT, "http://127.0.0.1:%d/%s", port, path));
  }
}
