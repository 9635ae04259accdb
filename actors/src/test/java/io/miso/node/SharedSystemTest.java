package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorRef;
import akka.actor.ActorSystemImpl;
import akka.actor.Kill;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.settings.NodeSettings;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Nodes inside an actor system that others have for purposes of their own. */
final class SharedSystemTest {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);

  /** No other test uses this address, so a port that a node has freed stays free. */
  private static final String OWN_ADDRESS = "grpc.host = 127.51.0.1\n";

  private static final NodeSettings ALONE = RealNodes.settings(OWN_ADDRESS);

  /** Nothing in here is of use to a node: one thread for all actors, a server that hangs up at once. */
  private final ActorSystem<Void> host = ActorSystem.create(
      Behaviors.empty(), "host", ConfigFactory.parseString("""
          akka.loglevel = WARNING
          akka.actor.default-dispatcher {
            executor = thread-pool-executor
            thread-pool-executor.fixed-pool-size = 1
          }
          akka.http.server {
            idle-timeout = 1 ms
            max-connections = 1
            parsing.max-content-length = 1
          }
          akka.grpc.client."*".deadline = 1 ms
          """).withFallback(ConfigFactory.load()));

  @AfterEach
  void stop() {
    host.terminate();
    host.getWhenTerminated().toCompletableFuture().join();
  }

  @Test
  void twoNodesOfOneSystem_converge() throws Exception {
    try (MisoNode one = node(host, 0, "");
        MisoNode other = node(host, 0, address(one))) {
      NodeCalls.add(one, COUNTER);
      NodeCalls.add(other, COUNTER);
      NodeCalls.awaitAcknowledged(one, COUNTER.object());
      NodeCalls.awaitAcknowledged(other, COUNTER.object());

      assertThat(NodeCalls.value(one, COUNTER)).isEqualTo(2);
      assertThat(NodeCalls.value(other, COUNTER)).isEqualTo(2);
    }
  }

  @Test
  void closedNode_leavesNothingInTheSystem_whichGoesOn() throws Exception {
    int port = liveAndClose(0);

    assertThat(liveAndClose(port)).isEqualTo(port);

    awaitNothingLeft();
    assertThat(host.getWhenTerminated().toCompletableFuture()).isNotDone();
  }

  @Test
  void systemThatIsShutDown_hasItsNodeHandOverAndSayGoodbye() throws Exception {
    try (MisoNode other = MisoNode.start(ALONE)) {
      MisoNode node = node(host, 0, address(other));
      NodeCalls.add(node, COUNTER);
      NodeCalls.add(other, COUNTER);
      NodeCalls.awaitAcknowledged(node, COUNTER.object());
      NodeCalls.add(node, COUNTER);

      host.terminate();
      host.getWhenTerminated().toCompletableFuture().get(30, TimeUnit.SECONDS);

      assertThat(node.whenStopped().toCompletableFuture()).isDone();
      assertThat(NodeCalls.value(other, COUNTER)).isEqualTo(3);
      NodeCalls.await(other, () -> {
        assertThat(NodeCalls.result(other.operations().status()).getPeersList())
            .noneMatch(peer -> peer.getReachability() != Reachability.UNREACHABLE);
        return null;
      });
    }
  }

  @Test
  void nodeWhoseSystemHasNoThreadLeft_goesOn() throws Exception {
    try (MisoNode node = node(host, 0, "")) {
      CountDownLatch blocked = new CountDownLatch(1);
      CountDownLatch release = new CountDownLatch(1);
      host.executionContext().execute(() -> {
        blocked.countDown();
        awaitUninterruptibly(release);
      });
      blocked.await();
      try {
        NodeCalls.add(node, COUNTER);

        assertThat(NodeCalls.value(node, COUNTER)).isEqualTo(1);
      } finally {
        release.countDown();
      }
    }
  }

  @Test
  void nodeThatFails_stopsAsAWhole_andAnotherCanTakeItsPort() throws Exception {
    MisoNode node = node(host, 0, "");
    ExpectedLog.of(
        () -> {
          host.classicSystem()
              .actorSelection("/system/miso-*/objects")
              .tell(Kill.getInstance(), ActorRef.noSender());
          NodeCalls.result(node.whenStopped());
        },
        "Kill",
        "death pact",
        "is stopping after a failure");

    assertThat(host.getWhenTerminated().toCompletableFuture()).isNotDone();
    node(host, node.port(), "").close();
  }

  @Test
  void nodeThatCannotStart_leavesNothingInTheSystem() throws Exception {
    try (MisoNode other = MisoNode.start(ALONE)) {
      ExpectedLog.of(
          () -> assertThatThrownBy(() -> node(host, other.port(), ""))
              .isInstanceOf(NodeStartException.class)
              .hasMessageContaining("MISO_GRPC_PORT"),
          "Bind failed");
    }

    awaitNothingLeft();
  }

  private int liveAndClose(int port) throws Exception {
    try (MisoNode node = node(host, port, "");
        MisoNode peer = node(host, 0, address(node))) {
      NodeCalls.add(node, COUNTER);
      NodeCalls.add(peer, COUNTER);
      NodeCalls.awaitAcknowledged(node, COUNTER.object());
      return node.port();
    }
  }

  /** Neither actors nor streams nor sockets. */
  private void awaitNothingLeft() {
    NodeCalls.await(host, () -> {
      assertThat(((ActorSystemImpl) host.classicSystem()).printTree())
          .doesNotContain("miso-", "flow-", "TcpListener", "TcpIncomingConnection");
      return null;
    });
  }

  private static MisoNode node(ActorSystem<?> host, int port, String seed) {
    return MisoNode.start(
        RealNodes.settings(OWN_ADDRESS + "grpc.port = " + port + "\n" + "discovery.seeds = ["
            + (seed.isEmpty() ? "" : "\"" + seed + "\"") + "]"),
        host);
  }

  private static String address(MisoNode node) {
    return node.host() + ":" + node.port();
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
