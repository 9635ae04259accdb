package io.miso.node.replication.peer;

import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.grpc.replication.v1.RightsRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.debounce.Delta;
import io.miso.node.engine.debounce.Versions;
import io.miso.node.engine.rights.GiveRights;
import io.miso.node.engine.rights.RightsQuestion;
import io.miso.node.engine.table.Intake;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.function.FunctionView;
import io.miso.node.function.RowExchange;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.antientropy.AntiEntropy;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.RightsExchange;
import io.miso.node.replication.exchange.SummaryExchange;
import io.miso.node.replication.fetch.FetchTarget;
import io.miso.node.replication.fetch.PeerFetches;
import io.miso.node.replication.fetch.Question;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.log.LogWriter;
import io.miso.node.replication.outbox.LogReview;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.peer.Shipping.BatchRateLimiter;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.NodeSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The conversation with one peer: what it is told, when, and over which stream. Pure but for the stream, which takes its frames; time
 * is an input. What was not acknowledged outlives a broken stream; what was asked does not.
 */
public final class Peer {

  /** What a peer asks of its surroundings. */
  public interface Effects {

    /** Has {@link Peer#wake} called after so long. */
    void wakeAfter(long ms);

    /** Has {@link Peer#flushFetches} called soon. Thread-safe. */
    default void wakeForFetches() {}

    /** Returns the number of peers that receive a function's deltas. */
    int receivers(String function);

    /** The peer had this version of a copy that may be needed no more, at that time or later. */
    void acknowledged(CrdtKey key, long version, long asOfMs);

    /**
     * Runs the action once what was joined and written before is as safe here as it gets.
     *
     * @param action told whether that is as safe as the settings want it
     */
    void whenSafe(Consumer<Boolean> action);

    /** Whether the heap of this node is full. */
    default boolean isFull() {
      return false;
    }

    /** The time of this node, in milliseconds since the epoch; 0 where it is not told. */
    default long timeMs() {
      return 0;
    }

    /** The peer has this time now. */
    default void hasTime(long millis) {}

    /** Has a copy here give rights; the action runs once it has, or at once where there is no copy. */
    default void give(CrdtKey key, GiveRights gift, Runnable given) {
      given.run();
    }

    /** Checks, through the actor, that all local writes to the function have reached its outbox, and that no request waits. */
    default void checkIdle(String function, Consumer<Boolean> result) {
      result.accept(false);
    }

    /** The peer offers its rights in a counter. */
    default void offered(CrdtKey key) {}
  }

  private final Copies copies;
  private final PeerTraffic traffic;
  private final Effects effects;
  private final Outbox outbox;
  private final Shipping shipping;
  private final EvictedTransfers evicted;
  private final BulkTransfers bulk;
  private final List<PeerCore.Drain> drainsAfterBulk = new ArrayList<>();
  private final IncomingBulk incomingBulk = new IncomingBulk();
  private final BatchRateLimiter pace;
  private final StreamInUse stream;
  private final AntiEntropy antiEntropy;
  private final PeerFetches fetches;
  private final RightsExchange rights = new RightsExchange();
  private final RowExchange rows;
  private final TheirRow theirRow;
  private PeerIdentity identity;
  private long attachedAtMs;
  private boolean bulkCompleted;

  public Peer(
      NodeSettings settings,
      PeerIdentity identity,
      Supplier<FunctionView> view,
      Copies copies,
      PeerTraffic traffic,
      Liveness liveness,
      Effects effects) {
    NodeSettings.Replication replication = settings.replication();
    this.identity = identity;
    this.theirRow = new TheirRow(view);
    this.rows = new RowExchange(settings, view, identity.rowReceiver());
    this.copies = copies;
    this.traffic = traffic;
    this.effects = effects;
    this.outbox = new Outbox(
        Outbox.Bounds.of(replication, identity.maxFrameBytes()),
        new LogReview(copies, replication.collectAfter()));
    this.bulk = new BulkTransfers(outbox, copies, identity.toString(), () -> bulkCompleted = true);
    this.evicted = new EvictedTransfers(outbox, copies);
    this.shipping = new Shipping(identity, outbox, copies, evicted, traffic, this::isUnwanted);
    this.pace = new BatchRateLimiter(replication.batchesPerSecond());
    this.stream = new StreamInUse(liveness, traffic);
    // By ids, which are random: no two pairs keep step, and a simulation stays repeatable.
    FunctionRow ownRow = view.get().ownRow();
    traffic.ownRow(ownRow);
    SplittableRandom jitter =
        new SplittableRandom(identity.id().low() + 31L * ownRow.getNodeId().hashCode());
    this.antiEntropy = new AntiEntropy(
        replication, ownRow, outbox, traffic, copies, jitter, this::send, effects::acknowledged);
    this.fetches =
        new PeerFetches(settings.restore(), identity, ownRow, copies, traffic, new FetchLink());
  }

  private final class FetchLink implements PeerFetches.Link {
    @Override
    public void send(PeerFrame frame) {
      stream.send(frame);
    }

    @Override
    public boolean isReachable(long nowMs) {
      return reachable(nowMs);
    }

    @Override
    public void wake() {
      effects.wakeForFetches();
    }

    @Override
    public void answerLater(RestoreRequest request, long nowMs) {
      answer(request, nowMs);
    }

    @Override
    public void afterCommit(Runnable action) {
      whenSafe(isSaved -> action.run());
    }

    @Override
    public boolean replicates(String function) {
      return antiEntropy.isPeerKnown() && !isUnwanted(function);
    }

    @Override
    public BooleanSupplier progress(String function) {
      if (antiEntropy.isFilling(function)) {
        bulk.restartIfYoung(function);
      }
      return antiEntropy.progress(function, bulk.nextCompleted(function));
    }

    @Override
    public void checkDelivered(String function, Consumer<Boolean> result) {
      effects.checkIdle(
          function,
          isIdle -> result.accept(isIdle
              && !antiEntropy.withheld().isFull()
              && !outbox.undelivered().has(function)));
    }
  }

  FetchTarget fetchTarget() {
    return fetches.target();
  }

  /** Handles a fetch frame that has no states and needs none. Returns false, and does nothing, for any other frame. Starts no timer. */
  boolean takeStateless(PeerFrame frame, long nowMs) {
    if (frame.hasFetchAnswer() && frame.getFetchAnswer().getUpdatesCount() == 0) {
      // First, because the answer sends further questions only to a peer that is reachable.
      heard(frame, nowMs);
      fetches.answered(frame.getFetchAnswer(), nowMs);
      return true;
    }
    boolean isAnswered =
        frame.hasFetchRequest() && fetches.respondIfAbsent(frame.getFetchRequest());
    if (isAnswered) {
      heard(frame, nowMs);
    }
    return isAnswered;
  }

  void flushFetches(long nowMs) {
    fetches.flush(nowMs);
  }

  public PeerIdentity identity() {
    return identity;
  }

  /** How much waits for it here. */
  Outbox.Load load() {
    return outbox.load();
  }

  /** Whether this is the stream in use; frames and ends of those before mean nothing any more. */
  public boolean uses(StreamLink link) {
    return link == stream.link();
  }

  /** A stream passed the handshake; it replaces the one before. */
  public void attached(PeerIdentity who, StreamLink link, long nowMs) {
    attachedAtMs = nowMs;
    StreamLink before = stream.link();
    if (before != null) {
      replaced();
      before.end(Frames.goodbye(Goodbye.Reason.DUPLICATE_STREAM, ""));
    }
    if (who.incarnation() != identity.incarnation()) {
      outbox.peerRestarted();
      evicted.fail();
    }
    identity = who;
    shipping.attached(who);
    antiEntropy.attached(who);
    stream.opened(link, nowMs);
    pace.reset();
    if (effects.isFull()) {
      // Before the row, after which the peer sends states.
      send(heartbeat());
    }
    rows.attached(who.rowReceiver(), nowMs).forEach(this::send);
    fetches.attached(who, nowMs);
    rights.again().forEach(this::send);
  }

  /** The stream ended. Where another one is to take its place, who waits for the peer waits on. */
  public void detached(long nowMs) {
    if (stream.ended(nowMs)) {
      replaced();
    } else {
      lost();
    }
  }

  /** Closes the stream, if there is one. */
  public void close() {
    stream.close();
    lost();
  }

  /** A frame came. */
  public void heard(PeerFrame frame, long nowMs) {
    stream.heard(frame, nowMs);
  }

  /** Deltas of one function for this peer, unless it said meanwhile that it does not want them. Several go in one batch. */
  public void enqueue(Map<CrdtKey, Delta> deltas, long nowMs) {
    String function = deltas.keySet().iterator().next().object().function();
    if (!antiEntropy.isUnwanted(function)) {
      Map<CrdtKey, Delta> readable = new LinkedHashMap<>(deltas);
      readable.keySet().removeIf(key -> !identity.reads(key.type()));
      outbox.add(antiEntropy.sent(readable));
      ship(nowMs);
    }
  }

  /** Queues log entries of one function, unless the peer has said meanwhile that it does not want it. */
  public void append(List<LogEntry> entries, long nowMs) {
    if (antiEntropy.isUnwanted(entries.get(0).function())) {
      return;
    }
    for (LogEntry entry : identity.readsCells() ? entries : LogWriter.withoutCells(entries)) {
      if (identity.readsLog() && !antiEntropy.withheld().isFull()) {
        outbox.log().append(entry);
      } else {
        LogWriter.forEachTransaction(
            entry.records(), deltas -> outbox.add(antiEntropy.sent(deltas)));
      }
    }
    ship(nowMs);
  }

  /** The peer is to say whether it has all of a copy, which this node is to drop; one that nobody waits for is not asked. */
  public void confirm(CrdtKey key, long nowMs) {
    if (reachable(nowMs) && identity.reads(key.type())) {
      antiEntropy.confirm(key);
      ship(nowMs);
    }
  }

  /** This node's own row changed. */
  public void ownRow(FunctionRow changed, long nowMs) {
    traffic.ownRow(changed);
    send(rows.row(changed, nowMs));
    antiEntropy.ownRow(changed, nowMs);
    fetches.ownRow(changed, nowMs);
    ship(nowMs);
  }

  /** Sends a frame where there is a stream for it. */
  public void send(PeerFrame frame) {
    stream.send(frame);
  }

  /**
   * Has the peer told what this node holds now of what is covered.
   *
   * @param over told true once the peer has it; false where nobody waits for this peer, its stream breaks before, it has no room, or
   *     it is sent nothing, since it has not said itself yet that it wants the function
   */
  public void sync(Covered covered, Consumer<Boolean> over, long nowMs) {
    if (!reachable(nowMs) || isUnwanted(covered.object().function())) {
      over.accept(false);
      return;
    }
    boolean inVain = false;
    // Local changes are queued, so only joined states may be missing, unless entries were dropped.
    boolean hasGap = outbox.log().gaps().has(covered.object().function());
    boolean isCovered =
        !hasGap && outbox.known().coverage().covers(covered.object().function());
    if (isCovered && covered.onlyLocalWrites()) {
      outbox.whenAcknowledged(covered, over);
      ship(nowMs);
      return;
    }
    Map<CrdtKey, Long> joined = new LinkedHashMap<>();
    List<Copies.Copy> replicas = copies.covered(covered);
    boolean hasAllLive = !hasGap && antiEntropy.hasAllLive(covered.object().function());
    for (Copies.Copy copy : replicas) {
      if (hasAllLive && copy.latest().isLive() && copy.latest().version() != Versions.EVICTED) {
        continue;
      }
      if (antiEntropy.isInVain(copy, nowMs)) {
        inVain = true;
      } else if (!isCovered || !copy.latest().isLive() || copy.latest().joinedVersion() > 0) {
        joined.put(copy.key(), hasGap ? copy.latest().version() : copy.latest().joinedVersion());
      }
    }
    // After the replicas in memory, so that one that is being evicted is not missed.
    Optional<LongPredicate> unsettled =
        covered.crdt() == null ? antiEntropy.unsettled(covered.object()) : Optional.empty();
    outbox.bring(joined);
    if (inVain) {
      over.accept(false);
    } else if (unsettled.isPresent()) {
      evicted.start(covered.object(), unsettled.get(), over);
    } else {
      outbox.whenAcknowledged(covered, over);
    }
    ship(nowMs);
  }

  /** Returns true if the peer cannot decode some of the covered content. A {@link #sync} brings it only the rest. */
  boolean cannotDecode(Covered covered) {
    return copies.hides(covered);
  }

  /** Whether the peer is there, and has no room for more. */
  public boolean isFull() {
    return stream.isOpen() && antiEntropy.withheld().isFull();
  }

  /**
   * Whether a full node takes whatever the peer sends of a CRDT: where it asked for it, and has no answer yet, or where the peer would take the refusal for a batch that was
   * lost, and send it again and again, after the CRDT was deleted as well.
   */
  public boolean isAlwaysTaken(CrdtKey key) {
    return !identity.knowsRefusals() || fetches.isAsked(key);
  }

  /**
   * Sends the covered changes that are queued now, without the usual pause between batches.
   *
   * @param over receives true once they are acknowledged, and false if the peer is unreachable or does not take them
   */
  void awaitQueued(Predicate<CrdtKey> covers, Consumer<Boolean> over, long nowMs) {
    if (reachable(nowMs)) {
      outbox.whenAcknowledged(covers, over);
      ship(nowMs);
    } else {
      over.accept(false);
    }
  }

  /** Ends a wait of {@link #sync} or {@link #awaitQueued} without telling. */
  public void stopWaiting(Consumer<Boolean> over) {
    outbox.stopWaiting(over);
    evicted.stop(over);
  }

  /**
   * Runs the action once the covered changes are acknowledged, or the peer is unreachable. If some were left to
   * anti-entropy it never runs, so the caller needs a timeout.
   */
  public void drain(Predicate<CrdtKey> covers, Runnable drained, long nowMs) {
    if (reachable(nowMs)) {
      awaitDrain(new PeerCore.Drain(covers, drained));
      ship(nowMs);
    } else {
      drained.run();
    }
  }

  private void awaitDrain(PeerCore.Drain drain) {
    outbox.whenAcknowledged(drain.covers(), acknowledged -> {
      if (acknowledged && outbox.log().hasDropped(drain.covers())) {
        drainsAfterBulk.add(drain);
      } else if (!acknowledged || !outbox.undelivered().hasShed(drain.covers())) {
        drain.drained().run();
      }
    });
  }

  /** Asks the peer for its replicas. A suspected peer is asked too, but the question does not wait for it. */
  public void ask(Question question, long nowMs) {
    fetches.ask(question, nowMs);
  }

  /**
   * Asks the peer for rights in a bounded counter.
   *
   * @param answered run once its answer is joined; at once where nobody waits for this peer, or it knows no such question
   */
  public void askForRights(RightsQuestion question, Runnable answered, long nowMs) {
    if (identity.givesRights() && reachable(nowMs)) {
      send(rights.ask(question, answered));
    } else {
      answered.run();
    }
  }

  /** A copy here is about to go: the peer may ask for its rights. */
  public void offerRights(CrdtKey key) {
    if (identity.givesRights()) {
      send(RightsExchange.offer(key));
    }
  }

  /**
   * Acknowledges a batch whose states are joined.
   *
   * @param untaken the states that were not joined
   * @param ofTombstones at least those of the states whose local replicas are tombstones
   */
  public void joined(
      Batch batch, BatchRefusal untaken, Collection<Incoming> ofTombstones, long nowMs) {
    if (Intake.count(untaken) > 0) {
      fetches.fellBehind();
    }
    boolean endsBulk = incomingBulk.received(batch, nowMs);
    Map<CrdtKey, Long> left = antiEntropy.leftovers().received(ofTombstones);
    long sequence = batch.getSequence();
    whenSafe(isSaved -> {
      antiEntropy.leftovers().compare(left);
      send(
          Intake.count(untaken) == 0
              ? Frames.acknowledgement(sequence, isSaved)
              : Frames.refusal(sequence, isSaved, untaken));
      if (endsBulk) {
        antiEntropy.incomingBulkCompleted(nowMs);
      }
    });
    ship(nowMs);
  }

  /**
   * Handles a frame whose rows or states are merged. A batch goes to {@link #joined} instead.
   *
   * @throws MalformedStateException if this node cannot read a state in it
   */
  public void take(PeerFrame frame, long nowMs) throws MalformedStateException {
    switch (frame.getFrameCase()) {
      case FUNCTION_ROW ->
        theirRow
            .taken(frame.getFunctionRow())
            .ifPresent(taken -> antiEntropy.peerRow(taken, nowMs));
      case BATCH -> throw new IllegalArgumentException("a batch must be joined first");
      case BATCH_REFUSAL -> {
        antiEntropy.full(true, shipping::isAsked, nowMs);
        shipping.refused(frame.getBatchRefusal(), antiEntropy.withheld(), nowMs);
      }
      case BATCH_ACKNOWLEDGEMENT -> shipping.acknowledged(frame.getBatchAcknowledgement(), nowMs);
      case RESTORE_REQUEST -> answer(frame.getRestoreRequest(), nowMs);
      case CATCH_UP_REQUEST -> {
        frame.getCatchUpRequest().getFunctionsMap().keySet().forEach(this::beginCoverage);
        fetches.take(frame, nowMs);
      }
      case RESTORE_ANSWER, FETCH_REQUEST, FETCH_ANSWER, CAUGHT_UP, PASSIVE_REQUEST, PASSIVE ->
        fetches.take(frame, nowMs);
      case RIGHTS_REQUEST -> give(frame.getRightsRequest());
      case RIGHTS_ANSWER -> rights.answered(frame.getRightsAnswer());
      case RIGHTS_OFFER -> effects.offered(RightsExchange.counter(frame.getRightsOffer()));
      case DIGESTS -> antiEntropy.take(frame.getDigests(), nowMs);
      case SUMMARY_REQUEST ->
        send(Frames.summaryAnswer(SummaryExchange.answer(frame.getSummaryRequest(), copies)));
      case SUMMARY_ANSWER -> shipping.answered(frame.getSummaryAnswer(), nowMs);
      case HEARTBEAT -> {
        antiEntropy.full(frame.getHeartbeat().getFull(), shipping::isAsked, nowMs);
        rows.heard(frame.getHeartbeat(), nowMs).forEach(this::send);
        if (frame.getHeartbeat().getTimeMs() > 0) {
          effects.hasTime(frame.getHeartbeat().getTimeMs());
        }
        theirRow
            .missed(frame.getHeartbeat(), antiEntropy.isPeerKnown(), identity)
            .ifPresent(missed -> antiEntropy.peerRow(missed, nowMs));
      }
      case FUNCTION_TABLE,
          KNOWN_NODES,
          GOODBYE,
          HELLO,
          REDIRECT,
          BROADCAST,
          BROADCAST_HANDLED,
          FRAME_NOT_SET -> {
        // These are for membership or pub/sub, or from a later version.
        return;
      }
    }
    antiEntropy.tellAcknowledged();
    fetches.progressed();
    ship(nowMs);
  }

  private void beginCoverage(String function) {
    if (antiEntropy.isPeerKnown()
        && !isUnwanted(function)
        && !antiEntropy.withheld().isFull()) {
      whenSafe(outbox.known().coverage().queuing(function));
    }
  }

  /** What a function was answered here just now may be what it looks for there: that is waited for, and nothing else. */
  private void answer(RestoreRequest request, long nowMs) {
    if (copies.areSaved(request.getAddress())) {
      shipping.answer(request, antiEntropy::unsettled, this::send);
      return;
    }
    whenSafe(isSaved -> {
      shipping.answer(request, antiEntropy::unsettled, this::send);
      ship(nowMs);
    });
  }

  /** What is given is told once it is on disk, and by the state alone. */
  private void give(RightsRequest request) throws MalformedStateException {
    effects.give(
        RightsExchange.counter(request),
        RightsExchange.gift(request),
        () -> whenSafe(isSaved -> send(RightsExchange.answer(request, copies))));
  }

  /** Runs the action where the stream is still the same. */
  private void whenSafe(Consumer<Boolean> action) {
    StreamLink from = stream.link();
    effects.whenSafe(isSaved -> {
      if (from == stream.link()) {
        action.accept(isSaved);
      }
    });
  }

  /** The heartbeat is due. The stream of a peer that was silent for too long is taken for broken instead, which leads to a new one. */
  public void tick(long nowMs) {
    outbox.shed(copies::isHere);
    fetches.tick(nowMs, effects.isFull());
    StreamLink open = stream.link();
    if (open == null) {
      if (stream.isNextMissing(nowMs)) {
        lost();
      }
      return;
    }
    if (stream.lost(nowMs)) {
      detached(nowMs);
      open.abandon(new TimeoutException("no frame received for " + stream.silentMs(nowMs) + " ms"));
    } else {
      send(heartbeat());
      outbox.resendOverdue(nowMs);
      if ((bulk.isRunning() && !isFull()) || incomingBulk.status(nowMs).isPresent()) {
        antiEntropy.postpone(nowMs);
      }
      antiEntropy.tick(nowMs, effects.isFull());
      ship(nowMs);
    }
  }

  /** Returns how long the current stream has been open, or 0 if there is none. */
  public long connectedForMs(long nowMs) {
    return stream.link() == null ? 0 : nowMs - attachedAtMs;
  }

  private PeerFrame heartbeat() {
    return Frames.heartbeat(rows.heartbeat(), effects.isFull(), effects.timeMs());
  }

  /** The gap between two batches is over. */
  public void wake(long nowMs) {
    pace.woken();
    ship(nowMs);
  }

  public PeerStatus status(long nowMs) {
    PeerStatus.Builder status = PeerStatus.newBuilder()
        .setNode(identity.label())
        .setReachability(stream.reachability(nowMs))
        .setSilentMs(stream.silentMs(nowMs))
        .setStopped(stream.isStopped())
        .setEncrypted(stream.isEncrypted())
        .setUnacknowledged((int) Math.min(
            Integer.MAX_VALUE,
            outbox.unacknowledged() + outbox.log().gaps().droppedCrdts(copies::count)))
        .setFull(isFull())
        .setWithheld(antiEntropy.withheld().size());
    bulk.status().ifPresent(status::addBulkTransfers);
    incomingBulk.status(nowMs).ifPresent(status::addBulkTransfers);
    traffic.into(status, outbox.undelivered(), nowMs);
    return status.build();
  }

  private boolean isUnwanted(String function) {
    return antiEntropy.isUnwanted(function);
  }

  /** Sends nothing before the peer's row arrives, because its functions may have changed since the last stream. */
  private void ship(long nowMs) {
    boolean isReady = stream.isOpen() && antiEntropy.isPeerKnown();
    boolean continues = evicted.advance();
    if (isReady) {
      continues |= advanceBulk(nowMs);
    }
    while (isReady && stream.isOpen() && (outbox.isAwaited() || !pace.waits(nowMs, effects))) {
      Optional<PeerFrame> frame = shipping.next(nowMs);
      if (frame.isEmpty()) {
        break;
      }
      if (frame.get().hasBatch()) {
        pace.sent(
            nowMs,
            shipping.functionsSent().stream().mapToInt(effects::receivers).max().orElse(1));
      }
      send(frame.get());
    }
    outbox.log().trim(copies::count);
    if (continues) {
      effects.wakeAfter(1);
    }
  }

  /** Returns true if the transfer should continue soon. */
  private boolean advanceBulk(long nowMs) {
    if (bulkCompleted) {
      bulkCompleted = false;
      antiEntropy.bulkCompleted(incomingBulk.status(nowMs).isPresent(), nowMs);
      fetches.progressed();
      takeDrains().forEach(this::awaitDrain);
    }
    return !antiEntropy.withheld().isFull() && (bulk.advance(nowMs) || bulkCompleted);
  }

  /** What was under way goes out on the next stream, questions too. */
  private void replaced() {
    outbox.streamReplaced();
    pauseTransfers();
    fetches.streamReplaced();
    antiEntropy.streamLost();
  }

  private void lost() {
    outbox.streamLost();
    pauseTransfers();
    evicted.fail();
    antiEntropy.streamLost();
    fetches.streamLost();
    rights.streamLost();
    takeDrains().forEach(drain -> drain.drained().run());
  }

  private void pauseTransfers() {
    outbox.log().trim(copies::count);
    incomingBulk.streamLost();
    bulk.streamLost();
  }

  private List<PeerCore.Drain> takeDrains() {
    List<PeerCore.Drain> drains = List.copyOf(drainsAfterBulk);
    drainsAfterBulk.clear();
    return drains;
  }

  private boolean reachable(long nowMs) {
    return stream.reachability(nowMs) == Reachability.REACHABLE;
  }
}
