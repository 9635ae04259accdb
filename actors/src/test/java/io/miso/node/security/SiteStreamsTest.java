package io.miso.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.Heartbeat;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SitePermit;
import io.miso.node.transport.GrpcPeerTransport;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Streams between transports with certificates, over real connections and with manual timers. */
final class SiteStreamsTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final PeerFrame HEARTBEAT =
      PeerFrame.newBuilder().setHeartbeat(Heartbeat.getDefaultInstance()).build();

  @TempDir
  Path directory;

  private final BlockingQueue<PeerStream> accepted = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private TestCertificate authority;

  @BeforeEach
  void createAuthority() throws Exception {
    authority = TestCertificate.root("edge", 2020, 2300);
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
    close(dialled);
  }

  private void close(PeerStream dialled) throws InterruptedException {
    dialled.close();
    assertThat(new String[] {next(), next()}).containsOnly("closed by null");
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
      close(uplink);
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

  private static GrpcPeerTransport transport(Path files, int peerPort) {
    return new TlsTransport(KIT.system(), files).withPeerPort(peerPort);
  }

  /** Opens a peer port that echoes all frames. */
  private Seed listen(Path files) throws Exception {
    return new TlsTransport(KIT.system(), files).listen(stream -> {
      accepted.add(stream);
      return TlsTransport.handler(stream::send, cause -> events.add("closed by " + cause));
    });
  }

  private StreamHandler recorder() {
    return TlsTransport.handler(
        frame -> events.add("frame"), cause -> events.add("closed by " + cause));
  }
}
