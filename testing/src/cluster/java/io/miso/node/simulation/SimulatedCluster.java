package io.miso.node.simulation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.miso.node.SimulatedActors;
import io.miso.node.operation.Deadline;
import io.miso.node.settings.NodeEnvironment;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.settings.SettingsReview;
import io.miso.node.storage.MemoryDisk;
import io.miso.node.trigger.Verdict;
import io.miso.node.trigger.Webhooks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * A deterministic simulation of a cluster of complete nodes in one process. Virtual time passes
 * only in methods such as {@link #advance} and {@link #await}, and the same seed produces the same
 * run. Open a function with the SDK's {@code EmbeddedMiso.of(cluster.node(0), "visits")}; time also
 * passes while a function waits for a response.
 *
 * <pre>{@code
 * try (SimulatedCluster cluster = SimulatedCluster.of(3)) {
 *   NodeOperations here = cluster.node(0).operations();
 *   cluster.await(here.update(key, new Update.CounterAdd(5)));
 *   cluster.network().isolate(cluster.node(2));
 *   cluster.advance(Duration.ofSeconds(1));
 * }
 * }</pre>
 */
public final class SimulatedCluster implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final AtomicLong COUNT = new AtomicLong();

  private final String id = "cluster-" + COUNT.incrementAndGet();
  private final SimulatedTime time = SimulatedTime.of(id);
  private final Random random;
  private final Config overrides;
  private final SimulatedNetwork network;
  private final SimulationExecutor executor = SimulationExecutor.of(id);
  private final WaitingCallers callers = new WaitingCallers(this);
  private final RunningWatchers watchers = new RunningWatchers(callers::isWaiting);
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final Map<Integer, SimulatedClock> clocks = new HashMap<>();
  private final Map<Integer, MemoryDisk> disks = new HashMap<>();
  private final Map<Integer, Config> ownSettings = new HashMap<>();
  private volatile Webhooks receivers = SimulatedActors.NO_RECEIVERS;

  private SimulatedCluster(long seed, Config overrides) {
    this.random = new Random(seed);
    this.overrides = overrides;
    this.network = new SimulatedNetwork(time, executor, new Random(random.nextLong()));
  }

  /** Starts a cluster of connected nodes. The first node is the seed node of the others. */
  public static SimulatedCluster of(int size) {
    return of(size, 1, Map.of());
  }

  /**
   * Like {@link #of(int)}, with a random seed and with settings that override
   * {@code reference.conf}.
   *
   * @param settings values by key, for example {@code miso.replication.interval}; the prefix {@code miso.} is optional
   */
  public static SimulatedCluster of(int size, long seed, Map<String, ?> settings) {
    SimulatedCluster cluster = new SimulatedCluster(seed, parse(settings));
    for (int index = 0; index < size; index++) {
      cluster.startNode();
    }
    cluster.advance(Duration.ofSeconds(2));
    return cluster;
  }

  private static Config parse(Map<String, ?> settings) {
    Config config = ConfigFactory.parseMap(settings);
    for (String section : config.root().keySet()) {
      if (section.equals("miso") || section.equals("akka")) {
        continue;
      }
      if (!ConfigFactory.defaultReference().getObject("miso").containsKey(section)) {
        throw new IllegalArgumentException(
            "unknown setting '" + section + "'; use a key such as miso.replication.interval");
      }
      config = config.withFallback(config.root().withOnlyKey(section).atKey("miso"));
    }
    if (config.hasPath("miso")) {
      SettingsReview.warnings(NodeEnvironment.of(Map.of()), config)
          .forEach(LoggerFactory.getLogger(SimulatedCluster.class)::warn);
    }
    return config;
  }

  /** Creates a cluster without nodes. */
  public static SimulatedCluster empty() {
    return of(0);
  }

  /** Starts another node, with the first running node as its seed node. */
  public SimulatedNode startNode() {
    return startNode(seedAddress());
  }

  /** Starts another node, with the given seed node. */
  public SimulatedNode startNode(SimulatedNode seed) {
    return startNode(seed.address());
  }

  /**
   * Starts another node with settings of its own, which it keeps after a restart. Its seed nodes are those in {@code miso.discovery.seeds}, so it has none by
   * default. Use this to build sites.
   *
   * @param settings values by full key, for example {@code miso.site.name}
   */
  public synchronized SimulatedNode startNode(Map<String, ?> settings) {
    ownSettings.put(nodes.size(), parse(settings));
    nodes.add(SimulatedNode.start(this, nodes.size(), List.of()));
    settle();
    return nodes.get(nodes.size() - 1);
  }

  /** Returns the address of the node with this index, which need not have started. */
  public static Seed addressOf(int index) {
    return new Seed("10.0." + (index + 1) / 256 + "." + (index + 1) % 256, 5001);
  }

  private synchronized SimulatedNode startNode(Seed seed) {
    SimulatedNode node = SimulatedNode.start(this, nodes.size(), List.of(seed));
    nodes.add(node);
    settle();
    return node;
  }

  public SimulatedNode node(int index) {
    return nodes.get(index);
  }

  public List<SimulatedNode> nodes() {
    return List.copyOf(nodes);
  }

  public SimulatedNetwork network() {
    return network;
  }

  /** Returns a machine's disk. The node uses it if {@code miso.storage.mode} enables storage. */
  public MemoryDisk disk(int index) {
    return disks.computeIfAbsent(index, i -> new MemoryDisk());
  }

  /** Copies one machine's disk to another machine, which must be down or not yet started. */
  public void copyDisk(int from, int to) {
    disks.put(to, disk(from).copied());
  }

  /** Replaces a machine's disk with an empty one. The machine must be down. */
  public void replaceDisk(int index) {
    disks.remove(index);
  }

  /** Gives a machine another disk, such as an earlier copy. The machine must be down or not yet started. */
  public void replaceDisk(int index, MemoryDisk disk) {
    disks.put(index, disk);
  }

  /**
   * Kills a node as {@code kill -9} does. It does not notify its peers and keeps only what is on
   * its disk.
   */
  public synchronized void crash(int index) {
    SimulatedNode crashed = nodes.get(index);
    disk(index).crash();
    executor.partOf(crashed.name()).resume();
    network.crash(crashed.address());
    crashed.crash();
    settle();
  }

  /** Like {@link #crash}, but the node first commits all its changes and records an orderly stop. */
  public synchronized void stop(int index) {
    await(call(nodes.get(index)::stopActors));
    crash(index);
  }

  /** Shuts a node down as SIGTERM does: it first hands its roles and its data to running peers. */
  public synchronized void shutDown(int index) {
    await(call(nodes.get(index)::leave));
    // The peers need a moment to receive the node's last frame.
    advance(Duration.ofMillis(100));
    stop(index);
  }

  /**
   * Restarts a crashed node at the same address. It loads the data on its disk; without any, it
   * starts empty with a new id.
   */
  public synchronized SimulatedNode restart(int index) {
    List<Seed> seeds = ownSettings.containsKey(index)
        ? List.of()
        : List.of(nodes.get(index == 0 ? nodes.size() - 1 : 0).address());
    SimulatedNode restarted = SimulatedNode.start(this, index, seeds);
    nodes.set(index, restarted);
    settle();
    return restarted;
  }

  /** Restarts a crashed node with other {@linkplain #startNode(Map) settings of its own}. */
  public synchronized SimulatedNode restart(int index, Map<String, ?> settings) {
    ownSettings.put(index, parse(settings));
    return restart(index);
  }

  /** Freezes a node's machine. Its actors do not run, and incoming messages are queued. */
  public void pause(int index) {
    executor.partOf(nodes.get(index).name()).pause();
  }

  /** Resumes a paused machine. */
  public synchronized void resume(int index) {
    executor.partOf(nodes.get(index).name()).resume();
    settle();
  }

  /** Moves a machine's wall clock by the given duration. */
  public void jumpClock(int index, Duration by) {
    clock(index).jump(by);
  }

  /** Returns the deadline for a call to the node that starts now and has the given timeout. */
  public Deadline deadline(int index, Duration patience) {
    return Deadline.after(patience.toMillis(), clock(index));
  }

  /**
   * Advances virtual time. When this returns, the watchers have handled all changes on their nodes. If a watcher is waiting for a node's response by then, the time
   * advances until it has that response.
   */
  public synchronized void advance(Duration duration) {
    long endMs = time.millis() + duration.toMillis();
    watchers.retryBlocked();
    settle();
    while (step(endMs)) {}
    time.moveTo(endMs);
    while (watchers.anyWaitsForNode() && step(endMs + WaitingCallers.PATIENCE.toMillis())) {}
  }

  /**
   * Advances virtual time until the condition holds or the limit has passed, and returns true in the first case. All steps run on the actors'
   * thread, which saves several thread switches each, so the condition must not block or advance time.
   */
  public synchronized boolean advanceUntil(Duration limit, BooleanSupplier condition) {
    long endMs = time.millis() + limit.toMillis();
    return call(() -> {
      settle();
      while (!condition.getAsBoolean()) {
        if (!step(endMs)) {
          time.moveTo(endMs);
          return false;
        }
      }
      return true;
    });
  }

  /** Runs code on the actors' thread once they are idle, and returns its result. The code must not block. */
  public <T> T call(Supplier<T> code) {
    executor.settle();
    return executor.call(code);
  }

  /** Advances virtual time until the stage completes, and returns its result. */
  public <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    awaitTrue("the stage completes", future::isDone);
    return future.join();
  }

  /** Advances virtual time until the condition holds. */
  public synchronized void awaitTrue(String what, BooleanSupplier condition) {
    long endMs = time.millis() + PATIENCE.toMillis();
    settle();
    while (!condition.getAsBoolean()) {
      if (!step(endMs)) {
        throw new AssertionError(what + ": not within " + PATIENCE + " of simulated time");
      }
    }
  }

  /** Runs blocking code on its own thread while virtual time advances, and returns its result. */
  public <T> T run(Callable<T> code) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread = new Thread(
        () -> {
          try {
            result.complete(code.call());
          } catch (Exception | AssertionError e) {
            result.completeExceptionally(e);
          }
        },
        id + "-function");
    thread.start();
    while (!result.isDone()) {
      passWhile(() -> thread.getState() == Thread.State.WAITING
          || thread.getState() == Thread.State.TIMED_WAITING);
      Thread.onSpinWait();
    }
    return result.join();
  }

  /** Stops all nodes. A second call has no effect. */
  @Override
  public synchronized void close() {
    if (executor.isStopped()) {
      return;
    }
    callers.close();
    nodes.forEach(node -> executor.partOf(node.name()).resume());
    nodes.forEach(node -> network.crash(node.address()));
    nodes.forEach(SimulatedNode::stop);
    SimulationExecutor.remove(id);
    SimulatedTime.remove(id);
  }

  /** Goes to what is due next if that is still wanted once nothing is left to do now. */
  synchronized void passWhile(BooleanSupplier wanted) {
    settle();
    if (wanted.getAsBoolean()) {
      step(Long.MAX_VALUE);
    }
  }

  /** Returns the virtual time as Unix time in milliseconds. */
  public long millis() {
    return time.millis();
  }

  /** Sets what answers the requests of all triggers. It runs on the actors' thread. */
  public void answerTriggersWith(Webhooks webhooks) {
    receivers = webhooks;
  }

  void post(Webhooks.Request request, Consumer<Verdict> answered) {
    receivers.post(request, answered);
  }

  WaitingCallers callers() {
    return callers;
  }

  RunningWatchers watchers() {
    return watchers;
  }

  String id() {
    return id;
  }

  SimulatedClock clock(int index) {
    return clocks.computeIfAbsent(index, i -> new SimulatedClock(time));
  }

  Random random() {
    return random;
  }

  Config overrides(int index) {
    return ownSettings.getOrDefault(index, ConfigFactory.empty()).withFallback(overrides);
  }

  private Seed seedAddress() {
    return nodes.stream()
        .filter(SimulatedNode::isRunning)
        .findFirst()
        .map(SimulatedNode::address)
        .orElse(addressOf(0));
  }

  /** Goes to what is due next, but not beyond the end; answers whether there was anything. */
  private boolean step(long endMs) {
    long nextMs = Math.min(time.nextDueMs(), network.nextDueMs());
    if (nextMs > endMs) {
      return false;
    }
    time.moveTo(nextMs);
    executor.call(time::runDue);
    settle();
    return true;
  }

  private void settle() {
    long events;
    do {
      events = watchers.events();
      executor.settle();
      watchers.awaitIdle();
    } while (watchers.events() != events || executor.call(network::pump));
  }
}
