package io.miso.node.replication.fetch;

import static io.miso.node.TestNodes.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.DeletionQuestion;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.grpc.replication.v1.Uplink;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.KnownRows;
import io.miso.node.function.PeerRoutes;
import io.miso.node.function.UplinkState;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import io.miso.node.site.SiteNames;
import io.miso.node.site.UplinkTerms;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The plans of node 1, whose site also has the nodes 2 to 4. */
final class DeletionPlanTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");

  private FunctionDirectory directory = KnownRows.runningToo(id(1), "f", id(2), id(3), id(4));

  private DeletionPlan plan(String from, int hops) {
    return DeletionPlan.ofSite(OBJECT, "name", from, hops, directory);
  }

  private DeletionPlan relay(DeletionQuestion.Builder asked) {
    return DeletionPlan.ofRelay(asked.build(), directory);
  }

  private void connect(int peer, int itsPeer) {
    directory.topology().setPeer(id(peer), true);
    directory
        .topology()
        .setRoutes(id(peer), new PeerRoutes(1, Set.of(id(1), id(itsPeer)), Set.of(), Map.of()));
  }

  private void addChild(String name, Grant grant) {
    KnownRows.merge(
        directory,
        FunctionTable.newBuilder()
            .addSites(SiteRecord.newBuilder()
                .setKey(name)
                .setVersion(1)
                .setGrant(grant.encode())
                .addFunctions("f"))
            .build());
  }

  private void addConnectedChild(String name, int node) {
    addChild(name, Grant.ALL);
    SiteLink link =
        new SiteLink(false, name, Grant.ALL, UplinkTerms.of(Uplink.getDefaultInstance()));
    directory.topology().setUplink(new UplinkState(id(node), link, Set.of("f"), true, true, false));
  }

  @Test
  void offlinePeer_makesThePlanIncomplete_andTheOthersAreStillAsked() {
    connect(2, 3);
    connect(3, 2);

    assertThat(plan(SiteNames.OWN, 1).isComplete()).isFalse();
    assertThat(plan(SiteNames.OWN, 1).questions()).containsOnlyKeys(id(2), id(3));
  }

  @Test
  void relay_alsoGetsTheNodesAndSitesWithoutAKnownRoute() {
    connect(2, 3);
    addChild("shop", Grant.ALL);

    DeletionPlan plan = plan(SiteNames.OWN, 5);

    assertThat(plan.isComplete()).isTrue();
    assertThat(plan.questions())
        .containsExactly(Map.entry(
            id(2),
            DeletionQuestion.newBuilder()
                .addNodes(id(3).toBytes())
                .addNodes(id(4).toBytes())
                .addSites("shop")
                .setHops(5)
                .build()));
  }

  @Test
  void relay_passesTheQuestionOnlyToListedNodes() {
    connect(2, 4);
    connect(3, 4);
    DeletionQuestion.Builder asked =
        DeletionQuestion.newBuilder().addNodes(id(4).toBytes());

    assertThat(relay(asked)).isEqualTo(new DeletionPlan(Map.of(), false));
    assertThat(relay(asked.addNodes(id(3).toBytes())))
        .isEqualTo(new DeletionPlan(
            Map.of(
                id(3), DeletionQuestion.newBuilder().addNodes(id(4).toBytes()).build()),
            true));
  }

  @Test
  void unknownOrMalformedId_makesThePlanIncomplete() {
    for (ByteString node : Set.of(id(9).toBytes(), ByteString.copyFromUtf8("short"))) {
      assertThat(relay(DeletionQuestion.newBuilder().addNodes(node)))
          .isEqualTo(new DeletionPlan(Map.of(), false));
    }
  }

  @Test
  void nodeThatHasYetToMeetItsSite_doesNotAnswerForIt() {
    directory = KnownRows.directory(id(1), "f");
    assertThat(plan(SiteNames.PARENT, 1).isComplete()).isTrue();

    directory.topology().setExpectsPeers(true);

    assertThat(plan(SiteNames.PARENT, 1).isComplete()).isFalse();
  }

  @Test
  void askingSite_isLeftOut_andAnOfflineReadOnlyChildIsMissed() {
    directory = KnownRows.directory(id(1), "f");
    addConnectedChild("asking", 5);
    addConnectedChild("writing", 6);
    Map<NodeId, DeletionQuestion> questions =
        Map.of(id(6), DeletionQuestion.newBuilder().setHops(2).build());
    assertThat(plan("asking", 3)).isEqualTo(new DeletionPlan(questions, true));

    addChild("reading", new Grant(Set.of(), Prefixes.ALL, Prefixes.NONE));

    assertThat(plan("asking", 3)).isEqualTo(new DeletionPlan(questions, false));
  }

  @Test
  void questionWithoutHops_staysInTheSite() {
    directory = KnownRows.directory(id(1), "f");
    addConnectedChild("shop", 5);

    assertThat(plan(SiteNames.OWN, 0)).isEqualTo(new DeletionPlan(Map.of(), false));
    assertThat(plan(SiteNames.OWN, -1)).isEqualTo(new DeletionPlan(Map.of(), false));
  }
}
