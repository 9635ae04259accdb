package io.miso.node.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import io.miso.node.ActorTestKitExtension;
import io.miso.node.MisoNode;
import io.miso.node.NodeCalls;
import io.miso.node.RealNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncScope;
import io.miso.node.operation.Update;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.Grant;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The limits of a site's certificate at a real hub. */
final class SiteCertificatesTest {
  @RegisterExtension
  static final ActorTestKitExtension KIT = new ActorTestKitExtension();

  private static final String SHOP = "shop-17?function=f&read=catalog/&write=shop-17/";
  private static final String BY_KEYS = "shop-17?read-keys=catalog:&write-keys=shop-17:";
  private static final String OTHER_SHOP = "shop-18?write=shop-18/";
  private static final CrdtKey OWN = counter("f", "shop-17/stock");
  private static final CrdtKey CATALOG = counter("f", "catalog/prices");
  private static final CrdtKey FOREIGN = counter("f", "shop-18/stock");
  private static final CrdtKey OF_OTHER_FUNCTION = counter("payroll", "catalog/private");
  private static final CrdtKey SECRET =
      new CrdtKey(FOREIGN.object(), "private-name", CrdtType.LWW_REGISTER);

  @TempDir
  Path directory;

  private TestCertificate authority;
  private Path hubFiles;
  private MisoNode hub;
  private int issued;

  private static CrdtKey counter(String function, String object) {
    return new CrdtKey(new ObjectKey(function, object), "count", CrdtType.PNCOUNTER);
  }

  @BeforeEach
  void startHub() throws Exception {
    authority = TestCertificate.root("edge", 2020, 2300);
    hubFiles = authority.node(directory.resolve("hub"), 2020, 2200);
    hub = node(hubFiles, "site.name = cloud");
    for (CrdtKey key : List.of(CATALOG, FOREIGN, OF_OTHER_FUNCTION)) {
      NodeCalls.add(hub, key);
    }
    assignSecret(hub);
  }

  @AfterEach
  void stopHub() {
    hub.close();
  }

  @Test
  void site_receivesNoByteOfOtherObjects_andKeepsItsOwnWritesToThemLocal() throws Exception {
    FrameRelay relay = relay(SHOP, UnaryOperator.identity());
    try (MisoNode other = child("shop-18", OTHER_SHOP, hubAddress());
        MisoNode shop = child("shop-17", SHOP, listen(hubFiles, relay))) {
      awaitValue(shop, CATALOG, 1);
      assertThat(NodeCalls.value(shop, FOREIGN)).isZero();
      assertThat(NodeCalls.value(shop, OF_OTHER_FUNCTION)).isZero();
      NodeCalls.add(shop, FOREIGN);
      NodeCalls.add(shop, OWN);
      assignSecret(other);
      NodeCalls.add(other, FOREIGN);
      awaitValue(hub, FOREIGN, 2);
      NodeCalls.add(hub, OF_OTHER_FUNCTION);
      NodeCalls.add(hub, CATALOG);
      awaitValue(shop, CATALOG, 2);
      awaitValue(hub, OWN, 1);

      assertThat(NodeCalls.value(hub, FOREIGN)).isEqualTo(2);
      assertThat(NodeCalls.value(shop, FOREIGN)).isEqualTo(1);
      assertThat(bytes(relay.fromTarget))
          .contains("catalog/prices")
          .doesNotContain("shop-18", "private", "payroll");
      assertReadOnly(shop, CATALOG);
      assertThat(NodeCalls.value(shop, CATALOG)).isEqualTo(2);
    }
  }

  @Test
  void site_getsTheFunctionsOfItsCertificate_beforeTheirFirstCall() throws Exception {
    try (MisoNode shop =
        node(site(SHOP), "site.name = shop-17", "site.uplinks = [\"" + hubAddress() + "\"]")) {
      NodeCalls.await(shop, () -> {
        assertThat(status(shop).getFunctionsList())
            .singleElement()
            .matches(function -> function.getCrdts() == 1);
        return null;
      });
    }
  }

  private static void assertReadOnly(MisoNode shop, CrdtKey key) throws Exception {
    for (Update update : List.of(new Update.CounterAdd(1), new Update.Delete())) {
      assertThat(NodeCalls.result(shop.operations().update(key, update)))
          .isInstanceOfSatisfying(
              Outcome.Refused.class,
              refused -> assertThat(refused.reason()).isEqualTo(Outcome.Reason.NOT_ALLOWED));
    }
    assertThatThrownBy(
            () -> NodeCalls.result(shop.operations().deleteObject(key.object(), Deadline.NONE)))
        .hasCauseInstanceOf(NotAllowedException.class);
  }

  private static CrdtKey redisKey(String name) {
    return new CrdtKey(ObjectKey.database("f", 0), name, CrdtType.PNCOUNTER);
  }

  @Test
  void site_exchangesOnlyItsRedisKeys() throws Exception {
    CrdtKey tea = redisKey("catalog:tea");
    CrdtKey own = redisKey("shop-17:sales");
    CrdtKey foreign = redisKey("shop-18:sales");
    NodeCalls.add(hub, tea);
    NodeCalls.add(hub, foreign);
    FrameRelay relay = relay(BY_KEYS, UnaryOperator.identity());
    try (MisoNode shop = child("shop-17", BY_KEYS, listen(hubFiles, relay))) {
      awaitValue(shop, tea, 1);
      NodeCalls.add(shop, redisKey("private"));
      NodeCalls.add(shop, own);
      awaitValue(hub, own, 1);
      NodeCalls.add(hub, foreign);
      NodeCalls.add(hub, tea);
      SyncResult delivered = NodeCalls.result(hub.operations()
          .deliverAll(List.of(foreign, tea), SyncScope.ALL, 0, Duration.ofSeconds(30)));
      SyncResult whole = NodeCalls.result(
          shop.operations().sync(own.object(), SyncScope.PARENT, Duration.ofSeconds(30)));

      assertThat(List.of(delivered, whole))
          .allMatch(each -> each.complete() && each.acknowledged().size() == 1);
      assertThat(NodeCalls.value(shop, tea)).isEqualTo(2);
      assertReadOnly(shop, tea);
      assertThat(NodeCalls.value(shop, own)).isEqualTo(1);
      assertThat(NodeCalls.value(shop, foreign)).isZero();
      assertThat(bytes(relay.fromTarget)).contains("catalog:tea").doesNotContain("shop-18");
      assertThat(bytes(relay.toTarget)).doesNotContain("private", "shop-18");
    }
  }

  @Test
  void siteThatIgnoresItsGrant_readsAndChangesNoOtherRedisKey() throws Exception {
    CrdtKey tea = redisKey("catalog:tea");
    NodeCalls.add(hub, tea);
    NodeCalls.add(hub, redisKey("shop-18:private"));
    FrameRelay relay = relay(BY_KEYS, SiteCertificatesTest::grantingEverything);
    try (MisoNode shop = child("shop-17", "shop-17?write=*", listen(hubFiles, relay))) {
      awaitValue(shop, tea, 1);
      // A change to a whole object fetches all of it first.
      NodeCalls.result(shop.operations().deleteObject(tea.object(), Deadline.NONE));
      awaitGoodbye(relay.fromTarget);

      assertThat(NodeCalls.value(hub, tea)).isEqualTo(1);
      assertThat(bytes(relay.fromTarget)).doesNotContain("private");
    }
  }

  @Test
  void siteThatIgnoresItsGrant_readsAndChangesNothingOutsideIt() throws Exception {
    for (CrdtKey forbidden : List.of(CATALOG, FOREIGN)) {
      FrameRelay relay = relay(SHOP, SiteCertificatesTest::grantingEverything);
      try (MisoNode shop = child("shop-17", "shop-17?write=*", listen(hubFiles, relay))) {
        awaitValue(shop, CATALOG, 1);
        NodeCalls.result(shop.operations().read(SECRET));
        NodeCalls.add(shop, forbidden);
        awaitGoodbye(relay.fromTarget);

        assertThat(NodeCalls.value(hub, forbidden)).isEqualTo(1);
        // The hub repeats names that the site has asked for, such as "private-name".
        assertThat(bytes(relay.fromTarget)).doesNotContain("private-value", "catalog/private");
      }
    }
  }

  @Test
  void refusedSubtraction_movesNoRightsToTheSite() throws Exception {
    CrdtKey quota = new CrdtKey(CATALOG.object(), "quota", CrdtType.BOUNDED_COUNTER);
    NodeCalls.add(hub, quota);
    FrameRelay relay = relay(SHOP, UnaryOperator.identity());
    try (MisoNode shop = child("shop-17", SHOP, listen(hubFiles, relay))) {
      awaitValue(shop, CATALOG, 1);

      assertThat(NodeCalls.result(shop.operations().update(quota, new Update.CounterSubtract(1))))
          .isInstanceOfSatisfying(
              Outcome.Refused.class,
              refused -> assertThat(refused.reason()).isEqualTo(Outcome.Reason.NOT_ALLOWED));
      assertThat(relay.toTarget).noneMatch(PeerFrame::hasRightsRequest);
    }
  }

  private static PeerFrame grantingEverything(PeerFrame frame) {
    if (!frame.hasHello()) {
      return frame;
    }
    PeerFrame.Builder changed = frame.toBuilder();
    changed.getHelloBuilder().getUplinkBuilder().setGrant(Grant.ALL.encode());
    return changed.build();
  }

  @Test
  void siteCertificate_isRefusedUnderAnotherName_andAsAPeer() throws Exception {
    FrameRelay renamed = relay(SHOP, UnaryOperator.identity());
    FrameRelay peer = relay(SHOP, UnaryOperator.identity());
    // Not even a certificate with the name of the hub's site makes its holder a peer.
    FrameRelay namesake = relay("cloud?write=cloud/", UnaryOperator.identity());
    try (MisoNode asOther = child("shop-18", OTHER_SHOP, listen(hubFiles, renamed));
        MisoNode asPeer = node(
            hubFiles,
            "site.name = cloud",
            "discovery.seeds = [\"" + listen(hubFiles, peer) + "\", \"" + listen(hubFiles, namesake)
                + "\"]")) {
      for (FrameRelay relay : List.of(renamed, peer, namesake)) {
        assertThat(awaitGoodbye(relay.fromTarget).getReason()).isEqualTo(Goodbye.Reason.OTHER_SITE);
        assertThat(relay.fromTarget).allMatch(PeerFrame::hasGoodbye);
      }
      assertThat(NodeCalls.value(asOther, FOREIGN)).isZero();
      assertThat(NodeCalls.value(asPeer, FOREIGN)).isZero();
      assertThat(status(hub).getPeersList()).isEmpty();
      assertThat(status(hub).getSite().getChildrenList()).isEmpty();
    }
  }

  @Test
  void siteCertificate_isRefusedAsTheParentOfAnotherSite() throws Exception {
    FrameRelay relay = relay(OTHER_SHOP, UnaryOperator.identity());
    try (MisoNode other = child("shop-18", OTHER_SHOP, listen(site(SHOP), relay))) {
      assignSecret(other);

      assertThat(awaitGoodbye(relay.toTarget).getReason()).isEqualTo(Goodbye.Reason.OTHER_SITE);
      assertThat(relay.toTarget)
          .extracting(PeerFrame::getFrameCase)
          .containsOnly(FrameCase.HELLO, FrameCase.GOODBYE);
      assertThat(NodeCalls.value(other, FOREIGN)).isZero();
    }
  }

  private Path site(String permit) throws Exception {
    return authority.site(directory.resolve("site-" + issued++), permit);
  }

  private Seed hubAddress() {
    return new Seed("127.0.0.1", hub.peerPort());
  }

  /** Returns a relay that shows the hub a certificate with this permit. */
  private FrameRelay relay(String permit, UnaryOperator<PeerFrame> rewrite) throws Exception {
    return new FrameRelay(new TlsTransport(KIT.system(), site(permit)), hubAddress(), rewrite);
  }

  private static Seed listen(Path files, FrameRelay relay) throws Exception {
    return new TlsTransport(KIT.system(), files).listen(relay::accept);
  }

  /** Starts a node that asks its parent for more than any certificate in this test grants. */
  private MisoNode child(String name, String permit, Seed parent) throws Exception {
    return node(
        site(permit),
        "site.name = " + name,
        "site.uplinks = [\"" + parent + "\"]",
        "site.prefixes = [shop-, catalog/]",
        "site.keys = [shop-, catalog]",
        "site.functions = [f, payroll]",
        "site.uplink.compression = off");
  }

  private static MisoNode node(Path files, String... settings) {
    return RealNodes.start(String.join(
        "\n",
        "security.peer-host = 127.0.0.1",
        "security.peer-port = 0",
        "security.directory = \"" + files + "\"",
        String.join("\n", settings)));
  }

  private static void assignSecret(MisoNode node) throws Exception {
    Update assign = new Update.RegisterAssign(Value.of("private-value"));
    assertThat(NodeCalls.result(node.operations().update(SECRET, assign)))
        .isInstanceOf(Outcome.Done.class);
  }

  private static void awaitValue(MisoNode node, CrdtKey key, long value) {
    NodeCalls.await(node, () -> {
      assertThat(NodeCalls.value(node, key)).isEqualTo(value);
      return null;
    });
  }

  private Goodbye awaitGoodbye(List<PeerFrame> frames) {
    NodeCalls.await(hub, () -> {
      assertThat(frames).anyMatch(PeerFrame::hasGoodbye);
      return null;
    });
    return frames.stream()
        .filter(PeerFrame::hasGoodbye)
        .findFirst()
        .orElseThrow()
        .getGoodbye();
  }

  private static StatusResponse status(MisoNode node) throws Exception {
    return NodeCalls.result(node.operations().status());
  }

  private static String bytes(List<PeerFrame> frames) {
    assertThat(frames).noneMatch(PeerFrame::hasCompressed);
    return frames.stream()
        .map(frame -> frame.toByteString().toString(ISO_8859_1))
        .collect(Collectors.joining());
  }
}
