package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.node.operation.CrdtKey;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Three simulated voters with Redis ports, whose default function has failover. */
final class FailoverCluster implements AutoCloseable {
  static final int NODES = 3;
  static final String FUNCTION = "redis";
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  final SimulatedCluster cluster;
  private final Map<Integer, SimulatedPort> ports = new TreeMap<>();

  /** @param settings those of each node, beside the common ones */
  FailoverCluster(long seed, IntFunction<Map<String, ?>> settings) {
    cluster = SimulatedCluster.of(
        0,
        seed,
        Map.of(
            "miso.storage.mode",
            seed % 2 == 0 ? "sync" : "async",
            "miso.storage.directory",
            "unused",
            "miso.redis.port",
            0,
            "miso.discovery.seeds",
            indexes()
                .mapToObj(each -> SimulatedCluster.addressOf(each).toString())
                .toList(),
            "miso.failover.voters",
            List.of("node-0", "node-1", "node-2"),
            "miso.failover.functions",
            List.of(FUNCTION)));
    indexes().forEach(index -> open(index, cluster.startNode(settings.apply(index))));
  }

  private static IntStream indexes() {
    return IntStream.range(0, NODES);
  }

  private void open(int index, SimulatedNode node) {
    ports.put(index, cluster.call(() -> new SimulatedPort(node)));
  }

  boolean isRunning(int index) {
    return ports.containsKey(index);
  }

  void kill(int index) {
    Objects.requireNonNull(ports.remove(index)).kill();
    cluster.crash(index);
  }

  /** Like {@link #kill}, but the node first writes its checkpoints. */
  void stop(int index) {
    Objects.requireNonNull(ports.remove(index)).kill();
    cluster.stop(index);
  }

  /** Drains a node's Redis port, as its shutdown does. */
  void drain(int index) {
    await("the drain", startDrain(index)::isDone);
  }

  Future<?> startDrain(int index) {
    return cluster.call(Objects.requireNonNull(ports.get(index))::drain);
  }

  /** Stops a node's Redis port, as its shutdown does if the drain takes too long. */
  void stopPort(int index) {
    SimulatedPort port = Objects.requireNonNull(ports.get(index));
    port.execute(port::stop);
  }

  void start(int index) {
    open(index, cluster.restart(index));
  }

  void restart(int index, Map<String, ?> settings) {
    kill(index);
    open(index, cluster.restart(index, settings));
  }

  SimulatedSocket connect(int index) {
    return cluster.call(Objects.requireNonNull(ports.get(index))::connect);
  }

  /** Runs a command, and returns the lines of its reply; nothing if the node closes the connection. */
  String call(int index, String command) {
    SimulatedSocket socket = connect(index);
    List<String> lines = new ArrayList<>();
    socket.send(command);
    await("a reply", () -> lines.addAll(socket.takeReplies()) || socket.isClosed());
    return String.join(" ", lines);
  }

  void pass(Duration duration) {
    cluster.advanceUntil(duration, () -> false);
  }

  void await(String what, BooleanSupplier condition) {
    assertThat(cluster.advanceUntil(PATIENCE, condition))
        .as(() -> what + ": " + ports.keySet().stream().map(this::status).toList())
        .isTrue();
  }

  PrimaryStatus status(int index) {
    return cluster.node(index).databaseHost().primaries().status().stream()
        .findFirst()
        .orElse(PrimaryStatus.getDefaultInstance());
  }

  /** Returns the running node that serves in the highest epoch, or -1. */
  int primary() {
    return ports.keySet().stream()
        .filter(index -> status(index).getServesHere())
        .max(Comparator.comparing(index -> status(index).getEpoch()))
        .orElse(-1);
  }

  int standby() {
    return Integer.parseInt(status(primary()).getStandby().substring("node-".length()));
  }

  /** Waits until the running nodes agree on a primary that has so many other copies. Returns that primary. */
  int awaitCopies(int others) {
    pass(Duration.ofSeconds(1));
    await(others + " other copies", () -> {
      PrimaryStatus own = primary() < 0 ? PrimaryStatus.getDefaultInstance() : status(primary());
      return (own.getStandby().isEmpty() ? 0 : 1 + own.getCandidatesCount()) == others
          && ports.keySet().stream()
              .map(this::status)
              .allMatch(
                  each -> each.getEpoch() == own.getEpoch() && each.getFault().isEmpty());
    });
    return primary();
  }

  CompletionStage<PrimaryStatus> setPrimary(int at, String node, boolean force) {
    return cluster
        .node(at)
        .operations()
        .setPrimary(SetPrimaryRequest.newBuilder()
            .setFunction(FUNCTION)
            .setNode(node)
            .setForce(force)
            .setTimeoutMs(10_000)
            .build());
  }

  /** Returns the states on a node's disk, including tombstones. */
  Map<CrdtKey, Crdt<?>> stored(int index) {
    Map<CrdtKey, Crdt<?>> states = new HashMap<>(cluster.disk(index).states());
    states.values().removeIf(Crdt::isEmpty);
    return states;
  }

  @Override
  public void close() {
    cluster.close();
  }
}
