package io.miso.bench.everyday;

import com.google.gson.Gson;
import io.miso.bench.comparison.MeasuredProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A client in Python or Node.js, from {@code bench/clients}. It receives each turn as a line of JSON and responds with one. */
final class ScriptClient implements Client, AutoCloseable {
  private static final Gson JSON = new Gson();

  private record Request(
      String callers,
      String action,
      long ttlSeconds,
      String prefix,
      int keys,
      int keysPerObject,
      List<Integer> seeds,
      long millis,
      int inFlight,
      String payload) {}

  private record Response(List<Long> operations, @Nullable String refused) {}

  private final MeasuredProcess process;

  private ScriptClient(MeasuredProcess process) {
    this.process = process;
  }

  /** Starts the Python client, which {@code bench/everyday} has installed. */
  static ScriptClient python(Store store) throws IOException {
    return start(
        store, inBench("target/clients/python/bin/python"), inBench("clients/everyday.py"));
  }

  /** Starts the Node.js client, which {@code bench/everyday} has installed. */
  static ScriptClient node(Store store) throws IOException {
    return start(store, "node", inBench("target/clients/node/everyday.mjs"));
  }

  private static String inBench(String path) {
    return Path.of(System.getenv("BENCH_ROOT"), "bench", path).toString();
  }

  private static ScriptClient start(Store store, String... program) throws IOException {
    List<String> command = new ArrayList<>(List.of(program));
    command.add(store instanceof RedisStore ? "redis" : "miso");
    command.add(Integer.toString(store.port()));
    command.add(MisoStore.FUNCTION);
    return new ScriptClient(
        MeasuredProcess.start("client", new ProcessBuilder(command), Pattern.compile("^ready$")));
  }

  @Override
  public List<Long> run(Turn turn) throws IOException, Refused {
    Workload workload = turn.workload();
    Request request = new Request(
        workload.callers.name(),
        workload.action.name(),
        workload.ttl.toSeconds(),
        turn.prefix(),
        turn.keys(),
        turn.keysPerObject(),
        turn.seeds(),
        turn.length().toMillis(),
        Workload.IN_FLIGHT,
        Workload.PAYLOAD);
    Response response = JSON.fromJson(process.ask(JSON.toJson(request)), Response.class);
    if (response.refused() != null) {
      throw new Refused(response.refused());
    }
    return response.operations();
  }

  @Override
  public Duration clientCpu() {
    return process.cpu();
  }

  @Override
  public void close() {
    process.close();
  }
}
