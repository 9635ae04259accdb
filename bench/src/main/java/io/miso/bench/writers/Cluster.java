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
import java.util.Optional;

/** Fresh servers for one run: daemons that all take writes, or a primary with its replicas. */
final class Cluster implements AutoCloseable {
  /** @param port the port at which other servers join this one */
  private record Server(MeasuredProcess process, int port, Client client) {}

  private final Product product;
  private final Workload workload;
  private final List<Server> servers = new ArrayList<>();
  private final List<Daemon> daemons = new ArrayList<>();
  private final Optional<Certificates> certificates;

  Cluster(Product product, Workload workload) throws IOException {
    this.product = product;
    this.workload = workload;
    this.certificates = product instanceof Product.Daemons kind && kind.hasCertificates()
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
    return product instanceof Product.Daemons kind
        ? startDaemon(kind)
        : startBaseline((Product.Baseline) product);
  }

  private Server startDaemon(Product.Daemons kind) throws IOException {
    int index = servers.size();
    if (index == daemons.size()) {
      daemons.add(new Daemon(kind.checkout()).named("writer-" + index));
      daemons.get(index).withJavaOptions(gcLog(index).javaOption());
    }
    Daemon daemon = daemons.get(index);
    if (kind.api() == Api.REDIS) {
      daemon.withRedisPort();
    }
    if (index > 0) {
      daemon.set("MISO_SEEDS", Daemon.LOOPBACK + ":" + servers.get(0).port());
    }
    int tlsPort = Ports.free();
    certificates.ifPresent(files -> daemon.set(files.nodeVariables(tlsPort)));
    daemon.start();
    Optional<Path> token = certificates.map(Certificates::token);
    Client client = kind.api() == Api.REDIS
        ? new RedisClient(daemon.redisPort(), workload, token)
        : new SdkClient(daemon.port(), kind.api(), workload, token);
    client.touch();
    return new Server(daemon.process(), certificates.isPresent() ? tlsPort : daemon.port(), client);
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
    return !(product instanceof Product.Daemons kind && kind.api() == Api.SDK_OBJECTS);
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
    return new GcLog(daemons.get(daemon).directory().resolveSibling("gc.log"));
  }

  @Override
  public void close() {
    clients().forEach(Client::close);
    servers.parallelStream().forEach(server -> server.process().close());
    daemons.forEach(Daemon::close);
  }
}
