package io.miso.node.replication.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.TestNodes;
import io.miso.node.engine.replica.Published;
import io.miso.node.function.KnownRows;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.FunctionDigests;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.outbox.Coverage;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.outbox.Outboxes;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What two nodes with ten thousand copies look at. */
final class AntiEntropyCoreTest {
  private static final int COPIES = 10_000;
  private static final long ROUND_MS = 60_000;

  private final AtomicInteger looks = new AtomicInteger();
  private final Side mine = new Side(1);
  private final Side theirs = new Side(2);
  private long nowMs;
  private int staleReads;

  @Test
  void staleDigests_areUpdatedOnceOnAnotherThread_andTheRoundThenRuns() {
    fill(true, mine, theirs);
    connect(true);
    mine.put(77, 2, true);
    theirs.put(77, 2, true);
    mine.isStale = true;
    theirs.isStale = true;

    round();
    round();

    assertThat(staleReads).isZero();
    assertThat(mine.startedUpdates).containsExactly(List.of("f"));
    assertThat(mine.rounds()).isEqualTo(1);

    mine.isStale = false;
    mine.updates.updated(nowMs);
    exchange();

    assertThat(staleReads).isZero();
    assertThat(mine.rounds()).isEqualTo(2);
    assertThat(theirs.outbox.known().has(key(77), 2)).isFalse();

    theirs.updates.updated(nowMs);
    assertThat(theirs.startedUpdates).hasSize(2);
    assertThat(staleReads).isZero();
    // Under constant load the digests are never fresh.
    theirs.updates.updated(nowMs);
    exchange();

    assertThat(theirs.outbox.known().has(key(77), 2)).isTrue();
    assertThat(mine.outbox.known().has(key(77), 2)).isTrue();
  }

  @Test
  void deferredRepair_keepsItsFollowUpRound() {
    fill(true, mine, theirs);
    connect(true);
    mine.isStale = true;
    mine.antiEntropy.repairNow(nowMs);
    mine.antiEntropy.tick(nowMs + 2_000);
    mine.isStale = false;
    mine.updates.updated(nowMs + 3_000);

    mine.antiEntropy.tick(nowMs + 3_500);
    assertThat(mine.rounds()).isEqualTo(2);
    mine.antiEntropy.tick(nowMs + 4_000);
    assertThat(mine.rounds()).isEqualTo(3);
  }

  @Test
  void deferredFrameOfAnEndedStream_provesNothing() {
    fill(true, mine, theirs);
    connect(true);
    theirs.isStale = true;
    round();

    theirs.antiEntropy.streamLost();
    theirs.antiEntropy.peerRow(KnownRows.row(TestNodes.id(1), 3, "f", true), nowMs);
    theirs.isStale = false;
    theirs.updates.updated(nowMs);

    assertThat(theirs.knows(77)).isFalse();
    assertThat(theirs.sent)
        .singleElement()
        .matches(frame -> Reconciliation.isStart(frame.getDigests()));
  }

  @Test
  void idleUplink_startsNoRound_ifOnlyOtherObjectsMadeTheDigestsStale() {
    mine.antiEntropy.skipIdleRounds(Duration.ofHours(1));
    fill(true, mine, theirs);
    connect(true);
    round();
    long rounds = mine.rounds();
    mine.isStale = true;

    round();
    assertThat(staleReads).isZero();
    mine.isStale = false;
    mine.updates.updated(nowMs);

    assertThat(mine.rounds()).isEqualTo(rounds);
  }

  @Test
  void roundOfUnchangedCopies_looksAtNone() {
    fill(true, mine, theirs);
    connect(true);
    assertThat(mine.knows(77)).isTrue();
    assertThat(theirs.knows(77)).isTrue();

    looks.set(0);
    round();

    assertThat(looks).hasValue(0);
    assertThat(mine.rounds()).isEqualTo(2);
  }

  @Test
  void roundAfterAFewChanges_looksAtFew_andBothLearnTheRest() {
    fill(true, mine, theirs);
    connect(true);
    mine.put(77, 2, true);
    theirs.put(77, 2, true);
    mine.put(78, 3, true);

    looks.set(0);
    round();

    // The copy that differs is listed with those around it.
    assertThat(looks).hasValueLessThan(1_000);
    assertThat(mine.knows(77)).isTrue();
    assertThat(theirs.knows(77)).isTrue();
    assertThat(mine.outbox.unacknowledgedKeys()).containsExactly(key(78));
  }

  @Test
  void whatIsForgotten_isLearnedAgainInTheNextRound() {
    fill(true, mine, theirs);
    connect(true);
    mine.outbox.known().forget(key(77));
    theirs.outbox.known().forgetAll();
    assertThat(theirs.knows(78)).isFalse();

    round();

    assertThat(mine.knows(77)).isTrue();
    assertThat(theirs.knows(77)).isTrue();
    assertThat(theirs.knows(78)).isTrue();
  }

  @Test
  void leftoversThatThePeerHas_areComparedNoMore_untilItTurnsOutNotToHaveThem() {
    // More differences would go in a bulk transfer.
    int tombstones = (int) mine.outbox.bounds().minBulk() / 2;
    for (int i = 0; i < tombstones; i++) {
      mine.put(i, 1, false);
    }
    connect(true);
    assertThat(mine.outbox.unacknowledgedKeys()).hasSize(tombstones);
    mine.outbox.drop(key -> true);
    for (int i = 0; i < tombstones; i++) {
      mine.outbox.known().same(key(i), 1);
    }

    round();
    assertThat(mine.outbox.unacknowledgedKeys()).isEmpty();
    mine.outbox.known().forget(key(77));
    round();

    assertThat(mine.outbox.unacknowledgedKeys()).containsExactly(key(77));
  }

  @Test
  void whatIsOffered_isLookedAtNoMore_onceThePeerHasIt() {
    fill(true, mine);
    connect(false);
    assertThat(mine.outbox.unacknowledgedKeys()).hasSize(COPIES);
    mine.outbox.drop(key -> true);
    for (int i = 0; i < COPIES; i++) {
      mine.outbox.known().same(key(i), 1);
    }
    round();
    mine.put(77, 2, true);

    looks.set(0);
    round();

    assertThat(looks).hasValueLessThan(10);
    assertThat(mine.outbox.unacknowledgedKeys()).containsExactly(key(77));
  }

  @Test
  void whatIsKnownOfCopiesThatWereDropped_isForgotten_thoughThePeerBeginsAllRounds() {
    fill(true, mine, theirs);
    connect(true);
    round();
    assertThat(mine.knows(77)).isTrue();

    mine.outbox.known().same(key(COPIES), 9);
    mine.readable = true;
    nowMs += ROUND_MS;
    theirs.antiEntropy.tick(nowMs);
    exchange();
    mine.antiEntropy.tick(nowMs);

    assertThat(mine.knows(COPIES)).isFalse();
  }

  /** By its clock it was over, and then somebody let it last longer. */
  @Test
  void peerThatHasSomeOfWhatExpires_getsTheRest() {
    fill(true, mine, theirs);
    connect(true);
    mine.expires = true;
    mine.put(77, 2, true);
    mine.put(78, 2, true);
    theirs.put(77, 3, true);
    theirs.digests = new FunctionDigests(
        theirs.digests.live().minus(KeyHash.of(key(78))), theirs.digests.leftovers());
    mine.outbox.known().same(key(77), 2);
    mine.outbox.known().same(key(78), 2);

    for (int i = 0; i < 4; i++) {
      round();
    }

    assertThat(mine.outbox.unacknowledgedKeys()).containsExactly(key(77));
  }

  @Test
  void changingReplicaWithOnlyLocalWrites_isNotRepaired_whileThePeerIsCovered() {
    fill(true, mine, theirs);
    connect(true);
    Coverage coverage = mine.outbox.known().coverage();
    coverage.queuing("f").accept(true);
    coverage.catchingUp("f").run();
    IntStream.of(77, 78, 79).forEach(number -> mine.put(number, 2, true));
    mine.latest.put(key(77), published(3, 0));
    mine.latest.put(key(78), published(3, 2));
    mine.latest.put(key(79), published(2, 0));

    round();
    round();
    assertThat(mine.outbox.unacknowledgedKeys())
        .as("78 has joined a state, and 79 is idle")
        .containsExactlyInAnyOrder(key(78), key(79));

    coverage.endIf(function -> true);
    round();
    round();
    assertThat(mine.outbox.unacknowledgedKeys()).contains(key(77));
  }

  @Test
  void manyChangedReplicas_postponeTheNextRound_butNotForEver() {
    fill(true, mine, theirs);
    connect(true);
    round();
    long before = mine.rounds();
    mine.changes = 1_000L * Churn.REPLICAS_PER_INTERVAL;
    long intervalMs = TestNodes.settings("").replication().repairInterval().toMillis();

    nowMs += (Churn.MAX_INTERVALS - 1) * intervalMs;
    mine.antiEntropy.tick(nowMs);
    assertThat(mine.rounds()).isEqualTo(before);

    nowMs += 2 * intervalMs;
    mine.antiEntropy.tick(nowMs);
    assertThat(mine.rounds()).isEqualTo(before + 1);
  }

  @Test
  void underHeavyLoad_onlyWritesOfThirdNodesAreRepaired_exceptInAFullRound() {
    mine.antiEntropy.attached(TestNodes.peer(2));
    fill(true, mine, theirs);
    connect(true);
    Coverage coverage = mine.outbox.known().coverage();
    coverage.queuing("f").accept(true);
    coverage.catchingUp("f").run();
    for (int node = 1; node <= 3; node++) {
      mine.put(node, 2, true);
      PNCounter counter = PNCounter.ofOnlyAdder(new ReplicaId(0, node, 1), 1, 1);
      mine.latest.put(key(node), new Published(counter, true, 2, 2, null, 0));
    }

    for (int round = 1; round < Churn.FULL_ROUND; round++) {
      busyRound();
    }
    assertThat(mine.outbox.unacknowledgedKeys()).containsExactly(key(3));

    busyRound();
    assertThat(mine.outbox.unacknowledgedKeys()).containsExactlyInAnyOrder(key(1), key(2), key(3));
  }

  /** Many replicas change before and during the round. */
  private void busyRound() {
    mine.changes += 2L * Churn.REPLICAS_PER_INTERVAL;
    nowMs += ROUND_MS;
    mine.antiEntropy.tick(nowMs);
    mine.changes += Churn.REPLICAS_PER_INTERVAL;
    exchange();
  }

  private static Published published(long version, long joinedVersion) {
    PNCounter counter = PNCounter.empty().add(new ReplicaId(1, 1, 1), 1).state();
    return new Published(counter, true, version, joinedVersion, null, 0);
  }

  private static void fill(boolean live, Side... sides) {
    for (Side side : sides) {
      for (int i = 0; i < COPIES; i++) {
        side.put(i, 1, live);
      }
    }
  }

  /** @param wanted whether this node wants the function too */
  private void connect(boolean wanted) {
    FunctionRow row = KnownRows.row(TestNodes.id(1), 2, "f", wanted);
    FunctionRow theirRow = KnownRows.row(TestNodes.id(2), 2, "f", true);
    mine.antiEntropy.ownRow(row, nowMs);
    theirs.antiEntropy.ownRow(theirRow, nowMs);
    theirs.antiEntropy.peerRow(row, nowMs);
    theirs.sent.clear();
    mine.antiEntropy.peerRow(theirRow, nowMs);
    exchange();
  }

  /** The peer has just compared, so it is this node that begins. */
  private void round() {
    nowMs += ROUND_MS;
    mine.antiEntropy.tick(nowMs);
    exchange();
  }

  private void exchange() {
    while (!mine.sent.isEmpty() || !theirs.sent.isEmpty()) {
      deliver(mine.sent, theirs);
      deliver(theirs.sent, mine);
    }
  }

  private void deliver(Queue<PeerFrame> frames, Side to) {
    for (PeerFrame frame = frames.poll(); frame != null; frame = frames.poll()) {
      to.antiEntropy.take(frame.getDigests(), nowMs);
    }
  }

  private static CrdtKey key(int number) {
    return new CrdtKey(ObjectKey.defaultOf("f"), "c" + number, CrdtType.PNCOUNTER);
  }

  /** Copies that count how often somebody looks at one. */
  private final class Side implements Copies {
    private final Queue<PeerFrame> sent = new ArrayDeque<>();
    private final Map<CrdtKey, Published> latest = new HashMap<>();
    private long changes;
    private boolean readable;
    private boolean expires;
    private boolean isStale;
    private final List<List<String>> startedUpdates = new ArrayList<>();
    private final DigestUpdates updates = new DigestUpdates(this, startedUpdates::add);
    private final PeerTraffic traffic = new PeerTraffic(9, new PeerTraffic.PeerEvents());
    private final Outbox outbox;
    private final AntiEntropy antiEntropy;
    private FunctionDigests digests = FunctionDigests.empty();

    private Side(int node) {
      NodeSettings.Replication settings = TestNodes.settings("").replication();
      outbox = Outboxes.of(Outbox.Bounds.of(settings, 1 << 20));
      antiEntropy = new AntiEntropy(
          settings,
          FunctionRow.newBuilder().setNodeId(TestNodes.id(node).toBytes()).build(),
          outbox,
          traffic,
          this,
          updates,
          new SplittableRandom(node),
          sent::add,
          (key, version, asOfMs) -> {});
    }

    private void put(int number, long digest, boolean live) {
      long hash = KeyHash.of(key(number));
      DigestEntry entry = DigestEntry.of(
          List.of(new CopyDigest(key(number), hash, digest, digest, live, 0, expires)));
      DigestEntry counted =
          new DigestEntry.OfCopies(hash, new Counted(entry.copies()), entry.sum());
      digests = live
          ? new FunctionDigests(digests.live().plus(counted), digests.leftovers())
          : new FunctionDigests(digests.live(), digests.leftovers().plus(counted));
    }

    private long rounds() {
      PeerStatus.Builder status = PeerStatus.newBuilder();
      traffic.into(status, outbox.undelivered(), nowMs);
      return status.getRepairRounds();
    }

    private boolean knows(int number) {
      return outbox.known().has(key(number), 1);
    }

    @Override
    public FunctionDigests digests(String function) {
      staleReads += isStale ? 1 : 0;
      return digests;
    }

    @Override
    public FunctionDigests lastDigests(String function) {
      return digests;
    }

    @Override
    public boolean areDigestsStale(String function) {
      return isStale;
    }

    @Override
    public @Nullable Copy of(CrdtKey key) {
      if (!readable) {
        throw new AssertionError("a state is not needed to compare");
      }
      return key.equals(key(COPIES))
          ? null
          : new Copy(key, new Published(key.type().empty(), true, 1, 1, null, 0));
    }

    @Override
    public @Nullable Published peek(CrdtKey key) {
      return latest.get(key);
    }

    @Override
    public long changes(String function) {
      return changes;
    }

    @Override
    public int here(String function) {
      return (int) Math.max(digests.live().count() + digests.leftovers().count(), changes);
    }

    @Override
    public boolean isHere(CrdtKey key) {
      return !key.equals(key(COPIES));
    }

    @Override
    public Iterator<Copy> scan(String function) {
      throw new AssertionError("a state is not needed to compare");
    }

    @Override
    public List<Copy> ofObject(ObjectKey object) {
      throw new AssertionError("a state is not needed to compare");
    }
  }

  private final class Counted extends AbstractList<CopyDigest> {
    private final List<CopyDigest> copies;

    private Counted(List<CopyDigest> copies) {
      this.copies = copies;
    }

    @Override
    public CopyDigest get(int index) {
      looks.incrementAndGet();
      return copies.get(index);
    }

    @Override
    public int size() {
      looks.incrementAndGet();
      return copies.size();
    }
  }
}
