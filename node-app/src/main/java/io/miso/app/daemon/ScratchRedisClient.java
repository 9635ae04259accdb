package io.miso.app.daemon;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Request;
import io.miso.node.MisoNode;
import io.miso.redis.RedisPort;
import io.miso.redis.resp.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Rehearses sessions, counters and the collections on the Redis port. It varies keys, values and connections, because the JVM discards compiled code at the first
 * branch that it has not seen before.
 */
final class ScratchRedisClient implements ScratchClient {

  private static final String VALUE = "value ".repeat(40);

  /** Long enough that most requests find their session, even while a round is slow. */
  private static final int TTL_SECONDS = 2;

  private final MisoNode node;
  private final RedisPort port;
  private final String prefix;
  private final List<RedisConnection> connections = new ArrayList<>();

  /** Opens the node's Redis port. */
  ScratchRedisClient(MisoNode node) throws IOException {
    this.node = node;
    this.port = RedisPort.start(node);
    this.prefix = node.port() + ":";
    for (int i = 0; i < USERS; i++) {
      connect();
    }
  }

  private void connect() throws IOException {
    RedisConnection connection = RedisConnection.open(port.address(), ScratchCluster.TIMEOUT);
    connections.add(connection);
    Optional<Path> token = ScratchCluster.tokenFile(node);
    if (token.isPresent()) {
      connection.logIn(ScratchCluster.FUNCTION, Files.readString(token.get()).strip(), "");
    }
  }

  @Override
  public void round(int number) throws IOException {
    if (number % 16 == 1) {
      connections.remove(0).close();
      connect();
    }
    int first = number * USERS;
    call(first, n -> List.of(Request.of("SET", session(n), value(n), "EX", TTL_SECONDS)));
    call(
        first,
        n -> List.of(
            Request.of("GET", session(n)),
            Request.of("EXPIRE", session(n), TTL_SECONDS),
            Request.of("GET", session(n - 30)),
            Request.of("EXPIRE", session(n - 30), TTL_SECONDS)));
    call(
        first,
        n -> List.of(
            n % 4 == 0
                ? Request.of("DEL", session(n - 25))
                : Request.of("SET", session(n - 15), value(n), "EX", TTL_SECONDS)));
    call(
        first,
        n -> List.of(
            Request.of("INCR", "window:" + n / 4),
            Request.of("EXPIRE", "window:" + n / 4, TTL_SECONDS)));
    if (number % 4 == 1) {
      call(first, n -> other(n % 6, n / 6));
    }
  }

  private String session(int number) {
    return prefix + "session:".repeat(Math.floorMod(number, 4)) + Math.max(0, number);
  }

  private static byte[] value(int number) {
    byte[] value = VALUE.getBytes(StandardCharsets.US_ASCII);
    // Half of the values are not valid UTF-8.
    value[0] = (byte) (number * 37);
    return value;
  }

  private static List<Request> other(int kind, int number) {
    String key = "kind" + kind + ":" + number % 7;
    int member = number % 20;
    return switch (kind) {
      case 0 ->
        List.of(
            Request.of("HINCRBY", key, member, 1),
            Request.of("HSET", key, "name", number),
            Request.of("HGETALL", key));
      case 1 ->
        List.of(
            Request.of("ZINCRBY", key, 1, member),
            Request.of("ZREVRANGE", key, 0, 9, "WITHSCORES"));
      case 2 ->
        List.of(
            Request.of("LPUSH", key, VALUE),
            Request.of("LTRIM", key, 0, 19),
            Request.of("LRANGE", key, 0, 9));
      case 3 -> List.of(Request.of("SADD", key, member), Request.of("SISMEMBER", key, 0));
      case 4 ->
        List.of(
            Request.of("XADD", key, "MAXLEN", 20, "*", "n", number),
            Request.of("XREAD", "COUNT", 2, "BLOCK", 1, "STREAMS", key, 0));
      default -> List.of(Request.of("SET", key, number), Request.of("INCR", "counter:" + member));
    };
  }

  /** Sends one pipeline on each connection, and then reads all replies. */
  private void call(int first, IntFunction<List<Request>> requests) {
    List<List<Request>> pipelines =
        IntStream.range(first, first + USERS).mapToObj(requests).toList();
    for (int i = 0; i < USERS; i++) {
      pipelines.get(i).forEach(connections.get(i)::send);
      connections.get(i).flush();
    }
    for (int i = 0; i < USERS; i++) {
      for (Request request : pipelines.get(i)) {
        if (connections.get(i).receive() instanceof Reply.Failure failure) {
          throw new IllegalStateException(request.name() + " failed: " + failure.text());
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (RedisConnection connection : connections) {
      connection.close();
    }
  }
}
