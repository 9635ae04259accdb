package io.miso.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.Introduction;
import io.miso.grpc.replication.v1.StartMark;
import io.miso.grpc.storage.v1.StoredHistory;
import io.miso.node.TestNodes;
import io.miso.node.identity.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A directory with the starts 10, 20 and 50. Start 20 began after commit 100, and start 50 after commit 200. */
final class LineageTest {
  private static final Lineage LINEAGE = Lineages.of(own -> {});
  private static final StartMark SECOND = mark(20, 100, 2_000);

  @Test
  void isolationOfANodeThatHasOnlySent_beginsAfterTheDeliveredStarts() {
    Lineage sender = Lineages.of(
        own -> own.getStartsBuilderList().forEach(start -> start.setWasConnected(false)));

    assertThat(sender.isolation(200)).contains(new Lineage.Isolation(200, 5_000));
    assertThat(sender.isolation(199)).contains(new Lineage.Isolation(100, 2_000));
  }

  @Test
  void positionWithinAStart_isCurrent() {
    assertThat(LINEAGE.overlap(20, 150, List.of(SECOND)))
        .isEqualTo(new Lineage.Overlap(150, true, 0));
    assertThat(LINEAGE.forkedIn(LINEAGE.latestStarts())).isZero();
    assertThat(LINEAGE.isSupersededBy(LINEAGE.latestStarts())).isFalse();
  }

  @Test
  void positionBeyondTheEndOfItsStart_showsARollback_andCoversNoLaterWrite() {
    assertThat(LINEAGE.overlap(20, 999, List.of())).isEqualTo(new Lineage.Overlap(200, true, 50));
  }

  @Test
  void unknownStart_coversOnlyTheCommitsThatBothVersionsHave() {
    assertThat(LINEAGE.overlap(30, 999, List.of(SECOND, mark(30, 300, 7))))
        .isEqualTo(new Lineage.Overlap(200, true, 50));
    assertThat(LINEAGE.overlap(30, 999, List.of(SECOND, mark(30, 120, 7))))
        .isEqualTo(new Lineage.Overlap(120, true, 50));
  }

  @Test
  void startOfACopyWithTheSameIncarnation_isNotTakenForThisOne() {
    List<StartMark> known = List.of(SECOND, mark(50, 200, 7));

    assertThat(LINEAGE.overlap(50, 999, known).covered()).isEqualTo(200);
    assertThat(LINEAGE.isSupersededBy(known)).isTrue();
  }

  @Test
  void positionInALaterOrForgottenStart_coversNothing() {
    assertThat(LINEAGE.overlap(60, 999, List.of())).isEqualTo(Lineage.Overlap.NONE);
    assertThat(LINEAGE.overlap(5, 999, List.of())).isEqualTo(Lineage.Overlap.NONE);
  }

  @Test
  void nodeIsTheAuthor_onlyOfStartsThatHaveLostNothing() {
    assertThat(LINEAGE.isAuthor("f", Lineages.own(1_001))).as("orderly stop").isTrue();
    assertThat(LINEAGE.isAuthor("f", Lineages.own(1_500))).as("of another copy").isFalse();
    assertThat(LINEAGE.isAuthor("f", Lineages.own(2_001))).as("crash").isFalse();
    assertThat(LINEAGE.isAuthor("f", Lineages.own(5_001))).as("running").isTrue();
    assertThat(Lineages.of(own -> own.putDroppedIn("f", 20)).isAuthor("f", Lineages.own(1_001)))
        .isFalse();
    assertThat(Lineages.of(own -> own.setRolledBackIn(50)).isAuthor("f", Lineages.own(1_001)))
        .isFalse();
  }

  @Test
  void nodeIsNotTheAuthorOfAFormerId_whichTheOriginalMayHaveContinued() {
    NodeId former = TestNodes.id(2);
    Lineage clone = Lineages.of(own -> own.addFormerIds(former.toBytes()));

    assertThat(clone.isAuthor("f", new ReplicaId(former.high(), former.low(), 1_001)))
        .isFalse();
  }

  @Test
  void witness_confirmsOnlyOneSuccessor_evenAfterItsOwnRestart() {
    NodeId node = TestNodes.id(2);
    Neighbours before = new Neighbours(StoredHistory.getDefaultInstance());
    before.checked(
        node, Introduction.newBuilder().addStarts(SECOND).build(), Neighbours.MAX_STARTS, 1);
    assertThat(before.confirm(node, List.of(mark(10, 0, 1_000), mark(30, 100, 6))))
        .isFalse();
    assertThat(before.confirm(node, List.of(SECOND, mark(30, 200, 7)))).isTrue();

    Neighbours after = new Neighbours(before.encode().build());

    assertThat(after.confirm(node, List.of(SECOND, mark(30, 200, 8)))).isFalse();
    assertThat(after.confirm(node, List.of(SECOND, mark(30, 200, 7)))).isTrue();
  }

  private static StartMark mark(long incarnation, long after, long nonce) {
    return StartMark.newBuilder()
        .setIncarnation(incarnation)
        .setAfter(after)
        .setNonce(nonce)
        .build();
  }
}
