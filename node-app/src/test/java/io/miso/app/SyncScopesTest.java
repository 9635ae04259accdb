package io.miso.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.miso.app.process.Stopwatch;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Delivery;
import io.miso.sdk.DeliveryReport;
import io.miso.sdk.Miso;
import io.miso.sdk.NodeInfo;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.SyncScope;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every entrance passes its scope on. The shop's node has a parent, which has a second child site that is offline. */
@Isolated
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SyncScopesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private MisoNode cloud;
  private MisoNode shop;

  @BeforeAll
  void start() {
    cloud = node("cloud", List.of());
    shop = node("shop", List.of(LocalNodes.address(cloud)));
    MisoNode kiosk = node("kiosk", List.of(LocalNodes.address(cloud)));
    try {
      awaitStatus(cloud, "2 online");
      assertThat(Stopwatch.await(
              TIMEOUT,
              () -> CommandResult.of(cloud, "sync", "f", "--scope", "all")
                  .output()
                  .equals("acknowledged by 2 nodes\n")))
          .isTrue();
    } finally {
      kiosk.close();
    }
    awaitStatus(cloud, "1 offline, 1 online");
  }

  @AfterAll
  void stop() {
    shop.close();
    cloud.close();
  }

  @Test
  void syncCommand_waitsForItsScope() {
    assertThat(CommandResult.of(shop, "sync", "f").output()).isEqualTo("acknowledged by 0 nodes\n");
    assertThat(CommandResult.of(shop, "sync", "f", "--scope", "parent").output())
        .isEqualTo("acknowledged by 1 node\n");
    assertThat(CommandResult.of(cloud, "sync", "unshared", "--scope", "parent").output())
        .contains("no other site replicates this object");
    CommandResult all = CommandResult.of(shop, "sync", "f", "--scope", "all");
    assertThat(all.output()).containsPattern("unreachable +site kiosk");
    assertThat(all.status()).isEqualTo(1);
    assertThat(CommandResult.of(shop, "sync", "f", "--scope", "cloud").status()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sdk_waitsForItsScope(boolean isEmbedded) {
    try (Miso miso = isEmbedded ? EmbeddedMiso.of(shop, "f") : remote()) {
      StatefulObject object = miso.statefulObject();
      Delivery single = object.delivery(SyncScope.PARENT, 1, TIMEOUT);
      single.getGCounter("n").add(1);
      var batch = object.batch().delivery(SyncScope.ALL, TIMEOUT);
      var unused = batch.getGCounter("n").addAsync(1);
      batch.apply();

      assertThat(single.report().enough()).isTrue();
      assertThat(single.report().acknowledged()).map(NodeInfo::name).containsExactly("cloud-1");
      DeliveryReport report = batch.report();
      assertThat(report.enough()).isFalse();
      assertThat(report.unreachable()).containsExactly(new NodeInfo("", "site kiosk", ""));
      assertThat(object.sync(TIMEOUT).acknowledged()).isEmpty();
      assertThat(object.sync(SyncScope.ALL, TIMEOUT).unreachable()).isEqualTo(report.unreachable());
    }
  }

  @Test
  void peersAcknowledgement_doesNotPassForThatOfAnUnreachableParent() throws IOException {
    try (Socket refusing = new Socket()) {
      refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      try (MisoNode one = node("ship", List.of("127.0.0.1:" + refusing.getLocalPort()));
          MisoNode other = node("ship", List.of(), LocalNodes.address(one))) {
        assertParentIsMissed(one, other);
      }
    }
  }

  private static void assertParentIsMissed(MisoNode one, MisoNode other) {
    try (Miso here = EmbeddedMiso.of(one, "f");
        Miso there = EmbeddedMiso.of(other, "f")) {
      there.statefulObject().getGCounter("n").add(1);
      StatefulObject object = here.statefulObject();
      assertThat(Stopwatch.await(
              TIMEOUT, () -> !object.sync(TIMEOUT).acknowledged().isEmpty()))
          .isTrue();
      Delivery delivery = object.delivery(SyncScope.PARENT, 1, TIMEOUT);

      delivery.getGCounter("n").add(1);

      assertThat(delivery.report().enough()).isFalse();
      assertThat(delivery.report().unreachable())
          .map(NodeInfo::name)
          .containsExactly("parent site");
    }
  }

  @Test
  void http_waitsForItsScope() throws Exception {
    assertThat(post("GCounter/n/add", "{\"delivery\":{\"scope\":\"parent\"}}"))
        .contains("\"complete\":true", "\"name\":\"cloud-1\"");
    assertThat(post("sync", "{\"scope\":\"all\"}"))
        .contains("\"complete\":false", "{\"id\":\"\",\"name\":\"site kiosk\"");
  }

  private String post(String path, String body) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(
            URI.create("http://" + LocalNodes.address(shop) + "/v1/f/-/" + path))
        .version(HttpClient.Version.HTTP_1_1)
        .POST(HttpRequest.BodyPublishers.ofString(body))
        .build();
    return HttpClient.newHttpClient()
        .send(request, HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private Miso remote() {
    return Miso.builder()
        .environment(Map.of())
        .host(shop.host())
        .port(shop.port())
        .function("f")
        .connectTimeout(TIMEOUT)
        .callTimeout(TIMEOUT)
        .connect();
  }

  private static void awaitStatus(MisoNode node, String text) {
    assertThat(Stopwatch.await(
            TIMEOUT, () -> CommandResult.of(node, "status").output().contains(text)))
        .as(text)
        .isTrue();
  }

  private static MisoNode node(String site, List<String> uplinks, String... seeds) {
    return MisoNode.start(NodeSettings.from(ConfigFactory.parseMap(Map.of(
            "miso.node-name",
            site + "-1",
            "miso.grpc.host",
            "127.0.0.1",
            "miso.grpc.port",
            0,
            "miso.discovery.methods",
            List.of("config"),
            "miso.discovery.seeds",
            List.of(seeds),
            "miso.site.name",
            site,
            "miso.site.uplinks",
            uplinks,
            "miso.site.functions",
            List.of("f")))
        .withFallback(ConfigFactory.parseMap(LongDeadlines.SETTINGS))
        .withFallback(ConfigFactory.load())));
  }
}
