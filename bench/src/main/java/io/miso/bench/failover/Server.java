package io.miso.bench.failover;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import redis.clients.jedis.Jedis;

/** A server that can fail, and whose replacement has the same ports and an empty disk. */
final class Server implements AutoCloseable {
  static final String HOST = "127.0.0.1";
  private static final int TIMEOUT_MS = 60_000;

  /** Starts the server on a data directory. */
  interface Launcher {
    MeasuredProcess start(Path data) throws Exception;
  }

  private final int port;
  private final Launcher launcher;
  private Path data;
  private MeasuredProcess process;

  Server(int port, Launcher launcher) throws Exception {
    this.port = port;
    this.launcher = launcher;
    this.data = Daemon.directory();
    this.process = launcher.start(data);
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
    data = Daemon.directory();
    restart();
  }

  /** Kills the server if it runs, and starts it with its data. */
  void restart() throws Exception {
    close();
    process = launcher.start(data);
  }

  /** Stops the server in an orderly way. */
  void stop() {
    process.close();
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
