package io.miso.node.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import akka.stream.Materializer;
import io.miso.direct.DirectDialer;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.Hello;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.session.v1.Redirect;
import io.miso.node.MisoNode;
import io.miso.node.RealNodes;
import io.miso.node.TestNodes;
import io.miso.node.actor.EventLoops;
import io.miso.node.identity.NodeClock;
import io.miso.node.membership.Handshake;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.security.NodeTls;
import io.miso.node.security.TestAuthority;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.socket.DirectServer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transport dials a real node, which answers its Hello with a Goodbye, because the cluster names differ. */
final class DirectPeersTest {

  private static final NodeSettings SETTINGS = RealNodes.settings("");
  private static final MisoNode NODE = MisoNode.start(SETTINGS);
  private static final DirectServer DIALLER =
      new DirectServer(SETTINGS, 1, 10, NodeClock.system(), () -> true);
  private static final Seed ADDRESS = new Seed("127.0.0.1", NODE.port());

  private final DirectPeers direct = new DirectPeers(
      DIALLER,
      EventLoops.of(NODE.system())::ofPeers,
      SETTINGS.replication(),
      NodeClock.system(),
      new LimitCounts());
  private final Recorder events = new Recorder();

  @AfterAll
  static void stop() {
    DIALLER.close();
    NODE.close();
  }

  @Test
  void stream_movesToADirectConnection_andEndsInOrder() throws Exception {
    DialledStream stream = dial();

    assertThat(events.first.get(20, SECONDS).getGoodbye().getReason())
        .isEqualTo(Goodbye.Reason.OTHER_CLUSTER);
    assertThat(stream.isDirect()).isTrue();
    assertThat(events.closed.get(20, SECONDS)).isEmpty();
  }

  @Test
  void dialThatTimesOut_isRepeated() throws Exception {
    try (ServerSocket port = new ServerSocket(0, 5, InetAddress.getByName(ADDRESS.host()))) {
      port.setSoTimeout(20_000);
      Redirect redirect = Redirect.newBuilder()
          .setPort(port.getLocalPort())
          .setGreeting(DirectDialer.GREETING_PREFIX)
          .build();
      CompletableFuture<Boolean> isDirect = CompletableFuture.completedFuture(redirect)
          .thenComposeAsync(offer -> direct.follow(ADDRESS, offer, null, opened -> events));

      try (Socket silent = port.accept();
          Socket second = port.accept()) {
        redirect.getGreeting().writeTo(second.getOutputStream());

        assertThat(isDirect.get(20, SECONDS)).isTrue();
        assertThat(silent.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void onlyAfterRepeatedFailures_theNextStreamStaysOnGrpc(int failures) throws Exception {
    for (int i = 0; i < failures; i++) {
      assertThat(direct
              .follow(ADDRESS, Redirect.getDefaultInstance(), null, opened -> events)
              .toCompletableFuture()
              .get(20, SECONDS))
          .isFalse();
    }

    DialledStream stream = dial();

    assertThat(events.first.get(20, SECONDS).getGoodbye().getReason())
        .isEqualTo(Goodbye.Reason.OTHER_CLUSTER);
    assertThat(stream.isDirect()).isEqualTo(failures == 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void streamWithCertificates_isEncrypted_withOrWithoutADirectPort(
      boolean hasPort, @TempDir Path directory) throws Exception {
    Path files = new TestAuthority(directory).node("node");
    try (MisoNode node = RealNodes.start(String.join(
        "\n",
        "security.directory = \"" + files + "\"",
        "security.peer-host = 127.0.0.1",
        "security.peer-port = 0",
        "direct.port = " + (hasPort ? "0" : "\"off\"")))) {
      DialledStream stream = dial(new Seed("127.0.0.1", node.peerPort()), TestAuthority.tls(files));

      assertThat(events.first.get(60, SECONDS).getGoodbye().getReason())
          .isEqualTo(Goodbye.Reason.OTHER_CLUSTER);
      assertThat(stream.isDirect()).isEqualTo(hasPort);
      assertThat(stream.isEncrypted()).isTrue();
    }
  }

  private DialledStream dial() {
    return dial(ADDRESS, null);
  }

  private DialledStream dial(Seed address, @Nullable NodeTls tls) {
    GrpcPeerTransport transport =
        new GrpcPeerTransport(Materializer.matFromSystem(NODE.system()), SETTINGS, tls);
    transport.use(direct);
    transport.bound(address.port());
    Hello.Builder hello = Handshake.CAPABILITIES.toBuilder()
        .setProtocolVersion(1)
        .setCluster("another")
        .setNodeId(TestNodes.id(7).toBytes())
        .setIncarnation(1)
        .setName("dialler")
        .setHost("127.0.0.1")
        .setPort(1)
        .setMaxFrameBytes(1 << 20);
    return (DialledStream)
        transport.dial(address, own -> PeerFrame.newBuilder().setHello(hello).build(), events);
  }

  private static final class Recorder implements StreamHandler {
    private final CompletableFuture<PeerFrame> first = new CompletableFuture<>();
    private final CompletableFuture<Optional<Throwable>> closed = new CompletableFuture<>();

    @Override
    public CompletionStage<?> onFrame(PeerFrame frame) {
      first.complete(frame);
      return CompletableFuture.completedStage(null);
    }

    @Override
    public void onClosed(@Nullable Throwable cause) {
      closed.complete(Optional.ofNullable(cause));
    }
  }
}
