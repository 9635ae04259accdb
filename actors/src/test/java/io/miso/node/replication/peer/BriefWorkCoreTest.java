package io.miso.node.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.FetchRequest;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.outbox.DueStates;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which work of a peer an event loop does, and which it leaves to a worker. */
final class BriefWorkCoreTest {

  private final TestPeer test = new TestPeer("");

  @Test
  void recentWrites_areSentFromTheLoop() {
    test.connect();
    test.acknowledgeAll();
    test.isOnLoop = true;

    test.write(0, 3);

    assertThat(test.received()).isEqualTo(TestPeer.nameRange(0, 3));
  }

  @Test
  void lastBatch_startsNoTimer() {
    test.connect();
    test.acknowledgeAll();
    test.wakes.clear();

    test.write(0, 1);
    assertThat(test.wakes).isEmpty();
    test.write(1, 2);
    assertThat(test.wakes).containsExactly(1L);
  }

  @Test
  void scan_isLeftToAWorker() {
    test.fill(0, 3);
    test.isOnLoop = true;

    test.connect();

    assertOnlyAWorkerSends(3);
  }

  @Test
  void largeEntry_isLeftToAWorker() {
    test.connect();
    test.acknowledgeAll();
    test.isOnLoop = true;

    assertThat(BriefWork.includes(List.of(test.write(0, 3_000)))).isFalse();

    assertOnlyAWorkerSends(3_000);
  }

  @Test
  void oldEntry_isLeftToAWorker_becauseItsReplicasAreReadAgain() {
    test.connect();
    test.acknowledgeAll();
    test.peer.detached(test.nowMs);
    test.write(0, 3);
    test.passSeconds(10);
    test.isOnLoop = true;

    test.connect();

    assertOnlyAWorkerSends(3);
  }

  private void assertOnlyAWorkerSends(int names) {
    assertThat(test.received()).isEmpty();
    assertThat(test.wakes).contains(0L);
    assertThat(test.peer.onlyFollowsLog(test.nowMs)).isFalse();

    test.isOnLoop = false;
    assertThat(test.received()).hasSize(names);
    assertThat(test.peer.onlyFollowsLog(test.nowMs)).isTrue();
  }

  @Test
  void batch_isBriefUnlessLargeOrCompressed() {
    assertThat(isBrief(batch(100, 0))).isTrue();
    assertThat(isBrief(batch(100, 200))).isFalse();
    assertThat(isBrief(batch(BriefWork.MAX_BYTES, 0))).isFalse();
  }

  @Test
  void fetch_isBriefForAFewSmallOrUnknownNames() {
    test.fill(0, 1);
    PNCounter large = PNCounter.empty();
    for (int i = 1; large.weight() <= DueStates.DIRECT_BYTES; i++) {
      large = large.add(new ReplicaId(i, i, 1), 1).state();
    }
    test.replicas.put(TestPeer.key(1), large);

    assertThat(isBrief(fetch(List.of("n0", "unknown")))).isTrue();
    assertThat(isBrief(fetch(List.of("n0", "n1")))).isFalse();
    assertThat(isBrief(fetch(List.of("")))).isFalse();
    assertThat(isBrief(fetch(TestPeer.nameRange(2, 3 + BriefWork.MAX_NAMES)))).isFalse();
  }

  private boolean isBrief(PeerFrame frame) {
    return BriefWork.includes(frame, Copies.in(test.replicas.table));
  }

  private static PeerFrame batch(int bytes, int inflatedBytes) {
    return Frames.batch(Batch.newBuilder()
        .addEncoded(EncodedStates.newBuilder()
            .setRecords(ByteString.copyFrom(new byte[bytes]))
            .setInflatedBytes(inflatedBytes))
        .build());
  }

  private static PeerFrame fetch(List<String> names) {
    FetchRequest.Builder request = FetchRequest.newBuilder();
    names.forEach(name -> request.addAddresses(Frames.address(TestPeer.OBJECT, name)));
    return PeerFrame.newBuilder().setFetchRequest(request).build();
  }
}
