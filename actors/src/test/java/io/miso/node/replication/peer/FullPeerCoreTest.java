package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.TOKEN;
import static io.miso.node.replication.peer.TestPeer.counted;
import static io.miso.node.replication.peer.TestPeer.deleted;
import static io.miso.node.replication.peer.TestPeer.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.operation.KeyHash;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.stream.RecordedStream;
import io.miso.node.replication.sync.SyncOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a peer whose heap is full is sent, and what it says itself. */
final class FullPeerCoreTest {
  private final TestPeer node = new TestPeer("");
  private final Peer peer = node.peer;
  private final List<SyncOutcome> synced = new ArrayList<>();

  @Test
  void refusedKey_failsItsSync_andTheRestOfTheBatchIsAcknowledged() {
    node.connect();
    node.write(0, 2);

    node.refuse(1, 2);

    PeerStatus status = peer.status(node.nowMs);
    assertThat(status.getFull()).isTrue();
    assertThat(status.getWithheld()).isEqualTo(1);
    assertThat(status.getUnacknowledged()).isZero();
    sync(0);
    assertThat(synced).containsExactly(SyncOutcome.SAVED);
    sync(1);
    node.refuse(1, 2);
    assertThat(synced).containsExactly(SyncOutcome.SAVED, SyncOutcome.INCOMPLETE);
  }

  @Test
  void whoWaitsForWhatIsRefused_isToldSo() {
    node.connect();
    node.write(0, 1);
    sync(0);
    assertThat(synced).isEmpty();

    node.refuse(0, 1);

    assertThat(synced).containsExactly(SyncOutcome.INCOMPLETE);
  }

  @Test
  void fullPeer_stillGetsChangesAndDeletionsFromTheLog() {
    node.connect();
    node.write(0, 2);
    node.acknowledgeAll();
    node.heartbeat(true);

    node.write(0, 1);
    node.delete(1);

    assertThat(node.received()).containsExactly("n0", "n1");
  }

  @Test
  void refusedKey_blocksThePosition_andIsResentWhenThePeerHasRoom() {
    node.connect();
    node.write(0, 1);
    node.acknowledgeAll();
    assertThat(node.granted()).isEqualTo(1);
    node.write(1, 3);
    node.refuse(1, 2);
    node.write(3, 4);

    node.passSeconds(5);
    assertThat(node.received()).containsExactly("n3");
    assertThat(node.granted()).isEqualTo(1);
    node.heartbeat(false);
    assertThat(node.granted()).as("resent, but not acknowledged").isEqualTo(1);

    assertThat(node.acknowledgeAll()).singleElement().satisfies(update -> {
      assertThat(Batches.key(update)).isEqualTo(key(1));
      assertThat(update.isFull()).isTrue();
    });
    assertThat(node.granted()).isEqualTo(4);
    assertThat(peer.status(node.nowMs).getWithheld()).isZero();
  }

  @Test
  void keyThatIsRefusedDuringAScan_blocksItsEnd() {
    node.fill(0, 3);
    node.connect();
    node.refuse(1, 2);
    assertThat(node.granted()).isEqualTo(ChangeNumbers.NONE);

    node.heartbeat(false);
    assertThat(node.granted()).isEqualTo(ChangeNumbers.NONE);

    assertThat(node.received()).containsExactly("n1");
    assertThat(node.granted()).isEqualTo(3);
  }

  @Test
  void refusedGrowth_isResentToo() {
    node.connect();
    node.write(0, 1);
    BatchRefusal refusal =
        BatchRefusal.newBuilder().addGrowing(KeyHash.of(key(0))).build();
    node.take(
        Frames.refusal(Objects.requireNonNull(node.nextBatch()).getSequence(), true, refusal));
    node.passSeconds(30);
    assertThat(node.received()).isEmpty();

    node.heartbeat(false);
    node.passSeconds(1);

    assertThat(node.received()).containsExactly("n0");
  }

  @Test
  void fullPeerThatIsBehind_getsOnlyTombstones_andTheRestWhenItHasRoom() {
    node.fill(0, 3);
    node.replicas.put(key(1), deleted());
    node.attach();
    node.heartbeat(true);
    node.row(1, true);
    node.take(node.report(TOKEN));
    assertThat(peer.tombstones("f")).isEqualTo(ChangeNumbers.NONE);

    assertThat(node.received()).containsExactly("n1");
    assertThat(peer.tombstones("f")).isEqualTo(4);
    assertThat(node.granted()).isEqualTo(ChangeNumbers.NONE);

    node.heartbeat(false);
    node.passSeconds(1);
    assertThat(node.received()).contains("n0", "n2");
    assertThat(node.granted()).isEqualTo(4);
  }

  @Test
  void refusedKey_doesNotHoldUpTombstones() {
    node.connect();
    node.write(0, 2);
    node.refuse(0, 1);
    node.delete(1);
    node.passSeconds(1);

    assertThat(node.received()).containsOnly("n1");

    assertThat(peer.tombstones("f")).isEqualTo(3);
    assertThat(node.granted()).isLessThan(1);
  }

  @Test
  void fullNode_saysSo_beforeItsRow_andDoesNotAcknowledge() {
    node.isFull = true;
    RecordedStream wire = node.attach();
    assertThat(wire.sent.get(0).getHeartbeat().getFull()).isTrue();

    Batch batch = Batch.newBuilder()
        .setSequence(7)
        .addAllEncoded(Batches.encoded(key(0), counted(1), true))
        .build();
    BatchRefusal.Builder refusal = BatchRefusal.newBuilder().addLacking(KeyHash.of(key(0)));
    peer.joined(batch, Set.of(), refusal.build(), 0);

    assertThat(wire.frames(FrameCase.BATCH_ACKNOWLEDGEMENT)).isEmpty();
    assertThat(wire.frames(FrameCase.BATCH_REFUSAL))
        .containsExactly(
            PeerFrame.newBuilder().setBatchRefusal(refusal.setSequence(7)).build());
  }

  private void sync(int number) {
    peer.sync(Covered.only(key(number)), synced::add, node.nowMs);
  }
}
