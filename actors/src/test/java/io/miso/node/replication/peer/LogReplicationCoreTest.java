package io.miso.node.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.node.v1.BulkTransfer;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.CatchUp;
import io.miso.grpc.replication.v1.CrdtUpdate;
import io.miso.grpc.replication.v1.DigestRange;
import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.Fingerprint;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.Heartbeat;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import io.miso.node.TestNodes;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.discovery.AkkaDetector;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.KnownRows;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Batches;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.HeldCopies;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogRecord;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.RecordedStream;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Log entries and bulk transfers, as one peer receives them. */
final class LogReplicationCoreTest {

  private static final ObjectKey OBJECT = new ObjectKey("f", "o");
  private static final NodeSettings SETTINGS =
      TestNodes.settings("replication { batch-bytes = 4 KiB, pending-bytes = 16 KiB }");

  private final FunctionDirectory directory = KnownRows.directory(TestNodes.id(1), "f");
  private final HeldCopies copies = new HeldCopies();
  private final List<Boolean> synced = new ArrayList<>();
  private final List<Long> wakes = new ArrayList<>();
  private final Peer peer = new Peer(
      SETTINGS,
      TestNodes.peer(2),
      directory::view,
      copies,
      new PeerTraffic(100, new PeerTraffic.PeerEvents()),
      AkkaDetector.liveness(SETTINGS.peers()),
      new Effects());
  private RecordedStream wire = new RecordedStream();
  private int receivers = 1;
  private int acknowledged;
  private long nowMs;

  @Test
  void entry_goesOutAsTheSharedBytes_andLeavesNothingPerKey() throws Exception {
    connect(TestNodes.peer(2));
    copies.put(key(0), counted(1), true);
    LogEntry entry = write(0, 1);

    assertThat(batches().get(0).getEncoded(0)).isSameAs(entry.encoded());
    assertThat(peer.status(nowMs + 30).getOldestUnacknowledgedMs()).isEqualTo(30);
    acknowledgeAll();
    assertThat(peer.load().known()).isZero();
    assertThat(peer.load().unacknowledged()).isZero();
    assertThat(peer.status(nowMs).getLag().getCount()).isOne();
  }

  @Test
  void syncOfANewCrdt_waitsForItsEntry_andSendsNothingElse() throws Exception {
    connect(TestNodes.peer(2));
    write(0, 1);
    peer.sync(Covered.only(key(0)), synced::add, nowMs);
    assertThat(synced).isEmpty();

    assertThat(acknowledgeAll()).hasSize(1);
    assertThat(synced).containsExactly(true);
  }

  @Test
  void syncFails_onlyIfItsOwnRecordIsRefused() throws Exception {
    connect(TestNodes.peer(2));
    write(0, 2);
    peer.sync(Covered.only(key(0)), had -> synced.add(had), nowMs);
    peer.sync(Covered.only(key(1)), had -> synced.add(had), nowMs);

    BatchRefusal second =
        BatchRefusal.newBuilder().addLacking(KeyHash.of(key(1))).build();
    peer.take(Frames.refusal(batches().get(0).getSequence(), true, second), nowMs);

    assertThat(synced).containsExactly(false, true);
  }

  @Test
  void peerThatWasOffline_getsTheEntriesItMissed_inOrder() throws Exception {
    connect(TestNodes.peer(2));
    write(0, 1);
    acknowledgeAll();
    write(1, 2);
    peer.detached(nowMs);
    write(2, 3);

    connect(TestNodes.peer(2));

    assertThat(names(acknowledgeAll())).containsExactly("n1", "n2");
  }

  @Test
  void oldDeltaOfADeletedCrdt_givesWayToItsTombstone() throws Exception {
    write(0, 2);
    copies.put(key(0), counted(1).delete().state(), true);
    nowMs = 60_000;

    connect(TestNodes.peer(2));

    assertThat(acknowledgeAll())
        .extracting(update -> update.getAddress().getName() + (update.getFull() ? " full" : ""))
        .containsExactlyInAnyOrder("n0 full", "n1");
  }

  @Test
  void oldDeltaOfACrdtWhoseTombstoneWasDropped_isNotSent() throws Exception {
    write(0, 2);
    copies.remove(key(0));
    nowMs = 60_000;

    connect(TestNodes.peer(2));

    assertThat(names(acknowledgeAll())).containsExactly("n1");
  }

  @Test
  void deltas_doNotWaitForALongQueueOfRepairs() throws Exception {
    IntStream.range(1, 2_000).forEach(i -> copies.put(key(i), counted(1), true));
    connect(TestNodes.peer(2));
    peer.sync(Covered.all(OBJECT), synced::add, nowMs);
    write(0, 1);

    assertThat(names(acknowledge(8))).contains("n0").hasSizeLessThan(1_000);
  }

  @Test
  void peerThatDiscardsABulkTransfer_doesNotGetAnotherOneAtOnce() throws Exception {
    IntStream.range(0, 500).forEach(i -> copies.put(key(i), counted(1), true));
    connect(TestNodes.peer(2));
    peerHasNothing();
    acknowledgeAll();

    peerHasNothing();

    assertThat(peer.status(nowMs).getBulkTransfersList()).isEmpty();
    assertThat(acknowledgeAll()).hasSize(500);
  }

  @Test
  void bulkTransfer_pausesWhileThePeerIsFull_andDoesNotStartAgain() throws Exception {
    IntStream.range(0, 1_000).forEach(i -> copies.put(key(i), counted(1), true));
    connect(TestNodes.peer(2));
    peerHasNothing();
    List<CrdtUpdate> received = new ArrayList<>(acknowledge(10));

    peer.take(heartbeat(true), nowMs);
    received.addAll(acknowledgeAll());
    assertThat(received).hasSizeLessThan(1_000);
    peer.take(heartbeat(false), nowMs);
    received.addAll(acknowledgeAll());

    assertThat(received).hasSizeBetween(1_000, 1_005);
  }

  @Test
  void emptyPeer_getsABulkTransfer_thatResumesAfterABrokenStream() throws Exception {
    IntStream.range(0, 2_000).forEach(i -> copies.put(key(i), counted(1), true));
    connect(TestNodes.peer(2));
    peerHasNothing();

    List<CrdtUpdate> received = new ArrayList<>(acknowledge(10));
    BulkTransfer progress = peer.status(nowMs).getBulkTransfers(0);
    assertThat(progress.getTotal()).isEqualTo(2_000);
    assertThat(progress.getDone())
        .as("only a few ranges are read ahead")
        .isBetween(1L, received.size() + 200L);
    peer.detached(nowMs);
    connect(TestNodes.peer(2));
    received.addAll(acknowledgeAll());

    assertThat(names(received).stream().distinct()).hasSize(2_000);
    assertThat(received).as("nothing acknowledged is sent again").hasSizeLessThan(2_005);
    assertThat(peer.status(nowMs).getBulkTransfersList()).isEmpty();
  }

  @Test
  void peerThatHoldsNothing_getsABulkTransferWithoutAComparison_andCatchesUpAtItsEnd()
      throws Exception {
    IntStream.range(0, 2_000).forEach(i -> copies.put(key(i), counted(1), true));
    attach(TestNodes.peer(2));
    FunctionRow.Builder row = KnownRows.row(TestNodes.id(2), 1, "f", true).toBuilder();
    row.getFunctionsBuilder(0).setHolds(false);
    peer.take(PeerFrame.newBuilder().setFunctionRow(row).build(), nowMs);
    peerHasNothing();
    CatchUp request = CatchUp.newBuilder().putFunctions("f", 1).build();
    peer.take(PeerFrame.newBuilder().setCatchUpRequest(request).build(), nowMs);

    List<CrdtUpdate> received = new ArrayList<>(acknowledge(10));
    assertThat(wire.frames(FrameCase.CAUGHT_UP)).isEmpty();
    received.addAll(acknowledgeAll());

    assertThat(names(received).stream().distinct()).hasSize(2_000);
    assertThat(wire.frames(FrameCase.CAUGHT_UP)).hasSize(1);
    assertThat(wire.frames(FrameCase.DIGESTS)).isEmpty();
  }

  @Test
  void overflow_dropsTheEntries_butNeitherSyncNorThePeerMissesTheirChanges() throws Exception {
    connect(TestNodes.peer(2));
    write(0, 1);
    acknowledgeAll();
    peer.detached(nowMs);
    write(0, 1);
    for (int i = 1; i < 1_000; i += 20) {
      write(i, i + 20);
      assertThat(peer.load().pendingBytes()).isLessThanOrEqualTo(16 * 1024);
    }
    assertThat(peer.load().unacknowledged()).isLessThan(500);

    connect(TestNodes.peer(2));
    peer.sync(Covered.only(key(0)), synced::add, nowMs);
    peer.drain(key -> true, () -> synced.add(true), nowMs);
    assertThat(synced).isEmpty();

    assertThat(names(acknowledgeAll()).stream().distinct()).hasSize(1_001);
    assertThat(synced).containsExactly(true, true);
    assertThat(peer.status(nowMs).getOldestUnacknowledgedMs()).isZero();
  }

  @Test
  void overflowOfAPeerThatHadCaughtUp_resendsOnlyTheDroppedChanges_andAWaitAddsNothing()
      throws Exception {
    connectCaughtUp();
    writeAcknowledged(0, 500);
    writeBurst(500, 1_500);

    peer.sync(Covered.localWrites(OBJECT), synced::add, nowMs);
    List<String> received = new ArrayList<>();
    while (synced.isEmpty()) {
      List<CrdtUpdate> next = acknowledge(1);
      received.addAll(names(next));
      assertThat(nowMs).as("the wait ends").isLessThan(60_000);
    }
    assertThat(received).containsAll(nameRange(500, 1_500));
    received.addAll(names(acknowledgeAll()));

    assertThat(synced).containsExactly(true);
    assertThat(received).hasSizeLessThan(1_050);
  }

  @Test
  void overflowDuringAPartialTransfer_isRepairedByTheNext_whichAnEarlierWaitDoesNotNeed()
      throws Exception {
    connectCaughtUp();
    writeBurst(0, 1_000);
    List<String> received = new ArrayList<>();
    while (peer.status(nowMs).getBulkTransfers(0).getDone() < 900) {
      received.addAll(names(acknowledge(1)));
    }
    List<Boolean> earlier = new ArrayList<>();
    peer.sync(Covered.localWrites(OBJECT), earlier::add, nowMs);
    writeBurst(1_000, 2_000);
    peer.sync(Covered.localWrites(OBJECT), synced::add, nowMs);

    while (synced.isEmpty()) {
      received.addAll(names(acknowledge(1)));
      if (!earlier.isEmpty()) {
        assertThat(received).containsAll(nameRange(0, 1_000));
      }
      assertThat(nowMs).as("the wait ends").isLessThan(60_000);
    }

    assertThat(received).containsAll(nameRange(0, 2_000));
    assertThat(List.of(earlier, synced)).containsOnly(List.of(true));
  }

  @Test
  void brokenStreamDuringAPartialTransfer_failsTheWait_andLeadsToAWholeTransfer() throws Exception {
    connectCaughtUp();
    writeAcknowledged(0, 500);
    writeBurst(500, 1_500);
    peer.sync(Covered.localWrites(OBJECT), synced::add, nowMs);
    acknowledge(6);

    peer.close();
    assertThat(synced).containsExactly(false);
    connect(TestNodes.peer(2));

    assertThat(names(acknowledgeAll())).containsAll(nameRange(0, 1_500));
  }

  @Test
  void refusalDuringAPartialTransfer_failsTheWait() throws Exception {
    connectCaughtUp();
    writeBurst(0, 1_000);
    peer.sync(Covered.localWrites(OBJECT), synced::add, nowMs);
    acknowledge(6);

    Batch batch = batches().get(acknowledged++);
    BatchRefusal.Builder refusal = BatchRefusal.newBuilder();
    IntStream.range(0, 1_000).forEach(i -> refusal.addLacking(KeyHash.of(key(i))));
    peer.take(Frames.refusal(batch.getSequence(), true, refusal.build()), nowMs);
    acknowledgeAll();

    assertThat(synced).containsExactly(false);
  }

  @Test
  void overflow_leavesTheDroppedChangesInTheStatus() {
    for (int i = 0; i < 1_000; i += 20) {
      write(i, i + 20);
    }

    assertThat(peer.load().unacknowledged()).isLessThan(500);
    assertThat(peer.status(nowMs).getUnacknowledged()).isEqualTo(1_000);
  }

  @Test
  void overflow_doesNotSendTheDeltaOfACrdtWhoseTombstoneWasDropped() throws Exception {
    write(0, 2);
    copies.remove(key(0));
    nowMs = 60_000;
    for (int i = 0; i < 200; i++) {
      write(1, 2);
    }

    connect(TestNodes.peer(2));

    assertThat(names(acknowledgeAll())).containsOnly("n1");
  }

  @Test
  void creationThatIsAcknowledgedAfterALaterChangeWasRefused_doesNotSatisfyASync()
      throws Exception {
    connect(TestNodes.peer(2));
    write(0, 1);
    write(0, 1);
    nowMs += 2;
    peer.wake(nowMs);
    BatchRefusal refusal =
        BatchRefusal.newBuilder().addLacking(KeyHash.of(key(0))).build();
    peer.take(Frames.refusal(batches().get(1).getSequence(), true, refusal), nowMs);
    peer.take(Frames.acknowledgement(batches().get(0).getSequence(), true), nowMs);

    peer.sync(Covered.only(key(0)), synced::add, nowMs);

    assertThat(synced).doesNotContain(true);
  }

  @Test
  void pacing_countsTheReceiversOfTheFunction() throws Exception {
    receivers = 7;
    connect(TestNodes.peer(2));
    write(0, 1);
    write(1, 2);

    assertThat(batches()).hasSize(1);
    assertThat(wakes).containsExactly(7L);
  }

  private void connectCaughtUp() throws MalformedStateException {
    connect(TestNodes.peer(2));
    CatchUp request = CatchUp.newBuilder().putFunctions("f", 1).build();
    peer.take(PeerFrame.newBuilder().setCatchUpRequest(request).build(), nowMs);
    assertThat(wire.frames(FrameCase.CAUGHT_UP)).hasSize(1);
  }

  private void writeAcknowledged(int from, int to) throws MalformedStateException {
    for (int i = from; i < to; i += 20) {
      write(i, i + 20);
      acknowledgeAll();
    }
  }

  /** Writes more than the queue holds. */
  private void writeBurst(int from, int to) {
    for (int i = from; i < to; i += 20) {
      write(i, i + 20);
    }
    assertThat(peer.status(nowMs).getBulkTransfersList()).hasSize(1);
  }

  private static List<String> nameRange(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> key(i).name()).toList();
  }

  /** Creates counters, or announces the latest change of existing ones. */
  private LogEntry write(int from, int to) {
    List<LogRecord> records = new ArrayList<>();
    for (int i = from; i < to; i++) {
      if (copies.of(key(i)) == null) {
        copies.written(key(i), counted(1));
      } else {
        copies.changed(key(i), counted(2));
      }
      records.add(record(i));
    }
    LogEntry entry = LogEntry.of("f", records);
    peer.append(List.of(entry), nowMs);
    return entry;
  }

  private LogRecord record(int number) {
    var latest = Objects.requireNonNull(copies.of(key(number))).latest();
    Versions last = new Versions(latest.version() - 1, latest.version());
    return new LogRecord(
        key(number), LogRecord.Kind.DELTA, new Delta(latest.state(), nowMs, last), false);
  }

  private void peerHasNothing() throws MalformedStateException {
    DigestRange nothing = DigestRange.newBuilder()
        .setLast(-1)
        .setFingerprint(Fingerprint.getDefaultInstance())
        .build();
    peer.take(Frames.digests(Digests.newBuilder().addRanges(nothing).build()), nowMs);
  }

  private static PeerFrame heartbeat(boolean isFull) {
    return PeerFrame.newBuilder()
        .setHeartbeat(Heartbeat.newBuilder().setFull(isFull))
        .build();
  }

  private void connect(PeerIdentity who) throws MalformedStateException {
    attach(who);
    peer.take(KnownRows.frame(TestNodes.id(2), 1, "f", true), nowMs);
  }

  private void attach(PeerIdentity who) {
    wire = new RecordedStream();
    acknowledged = 0;
    StreamLink link = new StreamLink(true, new Ignored());
    link.bind(wire);
    peer.attached(who, link, nowMs);
  }

  private List<CrdtUpdate> acknowledgeAll() throws MalformedStateException {
    return acknowledge(Integer.MAX_VALUE);
  }

  /** Acknowledges batches one by one, and returns their states. */
  private List<CrdtUpdate> acknowledge(int max) throws MalformedStateException {
    List<CrdtUpdate> received = new ArrayList<>();
    for (int i = 0; i < max; i++) {
      nowMs += 2;
      peer.wake(nowMs);
      if (acknowledged == batches().size()) {
        break;
      }
      Batch batch = batches().get(acknowledged++);
      received.addAll(Batches.plain(batch).getUpdatesList());
      peer.take(Frames.acknowledgement(batch.getSequence(), true), nowMs);
    }
    return received;
  }

  private List<Batch> batches() {
    return wire.frames(FrameCase.BATCH).stream().map(PeerFrame::getBatch).toList();
  }

  private static List<String> names(List<CrdtUpdate> updates) {
    return updates.stream().map(update -> update.getAddress().getName()).toList();
  }

  private static CrdtKey key(int number) {
    return new CrdtKey(OBJECT, "n" + number, CrdtType.PNCOUNTER);
  }

  private static PNCounter counted(long amount) {
    return PNCounter.empty().add(new ReplicaId(9, 9, 1), amount).state();
  }

  private final class Effects implements Peer.Effects {
    @Override
    public void wakeAfter(long ms) {
      wakes.add(ms);
    }

    @Override
    public void updateDigests(List<String> functions) {
      throw new AssertionError("the digests of few replicas are never stale");
    }

    @Override
    public int receivers(String function) {
      return receivers;
    }

    @Override
    public void acknowledged(CrdtKey key, long version, long asOfMs) {}

    @Override
    public void whenSafe(Consumer<Boolean> action) {
      action.accept(true);
    }
  }

  private static final class Ignored implements StreamLink.Receiver {
    @Override
    public void frame(StreamLink link, PeerFrame frame, Runnable handled) {}

    @Override
    public void closed(StreamLink link, @Nullable Throwable cause) {}
  }
}
