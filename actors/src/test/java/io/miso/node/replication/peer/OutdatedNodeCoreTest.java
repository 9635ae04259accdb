package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.EPOCH;
import static io.miso.node.replication.peer.TestPeer.TOKEN;
import static io.miso.node.replication.peer.TestPeer.position;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.replication.v1.LogPosition;
import io.miso.grpc.storage.v1.LogEpoch;
import io.miso.grpc.storage.v1.StoredFunctionPositions;
import io.miso.grpc.storage.v1.StoredPositions;
import io.miso.node.TestNodes;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.QueuedChange;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.site.Grant;
import io.miso.node.site.SiteLink;
import io.miso.node.site.UplinkTerms;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a peer's report shows that this node's disk is a backup from before dropped tombstones. */
final class OutdatedNodeCoreTest {
  private static final long EARLIER_EPOCH = EPOCH - 2;
  private static final long LAST_ON_DISK = 3;

  /** This node's stored position in the peer's log. */
  private static final long IN_PEERS_LOG = 40;

  @ParameterizedTest
  @ValueSource(longs = {EARLIER_EPOCH, EARLIER_EPOCH + 1})
  void nodeThatLacksOwnCommitsAndDroppedTombstones_startsOver_andSendsNothing(long epoch) {
    TestPeer node = restored(TestNodes.peer(2));

    report(node, position(epoch, LAST_ON_DISK + 1), IN_PEERS_LOG + 1);
    node.write(9, 10);
    node.passSeconds(2);

    assertThat(node.startsOver).isOne();
    assertThat(node.positions.isOutdated()).isTrue();
    assertThat(node.received()).isEmpty();
  }

  @Test
  void backupThatHasAllDroppedTombstones_continues_andSendsWhatFollowsTheBackup() {
    TestPeer node = restored(TestNodes.peer(2));
    node.fill(3, 5);

    report(node, position(EARLIER_EPOCH, 9), IN_PEERS_LOG);

    assertContinues(node);
    assertThat(node.received()).containsExactlyInAnyOrder("n3", "n4");
  }

  @Test
  void ordinaryRestart_isNotOutdated_whateverThePeerHasDropped() {
    TestPeer node = restored(TestNodes.peer(2));

    report(node, position(EARLIER_EPOCH, LAST_ON_DISK), IN_PEERS_LOG + 1);

    assertContinues(node);
    assertThat(node.received()).isEmpty();
  }

  @Test
  void nodeWithoutDataOfTheFunction_hasNothingToResurrect() {
    TestPeer node = new TestPeer("", TestNodes.peer(2), new Backup());

    report(node, position(EARLIER_EPOCH, 9), IN_PEERS_LOG + 1);

    assertContinues(node);
  }

  @Test
  void nodeThatLostCommitsToDamage_isNotTakenForABackup() {
    TestPeer node = restored(TestNodes.peer(2));
    node.isIncomplete = true;

    report(node, position(EARLIER_EPOCH, 9), IN_PEERS_LOG + 1);

    assertContinues(node);
  }

  @Test
  void parentSite_makesItsChildStartOver() {
    TestPeer child = restored(across(true));

    report(child, position(EARLIER_EPOCH, 9), IN_PEERS_LOG + 1);

    assertThat(child.startsOver).isOne();
  }

  @Test
  void childSite_cannotMakeItsParentStartOver() {
    TestPeer parent = restored(across(false));
    parent.fill(3, 4);

    report(parent, position(EARLIER_EPOCH, 9), IN_PEERS_LOG + 1);

    assertContinues(parent);
    assertThat(parent.received()).containsExactly("n3");
  }

  private static void assertContinues(TestPeer node) {
    assertThat(node.startsOver).isZero();
    assertThat(node.positions.isOutdated()).isFalse();
  }

  private static PeerIdentity across(boolean isToParent) {
    UplinkTerms terms =
        new UplinkTerms(Duration.ZERO, Duration.ofSeconds(50), Duration.ofSeconds(7), 0, false);
    return TestNodes.peer(2).across(new SiteLink(isToParent, "other", Grant.ALL, terms));
  }

  private static TestPeer restored(PeerIdentity peer) {
    TestPeer node = new TestPeer("", peer, new Backup());
    node.fill(0, (int) LAST_ON_DISK);
    return node;
  }

  private static void report(TestPeer node, LogPosition.Builder received, long collected) {
    node.attach();
    node.row(1, true);
    node.take(node.report(TOKEN).setReceived(received).setCollected(collected));
  }

  /** The disk of an earlier start. */
  private static final class Backup implements Durability {
    @Override
    public long lastNumber() {
      return LAST_ON_DISK;
    }

    @Override
    public StoredPositions positions() {
      return StoredPositions.newBuilder()
          .addEpochs(LogEpoch.newBuilder().setIncarnation(EARLIER_EPOCH))
          .addFunctions(StoredFunctionPositions.newBuilder()
              .setFunction("f")
              .addPositions(position(1, IN_PEERS_LOG).setNodeId(TestNodes.id(2).toBytes())))
          .build();
    }

    @Override
    public boolean keeps() {
      return true;
    }

    @Override
    public void changed(QueuedChange change) {}

    @Override
    public void dropped(CrdtHandle handle) {}

    @Override
    public void whenSaved(Runnable action) {
      action.run();
    }

    @Override
    public long reserve(long stamp) {
      return Durability.NONE.reserve(stamp);
    }
  }
}
