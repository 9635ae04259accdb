package io.miso.bench.everyday;

import io.miso.bench.comparison.RedisClients;
import io.miso.bench.comparison.RedisServer;
import io.miso.bench.everyday.Workload.Action;
import io.miso.bench.everyday.Workload.Callers;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.params.SetParams;

/** A Redis server and one Jedis connection per caller. */
final class RedisStore implements Store {
  static final String PROGRAM = "redis-server";
  private static final int TIMEOUT_MS = 60_000;

  private final RedisServer server;
  private final List<Jedis> connections;

  private RedisStore(RedisServer server) {
    this.server = server;
    this.connections =
        Stream.generate(() -> connect(server)).limit(Callers.SIXTEEN.count()).toList();
  }

  /** @param withStorage whether the server writes an append-only file and syncs it every second */
  static RedisStore start(boolean withStorage) throws IOException {
    return new RedisStore(RedisServer.start(
        PROGRAM, List.of("--appendonly", withStorage ? "yes" : "no", "--appendfsync", "everysec")));
  }

  private static Jedis connect(RedisServer server) {
    return RedisClients.connect("127.0.0.1", server.port(), TIMEOUT_MS);
  }

  @Override
  public List<Long> run(Turn turn) throws Exception {
    return turn.workload().callers == Callers.PIPELINED
        ? List.of(pipelined(turn))
        : turn.runBlocking(
            (caller, key, isRead) -> call(connections.get(caller), turn, key, isRead));
  }

  private static void call(Jedis redis, Turn turn, int key, boolean isRead) {
    Workload workload = turn.workload();
    if (isRead) {
      redis.get(turn.redisKey(key));
    } else if (workload.action != Action.ADD) {
      redis.set(turn.redisKey(key), Workload.PAYLOAD, expiry(workload));
    } else if (workload.ttl.isZero()) {
      redis.incr(turn.redisKey(key));
    } else {
      // INCR and EXPIRE share one round trip.
      try (Pipeline pipeline = redis.pipelined()) {
        write(pipeline, turn, key);
      }
    }
  }

  private long pipelined(Turn turn) {
    Turn.Operations operations = turn.operations(0);
    long end = System.nanoTime() + turn.length().toNanos();
    long sent = 0;
    do {
      try (Pipeline pipeline = connections.get(0).pipelined()) {
        for (int i = 0; i < Workload.IN_FLIGHT; i++) {
          write(pipeline, turn, operations.nextKey());
        }
      }
      sent += Workload.IN_FLIGHT;
    } while (System.nanoTime() - end < 0);
    return sent;
  }

  private static void write(Pipeline pipeline, Turn turn, int key) {
    Workload workload = turn.workload();
    String name = turn.redisKey(key);
    if (workload.action != Action.ADD) {
      pipeline.set(name, Workload.PAYLOAD, expiry(workload));
      return;
    }
    pipeline.incr(name);
    if (!workload.ttl.isZero()) {
      pipeline.expire(name, workload.ttl.toSeconds());
    }
  }

  private static SetParams expiry(Workload workload) {
    SetParams params = SetParams.setParams();
    return workload.ttl.isZero() ? params : params.ex(workload.ttl.toSeconds());
  }

  @Override
  public int port() {
    return server.port();
  }

  @Override
  public long[] read(Turn turn, int[] keys, boolean fromPeer) {
    if (keys.length == 0) {
      return new long[0]; // MGET needs a key
    }
    try (Jedis redis = connect(server)) {
      return redis
          .mget(Arrays.stream(keys).mapToObj(turn::redisKey).toArray(String[]::new))
          .stream()
          .map(Optional::ofNullable)
          .mapToLong(value -> turn.workload().action == Action.ADD
              ? Long.parseLong(value.orElse("0"))
              : Store.registerValue(value))
          .toArray();
    }
  }

  @Override
  public Duration serverCpu() {
    return server.cpu();
  }

  @Override
  public void close() {
    connections.forEach(Jedis::close);
    server.close();
  }
}
