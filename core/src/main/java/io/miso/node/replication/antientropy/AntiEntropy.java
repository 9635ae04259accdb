package io.miso.node.replication.antientropy;

import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.replica.Published;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.FunctionDigests;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.Withheld;
import io.miso.node.replication.outbox.Gaps;
import io.miso.node.replication.outbox.Known;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.outbox.Packing;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Finds and repairs the differences that deltas left between this node and one peer. Replicas of
 * functions that both nodes want are compared when the stream opens, when either node starts to
 * want a function, and periodically. Replicas that this node only holds are offered to a peer that
 * wants them until it has them all. Pure.
 */
public final class AntiEntropy {
  private static final double JITTER = 0.25;

  /** The delay after a stream's first round, which skips replicas that are changing. */
  private static final long FOLLOW_UP_MS = 1_000;

  /** Rounds on an uplink are far apart, so those after a failover repair even the replicas that are changing. */
  private static final long URGENT_MS = 5_000;

  /** The other functions need their rounds during a long bulk transfer, too. */
  private static final int MAX_POSTPONED_ROUNDS = 5;

  /** Comparing a function with fewer replicas than this many minimal bulk transfers takes no noticeable time. */
  private static final int MIN_FILL_FACTOR = 16;

  /** Beyond this, a frame that waits for the digests replaces the oldest one. The next round makes up for that. */
  private static final int MAX_DEFERRED_FRAMES = 8;

  /** The keys of the work that may wait for the digests, apart from frames. */
  private enum Task {
    ROUND,
    IDLE_CHECK,
    OFFERS,
    UPKEEP
  }

  private final NodeSettings.Replication settings;
  private final NodeId ownId;
  private final Outbox outbox;
  private final PeerTraffic traffic;
  private final Copies copies;
  private final DigestUpdates updates;
  private final RandomGenerator random;
  private final Consumer<PeerFrame> peer;
  private final Acknowledgements acknowledged;
  private final Sharing sharing;
  private final Offers offers;
  private final Leftovers leftovers;
  private final Withheld withheld;
  private final Reconciliation reconciliation;
  private final Divergence divergence;
  private final Churn churn;

  /** The compared replicas that the peer has not been found to have. */
  private final Unsettled differing = new Unsettled();

  private final Map<String, CatchUp> catchingUp = new HashMap<>();

  /** The functions whose bulk transfers started without a comparison, because the peer had nothing. */
  private final Set<String> filling = new HashSet<>();

  private final SettledRanges settled = new SettledRanges();

  private Set<CrdtKey> onTheirWay = Set.of();
  private @Nullable NodeId peerId;

  /** Null unless the peer is at the other end of an uplink. */
  private @Nullable IdleRounds idleRounds;

  private boolean verifiesAfterIncomingBulk;
  private long nowMs;
  private long nextRoundMs;

  /** True if the next round follows up on a new stream or function, and must not wait. */
  private boolean followsUp;

  private long roundBeganMs;
  private long urgentUntilMs = Long.MIN_VALUE;
  private long postponedUntilMs = Long.MIN_VALUE;
  private long nextOffersMs;
  private long framesTaken;

  /** Grows when the stream ends, the compared functions change or the peer becomes full. Deferred frames of an earlier epoch are outdated. */
  private long epoch;

  /** The number of known and withheld entries after the last {@link #forgetDropped}. */
  private int remembered;

  /** Receives the peer's versions of replicas that this node may no longer need. */
  @FunctionalInterface
  public interface Acknowledgements {
    /** The peer had this version at that time or later. */
    void acknowledged(CrdtKey key, long version, long asOfMs);
  }

  /**
   * @param peer receives the frames for the peer
   * @param acknowledged receives the peer's versions of replicas that this node may no longer need
   */
  public AntiEntropy(
      NodeSettings.Replication settings,
      FunctionRow own,
      Outbox outbox,
      PeerTraffic traffic,
      Copies copies,
      DigestUpdates updates,
      RandomGenerator random,
      Consumer<PeerFrame> peer,
      Acknowledgements acknowledged) {
    this.settings = settings;
    this.ownId = NodeId.of(own.getNodeId());
    this.sharing = new Sharing(own);
    this.outbox = outbox;
    this.traffic = traffic;
    this.copies = copies;
    this.updates = updates;
    this.withheld = new Withheld(settings.repairInterval());
    this.offers = new Offers(outbox, copies, sharing, withheld);
    this.reconciliation =
        new Reconciliation(new PeerView(), (outbox.bounds().maxEvicted() + 1) / 2);
    this.churn = new Churn(copies);
    this.random = random;
    this.peer = peer;
    this.acknowledged = acknowledged;
    this.leftovers = new Leftovers(outbox, copies, acknowledged);
    outbox.known().whenForgotten(this::reopen);
    outbox.known().comparedBy(differing::settledVersion, () -> differing.retain(Set.of()));
    this.divergence = new Divergence(outbox.bounds().minBulk(), settings.repairInterval());
  }

  /** Lets rounds be up to this far apart while no replica changes. */
  public void skipIdleRounds(Duration idleInterval) {
    idleRounds = new IdleRounds(settings.repairInterval(), idleInterval);
  }

  /** Compares the replicas now, because another node has failed to pass changes on to the peer. */
  public void repairNow(long now) {
    if (sharing.isPeerKnown()) {
      startRound(now);
      followUp(now);
    }
  }

  /** Queues the tombstones of a function that the peer is not known to have, and returns their versions. */
  public Map<CrdtKey, Long> bringTombstones(String function) {
    Map<CrdtKey, Long> versions = leftovers.unknown(function);
    outbox.bring(versions);
    return versions;
  }

  private void reopen(CrdtKey key) {
    differing.reopen(key);
    leftovers.reopen(key);
    offers.reopen(key);
  }

  private final class PeerView implements Reconciliation.View {
    @Override
    public boolean isOnItsWay(CopyDigest copy) {
      return onTheirWay.contains(copy.key()) || nowMs < copy.quietAtMs();
    }

    @Override
    public boolean isStreaming(CopyDigest copy) {
      // With a long replication interval, a repair arrives sooner than the delta.
      if (copy.quietAtMs() > nowMs + settings.repairInterval().toMillis()) {
        return false;
      }
      Published latest = outbox.known().coverage().covers(copy.key().object().function())
          ? copies.peek(copy.key())
          : null;
      if (latest != null
          && copy.live()
          && churn.trustsDeltas(copy.key().object().function())
          && hasNoThirdWriter(latest)) {
        return true;
      }
      return latest != null
          && latest.isLive()
          && latest.joinedVersion() == 0
          && (latest.version() != copy.version() || isOnItsWay(copy));
    }

    /** The peer has its own writes, and gets this node's as deltas. */
    private boolean hasNoThirdWriter(Published replica) {
      return replica.unretainedState().replicas().stream()
          .map(writer -> new NodeId(writer.nodeHigh(), writer.nodeLow()))
          .allMatch(node -> node.equals(ownId) || node.equals(peerId));
    }

    @Override
    public boolean isKnown(CopyDigest copy) {
      return outbox.known().has(copy.key(), copy.version());
    }

    @Override
    public boolean isUrgent() {
      return nowMs < urgentUntilMs;
    }

    @Override
    public boolean maySend(CopyDigest copy) {
      return copies.maySend(copy.key().object());
    }

    @Override
    public void repair(CopyDigest copy) {
      if (leavesToBulk(copy)) {
        return;
      }
      withheld.has(copy.key());
      if (!copy.live() || !withheld.isInVain(copy.key(), nowMs)) {
        traffic.repaired();
        outbox.addFull(copy.key());
      }
    }

    @Override
    public boolean getsEverythingInBulk() {
      return !withheld.isFull() && outbox.log().gaps().functions().containsAll(sharing.compared());
    }

    private boolean leavesToBulk(CopyDigest copy) {
      String function = copy.key().object().function();
      if (withheld.isFull()) {
        return false;
      }
      Gaps gaps = outbox.log().gaps();
      if (!gaps.has(function)
          && !isOnItsWay(copy)
          && divergence.differs(function, copies.count(function), nowMs)) {
        gaps.open(function);
      }
      return gaps.has(function);
    }

    @Override
    public void repairAll(CopyDigest copy) {
      // It has expired by the peer's clock. A peer that has only some of it lacks the rest.
      if (copy.expires() && isKnown(copy)) {
        return;
      }
      if (withheld.isFull() && copy.live()) {
        withhold(copy.key());
      } else {
        repair(copy);
      }
    }

    @Override
    public void same(CopyDigest copy) {
      outbox.known().same(copy.key(), copy.version());
      if (!copy.live()) {
        acknowledged.acknowledged(copy.key(), copy.version(), Known.SOMETIME);
      }
    }

    @Override
    public void same(DigestTable table, long first, long last) {
      divergence.equal(first, last);
      if (idleRounds != null && first == 0 && last == -1) {
        idleRounds.equal(table.fingerprint(first, last));
      }
      table.functions().forEach((function, digests) -> {
        differing.settle(function, digests.live(), first, last, this::settled);
        settled.settle(function, digests.evicted(), first, last);
        digests
            .leftovers()
            .iterator(first, last)
            .forEachRemaining(entry -> entry.copies().forEach(this::same));
      });
    }

    private boolean settled(DigestEntry entry) {
      if (outbox.known().size() > 0) {
        entry.copies().forEach(copy -> outbox.known().compared(copy.key(), copy.version()));
      }
      return true;
    }
  }

  /** Forgets which functions the peer wants, until its next membership record arrives. */
  public void streamLost() {
    epoch++;
    withheld.clear().forEach(outbox.known()::forget);
    reconciliation.mayFindMore();
    sharing.peerUnknown();
    outbox.known().coverage().endIf(function -> true);
    forgetUnshared();
  }

  public void ownRow(FunctionRow row, long now) {
    Set<String> before = sharing.compared();
    sharing.own(row);
    changed(before, now);
  }

  /**
   * Handles the peer's first or updated membership record. Functions that it does not want are not
   * sent.
   */
  public void peerRow(FunctionRow row, long now) {
    Set<String> before = sharing.compared();
    if (!sharing.isPeerKnown()) {
      schedule(now);
    }
    sharing.peer(row);
    outbox.dropFunctions(function -> !sharing.wantedThere(function));
    outbox.known().forgetIf(key -> !isFor(key));
    sharing.compared().stream()
        .filter(each -> !before.contains(each))
        .forEach(each -> fillIfEmpty(each, now));
    changed(before, now);
  }

  private void fillIfEmpty(String function, long now) {
    Gaps gaps = outbox.log().gaps();
    if (sharing.isEmptyThere(function)
        && !gaps.has(function)
        && copies.count(function) >= MIN_FILL_FACTOR * outbox.bounds().minBulk()) {
      gaps.open(function);
      filling.add(function);
      nextOffersMs = Math.max(nextOffersMs, now);
    }
  }

  /** Returns true if the function's bulk transfer started because the peer had none of its replicas. */
  public boolean isFilling(String function) {
    return filling.contains(function);
  }

  private boolean fillsEverything() {
    return !filling.isEmpty() && filling.containsAll(sharing.compared());
  }

  /** Returns true if the CRDT is replicated to the peer. */
  private boolean isFor(CrdtKey key) {
    String function = key.object().function();
    return sharing.wantedThere(function)
        || (sharing.onlyHeldThere().contains(function) && copies.isTombstone(key));
  }

  private void changed(Set<String> before, long now) {
    if (!before.equals(sharing.compared())) {
      epoch++;
    }
    if (!before.containsAll(sharing.compared())) {
      if (!fillsEverything()) {
        startRound(now);
      }
      followUp(now);
    }
    // Offers need entries by key for the versions that anti-entropy stops tracking.
    before.stream()
        .filter(sharing::offers)
        .forEach(function -> differing.forEachSettled(
            function, copy -> outbox.known().same(copy.key(), copy.version())));
    forgetUnshared();
    offer(now);
  }

  private void offer(long now) {
    updates.run(Task.OFFERS, sharing.offered(), now, later -> offers.offer());
  }

  private void forgetUnshared() {
    differing.retain(sharing.compared());
    settled.retain(sharing.compared());
    divergence.retain(sharing.compared());
    filling.retainAll(sharing.compared());
    catchingUp.keySet().removeIf(function -> !sharing.wantedThere(function));
    outbox.known().setTracking(!catchingUp.isEmpty());
    leftovers.retain(union(sharing.compared(), sharing.onlyHeldThere()));
    offers.forgetUnshared();
  }

  private static Set<String> union(Set<String> one, Set<String> other) {
    Set<String> all = new TreeSet<>(one);
    all.addAll(other);
    return all;
  }

  /** A stream to the peer opened. */
  public void attached(PeerIdentity peer) {
    peerId = peer.id();
  }

  /** Returns the tracker for local and received tombstones. */
  public Leftovers leftovers() {
    return leftovers;
  }

  /** Delays the next round, which would only find what a running bulk transfer is about to bring. */
  public void postpone(long now) {
    postponedUntilMs = now + FOLLOW_UP_MS;
  }

  /**
   * Verifies the result of a bulk transfer. If the peer was empty, the next regular round suffices.
   *
   * @param isReceiving true if a transfer in the other direction is still running, so that the nodes cannot be equal yet
   */
  public void bulkCompleted(boolean isReceiving, long now) {
    postponedUntilMs = Long.MIN_VALUE;
    divergence.transferred(outbox.log().gaps()::has, now);
    if (filling.removeIf(function -> !outbox.log().gaps().has(function))) {
      schedule(now);
      nextOffersMs = nextRoundMs;
    } else if (isReceiving) {
      schedule(now);
      verifiesAfterIncomingBulk = true;
    } else {
      startRound(now);
    }
  }

  /** Starts the round that {@link #bulkCompleted} deferred. Both nodes then update their digests at the same time. */
  public void incomingBulkCompleted(long now) {
    if (verifiesAfterIncomingBulk) {
      startRound(now);
    }
  }

  /** Like {@link #tick(long, boolean)}, for a node whose heap is not full. */
  public void tick(long now) {
    tick(now, false);
  }

  /**
   * Starts a round and makes offers if they are due.
   *
   * @param isFull true if this node's heap is full; replicas then keep differing, however often
   *     they are compared
   */
  public void tick(long now, boolean isFull) {
    long interval = settings.repairInterval().toMillis();
    if (!sharing.isPeerKnown()) {
      return;
    }
    long maxEvicted = outbox.bounds().maxEvicted();
    boolean goesOn = reconciliation.mayHaveLeftSome()
        && !isFull
        && !withheld.isFull()
        && outbox.waiting() <= maxEvicted / 8;
    boolean isPostponed =
        now < postponedUntilMs && now - nextRoundMs < MAX_POSTPONED_ROUNDS * interval;
    long extraMs = churn.extraIntervals() * interval;
    boolean isDue = now >= nextRoundMs + (followsUp ? 0 : extraMs);
    if (!isPostponed
        && !updates.isDeferred(Task.ROUND)
        && (goesOn || isDue || nextRoundMs - now > 2 * interval)) {
      if (goesOn || followsUp || idleRounds == null) {
        startRound(now);
      } else {
        startRoundUnlessIdle(idleRounds, now);
      }
    }
    if (outbox.waiting() >= maxEvicted) {
      reconciliation.mayFindMore();
    }
    outbox
        .undelivered()
        .caughtUp(function -> sharing.compared().contains(function)
            ? reconciliation.findsNoMore() && isFullyCompared(function)
            : !sharing.offers(function));
    differing.letGo(function -> copies.lastDigests(function).live());
    if (outbox.known().size() + withheld.size() > remembered + maxEvicted) {
      forgetDropped();
    }
    // The peer's rounds postpone this node's rounds, indefinitely if the peer is always first.
    boolean offersWait =
        now < postponedUntilMs && now - nextOffersMs < MAX_POSTPONED_ROUNDS * interval;
    if (!offersWait && (now >= nextOffersMs + extraMs || nextOffersMs - now > interval)) {
      nextOffersMs = now + interval;
      updates.run(Task.UPKEEP, shared(), now, later -> {
        offers.offer();
        leftovers.bring(sharing.onlyHeldThere());
        leftovers.acknowledge(shared());
        forgetDropped();
      });
    }
  }

  /** Returns the functions of which the peer gets anything. */
  private Set<String> shared() {
    return union(sharing.compared(), union(sharing.offered(), sharing.onlyHeldThere()));
  }

  private void startRoundUnlessIdle(IdleRounds idle, long now) {
    schedule(now);
    updates.run(Task.IDLE_CHECK, sharing.compared(), now, later -> {
      if (!idle.skips(table().fingerprint(0, -1), later)) {
        sendStart(later);
      }
    });
  }

  /** With many evicted replicas, a round examines only some of the ranges that differ, so finding nothing proves nothing. */
  private boolean isFullyCompared(String function) {
    long evicted = sharing.compared().stream()
        .mapToLong(each -> copies.digests(each).evicted().count())
        .sum();
    return evicted <= Reconciliation.ALWAYS_EXAMINED
        || settled
            .unsettled(function, copies.digests(function).evicted().ranges())
            .isEmpty();
  }

  /** Returns true if the peer was found to have every live replica of the function that is in memory, and none has changed since. */
  public boolean hasAllLive(String function) {
    FunctionDigests current = copies.digestsIfCurrent(function);
    return current != null && differing.isSettled(function, current.live());
  }

  /** Returns a test for the key hashes of the evicted replicas that the peer may lack; empty if it has all of the object's. */
  public Optional<LongPredicate> unsettled(ObjectKey object) {
    return settled.unsettled(object.function(), copies.evictedRanges(object));
  }

  /** Forgets the entries of dropped and evicted replicas, which would otherwise leak. */
  private void forgetDropped() {
    long held = shared().stream().mapToLong(copies::here).sum();
    if (outbox.known().size() + differing.countSettled() > held) {
      outbox.known().forgetIf(key -> !copies.isHere(key));
    }
    if (withheld.size() > held) {
      withheld.forgetIf(key -> !copies.isHere(key));
    }
    remembered = outbox.known().size() + withheld.size();
  }

  /**
   * Returns a test of whether the peer has all that this node has of a function now.
   *
   * @param transferred true once a bulk transfer that starts later is complete
   */
  public BooleanSupplier progress(String function, BooleanSupplier transferred) {
    CatchUp catchUp = new CatchUp(function, transferred);
    catchingUp.put(function, catchUp);
    outbox.known().setTracking(true);
    return catchUp;
  }

  private final class CatchUp implements BooleanSupplier {
    private final String function;
    private final BooleanSupplier transferred;
    private final Runnable covered;

    /** Null while a bulk transfer fills an empty peer, which needs no digests. */
    private @Nullable Progress byKey;

    private CatchUp(String function, BooleanSupplier transferred) {
      this.function = function;
      this.transferred = transferred;
      this.byKey = filling.contains(function) ? null : snapshot();
      this.covered = outbox.known().coverage().catchingUp(function);
    }

    private Progress snapshot() {
      return new Progress(function, copies, outbox.known(), differing, settled);
    }

    @Override
    public boolean getAsBoolean() {
      boolean isDone = transferred.getAsBoolean() || hasArrivedByKey();
      if (isDone) {
        covered.run();
        if (catchingUp.remove(function, this)) {
          outbox.known().setTracking(!catchingUp.isEmpty());
        }
      }
      return isDone;
    }

    private boolean hasArrivedByKey() {
      if (byKey == null && !filling.contains(function)) {
        byKey = snapshot();
        followUp(nowMs);
      }
      return byKey != null && byKey.getAsBoolean();
    }
  }

  /** Returns true if the peer's membership record has arrived on this stream. */
  public boolean isPeerKnown() {
    return sharing.isPeerKnown();
  }

  /** Whether the peer is known not to want updates of the function. */
  public boolean isUnwanted(String function) {
    return sharing.unwantedThere(function);
  }

  public void take(Digests frame, long now) {
    if (!Reconciliation.isStart(frame)) {
      Set<String> needed = new TreeSet<>(sharing.compared());
      needed.removeIf(function -> firstSnapshot(function, now) != null);
      whenUpdated(needed, now, later -> respond(frame, later));
    } else if (!fillsEverything() || frame.getRanges(0).getFingerprint().getCount() != 0) {
      schedule(now);
      whenUpdated(sharing.compared(), now, later -> {
        beginRound(later);
        respond(frame, later);
      });
    }
  }

  /** Handles a frame once the digests of the functions are up to date, unless the frame is outdated by then. */
  private void whenUpdated(Set<String> functions, long now, LongConsumer handle) {
    long arrivedIn = epoch;
    updates.run(framesTaken++ % MAX_DEFERRED_FRAMES, functions, now, later -> {
      if (epoch == arrivedIn) {
        handle.accept(later);
      }
    });
  }

  private void respond(Digests frame, long now) {
    prepare(now);
    reconciliation
        .take(frame, table(), now)
        .ifPresent(answer -> peer.accept(Frames.digests(answer)));
  }

  /**
   * Handles the peer's report of whether its heap is full. While it is, full states of CRDTs that
   * the peer may not have at all are dropped from the queue. Once it has headroom, it gets the data
   * that it rejected.
   *
   * @param asked tests whether the peer requested a CRDT
   */
  public void full(boolean isFull, Predicate<CrdtKey> asked, long now) {
    if (isFull == withheld.isFull()) {
      return;
    }
    if (isFull) {
      epoch++;
      withheld.begin();
      outbox.known().coverage().endIf(function -> true);
      outbox.dropWhole(
          key -> outbox.known().get(key) == null && !copies.isTombstone(key) && !asked.test(key));
      return;
    }
    // A version that became known after the rejection may date from before it.
    withheld.clear().forEach(outbox.known()::forget);
    if (sharing.isPeerKnown()) {
      startRound(now);
      followUp(now);
      offer(now);
    }
  }

  /** Returns the CRDTs that are withheld because the peer's heap is full. */
  public Withheld withheld() {
    return withheld;
  }

  /**
   * Returns true if the peer is assumed to have no headroom for the missing data of a replica. A
   * small replica is tried anyway, because its new value may be no larger than the old one.
   */
  public boolean isInVain(Copies.Copy copy, long now) {
    CrdtKey key = copy.key();
    return withheld.isInVain(key, now)
        && copy.latest().isLive()
        && (withheld.isLacking(key) || copy.latest().weight() > Packing.DIRECT_BYTES)
        && !outbox.known().has(key, copy.latest().version());
  }

  /**
   * Returns the deltas to send. A full peer gets tombstones, but gets a CRDT that it lacks only
   * once it has headroom.
   */
  public Map<CrdtKey, Delta> sent(Map<CrdtKey, Delta> deltas) {
    if (!withheld.isFull()) {
      return deltas;
    }
    Map<CrdtKey, Delta> sent = new LinkedHashMap<>();
    deltas.forEach((key, delta) -> {
      boolean isNew = delta.versions().from() == 0 && outbox.known().get(key) == null;
      if (copies.isTombstone(key)) {
        withheld.has(key);
        sent.put(key, delta);
      } else if (isNew || withheld.isLacking(key)) {
        withhold(key);
      } else {
        sent.put(key, delta);
      }
    });
    return sent;
  }

  private void withhold(CrdtKey key) {
    outbox.known().forget(key);
    withheld.lacks(key);
  }

  private void startRound(long now) {
    schedule(now);
    updates.run(Task.ROUND, sharing.compared(), now, later -> {
      sendStart(later);
      if (followsUp) {
        // It was requested while this round was deferred, and counts from the round.
        followUp(later);
      }
    });
  }

  private void sendStart(long now) {
    if (!sharing.compared().isEmpty()) {
      prepare(now);
      beginRound(now);
      traffic.repairRound();
      peer.accept(Frames.digests(reconciliation.start(table())));
    }
  }

  private void followUp(long now) {
    nextRoundMs = now + FOLLOW_UP_MS;
    followsUp = true;
    if (idleRounds != null) {
      idleRounds.reset();
      urgentUntilMs = now + URGENT_MS;
    }
  }

  private void beginRound(long now) {
    roundBeganMs = now;
    verifiesAfterIncomingBulk = false;
    divergence.beginRound();
    churn.roundBegan(sharing.compared());
    if (idleRounds != null) {
      idleRounds.roundBegan(table().fingerprint(0, -1), now);
    }
  }

  private void schedule(long now) {
    followsUp = false;
    long interval = settings.repairInterval().toMillis();
    nextRoundMs = now + Math.round(interval * (1 + JITTER * (2 * random.nextDouble() - 1)));
  }

  private void prepare(long now) {
    nowMs = now;
    onTheirWay = outbox.unacknowledgedKeys();
  }

  private DigestTable table() {
    Map<String, FunctionDigests> compared = new TreeMap<>();
    sharing
        .compared()
        .forEach(
            function -> compared.put(function, leftovers.compared(function, digests(function))));
    return new DigestTable(compared);
  }

  private FunctionDigests digests(String function) {
    FunctionDigests first = firstSnapshot(function, nowMs);
    return first == null ? copies.digests(function) : first;
  }

  /** Under load a round keeps its first snapshot, which to the peer looks like delayed frames. Returns null otherwise, and if replicas are evicted. */
  private @Nullable FunctionDigests firstSnapshot(String function, long now) {
    if (now - roundBeganMs < settings.repairInterval().toMillis() / 2 && churn.isHigh(function)) {
      FunctionDigests last = copies.lastDigests(function);
      if (last.evicted().count() == 0) {
        return last;
      }
    }
    return null;
  }

  /**
   * Asks the peer to acknowledge a replica again before this node drops it, because the peer may
   * have lost it.
   */
  public void confirm(CrdtKey key) {
    if (sharing.offers(key.object().function())) {
      outbox.known().forget(key);
      outbox.addFull(key);
    }
  }

  /**
   * Passes the peer's latest acknowledgements to the replicas that this node may no longer need.
   */
  public void tellAcknowledged() {
    for (Known.Has has : outbox.known().takeAcknowledged()) {
      if (sharing.offers(has.key().object().function()) || copies.isTombstone(has.key())) {
        acknowledged.acknowledged(has.key(), has.version(), has.asOfMs());
      }
    }
  }
}
