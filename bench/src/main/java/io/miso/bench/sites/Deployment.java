package io.miso.bench.sites;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.Machine;
import io.miso.bench.comparison.RedisServer;
import java.io.IOException;
import java.util.List;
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
  private static final List<String> PRIMARY =
      List.of("--appendonly", "yes", "--repl-diskless-sync-delay", "0");

  static Deployment miso(Machine machine) throws IOException {
    Daemon hub = new Daemon().on(machine, machine).withRedisPort();
    hub.set("MISO_SITE", "cloud")
        .set("MISO_OPEN_TO", "peers,functions")
        .set("MISO_REDIS_HOST", hub.host())
        .start();
    Daemon till = new Daemon()
        .named("till")
        .withRedisPort()
        .set("MISO_SITE", "shop")
        .set("MISO_SITE_KEYS", "shop:,catalog:")
        .set("MISO_UPLINKS", hub.address())
        .start();
    HostAndPort shop = new HostAndPort(till.host(), till.redisPort());
    return new Deployment(
        "MISO", machine, new HostAndPort(hub.host(), hub.redisPort()), shop, shop);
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
        new HostAndPort(Daemon.LOOPBACK, replica.port()),
        primary);
  }
}
