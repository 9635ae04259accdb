package io.miso.node.function;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.SiteMember;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.grpc.replication.v1.SiteSummary;
import io.miso.node.ExpectedLog;
import io.miso.node.TestNodes;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteNames;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** For how long a node without uplinks of its own counts on its parent, and on nodes that only the parent knows. */
final class SiteRecordsCoreTest {
  private static final NodeId SELF = TestNodes.id(1);
  private static final NodeId OTHER = TestNodes.id(2);
  private static final NodeId PARENT = TestNodes.id(9);
  private static final ObjectKey OBJECT = new ObjectKey("shop", "catalog");
  private static final long CHECK_MS = 5_000;

  private FunctionView view = FunctionView.empty(SELF);
  private long nowMs = Duration.ofDays(100).toMillis();

  private final FunctionRows rows = new FunctionRows(
      view,
      new Absences(),
      new Topology(SELF),
      SELF,
      TestNodes.settings("peers.forget-after = 5 hours, site.name = a"),
      new OwnRow(SELF, 1, 100),
      new FunctionRows.Effects(
          latest -> view = latest, row -> {}, gone -> {}, site -> {}, gone -> {}, () -> {}),
      nowMs);

  @Test
  void parent_holdsTombstonesBack_afterTheLastGatewayHasLeft_untilTheSiteIsDetached()
      throws Exception {
    rows.heard(
        FunctionTable.newBuilder()
            .addRows(FunctionRow.newBuilder().setNodeId(OTHER.toBytes()).setHasUplinks(true))
            .addSites(SiteRecord.newBuilder().setKey(SiteNames.PARENT).setGrant(Grant.ALL.encode()))
            .build(),
        nowMs);

    rows.gone(OTHER, nowMs);
    pass(Duration.ofMinutes(290), () -> {});

    assertThat(view.holdingSites(OBJECT, "")).hasSize(1);
    ExpectedLog.of(
        () -> pass(Duration.ofMinutes(20), () -> {}), "no node of this site has had an uplink");
    assertThat(view.holdingSites(OBJECT, "")).isEmpty();
  }

  @Test
  void unmetNode_isRemovedSooner_ifEarlierNodesHaveAlreadyWaitedForIt() throws Exception {
    NodeId longUnmet = TestNodes.id(3);
    FunctionRow parent = FunctionRow.newBuilder()
        .setSummary(SiteSummary.newBuilder()
            .addKnownMembers(SiteMember.newBuilder().setNodeId(OTHER.toBytes()))
            .addKnownMembers(SiteMember.newBuilder()
                .setNodeId(longUnmet.toBytes())
                .setUnmetSinceMs(nowMs - Duration.ofHours(5).toMillis())))
        .build();
    rows.heard(UnmetMembers.reportedBy(PARENT, parent, view, nowMs), nowMs);
    assertThat(rows.others()).isEqualTo(Set.of(OTHER, longUnmet));

    ExpectedLog.of(
        () -> pass(Duration.ofHours(2), () -> rows.alive(TestNodes.id(4))), "has not returned");

    assertThat(rows.others()).containsExactly(OTHER);
    assertThat(UnmetMembers.reportedBy(PARENT, parent, view, nowMs).getRowsList())
        .isEmpty();
  }

  @Test
  void removedSite_thatReturnsThroughAnotherHub_isNotRemovedAgain() throws Exception {
    SiteRecord.Builder shop = SiteRecord.newBuilder().setKey("shop").setGrant(Grant.ALL.encode());
    rows.heard(FunctionTable.newBuilder().addSites(shop).build(), nowMs);
    ExpectedLog.of(
        () -> pass(Duration.ofHours(6), () -> rows.alive(OTHER)), "site 'shop' has been offline");

    rows.heard(FunctionTable.newBuilder().addSites(shop.setVersion(3)).build(), nowMs);
    pass(Duration.ofMinutes(1), () -> rows.alive(OTHER));

    assertThat(view.sites().children()).hasSize(1);
  }

  private void pass(Duration time, Runnable beforeEachCheck) {
    for (long endMs = nowMs + time.toMillis(); nowMs < endMs; ) {
      nowMs += CHECK_MS;
      beforeEachCheck.run();
      rows.passed(nowMs);
    }
  }
}
