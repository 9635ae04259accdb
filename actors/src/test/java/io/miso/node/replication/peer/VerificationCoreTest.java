package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.counted;
import static io.miso.node.replication.peer.TestPeer.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.grpc.node.v1.PeerComparison;
import io.miso.grpc.node.v1.PeerComparison.Result;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
      return passDigestsTo(other) || !names.isEmpty();
    }

    boolean passDigestsTo(Side other) {
      List<PeerFrame> frames = node.wire.frames(FrameCase.DIGESTS);
      if (passed == frames.size()) {
        return false;
      }
      other.node.take(frames.get(passed++));
      return true;
    }

    long repairs() {
      return node.peer.status(node.nowMs).getCrdtsRepaired();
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
    here.node.replicas.put(key(500), expiringAt(3_600_000));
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

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void tombstoneOfAnEarlierValue_isSent_butIsNoDifference(boolean isStarter, boolean isEvicted) {
    Side side = isStarter ? here : there;
    connect(3);
    side.node.replicas.put(key(0), withEarlierValue(counted(1)));
    deliverAndEvict(side, isEvicted ? new int[] {0} : new int[0]);

    assertThat(verify("")).isEqualTo(only(Result.EQUAL));
    assertThat(side.sent).containsExactly("n0");
    assertThat(here.repairs() + there.repairs()).isZero();
  }

  @Test
  void tombstoneOfAnEarlierValue_hidesNoDifferenceInValueOrExpiry() {
    here.node.replicas.put(key(3), withEarlierValue(counted(2)));
    here.node.replicas.put(key(4), withEarlierValue(expiringAt(3_600_000)));
    there.node.fill(3, 5);
    connect(3);

    assertThat(verify("").getDiffering()).isEqualTo(2);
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

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictedReplicas_differ_ifNothingExplainsIt(boolean isStarter) {
    Side side = isStarter ? here : there;
    connect(3);
    side.node.replicas.put(key(0), counted(2));
    side.node.replicas.put(key(3), expiringAt(3_600_000));
    deliverAndEvict(side, 0, 3);

    PeerComparison result = verify("");

    assertThat(result.getDiffering()).isEqualTo(2);
    assertThat(side.sent).containsExactlyInAnyOrder("n0", "n3");
    assertThat(side.repairs()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictedReplicaThatExpiresSoon_isNoDifference(boolean isStarter) {
    Side side = isStarter ? here : there;
    side.node.replicas.put(key(3), expiringAt(30_000));
    connect(3);
    side.node.replicas.evict(key(3));

    assertThat(verify("")).isEqualTo(equalWithOneChanging());
    assertThat(side.sent).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicaThatIsPurgedDuringARound_isNoDifference(boolean isStarter) {
    Side side = isStarter ? here : there;
    side.node.replicas.put(key(3), expiringAt(30_000));
    connect(3);
    startAndReadTables();

    side.node.replicas.remove(key(3));

    assertThat(finish()).isEqualTo(equalWithOneChanging());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicaThatChangesAndIsEvictedDuringARound_isNoDifference(boolean isStarter) {
    Side side = isStarter ? here : there;
    connect(3);
    start("");
    assertThat(here.passTo(there)).isTrue();

    var unused = side.node.write(0, 1);
    side.node.replicas.evict(key(0));

    assertThat(finish()).isEqualTo(equalWithOneChanging());
    assertThat(here.repairs() + there.repairs()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictedReplicaWhoseDeletionIsInFlight_isNoDifference(boolean isStarter) {
    Side deleting = isStarter ? here : there;
    Side other = isStarter ? there : here;
    connect(3);
    deleting.node.replicas.evict(key(0));
    start("");
    assertThat(here.passTo(there)).isTrue();
    // This makes the fingerprints differ, so that the nodes list their replicas.
    var unused = other.node.write(1, 2);
    assertThat(there.passTo(here)).isTrue();
    assertThat(here.passTo(there)).isTrue();

    deleting.node.delete(0);
    deleting.node.replicas.evict(key(0));
    while (!other.sent.contains("n0")) {
      assertThat(there.passTo(here) || here.passTo(there)).isTrue();
    }
    other.node.replicas.put(key(0), TestPeer.deleted());

    assertThat(finish())
        .isEqualTo(equalWithOneChanging().toBuilder().setChanging(2).build());
    assertThat(here.repairs() + there.repairs()).isZero();
  }

  @Test
  void difference_isReported_onlyAfterBothNodesHaveDeliveredAgain() {
    there.node.fill(3, 4);
    connect(3);
    startAndReadTables();
    var unused = here.node.write(4, 5);
    unused = there.node.write(5, 6);

    exchangeDigests();
    assertThat(results).isEmpty();
    assertThat(there.node.received()).contains("n3", "n5");
    unused = there.node.write(6, 7);
    exchangeDigests();
    assertThat(results).as("before this node's delivery").isEmpty();
    assertThat(here.node.received()).containsExactly("n4");
    exchangeDigests();
    assertThat(results).as("before the peer's delivery").isEmpty();

    assertThat(finish().getDiffering()).isOne();
  }

  @Test
  void differentValues_needNoFurtherDelivery() {
    here.node.replicas.put(key(3), counted(2));
    there.node.replicas.put(key(3), counted(3));
    connect(3);

    assertThat(verify("").getResult()).isEqualTo(Result.REPAIRED);
    assertThat(here.node.wire.frames(FrameCase.DIGESTS))
        .noneMatch(frame -> frame.getDigests().getVerify().getConfirms());
  }

  @Test
  void missingReplicasBeyondTheBudgetForDecoding_areRepairedToo() {
    Crdt<?> state = IntStream.range(0, 50)
        .mapToObj(
            writer -> PNCounter.empty().add(new ReplicaId(writer, 1, 1), 1).state())
        .reduce((one, other) -> one.join(other))
        .orElseThrow();
    assertThat(7_000 * (16 + state.weight() / 64))
        .as("the cost of decoding all")
        .isGreaterThan(200_000);
    IntStream.range(0, 7_000).forEach(number -> here.node.replicas.put(key(number), state));
    connect(0);
    deliverAndEvict(here, IntStream.range(0, 7_000).toArray());

    PeerComparison result = verify("");

    assertThat(result.getResult()).isEqualTo(Result.REPAIRED);
    assertThat(result.getDiffering()).isEqualTo(7_000).isEqualTo(here.sent.size());
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 4"})
  void auditAfterARecovery_isRepeatedAFewTimes_ifItSkipsReplicas(boolean skips, long rounds) {
    here.node.hasRecovered = true;
    if (skips) {
      here.node.replicas.put(key(3), expiringAt(30_000));
    }
    connect(3);

    for (int second = 0; second < 1_000; second++) {
      here.node.passSeconds(1);
      there.node.passSeconds(1);
      exchangeAll();
    }

    assertThat(here.node.peer.status(here.node.nowMs).getRepairRounds()).isEqualTo(rounds);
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

  private void startAndReadTables() {
    start("");
    assertThat(here.passTo(there)).isTrue();
    assertThat(there.passTo(here)).isTrue();
    assertThat(here.passTo(there)).isTrue();
  }

  /** Passes frames on, but acknowledges no batch. */
  private void exchangeDigests() {
    for (boolean isActive = true; isActive; ) {
      isActive = here.passDigestsTo(there);
      isActive |= there.passDigestsTo(here);
    }
  }

  private static void deliverAndEvict(Side side, int... numbers) {
    side.node.passSeconds(1);
    side.node.acknowledgeAll();
    IntStream.of(numbers).forEach(number -> side.node.replicas.evict(key(number)));
  }

  private static Crdt<?> expiringAt(long timeMs) {
    TimedChange<PNCounter> change = TimedChange.of(counted(1), TimedChange.Context.at(0));
    change.expireAt(new ReplicaId(1, 1, 1), timeMs);
    return change.state();
  }

  private static Crdt<?> withEarlierValue(Crdt<?> state) {
    PNCounter earlier = PNCounter.empty().add(new ReplicaId(7, 7, 1), 5).state();
    return Crdt.join(state, earlier.delete().state());
  }

  private static PeerComparison equalWithOneChanging() {
    return only(Result.EQUAL).toBuilder().setChanging(1).build();
  }

  private void exchangeAll() {
    for (boolean isActive = true; isActive; ) {
      isActive = here.passTo(there);
      isActive |= there.passTo(here);
    }
  }

  private PeerComparison finish() {
    exchangeAll();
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
