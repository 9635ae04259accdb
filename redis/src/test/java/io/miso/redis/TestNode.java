package io.miso.redis;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.operation.ObjectKey;
import io.miso.node.settings.NodeSettings;
import io.miso.redis.resp.Reply;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A node with a Redis port in the test's JVM. */
public final class TestNode implements AutoCloseable {

  /** On a busy machine, a cold JVM misses the default deadlines of fetches, handshakes and heartbeats. */
  private static final Map<String, String> LONG_DEADLINES = Map.of(
      "miso.restore.near", "5 s",
      "miso.restore.timeout", "10 s",
      "miso.restore.first-round-timeout", "60 s",
      "miso.peers.handshake-timeout", "30 s",
      "miso.peers.acceptable-pause", "30 s");

  private static final AtomicInteger FUNCTIONS = new AtomicInteger();
  private static @Nullable TestNode shared;

  private final MisoNode node;
  private final RedisPort port;

  private TestNode(MisoNode node) {
    this.node = node;
    this.port = RedisPort.start(node);
  }

  /** Returns the node that all test classes share. Tests must not close it. */
  public static synchronized TestNode shared() {
    if (shared == null) {
      shared = start(Map.of());
    }
    return shared;
  }

  /** Starts a node without storage or peers, unless the settings say otherwise. The keys are paths such as {@code miso.redis.max-clients}. */
  public static TestNode start(Map<String, ?> settings) {
    MisoNode node = startNode(settings);
    try {
      return new TestNode(node);
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
  }

  /** Like {@link #start}, but leaves the Redis port closed. */
  public static MisoNode startNode(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(Map.of(
        "miso.grpc.port",
        0,
        "miso.redis.port",
        0,
        "miso.discovery.methods",
        List.of("config"),
        "miso.replication.interval",
        "10 ms"));
    all.putAll(LONG_DEADLINES);
    all.putAll(settings);
    MisoNode node = MisoNode.start(
        NodeSettings.from(ConfigFactory.parseMap(all).withFallback(ConfigFactory.load())));
    node.firstRound().toCompletableFuture().join();
    return node;
  }

  /** Returns the settings for a data directory, in mode {@code async} or {@code sync}. */
  public static Map<String, Object> storage(Path directory, String mode) {
    return Map.of("miso.storage.directory", directory.toString(), "miso.storage.mode", mode);
  }

  /** Starts a node that has this node as its seed. */
  public TestNode startPeer(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("miso.discovery.seeds", List.of("127.0.0.1:" + node.peerPort()));
    return start(all);
  }

  /** Connects as the default function. */
  public TestClient connect() {
    return new TestClient(port.address().port());
  }

  /** Connects as a function. */
  public TestClient connect(String function) {
    TestClient client = connect();
    client.send("AUTH", function, "unused");
    if (!client.read().equals(Reply.OK)) {
      throw new IllegalStateException("cannot authenticate as " + function);
    }
    return client;
  }

  /** Returns the name of a function that no other test uses, so its databases are empty. */
  public static String newFunction() {
    return "test-" + FUNCTIONS.incrementAndGet();
  }

  /** Waits until the connected peers have this node's writes to database 0 of the default function. */
  public void sync() {
    ObjectKey database = ObjectKey.database(node.settings().redis().function(), 0);
    node.operations()
        .sync(database, Duration.ofSeconds(60))
        .toCompletableFuture()
        .join();
  }

  public MisoNode node() {
    return node;
  }

  public RedisPort port() {
    return port;
  }

  @Override
  public void close() {
    node.close();
  }
}
