package io.miso.bench.scaling;

import io.miso.bench.comparison.LocalNodes;
import io.miso.bench.comparison.Wait;
import io.miso.bench.load.Window;
import io.miso.bench.report.Report;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.node.MisoNode;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** A function with one counter that runs on some nodes of a cluster, and is called there by unary requests. */
final class Deployment {
  private static final int UNDER_WAY = 100;
  private static final int MOST_IN_A_SECOND = 500_000;

  /**
   * What a load came to.
   *
   * @param lagMs from a change to its acknowledgement, on average
   * @param batchesPerSecond until the last is acknowledged, which may be long after the load
   * @param bytes of all frames between the nodes, for each request
   * @param processorMicros of the whole process during the load, for each request
   */
  record Load(
      int nodes,
      double perSecond,
      double lagMs,
      double batchesPerSecond,
      double bytes,
      double processorMicros) {

    double bytesPerNode() {
      return bytes / nodes;
    }

    double processorMicrosPerNode() {
      return processorMicros / nodes;
    }
  }

  private final String name;
  private final List<MisoNode> nodes;
  private final List<CounterClient> clients;
  private final List<StatefulObject> objects;
  private final Duration longest;
  private long added;

  /**
   * Registers it on the nodes.
   *
   * @param clients one for each node
   * @param longest of a load: where replication takes nearly all of the processors, its requests would take minutes
   */
  Deployment(List<MisoNode> nodes, List<CounterClient> clients, Duration longest) throws Exception {
    this.longest = longest;
    this.name = "on-" + nodes.size();
    this.nodes = nodes;
    this.clients = clients;
    this.objects =
        nodes.stream().map(node -> EmbeddedMiso.of(node, name).statefulObject()).toList();
    objects.forEach(StatefulObject::registerServerlessFunction);
    for (StatefulObject object : objects) {
      Wait.until(
          "all nodes know each other",
          Duration.ofMillis(100),
          () -> object.sync(Duration.ofMinutes(1)).acknowledged().size() == nodes.size() - 1);
    }
  }

  /** Sends requests to the first so many nodes in turn, at most so many, and waits until all nodes have the sum. */
  Load load(int called, int intervalMs, int most) throws Exception {
    return load(clients.subList(0, called), intervalMs, most, longest, List.of());
  }

  /** Sends requests for a second, and then has the changes leave at once. Many such turns tell a small difference better than a few long ones. */
  Load briefLoad(List<CounterClient> called, int intervalMs) throws Exception {
    return load(called, intervalMs, MOST_IN_A_SECOND, Duration.ofSeconds(1), objects);
  }

  private Load load(
      List<CounterClient> called,
      int intervalMs,
      int most,
      Duration time,
      List<StatefulObject> thenSynced)
      throws Exception {
    setInterval(intervalMs);
    List<PeerStatus> before = peers();
    long began = System.nanoTime();
    long processor = LocalNodes.processorNanos();
    int requests = new Window(UNDER_WAY)
        .sendFor(time, most, number -> called.get(number % called.size()).addAsync(name));
    double seconds = Wait.millisSince(began) / 1e3;
    double processorMicros = (LocalNodes.processorNanos() - processor) / 1e3;
    added += requests;
    thenSynced.forEach(object -> object.sync(Duration.ofMinutes(1)));
    awaitSum();
    Wait.until(
        "all batches are acknowledged",
        Duration.ofMillis(20),
        () -> peers().stream().allMatch(peer -> peer.getUnacknowledged() == 0));
    double secondsInAll = Wait.millisSince(began) / 1e3;
    List<PeerStatus> after = peers();
    ToDoubleFunction<ToLongFunction<PeerStatus>> more =
        figure -> (double) (after.stream().mapToLong(figure).sum()
            - before.stream().mapToLong(figure).sum());
    return new Load(
        nodes.size(),
        requests / seconds,
        more.applyAsDouble(peer -> peer.getLag().getSumMs())
            / Math.max(1, more.applyAsDouble(peer -> peer.getLag().getCount())),
        more.applyAsDouble(PeerStatus::getBatchesSent) / secondsInAll,
        more.applyAsDouble(PeerStatus::getFrameBytesSent) / requests,
        processorMicros / requests);
  }

  /** From a write on each node, each the first of its interval, until all show the sum. */
  double convergenceMs(int intervalMs) throws Exception {
    setInterval(intervalMs);
    objects.forEach(object -> object.getPNCounter(CounterClient.COUNTER).add(1));
    added += objects.size();
    long began = System.nanoTime();
    awaitSum();
    return Wait.millisSince(began);
  }

  private void awaitSum() throws Exception {
    for (StatefulObject object : objects) {
      PNCounter counter = object.getPNCounter(CounterClient.COUNTER);
      Wait.until("all nodes have the sum", Duration.ofMillis(1), () -> counter.getValue() >= added);
      Report.require("a node", counter.getValue(), added);
    }
  }

  private void setInterval(int ms) {
    nodes.forEach(node -> node.operations()
        .setReplicationInterval(name, Duration.ofMillis(ms))
        .toCompletableFuture()
        .join());
  }

  private List<PeerStatus> peers() {
    return nodes.stream()
        .flatMap(
            node -> node.operations().status().toCompletableFuture().join().getPeersList().stream())
        .toList();
  }
}
