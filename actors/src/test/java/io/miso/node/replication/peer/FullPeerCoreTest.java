package io.miso.node.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.DigestList;
import io.miso.grpc.replication.v1.DigestRange;
import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.Heartbeat;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.PeerFrame.FrameCase;
import io.miso.node.TestNodes;
import io.miso.node.discovery.AkkaDetector;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.KnownRows;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.HeldCopies;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.stream.RecordedStream;
import io.miso.node.replication.stream.StreamLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a peer whose heap is full is sent, and what it says itself. */
final class FullPeerCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey OLD = new CrdtKey(OBJECT, "old", CrdtType.PNCOUNTER);
  private static final CrdtKey NEW = new CrdtKey(OBJECT, "new", CrdtType.PNCOUNTER);

  private final FunctionDirectory directory = KnownRows.directory(TestNodes.id(1), "f");
  private final HeldCopies copies = new HeldCopies();
  private final List<Boolean> synced = new ArrayList<>();
  private final RecordedStream wire = new RecordedStream();
  private boolean fullHere;
  private final Peer peer = new Peer(
      TestNodes.settings(""),
      TestNodes.peer(2),
      directory::view,
      copies,
      new PeerTraffic(100, new PeerTraffic.PeerEvents()),
      AkkaDetector.liveness(TestNodes.settings("").peers()),
      new Effects());

  @BeforeEach
  void attach() throws Exception {
    StreamLink link = new StreamLink(true, new Silent());
    link.bind(wire);
    peer.attached(TestNodes.peer(2), link, 0);
    peer.take(KnownRows.frame(TestNodes.id(2), 1, "f", true), 0);
  }

  @Test
  void whatThePeerDidNotTake_isNotKnown_andTheRestOfTheBatchIs() throws Exception {
    copies.put(OLD, counted(1), true);
    copies.put(NEW, counted(1), true);
    peer.enqueue(Map.of(OLD, delta(1, 10), NEW, delta(1, 10)), 10);
    assertThat(last().getUpdatesCount()).isEqualTo(2);

    peer.take(refusal(last(), NEW), 20);

    sync(OLD, 30);
    assertThat(synced).as("the rest is acknowledged").containsExactly(true);
    sync(NEW, 30);
    assertThat(synced).as("nobody waits in vain").containsExactly(true, false);
    PeerStatus status = peer.status(30);
    assertThat(status.getFull()).isTrue();
    assertThat(status.getWithheld()).isEqualTo(1);
    assertThat(status.getUnacknowledged()).isZero();
  }

  @Test
  void whoWaitsForWhatIsRefused_isToldSo() throws Exception {
    write(NEW, 1, 10);
    sync(NEW, 10);
    assertThat(synced).isEmpty();

    peer.take(refusal(last(), NEW), 20);

    assertThat(synced).containsExactly(false);
  }

  @Test
  void fullPeer_isSentChangesOfWhatItHas_andDeletions_andNoNewNames() throws Exception {
    write(OLD, 1, 10);
    peer.take(Frames.acknowledgement(last().getSequence(), true), 20);
    peer.take(heartbeat(true), 30);

    write(NEW, 1, 40);
    write(NEW, 2, 50);
    write(OLD, 2, 60);
    assertThat(sent()).containsExactly(OLD, OLD);

    copies.put(NEW, counted(2).delete().state(), true);
    enqueue(NEW, 3, 70);
    assertThat(sent()).containsExactly(OLD, OLD, NEW);
    assertThat(last().getUpdates(0).getFull()).isTrue();
  }

  @Test
  void wholeStatesThatWait_areDropped_whenThePeerTurnsOutToBeFull() throws Exception {
    peer.enqueue(Map.of(OLD, delta(1, 10)), 10);
    copies.put(NEW, counted(1), true);
    // It waits for the gap between two batches.
    peer.take(Frames.digests(lacks(NEW)), 10);
    assertThat(sent()).containsExactly(OLD);

    peer.take(heartbeat(true), 10);
    peer.wake(20);

    assertThat(sent()).containsExactly(OLD);
    assertThat(peer.status(20).getUnacknowledged()).isEqualTo(1);
  }

  @Test
  void onceThereIsRoom_copiesAreComparedAtOnce() throws Exception {
    write(NEW, 1, 10);
    peer.take(refusal(last(), NEW), 20);
    peer.take(heartbeat(true), 30);
    int rounds = wire.frames(FrameCase.DIGESTS).size();
    peer.take(Frames.digests(lacks(NEW)), 40);
    assertThat(sent()).containsExactly(NEW);

    peer.take(heartbeat(false), 50);
    assertThat(wire.frames(FrameCase.DIGESTS)).hasSize(rounds + 1);
    peer.take(Frames.digests(lacks(NEW)), 60);

    assertThat(sent()).containsExactly(NEW, NEW);
  }

  @Test
  void whatAPeerHas_andDidNotTakeMoreOf_isTriedAgainLater() throws Exception {
    write(OLD, 1, 10);
    BatchRefusal refusal = BatchRefusal.newBuilder()
        .setSequence(last().getSequence())
        .addGrowing(KeyHash.of(OLD))
        .build();
    peer.take(PeerFrame.newBuilder().setBatchRefusal(refusal).build(), 20);

    peer.take(Frames.digests(differs(OLD)), 30_000);
    assertThat(sent()).containsExactly(OLD);
    peer.take(Frames.digests(differs(OLD)), 61_000);

    assertThat(sent()).containsExactly(OLD, OLD);
  }

  @Test
  void fullNode_saysSo_beforeItsRow_andDoesNotAcknowledge() throws Exception {
    fullHere = true;
    RecordedStream next = new RecordedStream();
    StreamLink link = new StreamLink(true, new Silent());
    link.bind(next);
    peer.attached(TestNodes.peer(2), link, 100);
    assertThat(next.sent.get(0).getHeartbeat().getFull()).isTrue();

    Batch batch = Batch.newBuilder()
        .setSequence(7)
        .addUpdates(Frames.update(NEW, counted(1), true))
        .build();
    peer.joined(
        batch, BatchRefusal.newBuilder().addLacking(KeyHash.of(NEW)).build(), List.of(), 100);

    assertThat(next.frames(FrameCase.BATCH_ACKNOWLEDGEMENT)).isEmpty();
    assertThat(next.frames(FrameCase.BATCH_REFUSAL)).containsExactly(refusal(batch, NEW));
  }

  private void write(CrdtKey key, long version, long nowMs) {
    copies.put(key, counted(version), true);
    enqueue(key, version, nowMs);
  }

  private void enqueue(CrdtKey key, long version, long nowMs) {
    peer.enqueue(Map.of(key, delta(version, nowMs)), nowMs);
    peer.wake(nowMs + 1);
  }

  private static Delta delta(long version, long nowMs) {
    return new Delta(counted(version), nowMs, new Versions(version - 1, version));
  }

  private void sync(CrdtKey key, long nowMs) {
    peer.sync(Covered.only(key), synced::add, nowMs);
  }

  private static PNCounter counted(long amount) {
    return PNCounter.empty().add(new ReplicaId(9, 9, 1), amount).state();
  }

  private static PeerFrame heartbeat(boolean isFull) {
    return PeerFrame.newBuilder()
        .setHeartbeat(Heartbeat.newBuilder().setRowVersion(1).setFull(isFull))
        .build();
  }

  private static PeerFrame refusal(Batch batch, CrdtKey lacking) {
    return PeerFrame.newBuilder()
        .setBatchRefusal(BatchRefusal.newBuilder()
            .setSequence(batch.getSequence())
            .addLacking(KeyHash.of(lacking)))
        .build();
  }

  private static Digests lacks(CrdtKey key) {
    return differs(key, 0);
  }

  private static Digests differs(CrdtKey key) {
    return differs(key, 1);
  }

  /** @param digest of what the peer has; 0 where it has nothing */
  private static Digests differs(CrdtKey key, long digest) {
    long hash = KeyHash.of(key);
    return Digests.newBuilder()
        .addRanges(DigestRange.newBuilder()
            .setFirst(hash)
            .setLast(hash)
            .setDiffering(DigestList.newBuilder().addHashes(hash).addDigests(digest)))
        .build();
  }

  private Batch last() {
    List<PeerFrame> batches = wire.frames(FrameCase.BATCH);
    return Frames.spelledOut(batches.get(batches.size() - 1).getBatch());
  }

  private List<CrdtKey> sent() {
    return wire.frames(FrameCase.BATCH).stream()
        .flatMap(frame -> Frames.spelledOut(frame.getBatch()).getUpdatesList().stream())
        .map(Frames::key)
        .toList();
  }

  private final class Effects implements Peer.Effects {
    @Override
    public void wakeAfter(long ms) {
      // The test says when.
    }

    @Override
    public void updateDigests(List<String> functions) {
      throw new AssertionError("the digests of few replicas are never stale");
    }

    @Override
    public int receivers(String function) {
      return 1;
    }

    @Override
    public void acknowledged(CrdtKey key, long version, long asOfMs) {
      // Of no concern here.
    }

    @Override
    public void whenSafe(Consumer<Boolean> action) {
      action.accept(true);
    }

    @Override
    public boolean isFull() {
      return fullHere;
    }
  }

  /** The core is told of frames by the test itself. */
  private static final class Silent implements StreamLink.Receiver {
    @Override
    public void frame(StreamLink link, PeerFrame frame, Runnable handled) {
      throw new AssertionError(frame);
    }

    @Override
    public void closed(StreamLink link, @Nullable Throwable cause) {
      // One takes the place of another.
    }
  }
}
