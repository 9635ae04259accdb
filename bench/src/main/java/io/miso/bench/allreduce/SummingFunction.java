package io.miso.bench.allreduce;

import com.github.davidmoten.aws.lw.client.Client;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.miso.bench.comparison.LocalNodes;
import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;

/** The function on one machine, with every store: {@code POST /STORE/NODES/ACTION/JOB/CHUNK}. For each number of nodes it has another name, so that only so many run it. */
public final class SummingFunction {
  static final int PORT = 8080;
  static final String READY = "serving";
  static final int REDIS_PORT = 6379;
  static final int S3_PORT = 9000;

  /** Of the S3 store that the experiment starts, in a network of its own. */
  static final String S3_KEY = "allreduce";

  /** Writes of one request that warms up. */
  static final int PRACTISED = 200;

  private static final int EMBEDDED_PORT = 5011;
  private static final int S3_READERS = 16;

  enum Store {
    DAEMON("MISO, daemon"),
    EMBEDDED("MISO, embedded"),
    HASH("Redis, hash"),
    INCRBY("Redis, INCRBY"),
    S3("MinIO, one disk"),
    NONE("no store");

    private final String label;

    Store(String label) {
      this.label = label;
    }

    @Override
    public String toString() {
      return label;
    }
  }

  private final Map<String, Sums> opened = new ConcurrentHashMap<>();
  private final MisoNode node;
  private final RedisClient redis;
  private final Client s3;

  private SummingFunction(String own, String seed, String stores) {
    node = LocalNodes.start(Map.of(
        "miso.grpc.host",
        own,
        "miso.grpc.port",
        EMBEDDED_PORT,
        "miso.discovery.seeds",
        List.of(seed + ":" + EMBEDDED_PORT)));
    ConnectionPoolConfig oneForEachCaller = new ConnectionPoolConfig();
    oneForEachCaller.setMaxTotal(-1);
    oneForEachCaller.setMaxIdle(-1);
    redis = RedisClient.builder()
        .hostAndPort(stores, REDIS_PORT)
        .clientConfig(DefaultJedisClientConfig.builder().serverDefaultProtocol().build())
        .poolConfig(oneForEachCaller)
        .build();
    s3 = s3(stores);
  }

  /** Takes the addresses of its machine, of the first one, and of the one with Redis and S3. */
  public static void main(String[] args) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(PORT), 0);
    server.createContext("/", new SummingFunction(args[0], args[1], args[2])::serve);
    server.setExecutor(Executors.newCachedThreadPool());
    server.start();
    System.out.println(READY);
  }

  static Client s3(String host) {
    return Client.s3()
        .region("us-east-1")
        .accessKey(S3_KEY)
        .secretKey(S3_KEY)
        .baseUrlFactory((service, region) -> "http://" + host + ":" + S3_PORT + "/")
        .build();
  }

  private void serve(HttpExchange call) throws IOException {
    try (call) {
      String body = new String(call.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      byte[] answer = Long.toString(answer(call.getRequestURI().getPath().split("/", -1), body))
          .getBytes(StandardCharsets.UTF_8);
      call.sendResponseHeaders(200, answer.length);
      call.getResponseBody().write(answer);
    } catch (RuntimeException e) {
      e.printStackTrace(System.err); // the caller sees a closed connection alone
      throw e;
    }
  }

  private long answer(String[] path, String numbers) {
    Sums sums = opened.computeIfAbsent(
        path[1] + path[2], key -> open(Store.valueOf(path[1]), "sum-" + path[2]));
    switch (path[3]) {
      case "write" ->
        sums.write(
            path[4],
            path[5],
            Stream.of(numbers.split(",", -1)).mapToLong(Long::parseLong).sum());
      case "practise" -> {
        for (int chunk = 0; chunk < PRACTISED; chunk++) {
          sums.write(path[4], Integer.toString(chunk), 1);
        }
        sums.share(path[4]);
        return sums.read(path[4]);
      }
      case "share" -> sums.share(path[4]);
      default -> {
        return sums.read(path[4]);
      }
    }
    return 0;
  }

  private Sums open(Store store, String function) {
    return switch (store) {
      case DAEMON ->
        new MisoSums(Miso.builder().environment(Map.of()).function(function).connect());
      case EMBEDDED -> new MisoSums(EmbeddedMiso.of(node, function));
      case HASH -> new RedisHashSums(redis);
      case INCRBY -> new RedisCounterSums(redis);
      case S3 -> new S3Sums(s3, Executors.newFixedThreadPool(S3_READERS));
      case NONE -> new OwnSums();
    };
  }
}
