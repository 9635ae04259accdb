package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.storage.MemoryDisk;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException.Unavailable;
import io.miso.sdk.PNCounter;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls on a restarted node that has not learnt the primary of their function yet. */
final class ReturningNodeSimTest {
  /** {@link FailoverCluster#status} reports the first function in the order of names. */
  private static final String MANUAL = "tasks";

  private static final Duration MOMENT = Duration.ofMillis(100);

  private final FailoverCluster nodes = new FailoverCluster(
      2, index -> Map.of("miso.functions.primaries", List.of(MANUAL + "=node-0")));
  private final SimulatedCluster cluster = nodes.cluster;
  private final List<Miso> clients = new ArrayList<>();

  @AfterEach
  void close() {
    clients.forEach(Miso::close);
    nodes.close();
  }

  @ParameterizedTest(name = "former primary: {0}, empty disk: {1}")
  @CsvSource({"true, false", "true, true", "false, false", "false, true"})
  void calls_waitForTheRoles(boolean wasPrimary, boolean hasEmptyDisk) {
    int primary = nodes.awaitCopies(2);
    int node = wasPrimary ? primary : nodes.standby();
    cluster.await(counter(node, FailoverCluster.FUNCTION).addAsync(1));
    restartIsolated(node, hasEmptyDisk);

    PNCounter counter = counter(node, FailoverCluster.FUNCTION);
    var write = counter.addAsync(1).toCompletableFuture();
    var read = counter.getValueAsync().toCompletableFuture();
    SimulatedSocket redis = send(node, "SET k v");
    nodes.pass(Duration.ofSeconds(2));
    assertThat(write).isNotDone();
    assertThat(read).isNotDone();
    assertThat(redis.takeReplies()).isEmpty();

    cluster.network().heal();
    assertThat(cluster.await(read)).isEqualTo(2);
    assertThat(write).isCompleted();
    assertThat(replies(redis)).containsExactly("+OK");
  }

  @ParameterizedTest(name = "empty disk: {0}")
  @ValueSource(booleans = {false, true})
  void nodeThatStaysAlone_refusesCallsFiveSecondsAfterItsStart(boolean hasEmptyDisk) {
    nodes.awaitCopies(2);
    int node = nodes.standby();
    restartIsolated(node, hasEmptyDisk);
    String explanation = "function 'redis' is unavailable: "
        + (hasEmptyDisk ? "it has no primary yet" : "its primary 'node-0' is unreachable");

    PNCounter counter = counter(node, FailoverCluster.FUNCTION);
    var first = counter.addAsync(1).toCompletableFuture();
    SimulatedSocket redis = send(node, "SET k v");
    nodes.pass(Duration.ofSeconds(5).minus(MOMENT));
    assertThat(first).isNotDone();
    assertThat(redis.takeReplies()).isEmpty();

    nodes.pass(MOMENT.multipliedBy(2));
    assertUnavailable(first, explanation);
    assertThat(redis.takeReplies())
        .singleElement()
        .asString()
        .startsWith("-LOADING " + explanation);
    var later = counter.addAsync(1).toCompletableFuture();
    nodes.pass(MOMENT);
    assertUnavailable(later, explanation);
  }

  @ParameterizedTest(name = "node {0}, empty disk: {1}")
  @CsvSource({"0, false", "0, true", "1, false", "1, true"})
  void write_waitsForAManualPrimary(int node, boolean hasEmptyDisk) {
    nodes.awaitCopies(2);
    cluster.await(counter(node, MANUAL).addAsync(1));
    restartIsolated(node, hasEmptyDisk);

    var write = counter(node, MANUAL).addAsync(1).toCompletableFuture();
    nodes.pass(Duration.ofSeconds(2));
    assertThat(write).isNotDone();

    cluster.network().heal();
    cluster.await(write);
  }

  @Test
  void calls_keepWaiting_whileARemovedNodeTakesANewId() {
    nodes.awaitCopies(2);
    int node = nodes.standby();
    cluster.await(counter(node, FailoverCluster.FUNCTION).addAsync(1));
    String removedId = cluster.node(node).nodeId();
    nodes.kill(node);
    MemoryDisk removed = cluster.disk(node).copied();
    // A new id with the same name and address makes the peers remove the old one.
    cluster.replaceDisk(node);
    nodes.start(node);
    nodes.pass(Duration.ofSeconds(10));
    nodes.kill(node);
    cluster.replaceDisk(node, removed);
    isolate(node);
    nodes.start(node);

    // A write that is relayed under the removed id is unconfirmed, whereas a read is repeated.
    var read = counter(node, FailoverCluster.FUNCTION).getValueAsync();
    SimulatedSocket redis = send(node, "SET k v");
    nodes.pass(MOMENT);
    assertThat(cluster.node(node).nodeId()).isEqualTo(removedId);
    cluster.network().heal();

    assertThat(replies(redis)).containsExactly("+OK");
    assertThat(cluster.await(read)).isEqualTo(1);
    assertThat(cluster.node(node).nodeId()).isNotEqualTo(removedId);
  }

  /** A simulated node changes its id in one step. On real threads, calls also run between the old routes and the new ones. */
  @ParameterizedTest
  @ValueSource(strings = {FailoverCluster.FUNCTION, MANUAL})
  void callBetweenTwoIds_waits_butNotForever(String function) {
    nodes.awaitCopies(2);
    PNCounter counter = counter(1, function);
    cluster.call(cluster.node(1).databaseHost().primaries()::close);

    var write = counter.addAsync(1).toCompletableFuture();
    nodes.pass(Duration.ofSeconds(1));
    assertThat(write).isNotDone();

    nodes.pass(Duration.ofSeconds(8));
    assertUnavailable(write, "this node is rejoining the cluster");
  }

  @Test
  void postponedMove_isRefusedWhenItsNodeGivesUpItsId() {
    nodes.awaitCopies(2);
    cluster.await(counter(0, MANUAL).addAsync(1));
    restartIsolated(0, false);
    CompletableFuture<PrimaryStatus> move = cluster
        .node(0)
        .operations()
        .setPrimary(SetPrimaryRequest.newBuilder()
            .setFunction(MANUAL)
            .setNode("node-1")
            .setTimeoutMs(60_000)
            .build())
        .toCompletableFuture();
    nodes.pass(MOMENT);
    assertThat(move).isNotDone();

    cluster.call(cluster.node(0).databaseHost().primaries()::close);
    nodes.pass(MOMENT);
    assertThat(move).isCompletedExceptionally();
  }

  private void restartIsolated(int node, boolean hasEmptyDisk) {
    nodes.kill(node);
    nodes.pass(Duration.ofSeconds(10));
    if (hasEmptyDisk) {
      cluster.replaceDisk(node);
    }
    isolate(node);
    nodes.start(node);
  }

  private void isolate(int node) {
    IntStream.range(0, FailoverCluster.NODES)
        .filter(other -> other != node)
        .mapToObj(SimulatedCluster::addressOf)
        .forEach(other -> cluster.network().partition(SimulatedCluster.addressOf(node), other));
  }

  private PNCounter counter(int node, String function) {
    Miso client = EmbeddedMiso.of(cluster.node(node), function);
    clients.add(client);
    return client.statefulObject("report").getPNCounter("sum");
  }

  private SimulatedSocket send(int node, String command) {
    SimulatedSocket socket = nodes.connect(node);
    socket.send(command);
    return socket;
  }

  private List<String> replies(SimulatedSocket socket) {
    List<String> lines = new ArrayList<>();
    nodes.await("a reply", () -> lines.addAll(socket.takeReplies()) || socket.isClosed());
    return lines;
  }

  private static void assertUnavailable(CompletableFuture<?> call, String explanation) {
    assertThat(call).isDone();
    assertThatThrownBy(call::join)
        .cause()
        .isInstanceOf(Unavailable.class)
        .hasMessageContaining(explanation);
  }
}
