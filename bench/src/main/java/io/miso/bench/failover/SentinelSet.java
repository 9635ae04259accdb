package io.miso.bench.failover;

import io.miso.bench.comparison.Directories;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import redis.clients.jedis.Jedis;

/** Three Valkey servers with append-only files, and three Sentinels. */
final class SentinelSet implements ServerSet {
  static final String PROGRAM = "valkey-server";

  private static final int SIZE = 3;
  private static final String MASTER = "bench";
  private static final Pattern READY = Pattern.compile("Ready to accept connections|\\+monitor");

  /** The default of {@code MISO_FAILOVER_TIMEOUT}. */
  private static final int DOWN_AFTER_MS = 3_000;

  /** A Valkey server or a Sentinel. */
  private static final class Member implements Server {
    private final int port = Ports.free();
    private final List<String> settings;
    private final List<String> options;
    private MeasuredProcess process;

    Member(List<String> settings, List<String> options) throws IOException {
      this.settings = settings;
      this.options = options;
      this.process = launch(port, Directories.create(), settings, options);
    }

    @Override
    public int port() {
      return port;
    }

    @Override
    public MeasuredProcess process() {
      return process;
    }

    @Override
    public void replace() throws IOException {
      kill();
      process = launch(port, Directories.create(), settings, options);
    }

    void kill() {
      process.kill();
      process.close();
    }
  }

  private final List<Member> servers = new ArrayList<>();
  private final List<Member> sentinels = new ArrayList<>();

  SentinelSet() throws Exception {
    for (int i = 0; i < SIZE; i++) {
      servers.add(new Member(
          List.of("save ''", "appendonly yes", "repl-diskless-sync-delay 0"), List.of()));
    }
    int primary = servers.get(0).port();
    servers.subList(1, SIZE).forEach(replica -> follow(replica, primary));
    // After a split vote, the default failover-timeout would delay the next attempt by six minutes.
    List<String> monitoring = List.of(
        "sentinel monitor " + MASTER + " " + Server.HOST + " " + primary + " 2",
        "sentinel down-after-milliseconds " + MASTER + " " + DOWN_AFTER_MS,
        "sentinel failover-timeout " + MASTER + " " + 2 * DOWN_AFTER_MS);
    for (int i = 0; i < SIZE; i++) {
      sentinels.add(new Member(monitoring, List.of("--sentinel")));
    }
  }

  private static MeasuredProcess launch(
      int port, Path data, List<String> settings, List<String> options) throws IOException {
    List<String> command = new ArrayList<>(List.of(
        PROGRAM,
        Files.write(data.resolve("server.conf"), settings).toString(),
        "--bind",
        Server.HOST,
        "--port",
        Integer.toString(port),
        "--dir",
        data.toString()));
    command.addAll(options);
    return MeasuredProcess.start(PROGRAM, new ProcessBuilder(command), READY).telling(line -> {});
  }

  private static void follow(Server replica, int primary) {
    try (Jedis client = replica.connect()) {
      client.replicaof(Server.HOST, primary);
    }
  }

  @Override
  public Optional<Server> settledPrimary() {
    int port = primaryPort(sentinels.get(0));
    return sentinels.stream()
            .allMatch(sentinel -> primaryPort(sentinel) == port && isSettled(sentinel))
        ? servers.stream()
            .filter(server -> server.port() == port)
            .map(Server.class::cast)
            .findFirst()
        : Optional.empty();
  }

  private static boolean isSettled(Server sentinel) {
    try (Jedis client = sentinel.connect()) {
      return client.sentinelSentinels(MASTER).size() == SIZE - 1
          && client.sentinelReplicas(MASTER).stream()
                  .filter(replica -> "slave".equals(replica.get("flags"))
                      && "ok".equals(replica.get("master-link-status")))
                  .count()
              == SIZE - 1;
    }
  }

  private static int primaryPort(Server sentinel) {
    try (Jedis client = sentinel.connect()) {
      return Integer.parseInt(client.sentinelGetMasterAddrByName(MASTER).get(1));
    }
  }

  @Override
  public int clientPort(int client, Server failing) {
    return primaryPort(sentinels.get(client % SIZE));
  }

  /** Demotes the server at once. The Sentinels would take another ten seconds or more. */
  @Override
  public void replace(Server failed) throws Exception {
    failed.replace();
    follow(failed, primaryPort(sentinels.get(0)));
  }

  @Override
  public void close() {
    sentinels.forEach(Member::kill);
    servers.forEach(Member::kill);
  }
}
