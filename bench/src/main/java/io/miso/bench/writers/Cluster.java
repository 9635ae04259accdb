package io.miso.bench.writers;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Ports;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.comparison.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Fresh servers for one run: daemons that all take writes, or a primary with its replicas. */
final class Cluster implements AutoCloseable {
  /** @param port the port at which other servers join this one */
  private record Server(MeasuredProcess process, int port, Client client) {}

  private final Product product;
  private final Workload workload;
  private final List<Server> servers = new ArrayList<>();
  private final List<Path> directories = new ArrayList<>();

  Cluster(Product product, Workload workload) {
    this.product = product;
    this.workload = workload;
  }

  /** Starts or restarts servers until this many run, and waits until each has the writes of all. */
  void synchronize(int size) throws Exception {
    while (servers.size() < size) {
      servers.add(startNext());
    }
    for (Client writer : writers()) {
      Wait.until(
          "all peers acknowledge the writes", Duration.ofMillis(50), () -> writer.sync(size - 1));
    }
  }

  private Server startNext() throws IOException {
    return product instanceof Product.Daemons daemons
        ? startDaemon(daemons.api())
        : startBaseline(((Product.Baseline) product).program());
  }

  private Server startDaemon(Api api) throws IOException {
    int index = servers.size();
    if (index == directories.size()) {
      directories.add(Daemon.directory());
    }
    int redisPort = Ports.free();
    MeasuredProcess daemon = Daemon.start(
        new ProcessBuilder(Daemon.command()),
        directories.get(index),
        Map.ofEntries(
            Map.entry("MISO_NODE_NAME", "writer-" + index),
            Map.entry("MISO_REDIS_PORT", Integer.toString(redisPort)),
            Map.entry(
                "MISO_SEEDS", index == 0 ? "" : "127.0.0.1:" + servers.get(0).port())));
    Client client = api == Api.SDK
        ? new SdkClient(daemon.port(), workload)
        : new RedisClient(redisPort, workload);
    client.touch();
    return new Server(daemon, daemon.port(), client);
  }

  private Server startBaseline(String program) throws IOException {
    List<String> options =
        new ArrayList<>(List.of("--appendonly", "yes", "--repl-diskless-sync-delay", "0"));
    if (!servers.isEmpty()) {
      options.addAll(
          List.of("--replicaof", "127.0.0.1", Integer.toString(servers.get(0).port())));
    }
    RedisServer server = RedisServer.start(program, options);
    return new Server(server.process(), server.port(), new RedisClient(server.port(), workload));
  }

  /** Kills the last server, so that the others expect it back. */
  void killLast() {
    Server last = servers.remove(servers.size() - 1);
    last.client().close();
    last.process().kill();
    last.process().close();
  }

  List<Client> clients() {
    return servers.stream().map(Server::client).toList();
  }

  List<Client> writers() {
    return product instanceof Product.Daemons ? clients() : clients().subList(0, 1);
  }

  Usage usage() throws IOException {
    return Usage.of(servers.stream().map(server -> server.process().pid()).toList());
  }

  @Override
  public void close() {
    clients().forEach(Client::close);
    servers.parallelStream().forEach(server -> server.process().close());
  }
}
