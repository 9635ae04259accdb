package io.miso.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.stub.StreamObserver;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.ReplicationServiceGrpc;
import io.miso.node.MisoNode;
import io.miso.node.NodeCalls;
import io.miso.node.RealNodes;
import io.miso.node.RecordedLog;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeSettings.Seed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that have to prove who they are, over real connections. */
class CertificatesTest {
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);

  @TempDir
  static Path shared;

  private static TestCertificate authority;
  private static Path first;
  private static Path second;
  private static Path stranger;

  /** Of this test alone, so that all nodes can have the usual ports. */
  private final String network = "127." + ThreadLocalRandom.current().nextInt(64, 250) + "."
      + ThreadLocalRandom.current().nextInt(250) + ".";

  @BeforeAll
  static void makeCertificates() throws Exception {
    authority = TestCertificate.root("edge", 2020, 2300);
    first = files(authority, "first");
    second = files(authority, "second");
    stranger = files(TestCertificate.root("edge", 2020, 2300), "stranger");
  }

  private static Path files(TestCertificate issuer, String name) throws Exception {
    return issuer.node(shared.resolve(name), 2020, 2200);
  }

  private MisoNode node(int number, String security, String seed) {
    String host = '"' + network + number + '"';
    return RealNodes.start(String.join(
        "\n",
        "node-name = node-" + number,
        "grpc.host = " + host,
        "grpc.port = 5001",
        "replication.interval = 10 ms",
        "discovery.seeds = [\"" + network + seed + "\"]",
        "peers.redial-max = 500 ms",
        "security.peer-host = " + host,
        "security.reread-interval = 200 ms",
        security));
  }

  private static String with(Path directory) {
    return "security.directory = \"" + directory + "\"";
  }

  private static void assertTheyAgree(MisoNode one, MisoNode other) throws Exception {
    long before = NodeCalls.value(one, COUNTER);
    NodeCalls.add(one, COUNTER);
    NodeCalls.add(other, COUNTER);
    for (MisoNode each : new MisoNode[] {one, other}) {
      NodeCalls.await(each, () -> {
        assertThat(NodeCalls.value(each, COUNTER)).isEqualTo(before + 2);
        return null;
      });
    }
  }

  private static long reachable(MisoNode node) throws Exception {
    return NodeCalls.result(node.operations().status()).getPeersList().stream()
        .filter(peer -> peer.getReachability() == Reachability.REACHABLE)
        .count();
  }

  @Test
  void nodesWithCertificates_exchangeStates() throws Exception {
    try (MisoNode one = node(1, with(first), "2:5002");
        MisoNode two = node(2, with(second), "1:5002")) {
      assertTheyAgree(one, two);
      assertThat(one.peerPort()).isEqualTo(5002);
      assertThat(one.port()).isEqualTo(5001);
    }
  }

  @Test
  void seedThatNamesThePortForFunctions_leadsToTheOneForNodes() throws Exception {
    try (MisoNode one = node(1, with(first), "2:5001");
        MisoNode two = node(2, with(second), "1:5001")) {
      assertTheyAgree(one, two);
    }
  }

  @Test
  void whoHasNoCertificate_orOneOfAnotherAuthority_isNotServed() throws Exception {
    try (RecordedLog log = new RecordedLog();
        MisoNode one = node(1, with(first), "2:5001");
        MisoNode plain = node(2, "", "1:5001");
        MisoNode strange = node(3, with(stranger), "1:5002")) {
      NodeCalls.add(one, COUNTER);
      log.await("requires node certificates");
      log.await("is not signed by a CA");
      assertThat(reachable(one)).isZero();
      assertThat(NodeCalls.value(plain, COUNTER)).isZero();
      assertThat(NodeCalls.value(strange, COUNTER)).isZero();
    }
  }

  @Test
  void nodeThatIsOpenToPeers_servesThoseWithoutACertificateToo() throws Exception {
    try (MisoNode one = node(1, with(first) + "\nsecurity.open-to = peers", "2:5001");
        MisoNode plain = node(2, "", "1:5001");
        MisoNode two = node(3, with(second) + "\nsecurity.open-to = peers", "1:5001")) {
      assertTheyAgree(one, plain);
      assertTheyAgree(plain, two);
    }
  }

  @Test
  void nodeThatIsRevoked_isLeftOut_andServedAgainWithANewCertificate() throws Exception {
    Path directory = Files.createDirectory(shared.resolve("changing"));
    copy(files(authority, "third"), directory);
    Path other = Files.createDirectory(shared.resolve("revoking"));
    copy(first, other);
    try (MisoNode one = node(1, with(other), "2:5002");
        MisoNode two = node(2, with(directory), "1:5002")) {
      assertTheyAgree(one, two);
      String serial = Credentials.serial(
          Credentials.read(directory, true, Instant.now()).chain().get(0).getSerialNumber());
      Files.writeString(other.resolve("revoked"), serial);
      NodeCalls.await(one, () -> {
        assertThat(reachable(one)).isZero();
        return null;
      });
      copy(files(authority, "fourth"), directory);

      assertTheyAgree(one, two);
    }
  }

  @Test
  void directoryThatCannotBeUsed_stopsTheStart() {
    assertThatThrownBy(() -> node(1, with(shared.resolve("missing")), "2:5002"))
        .isInstanceOf(InvalidSettingsException.class)
        .hasMessageContaining("tls.crt is missing");
  }

  @Test
  void certificateThatIsNotValidYet_isGood_andOneThatEndedIsRefused_untilItIsReplaced()
      throws Exception {

    Path early = authority.node(shared.resolve("early"), 2150, 2200);
    Path replaced = Files.createDirectory(shared.resolve("replaced"));
    copy(files(authority, "valid"), replaced);
    try (MisoNode one = node(1, with(early), "2:5002");
        MisoNode two = node(2, with(replaced), "1:5002")) {
      assertTheyAgree(one, two);
    }
    Path ending = Files.createDirectory(shared.resolve("ending"));
    copy(authority.node(shared.resolve("ended"), 2020, 2021), ending);
    try (RecordedLog log = new RecordedLog();
        MisoNode one = node(1, with(early), "2:5002");
        MisoNode two = node(2, with(ending), "1:5002")) {
      NodeCalls.add(one, COUNTER);
      NodeCalls.add(two, COUNTER);
      log.await("expired at 2021-01-01T00:00:00Z; this node's clock reads");
      assertThat(reachable(one)).isZero();
      assertThat(NodeCalls.value(two, COUNTER)).isEqualTo(1);
      copy(files(authority, "new"), ending);
      NodeCalls.await(two, () -> {
        assertThat(NodeCalls.value(two, COUNTER)).isEqualTo(2);
        return null;
      });
    }
  }

  /** Each node tells the address of a relay for its own, so that no stream goes another way. */
  @SuppressWarnings("try") // the relays only have to be there
  private boolean isSeenOnTheWay(String security, String marked) throws Exception {
    int port = security.isEmpty() ? 5001 : 5002;
    String of = security.isEmpty() ? "" : with(first);
    ByteArrayOutputStream seen = new ByteArrayOutputStream();
    try (var relay = Eavesdropper.start(network + 101, network + 1, port, seen);
        var other = Eavesdropper.start(network + 102, network + 2, port, seen);
        MisoNode one =
            node(1, of + "\ngrpc.advertised-host = \"" + network + "101\"", "102:" + port);
        MisoNode two = node(
            2,
            (security.isEmpty() ? "" : with(second)) + "\ngrpc.advertised-host = \"" + network
                + "102\"",
            "101:" + port)) {
      CrdtKey set = new CrdtKey(ObjectKey.defaultOf("f"), "value", CrdtType.MV_REGISTER);
      NodeCalls.result(two.operations().read(set));
      NodeCalls.result(one.operations().update(set, new Update.RegisterAssign(Value.of(marked))));
      NodeCalls.awaitAcknowledged(one, set.object());
      synchronized (seen) {
        assertThat(seen.size()).isGreaterThan(500);
        return seen.toString(StandardCharsets.ISO_8859_1).contains(marked);
      }
    }
  }

  @Test
  void whoListensOnTheWay_seesNoValue() throws Exception {
    assertThat(isSeenOnTheWay("", "a marked value")).isTrue();
    assertThat(isSeenOnTheWay("on", "a marked value")).isFalse();
  }

  @Test
  void portForNodes_takesNobodyElse() throws Exception {
    try (MisoNode one = node(1, with(first), "2:5002")) {
      Seed port = new Seed(one.host(), one.peerPort());
      assertThat(answersInPlainText(port)).isFalse();
      assertThatThrownBy(() -> ask(port, tls(stranger))).isInstanceOf(IOException.class);
      assertThat(ask(port, tls(second))).isNotEmpty();
    }
  }

  @Test
  void sessionOfTls_isNotGoneOnWith_onceTheNodeIsRevoked() throws Exception {
    Path own = Files.createDirectory(shared.resolve("resuming"));
    copy(first, own);
    try (MisoNode one = node(1, with(own), "2:5002")) {
      Seed port = new Seed(one.host(), one.peerPort());
      SSLSocketFactory same = tls(second).sockets();
      assertThat(ask(port, same)).isNotEmpty();
      Files.writeString(
          own.resolve("revoked"),
          Credentials.serial(
              Credentials.read(second, true, Instant.now()).chain().get(0).getSerialNumber()));
      NodeCalls.await(one, () -> {
        assertThatThrownBy(() -> ask(port, same)).isInstanceOf(IOException.class);
        return null;
      });
    }
  }

  @Test
  void connectionThatIsOlder_bringsNoNewStream_onceTheNodeIsRevoked() throws Exception {
    Path own = Files.createDirectory(shared.resolve("kept"));
    copy(first, own);
    NodeTls tls = tls(second);
    try (MisoNode one = node(1, with(own), "2:5002")) {
      ManagedChannel channel = NettyChannelBuilder.forAddress(one.host(), one.peerPort())
          .sslContext(GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
              .keyManager(tls.keys())
              .trustManager(tls.trust())
              .build())
          .build();
      try {
        // It is no greeting of a node, of which the node says so.
        assertThat(endOfStream(channel).getCode()).isNotEqualTo(Status.Code.PERMISSION_DENIED);
        Files.writeString(
            own.resolve("revoked"),
            Credentials.serial(
                Credentials.read(second, true, Instant.now()).chain().get(0).getSerialNumber()));
        NodeCalls.await(one, () -> {
          assertThat(endOfStream(channel).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
          return null;
        });
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static Status endOfStream(Channel channel) {
    CompletableFuture<Status> end = new CompletableFuture<>();
    StreamObserver<PeerFrame> frames = ReplicationServiceGrpc.newStub(channel)
        .exchange(new StreamObserver<PeerFrame>() {
          @Override
          public void onNext(PeerFrame frame) {}

          @Override
          public void onError(Throwable failure) {
            end.complete(Status.fromThrowable(failure));
          }

          @Override
          public void onCompleted() {
            end.complete(Status.OK);
          }
        });
    frames.onNext(PeerFrame.getDefaultInstance());
    frames.onCompleted();
    return end.join();
  }

  private static NodeTls tls(Path directory) {
    return new NodeTls(
        new SecurityFiles(directory, true, InstantSource.system()), InstantSource.system());
  }

  private static byte[] ask(Seed at, NodeTls as) throws IOException {
    return ask(at, as.sockets());
  }

  /** What comes back first to a greeting of HTTP/2. With TLS 1.3 a client learns only then that it is refused. */
  private static byte[] ask(Seed at, SSLSocketFactory sockets) throws IOException {
    try (SSLSocket socket = (SSLSocket) sockets.createSocket(at.host(), at.port())) {
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"h2"});
      socket.setSSLParameters(parameters);
      return answer(socket);
    }
  }

  private static boolean answersInPlainText(Seed at) throws IOException {
    try (Socket socket = new Socket(at.host(), at.port())) {
      byte[] answer = answer(socket);
      return answer.length > 3 && answer[3] == 4;
    } catch (SocketException e) {
      return false;
    }
  }

  private static byte[] answer(Socket socket) throws IOException {
    socket.setSoTimeout(60_000);
    socket
        .getOutputStream()
        .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
            .getBytes(StandardCharsets.US_ASCII));
    return socket.getInputStream().readNBytes(9);
  }

  /** All have the third as their seed, which stays away. */
  @Test
  @Tag("long")
  void nodesThatStartAgain_meet_withNothingElseToReach() throws Exception {
    Path third = files(authority, "seed");
    Path[] files = {first, second, third};
    MisoNode[] nodes = new MisoNode[files.length];
    try {
      for (int i = nodes.length; i > 0; i--) {
        nodes[i - 1] = restartable(i, files[i - 1]);
      }
      assertTheyAgree(nodes[0], nodes[1]);
      for (MisoNode node : nodes) {
        node.close();
      }
      nodes[0] = restartable(1, first);
      nodes[1] = restartable(2, second);
      assertTheyAgree(nodes[0], nodes[1]);
    } finally {
      for (MisoNode node : nodes) {
        if (node != null) {
          node.close();
        }
      }
    }
  }

  private MisoNode restartable(int number, Path files) {
    return node(
        number,
        with(files) + "\nstorage { mode = async, directory = \""
            + shared.resolve("restartable-" + number) + "\" }",
        "3:5002");
  }

  /** Another certificate, another CA, and from no certificates to all: nobody who writes notices. */
  @Test
  void openCluster_isClosedNodeByNode_underWrites() throws Exception {
    String open = "\nsecurity.open-to = [peers, functions]";
    String[] steps = {"", open, ""};
    Path[] data = {shared.resolve("data-1"), shared.resolve("data-2")};
    Path[] files = {first, second};
    long added = 0;
    MisoNode[] nodes = {kept(1, "", data[0]), kept(2, "", data[1])};
    try {
      for (int step = 1; step < steps.length; step++) {
        for (int i = 0; i < nodes.length; i++) {
          nodes[i].close();
          NodeCalls.add(nodes[1 - i], COUNTER);
          added++;
          nodes[i] = kept(i + 1, with(files[i]) + steps[step], data[i]);
          NodeCalls.add(nodes[i], COUNTER);
          NodeCalls.add(nodes[1 - i], COUNTER);
          added += 2;
          long sum = added;
          for (MisoNode each : nodes) {
            NodeCalls.await(each, () -> {
              assertThat(NodeCalls.value(each, COUNTER)).isEqualTo(sum);
              return null;
            });
          }
        }
      }
      PeerStatus peer =
          NodeCalls.result(nodes[0].operations().status()).getPeersList().get(0);
      assertThat(peer.getEncrypted()).isTrue();
    } finally {
      nodes[0].close();
      nodes[1].close();
    }
  }

  private MisoNode kept(int number, String security, Path data) {
    return node(
        number,
        security + "\nstorage { mode = async, directory = \"" + data + "\" }",
        (3 - number) + ":5001");
  }

  @Test
  void newAuthority_takesThePlaceOfTheOldOne_underWrites() throws Exception {
    Path[] own = {
      Files.createDirectory(shared.resolve("own-1")), Files.createDirectory(shared.resolve("own-2"))
    };
    copy(first, own[0]);
    copy(second, own[1]);
    TestCertificate next = TestCertificate.root("edge", 2020, 2300);
    Path nextOnly = Files.writeString(shared.resolve("next.crt"), next.pem());
    String both = Files.readString(first.resolve("ca.crt")) + next.pem();
    try (RecordedLog log = new RecordedLog();
        MisoNode one = node(1, with(own[0]), "2:5002");
        MisoNode two = node(2, with(own[1]), "1:5002");
        Load load = new Load(one, two)) {
      assertTheyAgree(one, two);
      for (Path each : own) {
        Files.writeString(each.resolve("ca.crt"), both);
        assertTheyAgree(one, two);
      }
      for (Path each : own) {
        copy(next.node(shared.resolve("next-" + each.getFileName()), 2020, 2210), each);
        Files.writeString(each.resolve("ca.crt"), both);
        assertTheyAgree(one, two);
      }
      for (Path each : own) {
        log.await(each + "; this node's certificate expires at 2210-");
      }
      for (Path each : own) {
        Files.copy(
            nextOnly, each.resolve("ca.crt"), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        assertTheyAgree(one, two);
      }
      NodeCalls.await(one, () -> {
        assertThat(NodeCalls.value(one, Load.COUNTER)).isGreaterThan(1_000);
        return null;
      });
      long added = load.end();
      for (MisoNode each : new MisoNode[] {one, two}) {
        NodeCalls.await(each, () -> {
          assertThat(NodeCalls.value(each, Load.COUNTER)).isEqualTo(added);
          return null;
        });
      }
    }
  }

  /** As somebody copies a directory over another one. */
  private static void copy(Path from, Path to) throws IOException {
    for (String name : new String[] {"ca.crt", "functions.pem", "tls.key", "tls.crt"}) {
      Files.copy(
          from.resolve(name),
          to.resolve(name),
          java.nio.file.StandardCopyOption.REPLACE_EXISTING,
          java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  /** Adds on nodes, on each one after the other, until it is told to end. */
  private static final class Load implements AutoCloseable {
    static final CrdtKey COUNTER =
        new CrdtKey(ObjectKey.defaultOf("f"), "under load", CrdtType.PNCOUNTER);

    private final List<CompletableFuture<Long>> writers;
    private volatile boolean isOver;

    Load(MisoNode... nodes) {
      writers = Stream.of(nodes)
          .map(node ->
              CompletableFuture.supplyAsync(() -> addTo(node), work -> new Thread(work).start()))
          .toList();
    }

    private long addTo(MisoNode node) {
      long added = 0;
      while (!isOver) {
        try {
          NodeCalls.add(node, COUNTER);
        } catch (Exception e) {
          throw new CompletionException(e);
        }
        added++;
        LockSupport.parkNanos(100_000); // leaves the processors to the nodes
      }
      return added;
    }

    /** How often it added. Throws where an addition failed. */
    long end() {
      isOver = true;
      return writers.stream().mapToLong(CompletableFuture::join).sum();
    }

    @Override
    public void close() {
      isOver = true;
    }
  }
}
