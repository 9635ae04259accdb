package io.miso.bench.writers;

import io.miso.bench.comparison.RedisClients;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.resps.ScanResult;

/** Uses a daemon's Redis port, or a server of the baseline. Each caller has its own connection. */
final class RedisClient implements Client {
  private static final long PERSISTENT = -1;
  private static final long ABSENT = -2;

  private final int port;
  private final Workload workload;
  private final String password;
  private final List<Jedis> connections = new ArrayList<>();
  private final Jedis control;

  RedisClient(int port, Workload workload, Optional<Path> token) throws IOException {
    this.port = port;
    this.workload = workload;
    this.password = token.isPresent() ? Files.readString(token.get()) : "";
    this.control = connect();
  }

  /** Opens a connection, which {@link #close} closes. */
  Jedis connect() {
    Jedis connection = RedisClients.connect("127.0.0.1", port, (int) TIMEOUT.toMillis());
    connections.add(connection);
    if (!password.isEmpty()) {
      connection.auth(FUNCTION, password);
    }
    return connection;
  }

  @Override
  public Runnable caller(Traffic traffic) {
    RedisCaller caller = new RedisCaller(connect().getConnection());
    return () -> traffic.sendRedis(caller);
  }

  /** Like {@link #caller}, but the action sends several requests in one round trip. */
  Runnable pipeliningCaller(Traffic traffic, int depth) {
    Caller caller = new RedisCaller(connect().getConnection(), depth);
    return () -> {
      for (int i = 0; i < depth; i++) {
        traffic.send(caller);
      }
    };
  }

  @Override
  public void touch() {
    control.incr("barrier");
    control.del("barrier");
  }

  @Override
  public boolean sync(int peers) {
    // WAIT covers the writes up to this connection's last one.
    touch();
    return control.waitReplicas(peers, TIMEOUT.toMillis() / 4) >= peers;
  }

  @Override
  public Set<String> keys() {
    Set<String> keys = new HashSet<>();
    String cursor = ScanParams.SCAN_POINTER_START;
    do {
      ScanResult<String> page = control.scan(cursor, new ScanParams().count(10_000));
      keys.addAll(page.getResult());
      cursor = page.getCursor();
    } while (!cursor.equals(ScanParams.SCAN_POINTER_START));
    return keys;
  }

  @Override
  public Map<String, Entry> read(List<String> keys) {
    RedisCaller pipeline = new RedisCaller(control.getConnection());
    for (String key : keys) {
      switch (workload) {
        case CARTS -> pipeline.add(Command.HGETALL, key);
        case LEADERBOARD -> pipeline.add(Command.ZRANGE, key, 0, -1, "WITHSCORES");
        case FEED -> pipeline.add(Command.LRANGE, key, 0, -1);
        default -> pipeline.add(Command.GET, key);
      }
      pipeline.add(Command.PEXPIRETIME, key);
    }
    List<Object> replies = pipeline.send();
    Map<String, Entry> entries = new HashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      long expiry = (Long) replies.get(2 * i + 1);
      if (expiry != ABSENT) {
        entries.put(
            keys.get(i),
            new Entry(text(replies.get(2 * i)), expiry == PERSISTENT ? NO_TTL : expiry));
      }
    }
    return entries;
  }

  private String text(Object reply) {
    if (!(reply instanceof List<?> items)) {
      return new String((byte[]) reply, StandardCharsets.ISO_8859_1);
    }
    if (workload != Workload.CARTS) {
      return items.stream().map(this::text).collect(Collectors.joining(","));
    }
    // The fields of a hash have no order.
    Map<String, String> fields = new TreeMap<>();
    for (int i = 0; i < items.size(); i += 2) {
      fields.put(text(items.get(i)), text(items.get(i + 1)));
    }
    return fields.toString();
  }

  @Override
  public void close() {
    connections.forEach(Jedis::close);
  }
}
