package io.miso.testing;

import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import io.miso.sdk.Miso;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit 5 extension that runs a cluster of complete nodes in memory, for testing functions
 * without ports, processes or sleeps. The cluster uses virtual time, which passes only in
 * {@link #advance} and while a function waits for a response.
 *
 * <pre>{@code
 * @RegisterExtension
 * final MisoNodes nodes = MisoNodes.of(2);
 * }</pre>
 *
 * <p>In an instance field, the extension starts new nodes for each test. In a static field, all
 * tests of the class share the nodes.
 */
public final class MisoNodes
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private final int count;
  private final Map<String, ?> settings;
  private final Queue<Miso> clients = new ConcurrentLinkedQueue<>();
  private @Nullable SimulatedCluster cluster;
  private boolean isShared;

  private MisoNodes(int count, Map<String, ?> settings) {
    this.count = count;
    this.settings = settings;
  }

  /** Returns an extension with the given number of connected nodes, numbered from 0. */
  public static MisoNodes of(int count) {
    return of(count, Map.of());
  }

  /**
   * Like {@link #of(int)}, with settings for the nodes.
   *
   * @param settings values by full key, for example {@code miso.replication.interval}
   * @throws IllegalArgumentException if the count is less than 1
   */
  public static MisoNodes of(int count, Map<String, ?> settings) {
    if (count < 1) {
      throw new IllegalArgumentException("count must be at least 1, not " + count);
    }
    return new MisoNodes(count, Map.copyOf(settings));
  }

  /**
   * Opens a function on a node. The extension closes it and its watches before it stops the nodes.
   *
   * @param node the number of the node
   * @param function the function's name; functions with the same name share their state
   */
  public Miso miso(int node, String function) {
    Miso client = EmbeddedMiso.of(node(node), function);
    clients.add(client);
    return client;
  }

  /**
   * Advances virtual time. Meanwhile connected nodes replicate their changes, failure detection
   * runs and TTLs expire. When this returns, the watchers have handled all changes on their nodes.
   */
  public void advance(Duration duration) {
    cluster().advance(duration);
  }

  /** Creates a network partition between two nodes, blocking traffic in both directions. */
  public void partition(int one, int other) {
    cluster().network().partition(node(one), node(other));
  }

  /** Alias of {@link #partition}. */
  public void cut(int one, int other) {
    partition(one, other);
  }

  /** Partitions a node from all other nodes. */
  public void isolate(int node) {
    cluster().network().isolate(node(node));
  }

  /** Heals all network partitions. The nodes converge within a minute of virtual time. */
  public void heal() {
    cluster().network().heal();
  }

  /** Kills a node. Changes that it has neither replicated nor saved to disk are lost, and its clients fail with {@code Unavailable}. */
  public void crash(int node) {
    cluster().crash(existing(node));
  }

  /** Shuts a node down as SIGTERM does: it first hands its data to a running peer. */
  public void shutDown(int node) {
    cluster().shutDown(existing(node));
  }

  /** Starts another node, waits until it has found its peers, and returns its number. */
  public int add() {
    cluster().await(cluster().startNode().firstRound());
    return cluster().nodes().size() - 1;
  }

  /** Restarts a crashed or stopped node. Call {@link #miso} again to open functions on it. */
  public void restart(int node) {
    cluster().restart(existing(node));
  }

  /** Returns the underlying cluster, which can inject further faults. */
  public SimulatedCluster cluster() {
    if (cluster == null) {
      throw new IllegalStateException(
          "the nodes run only during a test: is the field annotated with @RegisterExtension?");
    }
    return cluster;
  }

  private SimulatedNode node(int node) {
    return cluster().node(existing(node));
  }

  private int existing(int node) {
    int size = cluster().nodes().size();
    if (node < 0 || node >= size) {
      throw new IllegalArgumentException("node must be from 0 to " + (size - 1) + ", not " + node);
    }
    return node;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    isShared = true;
    start();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (!isShared) {
      start();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (!isShared) {
      stop();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    stop();
    isShared = false;
  }

  private void start() {
    cluster = SimulatedCluster.of(count, 1, settings);
  }

  void stop() {
    SimulatedCluster ended = cluster;
    cluster = null;
    try (ended) {
      clients.forEach(Miso::close);
    } finally {
      clients.clear();
    }
  }
}
