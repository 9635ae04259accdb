package io.miso.bench.sites;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Machine;
import io.miso.bench.comparison.Ports;
import io.miso.bench.comparison.RedisServer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.HostAndPort;

/**
 * The servers of one contender, which end with this process. The shop is this process's own network.
 *
 * @param machine the cloud
 * @param cloud the server of the cloud's clients, which they reach without the slow link
 */
record Deployment(
    String name,
    Machine machine,
    HostAndPort cloud,
    HostAndPort shopReads,
    HostAndPort shopWrites) {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int HUB_REDIS_PORT = 6380;
  private static final List<String> PRIMARY =
      List.of("--appendonly", "yes", "--repl-diskless-sync-delay", "0");

  static Deployment miso(Machine machine) throws IOException {
    Map<String, String> hub = new HashMap<>(machine.node(machine, Machine.PORT));
    hub.put("MISO_SITE", "cloud");
    hub.put("MISO_OPEN_TO", "peers,functions");
    hub.put("MISO_REDIS_HOST", machine.nearAddress());
    hub.put("MISO_REDIS_PORT", Integer.toString(HUB_REDIS_PORT));
    Daemon.start(machine.run(Daemon.command()), Daemon.directory(), hub);

    HostAndPort shop = new HostAndPort(LOOPBACK, Ports.free());
    Daemon.start(
        new ProcessBuilder(Daemon.command()),
        Daemon.directory(),
        Map.of(
            "MISO_NODE_NAME", "till",
            "MISO_SITE", "shop",
            "MISO_SITE_KEYS", "shop:,catalog:",
            "MISO_UPLINKS", machine.address() + ":" + Machine.PORT,
            "MISO_REDIS_PORT", Integer.toString(shop.getPort())));
    return new Deployment(
        "MISO", machine, new HostAndPort(machine.nearAddress(), HUB_REDIS_PORT), shop, shop);
  }

  static Deployment central(Machine machine, String program) throws IOException {
    int port = RedisServer.startOn(machine, program, PRIMARY).port();
    HostAndPort distant = new HostAndPort(machine.address(), port);
    return new Deployment(
        "central " + RedisServer.product(program),
        machine,
        new HostAndPort(machine.nearAddress(), port),
        distant,
        distant);
  }

  static Deployment withReplica(Machine machine, String program) throws IOException {
    Deployment central = central(machine, program);
    HostAndPort primary = central.shopWrites();
    RedisServer replica = RedisServer.start(
        program,
        List.of(
            "--appendonly",
            "yes",
            "--replicaof",
            primary.getHost(),
            Integer.toString(primary.getPort())));
    return new Deployment(
        RedisServer.product(program) + " with a local replica",
        machine,
        central.cloud(),
        new HostAndPort(LOOPBACK, replica.port()),
        primary);
  }
}
