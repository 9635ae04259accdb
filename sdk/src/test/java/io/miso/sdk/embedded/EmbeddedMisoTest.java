package io.miso.sdk.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.remote.ReservedPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

final class EmbeddedMisoTest {

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Test
  void environment_setsTheNodeAndLeavesThePortFree() {
    NodeSettings settings =
        settings(Map.of("MISO_NODE_NAME", "edge-1", "MISO_SEEDS", "10.0.0.7:5001"));

    assertThat(settings.nodeName()).isEqualTo("edge-1");
    assertThat(settings.grpcPort()).isZero();
    assertThat(settings.discovery().seeds()).hasSize(1);
    assertThat(settings(Map.of("MISO_GRPC_PORT", "6001")).grpcPort()).isEqualTo(6001);
  }

  @Test
  void variables_overrideTheConfig_whichOverridesTheDefaults() {
    NodeSettings settings = NodeSettings.from(EmbeddedMiso.builder()
        .environment(Map.of("MISO_NODE_NAME", "variable", "MISO_DATA_DIR", "data"))
        .config(ConfigFactory.parseString("miso { node-name = config, grpc.port = 5001 }"))
        .configuration());

    assertThat(settings.nodeName()).isEqualTo("variable");
    assertThat(settings.storage().directory()).endsWithRaw(Path.of("data"));
    assertThat(settings.grpcPort()).isEqualTo(5001);
  }

  @Test
  void newInstance_loadsTheData_andKeepsTheLastWritesOfTheOldOne() {
    EmbeddedClient old = builder(Map.of()).start();
    PNCounter sum = old.statefulObject().getPNCounter("sum");
    sum.add(5);
    try (EmbeddedClient next =
            builder(Map.of("MISO_SEEDS", "127.0.0.1:" + old.node().port())).start();
        Miso remote = Miso.builder()
            .port(next.node().port())
            .function("sums")
            .connectTimeout(PATIENCE)
            .connect()) {
      assertThat(remote.awaitData(PATIENCE)).isTrue();
      assertThat(next.node().inventory().objects("sums")).hasSize(1);
      assertThat(next.whenLoaded()).succeedsWithin(PATIENCE);
      sum.add(1);
      old.close();

      assertThat(next.statefulObject().getPNCounter("sum").getValue()).isEqualTo(6);
    }
  }

  @Test
  void failedStart_namesItsCause_andLeavesNoThread() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(builder(Map.of("MISO_GRPC_PORT", "" + taken.getLocalPort()))::start)
          .hasMessageContaining("the port is in use");
    }
    assertThatThrownBy(builder(Map.of()).function("f".repeat(100_000))::start)
        .hasMessageContaining("name-bytes");

    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (!before.contains(thread) && (!thread.isDaemon() || thread.getName().startsWith("miso"))) {
        thread.join(PATIENCE.toMillis());
        assertThat(thread.isAlive()).as(thread.getName()).isFalse();
      }
    }
  }

  private static EmbeddedBuilder builder(Map<String, String> environment) {
    return EmbeddedMiso.builder()
        .function("sums")
        .environment(environment)
        .config(ConfigFactory.parseString("miso.discovery.methods = [config]"));
  }

  @Test
  void closingAMisoOverARunningNode_leavesTheNodeAlone() {
    try (MisoNode node = MisoNode.start(alone())) {
      Miso first = EmbeddedMiso.of(node, "sums");
      first.statefulObject().getPNCounter("sum").add(1);
      first.close();

      try (Miso second = EmbeddedMiso.of(node, "sums")) {
        assertThat(second.statefulObject().getPNCounter("sum").getValue()).isEqualTo(1);
      }
    }
  }

  @Test
  void closingAMisoThatStartedItsNode_stopsTheNode() {
    try (MisoNode other = MisoNode.start(alone())) {
      NodeSettings settings = NodeSettings.from(ConfigFactory.parseMap(Map.of(
              "miso.grpc.port", 0,
              "miso.discovery.methods", List.of("config"),
              "miso.discovery.seeds", List.of("127.0.0.1:" + other.port())))
          .withFallback(ConfigFactory.load()));
      Miso miso = EmbeddedMiso.start(settings, "sums");
      PNCounter sum = miso.statefulObject().getPNCounter("sum");
      assertThat(sum.add(1)).isEqualTo(1);
      awaitPeer(other, true);
      miso.close();

      awaitPeer(other, false);
      assertThatExceptionOfType(IllegalStateException.class).isThrownBy(sum::getValue);
    }
  }

  @Test
  void nodeThatLeaves_refusesWithNothingApplied() {
    MisoNode node = MisoNode.start(alone());
    Miso miso = EmbeddedMiso.of(node, "sums");
    PNCounter sum = miso.statefulObject().getPNCounter("sum");
    sum.add(1);
    node.close();

    assertThatExceptionOfType(MisoException.Unavailable.class).isThrownBy(() -> sum.add(1));
    assertThatExceptionOfType(MisoException.Unavailable.class).isThrownBy(sum::getValue);
  }

  @Test
  void nodeInAnActorSystemOfTheFunction_endsWithMiso_andTheSystemGoesOn() {
    ActorSystem host = ActorSystem.create("host");
    Miso miso = EmbeddedMiso.start(alone(), host, "sums");
    PNCounter sum = miso.statefulObject().getPNCounter("sum");
    assertThat(sum.add(1)).isEqualTo(1);
    miso.close();

    assertThatExceptionOfType(IllegalStateException.class).isThrownBy(sum::getValue);
    assertThat(host.getWhenTerminated().toCompletableFuture()).isNotDone();
    host.terminate();
  }

  @Test
  void embeddedNodeWithAnAddress_servesOtherFunctionsToo() throws IOException {
    try (ReservedPort reserved = new ReservedPort()) {
      assertServesOthers(String.valueOf(reserved.number()));
    }
  }

  private static void assertServesOthers(String port) {
    NodeSettings settings = settings(Map.of(
        "MISO_GRPC_HOST", "0.0.0.0",
        "MISO_GRPC_PORT", port,
        "MISO_OVERLAY_DISCOVERY_NODE_TYPE", "config"));
    Map<String, String> elsewhere = Map.of("MISO_FUNCTION_NAME", "sums", "MISO_HOST_PORT", port);
    try (Miso inside = EmbeddedMiso.start(settings, "sums");
        Miso outside = Miso.builder()
            .environment(elsewhere)
            .connectTimeout(PATIENCE)
            .callTimeout(PATIENCE)
            .connect()) {
      outside.statefulObject().getPNCounter("sum").add(2);

      assertThat(inside.statefulObject().getPNCounter("sum").add(1)).isEqualTo(3);
    }
  }

  @Test
  void functionWithoutAName_isInvalidBeforeANodeStarts() {
    assertThatExceptionOfType(MisoException.InvalidRequest.class)
        .isThrownBy(() -> EmbeddedMiso.start(alone(), ""))
        .returns("MISO_FUNCTION_NAME", MisoException.InvalidRequest::field);
  }

  private static NodeSettings settings(Map<String, String> environment) {
    return NodeSettings.from(EmbeddedMiso.builder().environment(environment).configuration());
  }

  private static void awaitPeer(MisoNode node, boolean reachable) {
    long giveUp = System.nanoTime() + PATIENCE.toNanos();
    while (hasReachablePeer(node) != reachable) {
      assertThat(System.nanoTime()).as("the other node comes or goes").isLessThan(giveUp);
      LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
    }
  }

  private static boolean hasReachablePeer(MisoNode node) {
    return node.operations().status().toCompletableFuture().join().getPeersList().stream()
        .anyMatch(peer -> peer.getReachability() == PeerStatus.Reachability.REACHABLE);
  }

  private static NodeSettings alone() {
    return NodeSettings.from(ConfigFactory.parseMap(
            Map.of("miso.grpc.port", 0, "miso.discovery.methods", List.of("config")))
        .withFallback(ConfigFactory.load()));
  }
}
