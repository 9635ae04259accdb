package io.miso.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.Hello;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.SeededCases;
import io.miso.node.TestNodes;
import io.miso.node.identity.NodeId;
import io.miso.node.membership.Handshake.Verdict;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SitePermit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HandshakeCoreTest {
  private static final NodeId ONE = new NodeId(-3, 1);
  private static final NodeId OTHER = TestNodes.id(2);
  private static final NodeSettings SETTINGS = TestNodes.settings("node-name = edge-1");

  private final Handshake one = new Handshake(ONE, 7, 11, SETTINGS, () -> 0);
  private final Handshake other = new Handshake(OTHER, 1, 12, SETTINGS, () -> 0);

  @Test
  void helloOfAnotherNode_isAccepted_withAllItSays() {
    Verdict verdict = other.judge(one.hello(new Seed("10.0.0.1", 5001), 42));

    assertThat(verdict).isInstanceOfSatisfying(Verdict.Accepted.class, accepted -> {
      assertThat(accepted.stream()).isEqualTo(42);
      assertThat(accepted.identity().id()).isEqualTo(ONE);
      assertThat(accepted.identity().incarnation()).isEqualTo(7);
      assertThat(accepted.identity().name()).isEqualTo("edge-1");
      assertThat(accepted.identity().address()).isEqualTo(new Seed("10.0.0.1", 5001));
      assertThat(accepted.identity().maxFrameBytes())
          .isEqualTo(SETTINGS.replication().maxFrameBytes());
    });
  }

  @Test
  void peerWithLimits_isAcceptedOnlyByANodeWithASiteCertificate() {
    Handshake hub = new Handshake(ONE, 1, 1, TestNodes.settings("site.name = eu"), () -> 0);
    PeerFrame hello = new Handshake(OTHER, 1, 2, TestNodes.settings("site.name = eu"), () -> 0)
        .hello(new Seed("10.0.0.1", 5001), 1);
    Optional<SitePermit> limited =
        Optional.of(new SitePermit("eu", "", Grant.of(new Prefixes(List.of("eu/")))));

    assertThat(hub.judge(hello, limited, Optional.empty())).isInstanceOf(Verdict.Rejected.class);
    assertThat(hub.judge(hello, limited, limited)).isInstanceOf(Verdict.Accepted.class);
    assertThat(hub.judge(hello, Optional.of(new SitePermit("eu", "", Grant.ALL)), Optional.empty()))
        .isInstanceOf(Verdict.Accepted.class);
  }

  /** The arguments are the numbers of the fields that release 0.5.0 sets and reads. */
  @ParameterizedTest
  @ValueSource(ints = {12, 13, 14, 15, 16, 17, 20, 21, 22, 23, 26, 27, 35, 46, 52})
  void capabilityOfRelease05_isAnnouncedAndRequired(int number) {
    FieldDescriptor capability = Hello.getDescriptor().findFieldByNumber(number);
    PeerFrame.Builder hello = one.hello(new Seed("10.0.0.1", 5001), 1).toBuilder();
    assertThat(hello.getHello().getField(capability)).isEqualTo(true);

    hello.getHelloBuilder().clearField(capability);

    assertThat(other.judge(hello.build()))
        .isInstanceOfSatisfying(Verdict.Rejected.class, rejected -> {
          assertThat(rejected.reason()).isEqualTo(Goodbye.Reason.PROTOCOL_VERSION);
          assertThat(rejected.detail()).contains("older than 0.5.0", "upgrade");
        });
  }

  @Test
  void prefixDb1_excludesDb10() {
    NodeSettings shop = TestNodes.settings("site { name = shop, prefixes = [db1] }");
    PeerFrame current = new UplinkHandshake(new Handshake(OTHER, 1, 2, shop, () -> 0), shop.site())
        .request(new Seed("10.0.0.1", 5001), true);
    Prefixes db1 = Prefixes.of("db1");

    assertThat(granted(current, Prefixes.ALL)).isEqualTo(db1);
  }

  private Prefixes granted(PeerFrame hello, Prefixes certified) {
    Verdict verdict = new UplinkHandshake(one, SETTINGS.site())
        .judgeChild(
            hello,
            Optional.of(new SitePermit("shop", "", Grant.of(certified))),
            Optional.empty(),
            Optional.empty());
    return Objects.requireNonNull(((Verdict.Accepted) verdict).identity().uplink())
        .grant()
        .readable();
  }

  @Test
  void childThatLacksACapability_isRejected() {
    NodeSettings shop = TestNodes.settings("site.name = shop");
    PeerFrame.Builder hello = new UplinkHandshake(
            new Handshake(OTHER, 1, 2, shop, () -> 0), shop.site())
        .request(new Seed("10.0.0.1", 5001), true).toBuilder();
    UplinkHandshake parent = new UplinkHandshake(one, SETTINGS.site());
    Verdict complete =
        parent.judgeChild(hello.build(), Optional.empty(), Optional.empty(), Optional.empty());
    assertThat(complete).isInstanceOf(Verdict.Accepted.class);
    hello.getHelloBuilder().clearKnowsExpiry();

    assertThat(
            parent.judgeChild(hello.build(), Optional.empty(), Optional.empty(), Optional.empty()))
        .isInstanceOf(Verdict.Rejected.class);
  }

  @Test
  void ownHello_isRecognized() {
    assertThat(one.judge(one.hello(new Seed("10.0.0.1", 5001), 1))).isEqualTo(new Verdict.Self());
  }

  @Test
  void nodeThatLivesUnderTheSameId_isToldFromOneself() {
    Handshake copy = new Handshake(ONE, 7, 99, SETTINGS, () -> 0);

    assertThat(one.judge(copy.hello(new Seed("10.0.0.7", 5001), 1)))
        .isInstanceOfSatisfying(Verdict.Rejected.class, rejected -> {
          assertThat(rejected.reason()).isEqualTo(Goodbye.Reason.COPIED_NODE_ID);
          assertThat(rejected.who()).isEqualTo("edge-1 (10.0.0.7:5001)");
          assertThat(rejected.detail()).contains(ONE.hex());
        });
  }

  @Test
  void goodbye_isPassedOn_andADuplicateNamesTheNode() {
    assertThat(one.judge(other.duplicate()))
        .isInstanceOfSatisfying(Verdict.TurnedAway.class, turnedAway -> {
          assertThat(turnedAway.goodbye().getReason()).isEqualTo(Goodbye.Reason.DUPLICATE_STREAM);
          assertThat(NodeId.of(turnedAway.goodbye().getNodeId())).isEqualTo(OTHER);
        });
  }

  @Test
  void helloOfOthers_isRejectedForItsReason() {
    assertThat(reasonFor(hello -> hello.setProtocolVersion(2)))
        .isEqualTo(Goodbye.Reason.PROTOCOL_VERSION);
    assertThat(reasonFor(hello -> hello.setCluster("theirs")))
        .isEqualTo(Goodbye.Reason.OTHER_CLUSTER);
  }

  @Test
  void helloWithBadFields_isMalformed() {
    assertMalformed(hello -> hello.setNodeId(ByteString.EMPTY));
    assertMalformed(hello -> hello.setNodeId(ByteString.copyFrom(new byte[17])));
    assertMalformed(Hello.Builder::clearHost);
    assertMalformed(hello -> hello.setHost("h".repeat(257)));
    assertMalformed(hello -> hello.setName("n".repeat(257)));
    assertMalformed(Hello.Builder::clearPort);
    assertMalformed(hello -> hello.setPort(65536));
    assertMalformed(hello -> hello.setPort(-1));
    assertMalformed(Hello.Builder::clearMaxFrameBytes);
    assertMalformed(hello -> hello.setMaxFrameBytes(65535));
    assertMalformed(hello -> hello.setMaxFrameBytes(-1));
  }

  @Test
  void whateverIsNoHello_isMalformed() {
    assertThat(one.judge(PeerFrame.getDefaultInstance())).isInstanceOf(Verdict.Rejected.class);
    assertThat(one.judge(
            PeerFrame.newBuilder().setHello(Hello.getDefaultInstance()).build()))
        .isInstanceOf(Verdict.Rejected.class);
  }

  @Test
  void garbage_neverThrows() {
    byte[] valid = one.hello(new Seed("10.0.0.1", 5001), 1).toByteArray();
    SeededCases.forAll(getClass(), "garbage_neverThrows", random -> {
      byte[] bytes = valid.clone();
      for (int flips = 1 + random.nextInt(5); flips > 0; flips--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
      }
      try {
        assertThat(other.judge(PeerFrame.parseFrom(bytes))).isNotNull();
      } catch (InvalidProtocolBufferException e) {
        assertThat(e).hasMessageNotContaining("NullPointer");
      }
    });
  }

  private void assertMalformed(UnaryOperator<Hello.Builder> change) {
    assertThat(reasonFor(change)).isEqualTo(Goodbye.Reason.MALFORMED);
  }

  private Goodbye.Reason reasonFor(UnaryOperator<Hello.Builder> change) {
    Hello.Builder hello = other.hello(new Seed("10.0.0.2", 5001), 1).getHello().toBuilder();
    Verdict verdict =
        one.judge(PeerFrame.newBuilder().setHello(change.apply(hello)).build());
    return ((Verdict.Rejected) verdict).reason();
  }
}
