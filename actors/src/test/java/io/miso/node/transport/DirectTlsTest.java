package io.miso.node.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.Hello;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.session.v1.Redirect;
import io.miso.node.TestNodes;
import io.miso.node.identity.NodeClock;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.RecordedStream;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.security.NodeTls;
import io.miso.node.security.TestAuthority;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SitePermit;
import io.miso.node.socket.DirectServer;
import io.miso.node.socket.PeerPort;
import io.miso.node.socket.SocketLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Direct connections with TLS. The test takes the place of the gRPC stream that carries the redirect. */
final class DirectTlsTest {

  private static final NodeSettings SETTINGS = TestNodes.settings("");
  private static final int PEER_PORT = 2;
  private static final PeerFrame HELLO = PeerFrame.newBuilder()
      .setHello(Hello.newBuilder().setDialledPort(PEER_PORT))
      .build();

  private static NodeTls node;
  private static NodeTls shop;
  private static NodeTls stranger;

  private final SocketLoop loop = SocketLoop.start(Thread::new, SocketLoop.Gate.NONE);
  private final End acceptor = new End();
  private final End dialler = new End();
  private SocketServer grpc;
  private PeerPort port;

  @BeforeAll
  static void createCertificates(@TempDir Path directory) throws Exception {
    TestAuthority authority = new TestAuthority(directory.resolve("ours"));
    Path own = authority.node("node");
    node = TestAuthority.tls(own);
    shop = TestAuthority.tls(authority.site("shop", "shop?write=shop/"));
    // The stranger trusts this cluster, so only this cluster's check can fail.
    Path other = new TestAuthority(directory.resolve("theirs")).node("stranger");
    Files.write(
        other.resolve("ca.crt"),
        Files.readAllBytes(own.resolve("ca.crt")),
        StandardOpenOption.APPEND);
    stranger = TestAuthority.tls(other);
  }

  @BeforeEach
  void listen() throws IOException {
    grpc = new SocketServer(socket -> {
      socket.getInputStream().skipNBytes(20);
      socket.close();
    });
    port = new PeerPort(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), grpc.port()),
        acceptor.server,
        10,
        () -> true);
  }

  @AfterEach
  void stop() throws IOException {
    port.close();
    grpc.close();
    acceptor.server.close();
    dialler.server.close();
    loop.shutdown();
  }

  @Test
  void framesOfAnySize_arriveInOrder_beforeTheEnd() throws Exception {
    assertThat(follow(offer(node), node)).isTrue();
    List<PeerFrame> frames = IntStream.of(1, 16_380, 3, 2_000_000, 70_000, 5)
        .mapToObj(size -> Frames.batch(Batch.newBuilder()
            .addEncoded(EncodedStates.newBuilder().setRecords(ByteString.copyFrom(new byte[size])))
            .build()))
        .toList();

    frames.forEach(acceptor.stream()::send);
    frames.forEach(dialler.stream()::send);
    dialler.stream().close();

    assertThat(acceptor.awaitEnd()).isEmpty();
    assertThat(dialler.awaitEnd()).isEmpty();
    assertThat(acceptor.frames).isEqualTo(frames);
    assertThat(dialler.frames).isEqualTo(frames);
  }

  @Test
  void permit_isThatOfTheDirectConnection() throws Exception {
    assertThat(follow(offer(node), shop)).isTrue();

    assertThat(acceptor.stream().isEncrypted()).isTrue();
    assertThat(acceptor.stream().permit()).map(SitePermit::site).contains("shop");
    assertThat(dialler.stream().isEncrypted()).isTrue();
    assertThat(dialler.stream().permit()).isEmpty();
  }

  @Test
  void ticket_doesNotReplaceACertificate() throws Exception {
    // In TLS 1.3, the client's handshake ends before the server checks its certificate.
    assertThat(follow(offer(node), stranger)).isTrue();
    dialler.stream().send(HELLO);

    var unused = dialler.awaitEnd();
    assertThat(acceptor.opened).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ticketOfEitherPort_admitsNoPlaintextOnThePeerPort(boolean isForTls) throws Exception {
    acceptor.server.bind("127.0.0.1", 0);
    ByteBuffer bytes = ByteBuffer.allocate(100)
        .put(offer(isForTls ? node : null).getTicket().toByteArray())
        .putInt(HELLO.getSerializedSize())
        .put(HELLO.toByteArray());
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(bytes.array(), 0, bytes.position());

      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
    assertThat(acceptor.opened).isNotDone();
  }

  @Test
  void usedTicket_leavesThePeerOnGrpc() throws Exception {
    Redirect redirect = offer(node);

    assertThat(follow(redirect, node)).isTrue();
    assertThat(follow(redirect, node)).isFalse();
  }

  @Test
  void acceptorWithAnotherAuthority_getsNoStream() throws Exception {
    assertThat(follow(offer(stranger), node)).isFalse();

    assertThat(dialler.opened).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void changeOfTrust_onEitherSide_closesTheStream(boolean atAcceptor) throws Exception {
    assertThat(follow(offer(node), node)).isTrue();
    assertThat(acceptor.stream().isEncrypted()).isTrue();

    (atAcceptor ? acceptor : dialler).peers.closeEncrypted();

    assertThat((atAcceptor ? dialler : acceptor).awaitEnd()).isEmpty();
  }

  @Test
  void changeOfTrust_duringTheRedirect_admitsNoFrame() throws Exception {
    Redirect redirect = offer(node);
    acceptor.peers.closeEncrypted();

    assertThat(follow(redirect, node)).isTrue();
    dialler.stream().send(HELLO);

    var unused = dialler.awaitEnd();
    assertThat(acceptor.frames).isEmpty();
  }

  @Test
  void silentAcceptor_failsTheHandshakeAfterSomeTicks() throws Exception {
    try (SocketServer silent = new SocketServer(socket -> {})) {
      CompletableFuture<Boolean> isDirect = startToFollow(silent.port(), offer(node), node);

      IntStream.range(0, 4).forEach(second -> dialler.server.tick());

      assertThat(isDirect.get(60, SECONDS)).isFalse();
    }
  }

  @Test
  void peerBehindAProxy_getsNoRedirect() {
    RecordedStream stream = new RecordedStream();

    acceptor.peers.offering(stream, PEER_PORT + 1, node, acceptor::open).onFrame(HELLO);

    assertThat(stream.sent).isEmpty();
  }

  private Redirect offer(@Nullable NodeTls tls) {
    RecordedStream stream = new RecordedStream();
    acceptor.peers.offering(stream, PEER_PORT, tls, acceptor::open).onFrame(HELLO);
    return stream.sent.get(0).getRedirect();
  }

  private boolean follow(Redirect redirect, @Nullable NodeTls tls) throws Exception {
    return startToFollow(port.port(), redirect, tls).get(60, SECONDS);
  }

  private CompletableFuture<Boolean> startToFollow(
      int peerPort, Redirect redirect, @Nullable NodeTls tls) {
    return dialler
        .peers
        .follow(new Seed("127.0.0.1", peerPort), redirect, tls, dialler::open)
        .toCompletableFuture();
  }

  private final class End implements StreamHandler {
    private final DirectServer server =
        new DirectServer(SETTINGS, 1, 10, NodeClock.system(), () -> true);
    private final DirectPeers peers = new DirectPeers(
        server, () -> loop, SETTINGS.replication(), NodeClock.system(), new LimitCounts());
    private final CompletableFuture<PeerStream> opened = new CompletableFuture<>();
    private final List<PeerFrame> frames = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Optional<Throwable>> closed = new CompletableFuture<>();

    private StreamHandler open(PeerStream stream) {
      if (stream instanceof DirectPeerStream) {
        opened.complete(stream);
      }
      return this;
    }

    private PeerStream stream() throws Exception {
      return opened.get(60, SECONDS);
    }

    private Optional<Throwable> awaitEnd() throws Exception {
      return closed.get(60, SECONDS);
    }

    /** Completes later, as a peer's actor does, so that input waits in the buffers. */
    @Override
    public CompletionStage<?> onFrame(PeerFrame frame) {
      return CompletableFuture.runAsync(() -> frames.add(frame), loop);
    }

    @Override
    public void onClosed(@Nullable Throwable cause) {
      closed.complete(Optional.ofNullable(cause));
    }
  }
}
