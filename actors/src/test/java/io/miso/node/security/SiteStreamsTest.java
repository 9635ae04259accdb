package io.miso.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.Http;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.Materializer;
import com.typesafe.config.ConfigFactory;
import io.miso.grpc.replication.v1.Heartbeat;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.NodeCalls;
import io.miso.node.TestNodes;
import io.miso.node.endpoint.Servers;
import io.miso.node.identity.NodeClock;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SitePermit;
import io.miso.node.transport.ConnectionGuard;
import io.miso.node.transport.Descriptors;
import io.miso.node.transport.GrpcPeerTransport;
import io.miso.node.transport.PeerDoor;
import io.miso.node.transport.PeerRequests;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Streams between transports with certificates, over real connections and with manual timers. */
final class SiteStreamsTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final NodeSettings SETTINGS = TestNodes.settings("");
  private static final PeerFrame HEARTBEAT =
      PeerFrame.newBuilder().setHeartbeat(Heartbeat.getDefaultInstance()).build();

  @TempDir
  Path directory;

  private final Materializer materializer = Materializer.matFromSystem(KIT.system());
  private final Descriptors descriptors = Descriptors.ofProcess(0, NodeClock.system());
  private final BlockingQueue<PeerStream> accepted = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private TestCertificate authority;

  @BeforeEach
  void createAuthority() throws Exception {
    authority = TestCertificate.root("edge", 2020, 2300);
  }

  @AfterEach
  void stop() {
    descriptors.close();
  }

  @Test
  void bothEnds_knowThePermitOfTheOther() throws Exception {
    Seed region = listen(site("eu?write=*"));
    Seed hub = listen(authority.node(directory.resolve("hub"), 2020, 2200));
    GrpcPeerTransport shop = transport(site("shop?parent=eu&write=shop/"), region.port());
    assertThat(shop.ownPermit()).map(SitePermit::parent).contains("eu");

    assertPermits(shop.dialUplink(region, own -> HEARTBEAT, recorder()), Optional.of("eu"));
    assertPermits(shop.dial(region, own -> HEARTBEAT, recorder()), Optional.of("eu"));
    assertPermits(shop.dialUplink(hub, own -> HEARTBEAT, recorder()), Optional.empty());
  }

  private void assertPermits(PeerStream dialled, Optional<String> expected) throws Exception {
    assertThat(next()).isEqualTo("frame");
    assertThat(dialled.isEncrypted()).isTrue();
    assertThat(dialled.permit().map(SitePermit::site)).isEqualTo(expected);
    assertThat(accepted.remove().permit()).map(SitePermit::site).contains("shop");
  }

  @Test
  void uplink_isOneConnection_thatCarriesOnlyFrames_andSurvivesAnHourOfSilence() throws Exception {
    Seed hub = listen(authority.node(directory.resolve("hub"), 2020, 2200));
    ByteArrayOutputStream seen = new ByteArrayOutputStream();
    try (Eavesdropper balancer = Eavesdropper.start("127.50.0.1", hub.host(), hub.port(), seen)) {
      PeerStream uplink = transport(site("shop?write=shop/"), 1)
          .dialUplink(new Seed("127.50.0.1", hub.port()), own -> HEARTBEAT, recorder());
      assertThat(next()).isEqualTo("frame");
      exchangeHeartbeats(uplink);
      seen.reset();

      for (int hour = 0; hour < 10; hour++) {
        KIT.passes(Duration.ofHours(1));
        exchangeHeartbeats(uplink);
      }

      // The JDK's TLS record has 38 bytes of overhead, an HTTP/2 frame 9, and a gRPC message 5.
      assertThat(seen.size()).isEqualTo(10 * 2 * (38 + 9 + 5 + HEARTBEAT.getSerializedSize()));
      assertThat(balancer.connections()).isEqualTo(1);
    }
  }

  private void exchangeHeartbeats(PeerStream uplink) throws InterruptedException {
    uplink.send(HEARTBEAT);
    assertThat(next()).isEqualTo("frame");
  }

  private @Nullable String next() throws InterruptedException {
    return events.poll(60, TimeUnit.SECONDS);
  }

  private Path site(String permit) throws Exception {
    return authority.site(directory.resolve(permit.substring(0, permit.indexOf('?'))), permit);
  }

  private static NodeTls tls(Path files) {
    return new NodeTls(
        new SecurityFiles(files, false, InstantSource.system()), InstantSource.system());
  }

  private GrpcPeerTransport transport(Path files, int peerPort) {
    GrpcPeerTransport transport = new GrpcPeerTransport(materializer, SETTINGS, tls(files));
    transport.bound(peerPort);
    return transport;
  }

  /** Opens a peer port that echoes all frames. */
  private Seed listen(Path files) throws Exception {
    NodeTls tls = tls(files);
    GrpcPeerTransport transport = new GrpcPeerTransport(materializer, SETTINGS, tls);
    transport.acceptWith(stream -> {
      accepted.add(stream);
      return new StreamHandler() {
        @Override
        public CompletionStage<?> onFrame(PeerFrame frame) {
          stream.send(frame);
          return CompletableFuture.completedFuture(frame);
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
          events.add("closed by " + cause);
        }
      };
    });
    LimitCounts limits = new LimitCounts();
    ConnectionGuard guard = ConnectionGuard.tls(tls, SETTINGS.connections(), 1 << 30, limits);
    ServerSettings server = Servers.grpc(
        SETTINGS.connections(),
        Servers.withoutPings(ConfigFactory.load("miso-server.conf")),
        guard,
        descriptors,
        limits);
    PeerRequests requests = new PeerRequests(transport, materializer, 1 << 20, limits, true);
    int port = NodeCalls.result(Http.get(KIT.system())
            .newServerAt("127.0.0.1", 0)
            .withSettings(server)
            .enableHttps(guard.context())
            .withMaterializer(materializer)
            .bind(new PeerDoor(requests, tls, "edge")))
        .localAddress()
        .getPort();
    return new Seed("127.0.0.1", port);
  }

  private StreamHandler recorder() {
    return new StreamHandler() {
      @Override
      public CompletionStage<?> onFrame(PeerFrame frame) {
        events.add("frame");
        return CompletableFuture.completedFuture(frame);
      }

      @Override
      public void onClosed(@Nullable Throwable cause) {
        events.add("closed by " + cause);
      }
    };
  }
}
