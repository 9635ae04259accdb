package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.counted;
import static io.miso.node.replication.peer.TestPeer.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.grpc.node.v1.PeerComparison;
import io.miso.grpc.node.v1.PeerComparison.Result;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Two peers that exchange their digests. The test acknowledges their batches, but does not join them. */
final class VerificationCoreTest {
  private final Side here = new Side();
  private final Side there = new Side();
  private final List<PeerComparison> results = new ArrayList<>();

  private static final class Side {
    final TestPeer node = new TestPeer("");
    final List<String> sent = new ArrayList<>();
    int passed;

    /** Returns false if there was nothing to pass on. */
    boolean passTo(Side other) {
      List<String> names = node.received();
      sent.addAll(names);
      List<PeerFrame> frames = node.wire.frames(FrameCase.DIGESTS);
      if (passed == frames.size()) {
        return !names.isEmpty();
      }
      other.node.take(frames.get(passed++));
      return true;
    }
  }

  @Test
  void equalNodes_sendNoStates() {
    connect(500);

    assertThat(verify("")).isEqualTo(only(Result.EQUAL));
    assertThat(verify("f")).isEqualTo(only(Result.EQUAL));
    assertThat(here.sent).isEmpty();
    assertThat(there.sent).isEmpty();
  }

  @Test
  void replicaThatOnlyThePeerHas_isReportedAndSent() {
    there.node.fill(500, 501);
    connect(500);

    PeerComparison result = verify("");

    assertThat(result.getResult()).isEqualTo(Result.REPAIRED);
    assertThat(result.getDiffering()).isOne();
    assertThat(result.getExample()).isEqualTo(key(500).toString());
    assertThat(there.sent).containsExactly("n500");
  }

  @Test
  void replicaThatOnlyThisNodeHas_differsAlthoughItHasADeadline() {
    TimedChange<PNCounter> change = TimedChange.of(counted(1), TimedChange.Context.at(0));
    change.expireAt(new ReplicaId(1, 1, 1), 3_600_000);
    here.node.replicas.put(key(500), change.state());
    connect(500);

    assertThat(verify("").getDiffering()).isOne();
    assertThat(here.sent).containsExactly("n500");
  }

  @Test
  void differentValues_countOnce_andBothNodesSendTheirs() {
    here.node.replicas.put(key(500), counted(2));
    there.node.replicas.put(key(500), counted(3));
    connect(500);

    assertThat(verify("").getDiffering()).isOne();
    assertThat(here.sent).containsExactly("n500");
    assertThat(there.sent).containsExactly("n500");
  }

  @Test
  void changesInFlight_areSkipped_andDoNotHideADifference_evenIfTheyFillManyFrames() {
    there.node.fill(30_000, 30_001);
    connect(30_000);
    start("");
    for (int from = 0; from < 30_000; from += 100) {
      var unused = here.node.write(from, from + 100);
    }

    PeerComparison result = finish();

    assertThat(result.getResult()).isEqualTo(Result.REPAIRED);
    assertThat(result.getDiffering()).isOne();
    assertThat(result.getChanging()).isEqualTo(30_000);
  }

  @Test
  void replicaThatArrivesWhileTheRoundStarts_isNoDifference() {
    connect(3);
    start("");
    here.node.acknowledgeAll();
    var unused = there.node.write(3, 4);
    here.node.fill(3, 4);

    assertThat(finish()).isEqualTo(only(Result.EQUAL));
  }

  @Test
  void peerThatLacksTooMuch_isPartlyCompared() {
    here.node.fill(0, 9_000);
    connect(0);

    assertThat(verify("").getResult()).isEqualTo(Result.INCOMPLETE);
  }

  @Test
  void offlinePeer_isReported_beforeAndDuringARound() {
    assertThat(verify("")).isEqualTo(only(Result.OFFLINE));
    connect(3);
    start("");

    here.node.peer.detached(here.node.nowMs);

    assertThat(results).containsExactly(only(Result.OFFLINE));
  }

  @Test
  void peerThatDoesNotRespond_timesOut() {
    connect(3);
    start("");

    here.node.passSeconds(59);
    assertThat(results).isEmpty();
    here.node.passSeconds(1);

    assertThat(results).containsExactly(only(Result.TIMEOUT));
  }

  @Test
  void refusals_giveTheirReason() {
    connect(3);
    assertThat(verify("other")).isEqualTo(only(Result.NOT_SHARED));
    there.node.isFull = true;
    assertThat(verify("")).isEqualTo(only(Result.FULL));
    there.node.isFull = false;
    there.node.take(there.node.report(TestPeer.TOKEN + 1));
    start("");
    assertThat(here.passTo(there)).isTrue();
    assertThat(finish()).isEqualTo(only(Result.SCANNING));
  }

  @Test
  void slowReading_isFollowedByAPause() throws Exception {
    connect(3);
    start("");
    assertThat(here.passTo(there)).isTrue();
    there.passed = 1;
    // Unlike the test peer's own method, this leaves the reading of the table pending.
    here.node.peer.take(there.node.wire.frames(FrameCase.DIGESTS).get(0), here.node.nowMs);
    here.node.nowMs += 1_000;
    assertThat(finish()).isEqualTo(only(Result.EQUAL));

    assertThat(verify("")).isEqualTo(only(Result.BUSY));
    here.node.passSeconds(11);
    assertThat(verify("")).isEqualTo(only(Result.EQUAL));
  }

  private void connect(int counters) {
    for (Side side : List.of(here, there)) {
      side.node.fill(0, counters);
      side.node.connect();
      side.node.acknowledgeAll();
      side.node.passSeconds(1);
      side.node.acknowledgeAll();
    }
  }

  private void start(String function) {
    results.clear();
    here.node.peer.verify(function, here.node.nowMs + 60_000, results::add);
  }

  private PeerComparison finish() {
    for (boolean isActive = true; isActive; ) {
      isActive = here.passTo(there);
      isActive |= there.passTo(here);
    }
    assertThat(results).hasSize(1);
    return results.get(0);
  }

  private PeerComparison verify(String function) {
    start(function);
    return finish();
  }

  private static PeerComparison only(Result result) {
    return PeerComparison.newBuilder().setResult(result).build();
  }
}
