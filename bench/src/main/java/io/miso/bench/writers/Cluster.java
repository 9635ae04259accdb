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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Fresh servers for one run: daemons that all take writes, or a primary with its replicas. */
final class Cluster implements AutoCloseable {
  /** @param port the port at which other servers join this one */
  private record Server(MeasuredProcess process, int port, Client client) {}

  private final Product product;
  private final Workload workload;
  private final List<Server> servers = new ArrayList<>();
  private final List<Path> directories = new ArrayList<>();
  private final Optional<Certificates> certificates;

  Cluster(Product product, Workload workload) throws IOException {
    this.product = product;
    this.workload = workload;
    this.certificates = product instanceof Product.Daemons daemons && daemons.hasCertificates()
        ? Optional.of(Certificates.create())
        : Optional.empty();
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
        ? startDaemon(daemons)
        : startBaseline((Product.Baseline) product);
  }

  private Server startDaemon(Product.Daemons daemons) throws IOException {
    int index = servers.size();
    if (index == directories.size()) {
      directories.add(Daemon.directory());
    }
    int redisPort = Ports.free();
    int tlsPort = Ports.free();
    Map<String, String> variables = new HashMap<>();
    variables.put("MISO_NODE_NAME", "writer-" + index);
    variables.put(
        "MISO_REDIS_PORT", daemons.api() == Api.REDIS ? Integer.toString(redisPort) : "off");
    variables.put("MISO_SEEDS", index == 0 ? "" : "127.0.0.1:" + servers.get(0).port());
    variables.put(
        "MISO_JAVA_OPTS",
        System.getenv().getOrDefault("MISO_JAVA_OPTS", "") + " " + gcLog(index).javaOption());
    certificates.ifPresent(files -> variables.putAll(files.nodeVariables(tlsPort)));
    MeasuredProcess daemon = Daemon.start(
        new ProcessBuilder(daemons.checkout().nodeCommand()),
        directories.get(index).resolve("data"),
        variables);
    Optional<Path> token = certificates.map(Certificates::token);
    Client client = daemons.api() == Api.REDIS
        ? new RedisClient(redisPort, workload, token)
        : new SdkClient(daemon.port(), daemons.api(), workload, token);
    client.touch();
    return new Server(daemon, certificates.isPresent() ? tlsPort : daemon.port(), client);
  }

  private Server startBaseline(Product.Baseline baseline) throws IOException {
    RedisServer server = RedisServer.start(
        baseline.program(),
        servers.isEmpty()
            ? baseline.primaryOptions()
            : baseline.replicaOptions(servers.get(0).port()));
    return new Server(
        server.process(),
        server.port(),
        new RedisClient(server.port(), workload, Optional.empty()));
  }

  /** Kills the last server, so that the others expect it back. */
  void killLast() {
    Server last = servers.remove(servers.size() - 1);
    last.client().close();
    last.process().kill();
    last.process().close();
  }

  /** Returns false if writes may be on their way after {@link #synchronize}, because an SDK syncs only one object at a time. */
  boolean syncsAllKeys() {
    return !(product instanceof Product.Daemons daemons && daemons.api() == Api.SDK_OBJECTS);
  }

  List<Client> clients() {
    return servers.stream().map(Server::client).toList();
  }

  List<Client> writers() {
    return product instanceof Product.Daemons ? clients() : clients().subList(0, 1);
  }

  List<Long> pids() {
    return servers.stream().map(server -> server.process().pid()).toList();
  }

  Usage usage() throws IOException {
    return Usage.of(pids());
  }

  GcLog gcLog(int daemon) {
    return new GcLog(directories.get(daemon).resolve("gc.log"));
  }

  @Override
  public void close() {
    clients().forEach(Client::close);
    servers.parallelStream().forEach(server -> server.process().close());
  }
}
