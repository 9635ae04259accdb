package io.miso.app.daemon;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Request;
import io.miso.node.MisoNode;
import io.miso.redis.RedisPort;
import io.miso.redis.resp.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Rehearses sessions, counters and the collections on the Redis port. */
final class ScratchRedisClient implements ScratchClient {

  private static final String VALUE = "value ".repeat(40);

  private final String prefix;
  private final List<RedisConnection> connections = new ArrayList<>();

  /** Opens the node's Redis port. */
  ScratchRedisClient(MisoNode node) throws IOException {
    this.prefix = node.port() + ":";
    RedisPort port = RedisPort.start(node);
    Optional<Path> token = ScratchCluster.tokenFile(node);
    for (int i = 0; i < USERS; i++) {
      RedisConnection connection = RedisConnection.open(port.address(), ScratchCluster.TIMEOUT);
      connections.add(connection);
      if (token.isPresent()) {
        connection.logIn(ScratchCluster.FUNCTION, Files.readString(token.get()).strip(), "");
      }
    }
  }

  @Override
  public void round(int number) {
    int first = number * USERS;
    call(first, n -> List.of(Request.of("SET", session(n), VALUE, "EX", 1)));
    call(
        first,
        n -> List.of(
            Request.of("GET", session(n)),
            Request.of("EXPIRE", session(n), 1),
            Request.of("GET", session(n - 150)),
            Request.of("EXPIRE", session(n - 150), 1)));
    call(
        first,
        n -> List.of(
            n % 4 == 0
                ? Request.of("DEL", session(n - 20))
                : Request.of("SET", session(n - 99), VALUE, "EX", 1)));
    call(
        first,
        n -> List.of(
            Request.of("INCR", "window:" + n / 4), Request.of("EXPIRE", "window:" + n / 4, 1)));
    if (number % 4 == 1) {
      call(first, n -> other(n % 6, n / 6));
    }
  }

  private String session(int number) {
    return prefix + Math.max(0, number);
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
