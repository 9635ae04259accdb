package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.node.simulation.SimulatedCluster;
import io.miso.node.simulation.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What Redis clients see of outages, takeovers and moves. Node 0 is the first primary. */
final class PrimaryClientsSimTest {
  private static final Duration MOMENT = Duration.ofMillis(200);
  private static final Duration A_WHILE = Duration.ofSeconds(15);
  private static final String EVENTS = "notify-keyspace-events";

  private final SimulatedCluster cluster = SimulatedCluster.of(
      3,
      1,
      Map.of(
          "miso.storage.mode",
          "sync",
          "miso.storage.directory",
          "unused",
          "miso.redis.port",
          0,
          "miso.functions.primaries",
          List.of("redis=node-0")));
  private final List<SimulatedPort> ports = new ArrayList<>();

  @BeforeEach
  void openPorts() {
    for (SimulatedNode node : cluster.nodes()) {
      ports.add(cluster.call(() -> new SimulatedPort(node)));
      cluster.nodes().forEach(to -> cluster.network().delay(node, to, Duration.ofMillis(15)));
    }
    pass(Duration.ofSeconds(2));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void pass(Duration duration) {
    cluster.advanceUntil(duration, () -> false);
  }

  private SimulatedSocket connect(int node) {
    return cluster.call(ports.get(node)::connect);
  }

  private List<String> call(SimulatedSocket client, String... commands) {
    List.of(commands).forEach(client::send);
    pass(MOMENT);
    return client.takeReplies();
  }

  private void kill(int node) {
    ports.get(node).kill();
    cluster.crash(node);
    pass(A_WHILE);
  }

  private void start(int index) {
    SimulatedNode node = cluster.restart(index);
    ports.set(index, cluster.call(() -> new SimulatedPort(node)));
    pass(A_WHILE);
  }

  private void setPrimary(int node, boolean force) {
    var unused = cluster
        .node(node)
        .operations()
        .setPrimary(SetPrimaryRequest.newBuilder()
            .setFunction("redis")
            .setNode("node-" + node)
            .setForce(force)
            .setTimeoutMs(10_000)
            .build());
    pass(Duration.ofSeconds(1));
    assertThat(cluster.node(node).route("redis").isHere()).isTrue();
  }

  @Test
  void unavailableFunction_answersLikeALoadingRedis() {
    SimulatedSocket subscriber = connect(1);
    SimulatedSocket client = connect(2);
    kill(0);

    assertThat(call(client, "INFO")).contains("loading:1", "loading_eta_seconds:1");
    assertThat(call(client, "PING", "GET k", "DBSIZE", "SCRIPT FLUSH"))
        .hasSize(4)
        .allMatch(reply -> reply.startsWith("-LOADING "));
    assertThat(call(
            client, "ROLE", "MULTI", "TIME", "EXEC", "WATCH k", "CONFIG SET " + EVENTS + " E$"))
        .isNotEmpty()
        .noneMatch(reply -> reply.startsWith("-"));
    call(subscriber, "PSUBSCRIBE *");
    call(client, "PUBLISH news during");
    assertThat(subscriber.takeReplies()).endsWith("news", "during");

    start(0);
    assertThat(call(client, "MULTI", "SET k unguarded", "EXEC", "SET k v")).endsWith("*-1", "+OK");
    assertThat(subscriber.takeReplies()).endsWith("__keyevent@0__:set", "k");
  }

  @Test
  void clientThatHasSeenAReadyFunction_isDisconnectedInsteadOfRefused() {
    SimulatedSocket checked = connect(0);
    SimulatedSocket queued = connect(0);
    assertThat(call(checked, "INFO")).contains("loading:0");
    call(queued, "MULTI", "GET k");
    setPrimary(1, false);
    kill(1);

    assertThat(call(checked, "GET k")).isEmpty();
    assertThat(checked.isClosed()).isTrue();
    assertThat(call(queued, "EXEC")).singleElement().asString().contains("EXECABORT", "LOADING");
  }

  @Test
  void takeover_closesTheTunnelsToASilentPrimaryAtOnce() {
    List<SimulatedSocket> clients = List.of(connect(1), connect(2));
    clients.forEach(client -> call(client, "BLPOP jobs 0"));
    cluster.network().partition(cluster.node(0), cluster.node(1));
    cluster.network().partition(cluster.node(0), cluster.node(2));
    pass(MOMENT);
    assertThat(clients).noneMatch(SimulatedSocket::isClosed);

    setPrimary(1, true);
    assertThat(clients).allMatch(SimulatedSocket::isClosed);
  }

  @Test
  void latestParameters_surviveATakeoverByANodeThatHasMissedThem() {
    call(connect(0), "CONFIG SET slowlog-max-len 5");
    kill(2);
    call(connect(0), "CONFIG SET slowlog-max-len 128 " + EVENTS + " xE");
    kill(0);
    kill(1);
    start(1);
    start(2);
    setPrimary(2, true);

    assertThat(call(connect(2), "CONFIG GET slowlog-max-len " + EVENTS)).contains("xE", "128");
  }

  @Test
  void moves_reportEachExpiryOnce() {
    SimulatedSocket subscriber = connect(2);
    call(subscriber, "CONFIG SET " + EVENTS + " Ex", "SUBSCRIBE __keyevent@0__:expired");
    List<String> keys =
        IntStream.range(0, 300).mapToObj(i -> String.valueOf(500 + 20 * i)).toList();
    call(
        connect(0), keys.stream().map(key -> "SET " + key + " v PX " + key).toArray(String[]::new));
    for (int node : List.of(1, 0, 2, 1, 0)) {
      setPrimary(node, false);
      pass(MOMENT);
    }
    pass(Duration.ofSeconds(3));

    assertThat(subscriber.takeReplies())
        .filteredOn(line -> line.matches("[0-9]+"))
        .containsExactlyInAnyOrderElementsOf(keys);
  }

  @Test
  void scan_continuesAfterAMove() {
    SimulatedSocket client = connect(2);
    call(client, "MSET a 1 b 1 c 1");
    List<String> first = call(client, "SCAN 0 COUNT 2");
    setPrimary(1, false);

    assertThat(first).endsWith("a", "b");
    assertThat(call(client, "SCAN " + first.get(0))).containsExactly("0", "c");
  }
}
