package io.miso.bench.failover;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.FailoverStatus;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.grpc.node.v1.PrimaryStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Three daemons whose Redis function has a primary. */
final class MisoSet implements ServerSet {
  static final Map<String, String> FAILOVER =
      Map.of("MISO_VOTERS", "a,b,c", "MISO_FAILOVER", "redis");
  static final Map<String, String> MANUAL =
      Map.of("MISO_PRIMARY", "redis=a", "MISO_STORAGE_MODE", "sync");

  private static final List<String> NAMES = List.of("a", "b", "c");

  /** A daemon of the set. */
  record Member(Daemon daemon) implements Server {
    @Override
    public int port() {
      return daemon.redisPort();
    }

    @Override
    public MeasuredProcess process() {
      return daemon.process();
    }

    @Override
    public void replace() throws IOException {
      daemon.erase();
      daemon.start();
    }

    /** Kills the daemon if it runs, and starts it with its data. */
    void restart() throws IOException {
      daemon.kill();
      daemon.start();
    }
  }

  private final List<Member> servers = new ArrayList<>();

  MisoSet(Map<String, String> settings) throws IOException {
    List<Daemon> daemons = new ArrayList<>();
    for (String name : NAMES) {
      // A returning daemon would warm up on the cores of the serving ones.
      daemons.add(new Daemon().named(name).withRedisPort().withoutWarmUp().set(settings));
    }
    for (Daemon daemon : daemons) {
      servers.add(new Member(daemon.withSeeds(daemons).start()));
    }
  }

  @Override
  public Optional<Server> settledPrimary() {
    Set<Optional<String>> views = new HashSet<>();
    for (Member server : servers) {
      views.add(Optional.of(status(server))
          .filter(MisoSet::isSettled)
          .map(status -> status.roles().getNode()));
    }
    return views.size() == 1 ? views.iterator().next().map(this::named) : Optional.empty();
  }

  List<Member> servers() {
    return List.copyOf(servers);
  }

  FailoverStatus status(Server asked) {
    return FailoverStatus.of(servers.get(servers.indexOf(asked)).daemon());
  }

  Member named(String name) {
    return servers.get(NAMES.indexOf(name));
  }

  private static boolean isSettled(FailoverStatus status) {
    PrimaryStatus roles = status.roles();
    return roles.getAutomatic()
        ? status.hasAllVoters() && status.hasPair() && roles.getCandidatesCount() > 0
        : !roles.getNode().isEmpty() && roles.getFault().isEmpty();
  }

  @Override
  public int clientPort(int client, Server failing) {
    return servers.stream()
        .filter(server -> !server.equals(failing))
        .toList()
        .get(client % 2)
        .port();
  }

  @Override
  public void replace(Server failed) throws Exception {
    failed.replace();
  }

  @Override
  public void close() {
    servers.forEach(server -> server.daemon().close());
  }
}
