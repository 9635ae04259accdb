package io.miso.node.session;

import static io.miso.node.session.SessionClient.add;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Hello;
import io.miso.node.AttachedServer;
import io.miso.node.Effort;
import io.miso.node.MisoNode;
import io.miso.node.TestNodes;
import io.miso.surroundings.Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** What clients see of a node that goes, whether another one takes over from it or not. */
final class MovingTest {
  private static final String SETTINGS = """
      grpc.port = 0
      discovery.methods = [config]
      """;

  @Test
  void clientThatKnowsOfIt_isAskedToGo_hasItsAnswers_andIsLedToTheOtherNode() throws Exception {
    try (MisoNode second = MisoNode.start(TestNodes.settings(SETTINGS))) {
      MisoNode first = MisoNode.start(TestNodes.settings(SETTINGS));
      try (SessionClient client = new SessionClient(first)) {
        client.say(ClientFrame.newBuilder()
            .setHello(
                Hello.newBuilder().setProtocolVersion(1).setFunction("moving").setMoving(true)));
        assertThat(client.next().getWelcome().getNode().getNodeId()).isEqualTo(first.nodeId());
        warmUp(client);

        CompletableFuture<Void> moved = CompletableFuture.runAsync(
            () -> first.handOverTo(new Address(second.host(), second.port())));
        assertThat(client.next().hasMoving()).isTrue();
        client.bind(0, CrdtType.PNCOUNTER, "n").perform(0, 1, add(5));
        client.complete();

        assertThat(client.results().getCounts(0)).isEqualTo(5);
        assertThat(client.ended().getCode()).isEqualTo(Status.Code.OK);
        moved.join();
        try (SessionClient again = new SessionClient(first)) {
          assertThat(again.greet("moving", ByteString.EMPTY).getNode().getNodeId())
              .isEqualTo(second.nodeId());
        }
      } finally {
        first.system().terminate();
        first.system().getWhenTerminated().toCompletableFuture().join();
      }
    }
  }

  @Test
  void nodeThatLeaves_answersClientsThatKnowOfIt_beforeItRefusesAnything() throws Exception {
    for (int round = 0; round < Effort.of(3, 30); round++) {
      leaveWithAClient();
    }
  }

  @Test
  void handover_waitsForTheCommandsThatAreRelayedToAPrimary() throws Exception {
    try (MisoNode second = MisoNode.start(TestNodes.settings(SETTINGS));
        MisoNode first = MisoNode.start(
            TestNodes.settings(SETTINGS + "functions.primaries = [\"jobs=other\"]"))) {
      BusyServer server = new BusyServer();
      first.attach(server);
      assertThat(answeringNode(first)).isEqualTo(first.nodeId());

      CompletableFuture<Void> moved = CompletableFuture.runAsync(
          () -> first.handOverTo(new Address(second.host(), second.port())));
      server.draining.join();

      assertThat(server.stopped).failsWithin(Duration.ofSeconds(1));
      assertThat(answeringNode(first)).isEqualTo(first.nodeId());
      server.drained.complete(null);
      moved.join();
      assertThat(answeringNode(first)).isEqualTo(second.nodeId());
    }
  }

  private static String answeringNode(MisoNode dialed) throws Exception {
    try (SessionClient client = new SessionClient(dialed)) {
      return client.greet("moving", ByteString.EMPTY).getNode().getNodeId();
    }
  }

  private static final class BusyServer implements AttachedServer {
    final CompletableFuture<Void> draining = new CompletableFuture<>();
    final CompletableFuture<Void> drained = new CompletableFuture<>();
    final CompletableFuture<Void> stopped = new CompletableFuture<>();

    @Override
    public InetSocketAddress socketAddress() {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    @Override
    public long operations() {
      return 0;
    }

    @Override
    public void describe(StatusResponse.Builder status) {}

    @Override
    public CompletionStage<?> drain() {
      draining.complete(null);
      return drained;
    }

    @Override
    public CompletionStage<?> stop() {
      stopped.complete(null);
      return stopped;
    }
  }

  /** A node waits only a second for its clients, which is too little for a first operation in a cold JVM. */
  private static void warmUp(SessionClient client) {
    client.bind(1, CrdtType.PNCOUNTER, "other").perform(1, 1, add(1));
    client.results();
  }

  private static void leaveWithAClient() throws Exception {
    MisoNode node = MisoNode.start(TestNodes.settings(SETTINGS));
    try (SessionClient client = new SessionClient(node)) {
      client.say(ClientFrame.newBuilder()
          .setHello(
              Hello.newBuilder().setProtocolVersion(1).setFunction("moving").setMoving(true)));
      assertThat(client.next().hasWelcome()).isTrue();
      warmUp(client);

      CompletableFuture<Void> left = CompletableFuture.runAsync(node::close);
      assertThat(client.next().hasMoving()).isTrue();
      assertThat(client.beside().greetOnly("moving").ended().getCode())
          .isEqualTo(Status.Code.UNAVAILABLE);
      client.bind(0, CrdtType.PNCOUNTER, "n").perform(0, 1, add(5));
      client.complete();

      assertThat(client.results().getCounts(0)).isEqualTo(5);
      assertThat(client.ended().getCode()).isEqualTo(Status.Code.OK);
      left.join();
    } finally {
      node.close();
    }
  }
}
