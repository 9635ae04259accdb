package io.miso.node.function;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.SiteMember;
import io.miso.grpc.replication.v1.SiteOutline;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.grpc.replication.v1.SiteSummary;
import io.miso.node.TestNodes;
import io.miso.node.identity.NodeId;
import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteLink;
import io.miso.node.site.UplinkTerms;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A site's record that has won a merge, but contradicts an open uplink. */
final class UplinkRowsCoreTest {
  private static final NodeId SELF = TestNodes.id(1);
  private static final NodeId GATEWAY = TestNodes.id(2);
  private static final NodeId FORMER = TestNodes.id(3);
  private static final NodeId BELOW = TestNodes.id(4);
  private static final UplinkTerms TERMS = new UplinkTerms(
      Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(15), 0, false);

  private static UplinkRows uplink(boolean isToParent) {
    return uplink(isToParent, Grant.ALL);
  }

  private static UplinkRows uplink(boolean isToParent, Grant grant) {
    UplinkRows rows = new UplinkRows(
        SELF,
        GATEWAY,
        new SiteLink(isToParent, "region", grant, TERMS),
        TestNodes.settings("site.name = a"));
    rows.merge(FunctionRow.newBuilder()
        .setSummary(
            SiteSummary.newBuilder().setOutline(outline(GATEWAY).addChildren(outline(BELOW))))
        .build());
    return rows;
  }

  private static SiteOutline.Builder outline(NodeId member) {
    return SiteOutline.newBuilder().addMembers(SiteMember.newBuilder().setNodeId(member.toBytes()));
  }

  private static Optional<SiteRecord> correction(UplinkRows rows, SiteRecord.Builder known) {
    FunctionView site = FunctionView.empty(SELF)
        .merge(FunctionTable.newBuilder().addSites(known).build());
    return rows.correctedRecord(site, Set.of());
  }

  @Test
  void recordThatOmitsANode_isReplaced_unlessItsSiteHasRemovedIt() {
    UplinkRows rows = uplink(false);
    SiteRecord current = rows.siteRecord();

    assertThat(correction(rows, current.toBuilder())).isEmpty();
    assertThat(correction(rows, current.toBuilder().setOutline(outline(FORMER))))
        .contains(current);
    assertThat(correction(rows, current.toBuilder().setOutline(outline(GATEWAY))))
        .contains(current);
    assertThat(correction(
            rows, current.toBuilder().setOutline(outline(GATEWAY)).addRemoved(BELOW.toBytes())))
        .isEmpty();
  }

  @Test
  void recordWithADepartedNode_isReplaced_andKeepsItsRemovals() {
    UplinkRows rows = uplink(false);
    SiteRecord current =
        rows.siteRecord().toBuilder().addRemoved(TestNodes.id(5).toBytes()).build();
    SiteOutline.Builder larger = current.getOutline().toBuilder().addChildren(outline(FORMER));

    assertThat(correction(rows, current.toBuilder().setOutline(larger))).contains(current);
  }

  @Test
  void parentsRecord_isReplaced_ifItIsRemovedOrHasANarrowerGrant() {
    UplinkRows rows = uplink(true);
    SiteRecord current = rows.siteRecord();

    assertThat(correction(rows, current.toBuilder())).isEmpty();
    assertThat(correction(rows, current.toBuilder().setIsRemoved(true))).contains(current);
    assertThat(correction(
            rows, current.toBuilder().setGrant(Grant.of(Prefixes.NONE).encode())))
        .contains(current);
  }

  @Test
  void widerGrantOfAnotherGateway_isKept() {
    UplinkRows rows = uplink(false, Grant.of(Prefixes.NONE));
    SiteRecord wider =
        rows.siteRecord().toBuilder().setGrant(Grant.ALL.encode()).build();

    assertThat(correction(rows, wider.toBuilder())).isEmpty();
    assertThat(correction(rows, wider.toBuilder().setOutline(outline(FORMER)))).contains(wider);
  }

  @Test
  void nodeThatDoesNotKnowTheGateway_isCorrectedOnlyAFewTimes() {
    UplinkRows rows = uplink(false);
    SiteRecord.Builder other = rows.siteRecord().toBuilder().setOutline(outline(FORMER));

    assertThat(IntStream.range(0, 100)
            .filter(version -> correction(rows, other.setVersion(version)).isPresent()))
        .hasSizeBetween(1, 5);
  }
}
