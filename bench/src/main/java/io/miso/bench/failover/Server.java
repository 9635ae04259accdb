package io.miso.bench.failover;

import io.miso.bench.comparison.MeasuredProcess;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import redis.clients.jedis.Jedis;

/** A server that can fail, and whose replacement has the same ports and an empty disk. */
final class Server implements AutoCloseable {
  static final String HOST = "127.0.0.1";
  private static final int TIMEOUT_MS = 60_000;

  private final int port;
  private final Callable<MeasuredProcess> launcher;
  private MeasuredProcess process;

  Server(int port, Callable<MeasuredProcess> launcher) throws Exception {
    this.port = port;
    this.launcher = launcher;
    this.process = launcher.call();
  }

  int port() {
    return port;
  }

  Jedis connect() {
    return new Jedis(HOST, port, TIMEOUT_MS);
  }

  void fail(Fault fault) throws IOException, InterruptedException {
    signal(fault == Fault.KILL ? "KILL" : "STOP");
  }

  void replace() throws Exception {
    close();
    process = launcher.call();
  }

  private void signal(String name) throws IOException, InterruptedException {
    MeasuredProcess.output(List.of("sh", "-c", "kill -" + name + " " + process.pid()));
  }

  @Override
  public void close() {
    process.kill();
    process.close();
  }
}
