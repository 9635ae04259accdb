package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.counted;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.replication.v1.FetchAnswer;
import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.Heartbeat;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import io.miso.node.TestNodes;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.function.KnownRows;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.outbox.Deltas;
import io.miso.node.replication.stream.RecordedStream;
import io.miso.node.replication.sync.SyncWait;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PeerCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);

  private final TestPeer node = new TestPeer("");
  private final Peer peer = node.peer;
  private final List<String> ran = new ArrayList<>();

  @Test
  void peerWithoutAStream_isWaitedForByNobody() {
    peer.sync(Covered.all(OBJECT), had -> ran.add("synced " + had), 0);
    ask(new Ask(OBJECT, "counter", full -> ran.add("asked " + full)), 0);
    peer.drain(key -> true, () -> ran.add("drained"), 0);

    assertThat(ran).containsExactly("synced FAILED", "asked false", "drained");
    assertThat(peer.status(0).getReachability()).isEqualTo(Reachability.UNREACHABLE);
  }

  @Test
  void suspectedPeer_isWaitedForByNobody_untilItsNextFrame() {
    RecordedStream wire = attach(0);
    peer.sync(Covered.all(OBJECT), had -> ran.add("synced " + had), 8_000);
    peer.drain(key -> true, () -> ran.add("drained"), 8_000);
    ask(new Ask(OBJECT, "counter", full -> ran.add("asked " + full)), 8_000);
    assertThat(ran).containsExactly("synced FAILED", "drained", "asked false");
    assertThat(askedNames(wire)).as("what it holds is joined when it comes").hasSize(1);
    assertThat(peer.status(8_000).getReachability()).isEqualTo(Reachability.SUSPECTED);

    peer.heard(Frames.acknowledgement(1, true), 8_000);

    peer.sync(Covered.all(OBJECT), had -> ran.add("synced again " + had), 8_001);
    assertThat(ran).endsWith("synced again SAVED");
  }

  @Test
  void silence_isCountedFromTheLastFrame_alsoOnceTheStreamIsGone() {
    assertThat(peer.status(5_000).getSilentMs()).as("it was never there").isZero();
    attach(1_000);
    peer.heard(Frames.acknowledgement(1, true), 3_000);
    assertThat(peer.status(4_000).getSilentMs()).isEqualTo(1_000);

    peer.detached(6_000);
    assertThat(peer.status(60_000).getSilentMs()).isEqualTo(57_000);
    assertThat(peer.status(60_000).getStopped()).isFalse();

    attach(60_000);
    assertThat(peer.status(60_000).getSilentMs()).isZero();
  }

  @Test
  void peerThatSaysThatItLeaves_isStopped_untilItIsBack() {
    attach(0);
    node.link.onFrame(Frames.goodbye(Goodbye.Reason.SHUTTING_DOWN, ""));
    peer.detached(1_000);
    assertThat(peer.status(2_000).getStopped()).isTrue();

    attach(3_000);
    assertThat(peer.status(3_000).getStopped()).isFalse();
  }

  @Test
  void whatWaitedWithoutAStream_followsThePeersRow_notAHeartbeat() throws Exception {
    node.enqueue(COUNTER, Deltas.of(counted(5)), 0);
    RecordedStream wire = attach(0);

    peer.take(PeerFrame.getDefaultInstance(), 0);
    assertThat(wire.frames(FrameCase.BATCH)).isEmpty();
    peer.take(KnownRows.frame(TestNodes.id(2), 1, "f", true), 0);

    assertThat(wire.frames(FrameCase.BATCH)).hasSize(1);
  }

  @Test
  void nothingIsSent_beforeItIsKnownWhatThePeerWants() throws Exception {
    RecordedStream wire = attach(0);
    node.enqueue(COUNTER, Deltas.of(counted(5)), 0);
    assertThat(wire.frames(FrameCase.BATCH)).isEmpty();

    peer.take(KnownRows.frame(TestNodes.id(2), 1, "f", true), 0);

    assertThat(wire.frames(FrameCase.BATCH)).hasSize(1);
  }

  /** The peer does not send again what this node knows, whatever way it came. */
  @Test
  void rowThatTheStreamLost_isTakenFromWhatElseIsKnown_withTheNextHeartbeat() throws Exception {
    RecordedStream wire = attach(0);
    node.enqueue(COUNTER, Deltas.of(counted(5)), 0);
    node.directory = KnownRows.running(TestNodes.id(1), "f", TestNodes.id(2));
    peer.take(heartbeat(2), 0);
    assertThat(wire.frames(FrameCase.BATCH)).as("an older row is not enough").isEmpty();

    peer.take(heartbeat(1), 0);

    assertThat(wire.frames(FrameCase.BATCH)).hasSize(1);
  }

  @Test
  void streamThatIsReplaced_isClosed_andSendsNoMore() {
    RecordedStream before = attach(0);
    RecordedStream after = attach(0);

    peer.ownRow(FunctionRow.newBuilder().setVersion(2).build(), 0);

    assertThat(before.closed).isTrue();
    assertThat(after.closed).isFalse();
    assertThat(before.frames(FrameCase.FUNCTION_ROW)).hasSize(1);
    assertThat(before.frames(FrameCase.GOODBYE))
        .as("so that the other side waits for the other stream")
        .hasSize(1);
    assertThat(after.frames(FrameCase.FUNCTION_ROW)).hasSize(2);
  }

  @Test
  void tick_sendsAHeartbeat_untilTheStreamIsTakenForBroken() {
    RecordedStream wire = attach(0);

    peer.tick(10_000);
    assertThat(wire.frames(FrameCase.HEARTBEAT)).hasSize(1);
    assertThat(wire.closed).isFalse();
    peer.tick(10_001);

    assertThat(wire.frames(FrameCase.HEARTBEAT)).hasSize(1);
    assertThat(wire.closed).isTrue();
  }

  @Test
  void silentPeer_isTakenForLost_withoutWaitingForTheNetworkToNotice() {
    attach(0);

    peer.tick(10_001);
    peer.tick(11_001);
    node.link.onClosed(null);

    assertThat(node.ends).hasSize(1).first().asString().contains("no frame received for 10001 ms");
    assertThat(peer.status(10_001).getReachability()).isEqualTo(Reachability.UNREACHABLE);
  }

  @Test
  void brokenStream_endsSyncAndDrain_atOnce() {
    attach(0);
    node.replicas.put(COUNTER, counted(5));
    peer.sync(Covered.all(OBJECT), had -> ran.add("synced " + had), 0);
    peer.drain(key -> true, () -> ran.add("drained"), 0);
    assertThat(ran).isEmpty();

    peer.detached(0);

    assertThat(ran).containsExactly("synced FAILED", "drained");
  }

  @Test
  void questionsAndSyncs_goOn_whereTheStreamEndsBeforeTheOtherOneIsThere() throws Exception {
    node.replicas.put(COUNTER, counted(5));
    RecordedStream before = attach(0);
    ask(new Ask(OBJECT, "early", full -> ran.add("asked early " + full)), 0);

    endInFavourOfAnother(1_000);
    ask(new Ask(OBJECT, "late", full -> ran.add("asked late " + full)), 1_999);
    peer.sync(Covered.all(OBJECT), had -> ran.add("synced " + had), 1_999);
    peer.tick(1_999);
    assertThat(ran).isEmpty();
    assertThat(peer.status(1_999).getReachability()).isEqualTo(Reachability.REACHABLE);
    RecordedStream after = attach(1_999);

    assertThat(askedNames(before)).containsExactly("early");
    assertThat(askedNames(after)).containsExactly("early", "late");
    peer.take(KnownRows.frame(TestNodes.id(2), 1, "f", true), 2_000);
    peer.take(Frames.acknowledgement(sequenceOf(after, 0), true), 2_000);
    peer.take(answer(after.frames(FrameCase.FETCH_REQUEST).get(0)), 2_000);
    assertThat(ran).containsExactly("synced SAVED", "asked early true", "asked late true");
  }

  @Test
  void streamThatWasToTakeThePlaceOfAnother_isWaitedForNoLongerThanASecond() {
    node.replicas.put(COUNTER, counted(5));
    attach(0);
    peer.sync(Covered.all(OBJECT), had -> ran.add("synced " + had), 0);
    ask(new Ask(OBJECT, "counter", full -> ran.add("asked " + full)), 0);

    endInFavourOfAnother(1_000);
    peer.tick(2_000);

    assertThat(ran).containsExactly("synced FAILED", "asked false");
    assertThat(peer.status(2_000).getReachability()).isEqualTo(Reachability.UNREACHABLE);
  }

  @Test
  void betweenTwoStreams_anEncryptedPeerIsNotShownAsUnencrypted() {
    attach(0).encrypted = true;

    endInFavourOfAnother(1_000);

    assertThat(peer.status(1_000).getReachability()).isEqualTo(Reachability.REACHABLE);
    assertThat(peer.status(1_000).getEncrypted()).isTrue();
    attach(1_001);
    assertThat(peer.status(1_001).getEncrypted()).isFalse();
  }

  @Test
  void syncGoesOn_whereAnotherStreamTakesThePlaceOfTheOne() throws Exception {
    attach(0);
    node.replicas.put(COUNTER, counted(5));
    peer.sync(Covered.all(OBJECT), had -> ran.add("synced " + had), 0);

    RecordedStream after = attach(0);
    assertThat(ran).isEmpty();
    peer.take(KnownRows.frame(TestNodes.id(2), 1, "f", true), 0);
    peer.take(
        Frames.acknowledgement(after.frames(FrameCase.BATCH).get(0).getBatch().getSequence(), true),
        0);

    assertThat(ran).containsExactly("synced SAVED");
  }

  /** That it runs the function came from a third node, ahead of its own row. */
  @Test
  void peerThatIsSentNothingYet_isNotSaidToHaveAnything() throws Exception {
    attach(0);
    peer.take(KnownRows.frame(TestNodes.id(2), 1, "f", false), 0);
    node.replicas.put(COUNTER, counted(5));
    node.enqueue(COUNTER, Deltas.of(counted(5)), 0);

    peer.sync(Covered.all(OBJECT), had -> ran.add("synced " + had), 0);

    assertThat(ran).containsExactly("synced UNANNOUNCED");
  }

  /** Else a peer that needs longer than a caller waits gets the same again and again. */
  @Test
  void syncOfWhatIsOnItsWay_sendsNothingTwice() throws Exception {
    RecordedStream wire = attachTold(0);
    node.join(COUNTER, counted(5), null);
    peer.sync(Covered.all(OBJECT), had -> ran.add("first " + had), 0);

    peer.sync(Covered.all(OBJECT), had -> ran.add("second " + had), 2_000);
    peer.wake(2_100);

    assertThat(wire.frames(FrameCase.BATCH)).hasSize(1);
    peer.take(
        Frames.acknowledgement(wire.frames(FrameCase.BATCH).get(0).getBatch().getSequence(), true),
        2_200);
    assertThat(ran).containsExactly("first SAVED", "second SAVED");
  }

  @Test
  void sync_succeeds_ifTheReplicaOfADeferredChangeWasDropped() {
    attachTold(0);
    node.join(COUNTER, counted(5), null);
    node.replicas.remove(COUNTER);

    peer.sync(Covered.all(OBJECT), had -> ran.add("synced " + had), 0);

    assertThat(ran).containsExactly("synced SAVED");
  }

  @Test
  void drain_endsWithTheLastAcknowledgement() throws Exception {
    RecordedStream wire = attachTold(0);
    node.enqueue(COUNTER, Deltas.of(counted(5)), 0);
    peer.drain(key -> true, () -> ran.add("drained"), 0);
    assertThat(ran).isEmpty();

    peer.take(
        Frames.acknowledgement(wire.frames(FrameCase.BATCH).get(0).getBatch().getSequence(), true),
        0);

    assertThat(ran).containsExactly("drained");
  }

  @Test
  void drain_waitsForWhatItCovers_andForNothingElse() {
    attach(0);
    node.enqueue(COUNTER, Deltas.of(counted(5)), 0);
    peer.drain(key -> key.object().function().equals("g"), () -> ran.add("drained"), 0);

    assertThat(ran).containsExactly("drained");
  }

  @Test
  void syncThatStoppedWaiting_isNotToldOfALateAcknowledgement() throws Exception {
    RecordedStream wire = attachTold(0);
    node.join(COUNTER, counted(5), null);
    SyncWait wait = peer.sync(Covered.all(OBJECT), outcome -> ran.add("synced"), 0);

    wait.cancel();
    peer.take(
        Frames.acknowledgement(wire.frames(FrameCase.BATCH).get(0).getBatch().getSequence(), true),
        0);

    assertThat(ran).isEmpty();
  }

  /** A copy looked up whom to tell just before the peer's row came. */
  @Test
  void deltaThatComesAfterThePeerUnregistered_isNotSent() throws Exception {
    RecordedStream wire = attach(0);
    peer.take(KnownRows.frame(TestNodes.id(2), 1, "f", false), 0);

    node.enqueue(COUNTER, Deltas.of(counted(5)), 0);

    assertThat(wire.frames(FrameCase.BATCH)).isEmpty();
    assertThat(peer.status(0).getUnacknowledged()).isZero();
  }

  @Test
  void whatDeltasBrought_isNotSentAgain_onceTheFunctionIsNoLongerWantedHere() throws Exception {
    RecordedStream wire = attachTold(0);
    node.replicas.put(COUNTER, counted(5));
    node.enqueue(COUNTER, new Delta(counted(5), 0, new Versions(0, 1)), 0);
    peer.take(Frames.acknowledgement(sequenceOf(wire, 0), true), 0);

    peer.ownRow(heldOnly(2), 100);

    assertThat(wire.frames(FrameCase.BATCH)).hasSize(1);
  }

  /** This node's row once the function runs here no more. */
  private static FunctionRow heldOnly(long version) {
    return FunctionRow.newBuilder()
        .setVersion(version)
        .addFunctions(FunctionEntry.newBuilder().setFunction("f").setHolds(true))
        .build();
  }

  @Test
  void batches_keepTheirDistance_unlessSomebodyWaits() throws Exception {
    RecordedStream wire = attachTold(0);
    node.enqueue(COUNTER, Deltas.of(counted(1)), 0);
    node.enqueue(COUNTER, Deltas.of(counted(2)), 0);
    node.enqueue(COUNTER, Deltas.of(counted(3)), 0);
    assertThat(wire.frames(FrameCase.BATCH)).hasSize(1);
    assertThat(node.wakes).containsExactly(1L);

    peer.wake(1);
    assertThat(wire.frames(FrameCase.BATCH)).hasSize(2);
    node.enqueue(COUNTER, Deltas.of(counted(4), 1), 1);
    peer.sync(Covered.all(OBJECT), had -> ran.add("synced"), 1);

    assertThat(wire.frames(FrameCase.BATCH)).hasSize(3);
  }

  @Test
  void clockThatIsSetBack_holdsNothingUp() throws Exception {
    RecordedStream wire = attachTold(100_000);
    node.enqueue(COUNTER, Deltas.of(counted(1), 100_000), 100_000);

    node.enqueue(COUNTER, Deltas.of(counted(2)), 0);

    assertThat(wire.frames(FrameCase.BATCH)).hasSize(2);
  }

  private static PeerFrame heartbeat(long rowVersion) {
    return PeerFrame.newBuilder()
        .setHeartbeat(Heartbeat.newBuilder().setRowVersion(rowVersion))
        .build();
  }

  /** A stream on which the peer said that it runs the function, and where to continue. */
  private RecordedStream attachTold(long nowMs) {
    node.nowMs = nowMs;
    return node.connect();
  }

  @Test
  void lagIsFromTheFirstUpdateToTheAcknowledgement_andUntilThenItsAgeGrows() throws Exception {
    RecordedStream wire = attachTold(0);
    node.enqueue(COUNTER, Deltas.of(counted(1), 100), 300);
    assertThat(peer.status(350).getOldestUnacknowledgedMs()).isEqualTo(250);
    assertThat(peer.status(5_100).getOldestUnacknowledgedMs()).isEqualTo(5_000);
    assertThat(peer.status(5_100).getLag().getCount()).isZero();

    peer.take(Frames.acknowledgement(sequenceOf(wire, 0), true), 5_200);
    peer.take(Frames.acknowledgement(sequenceOf(wire, 0), true), 5_300);

    PeerStatus status = peer.status(6_000);
    assertThat(status.getOldestUnacknowledgedMs()).isZero();
    assertThat(status.getLag().getCount()).isEqualTo(1);
    assertThat(status.getLag().getSumMs()).isEqualTo(5_100);
    assertThat(status.getBatchesAcknowledged()).isEqualTo(1);
    assertThat(status.getTraffic(0).getLag()).isEqualTo(status.getLag());
  }

  @Test
  void updateThatWaitedForAStream_isAsOldAsItIs() throws Exception {
    node.replicas.put(COUNTER, counted(1));
    node.enqueue(COUNTER, Deltas.of(counted(1), 100), 300);
    assertThat(peer.status(40_100).getTraffic(0).getOldestUnacknowledgedMs()).isEqualTo(40_000);
    RecordedStream wire = attach(50_000);
    peer.take(KnownRows.frame(TestNodes.id(2), 1, "f", true), 50_000);

    peer.take(Frames.acknowledgement(sequenceOf(wire, 0), true), 50_100);

    assertThat(peer.status(50_100).getLag().getMaxMs()).isEqualTo(50_000);
  }

  @Test
  void everyFrameOfTheStreamIsCounted_withItsEncodedSize() throws Exception {
    RecordedStream wire = attach(0);
    List<PeerFrame> came =
        List.of(KnownRows.frame(TestNodes.id(2), 1, "f", true), Frames.acknowledgement(77, true));
    for (PeerFrame frame : came) {
      peer.heard(frame, 0);
      peer.take(frame, 0);
    }
    node.enqueue(COUNTER, Deltas.of(counted(1)), 0);
    peer.tick(1_000);

    PeerStatus status = peer.status(1_000);
    assertThat(wire.sent)
        .extracting(PeerFrame::getFrameCase)
        .contains(
            FrameCase.FUNCTION_ROW,
            FrameCase.POSITION_REPORT,
            FrameCase.BATCH,
            FrameCase.HEARTBEAT);
    assertThat(status.getFramesSent()).isEqualTo(wire.sent.size());
    assertThat(status.getFrameBytesSent()).isEqualTo(bytes(wire.sent));
    assertThat(status.getFramesReceived()).isEqualTo(2);
    assertThat(status.getFrameBytesReceived()).isEqualTo(bytes(came));
  }

  /** The other side keeps another stream, which this one has not seen yet. */
  private void endInFavourOfAnother(long nowMs) {
    node.link.onFrame(Frames.goodbye(Goodbye.Reason.DUPLICATE_STREAM, ""));
    peer.detached(nowMs);
  }

  private static PeerFrame answer(PeerFrame question) {
    FetchAnswer.Builder answer =
        FetchAnswer.newBuilder().setFirst(question.getFetchRequest().getFirst());
    IntStream.range(0, question.getFetchRequest().getAddressesCount()).forEach(answer::addComplete);
    return PeerFrame.newBuilder().setFetchAnswer(answer).build();
  }

  private static List<String> askedNames(RecordedStream wire) {
    return wire.frames(FrameCase.FETCH_REQUEST).stream()
        .flatMap(frame -> frame.getFetchRequest().getAddressesList().stream())
        .map(address -> address.getName())
        .toList();
  }

  private static long bytes(List<PeerFrame> frames) {
    return frames.stream().mapToLong(frame -> frame.toByteArray().length).sum();
  }

  private static long sequenceOf(RecordedStream wire, int batch) {
    return wire.frames(FrameCase.BATCH).get(batch).getBatch().getSequence();
  }

  private RecordedStream attach(long nowMs) {
    node.nowMs = nowMs;
    return node.attach();
  }

  private void ask(Ask question, long nowMs) {
    peer.fetchTarget().add(question);
    peer.flushFetches(nowMs);
  }
}
