package io.miso.node.replication.peer;

import io.miso.grpc.node.v1.PeerComparison;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.replication.v1.Batch;
import io.miso.grpc.replication.v1.BatchRefusal;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.replication.v1.Digests;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.Goodbye;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.grpc.replication.v1.RestoreRequest;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.heap.Fullness;
import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.Intake;
import io.miso.node.function.FunctionView;
import io.miso.node.function.RowExchange;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.audit.Audit;
import io.miso.node.replication.audit.DigestTable;
import io.miso.node.replication.audit.Verification;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.exchange.RightsExchange;
import io.miso.node.replication.exchange.SummaryExchange;
import io.miso.node.replication.fetch.FetchTarget;
import io.miso.node.replication.fetch.PeerFetches;
import io.miso.node.replication.log.LogEntry;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.position.Feeds;
import io.miso.node.replication.position.Joined;
import io.miso.node.replication.position.Positions;
import io.miso.node.replication.position.Reports;
import io.miso.node.replication.rights.PeerRights;
import io.miso.node.replication.shipping.BatchRateLimiter;
import io.miso.node.replication.shipping.Outage;
import io.miso.node.replication.shipping.Pacing;
import io.miso.node.replication.shipping.Shipping;
import io.miso.node.replication.stream.Liveness;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.replication.sync.SyncOutcome;
import io.miso.node.replication.sync.SyncWait;
import io.miso.node.replication.uplink.PeerUplink;
import io.miso.node.replication.uplink.UplinkPacing;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteLink;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine for one peer, which decides what to send, when, and on which stream. Pure
 * except that it writes frames to the stream; time is an input. Unacknowledged changes survive a
 * broken stream, but pending requests do not.
 */
public final class Peer implements PeerRights.Link, PeerUplink.Link {

  /** The services that this state machine needs from its environment. */
  public interface Effects extends Pacing.Timer, Feeds.Effects, DeletionAnswers.Source {

    /** Schedules a call of {@link Peer#wake} after the delay. */
    @Override
    void wakeAfter(long ms);

    /** Returns true if the current call runs on an event loop, and so must not read replicas to send them. */
    boolean isOnLoop();

    /** Schedules a prompt call of {@link Peer#flushFetches}. Thread-safe. */
    default void wakeForFetches() {}

    /** See {@link Verification.Link#read}. */
    void readDigests(Set<String> functions, Consumer<DigestTable> then);

    /** Returns the time by the clock that the methods of {@link Peer} are given. */
    long steadyMs();

    /** See {@link Reports.Link#misses}. */
    default boolean misses(NodeId node) {
      return false;
    }

    /** See {@link Reports.Link#isSaved}. */
    default boolean isSaved() {
      return true;
    }

    /** Returns the number of peers that receive a function's deltas. */
    int receivers(String function);

    /**
     * Runs the action once all earlier joins and writes are as durable as this node can make them.
     *
     * @param isUnhurried true if it can wait some milliseconds to share a commit. Such an action may run on an event loop.
     * @param action receives true if they are as durable as the settings require
     */
    void whenSafe(boolean isUnhurried, Consumer<Boolean> action);

    /**
     * See {@link io.miso.node.engine.Engine#flushName}. The action runs in the actor, after the changes have reached the outbox. Returns false, and does
     * nothing, if the disk cannot be written.
     */
    default boolean flushName(
        ObjectKey object, String name, Consumer<Map<CrdtKey, Published>> flushed) {
      return false;
    }

    /** Returns the functions that must not grow on this node. */
    default Fullness fullness() {
      return Fullness.NONE;
    }

    /**
     * Returns this node's time in milliseconds since the epoch, or 0 if it is not shared with
     * peers.
     */
    default long timeMs() {
      return 0;
    }

    /** Reports the peer's current time. */
    default void hasTime(long millis) {}

    /** See {@link io.miso.node.replication.fetch.Fetches#mustRelay}. */
    default boolean mustRelay(ObjectKey object, String name) {
      return false;
    }

    /** See {@link io.miso.node.replication.fetch.Fetches#isRelayingCatchUp}. */
    default boolean isRelayingCatchUp(String function) {
      return false;
    }

    /** Fetches a name on the peer's behalf, and then runs the action in the actor. */
    default void relayFetch(ObjectKey object, String name, Runnable fetched) {
      fetched.run();
    }

    /** Returns the version of the peer's routes that this node has. */
    default long knownRoutesVersion() {
      return 0;
    }
  }

  /** A peer is behind if a change has waited this long for it, apart from the interval of an uplink. */
  private static final long BEHIND_AFTER_MS = 10_000;

  /** Within a site, audits are this many repair intervals apart. */
  private static final int REPAIR_INTERVALS_PER_AUDIT = 360;

  /**
   * A third node's change is forwarded after this many pauses between reports. One passes until that node has granted the peer the position, and one until the
   * peer has reported it. On an uplink, the position has to reach the peer through its site as well.
   */
  private static final int PAUSES_PER_FORWARD = 3;

  /** Null if the peer is a node of this site. A peer whose uplink changes gets a new state machine. */
  private final @Nullable SiteLink uplink;

  private final Copies copies;
  private final PeerTraffic traffic;
  private final Effects effects;
  private final Outbox outbox;
  private final Shipping shipping;
  private final Outage outage;
  private final IncomingBulk incomingBulk = new IncomingBulk();
  private final Pacing pace;
  private final StreamInUse stream;

  private final Feeds feeds;
  private final Reports reports;
  private final Audit audit;
  private final Verification verification;
  private final Supplier<FunctionView> view;
  private final PeerFetches fetches;
  private final DeletionAnswers deletions;
  private final RightsExchange rights = new RightsExchange();
  private final RowExchange rows;
  private final TheirRow theirRow;
  private PeerIdentity identity;
  private long attachedAtMs;
  private Fullness announcedFull = Fullness.NONE;
  private boolean announcedSaved = true;

  public Peer(
      NodeSettings settings,
      PeerIdentity identity,
      Supplier<FunctionView> view,
      Copies copies,
      Positions positions,
      PeerTraffic traffic,
      Liveness liveness,
      Effects effects) {
    this.uplink = identity.uplink();
    NodeSettings.Replication replication =
        uplink == null ? settings.replication() : settings.replication().on(uplink.terms());
    this.identity = identity;
    this.theirRow = new TheirRow(view);
    this.rows = new RowExchange(settings, view, identity.rowReceiver());
    this.copies = copies;
    this.traffic = traffic;
    this.effects = effects;
    this.deletions = new DeletionAnswers(copies, effects);
    this.view = view;

    long repairMs = replication.repairInterval().toMillis();
    this.feeds = new Feeds(
        replication,
        identity,
        copies,
        positions,
        (PAUSES_PER_FORWARD + (uplink == null ? 0 : 1)) * repairMs,
        effects);
    this.outbox = feeds.outbox();
    long scope = uplink == null ? 0 : uplink.scope(settings.site().name());
    this.reports = new Reports(identity, scope, repairMs, feeds, new ReportLink());
    this.outage = new Outage(outbox.bounds().maxEvicted());
    this.shipping = new Shipping(identity, feeds, copies, traffic);
    this.pace = uplink == null
        ? new BatchRateLimiter(replication.batchesPerSecond())
        : new UplinkPacing(uplink.terms());
    this.stream = new StreamInUse(
        liveness, traffic, pace, uplink != null && uplink.terms().compresses());
    // Seeded with the random node ids, so pairs do not run in lockstep and a simulation is
    // repeatable.
    FunctionRow ownRow = view.get().ownRow();
    traffic.ownRow(ownRow);
    SplittableRandom jitter =
        new SplittableRandom(identity.id().low() + 31L * ownRow.getNodeId().hashCode());
    Duration auditInterval = uplink == null
        ? replication.repairInterval().multipliedBy(REPAIR_INTERVALS_PER_AUDIT)
        : settings.site().idleRepairInterval();

    this.verification = new Verification(feeds, copies, traffic, new AuditLink());
    this.audit = new Audit(verification, auditInterval, jitter);
    reports.ownRow(ownRow);
    this.fetches =
        new PeerFetches(settings.restore(), identity, ownRow, copies, new FetchLink(positions));
  }

  private final class ReportLink implements Reports.Link {
    @Override
    public void send(PeerFrame frame) {
      Peer.this.send(frame);
    }

    @Override
    public boolean misses(NodeId node) {
      return effects.misses(node);
    }

    @Override
    public boolean mayLink() {
      FunctionRow row = view.get().row(identity.id());
      return (row != null && row.getHasUplinks())
          || !view.get().sites().children().isEmpty();
    }

    @Override
    public boolean isSaved() {
      return effects.isSaved();
    }
  }

  private final class AuditLink implements Verification.Link {
    @Override
    public void send(Digests frame) {
      stream.send(Frames.digests(frame));
      ship();
    }

    @Override
    public Set<String> shared() {
      Set<String> both = new TreeSet<>(FunctionView.wantedIn(view.get().ownRow()));
      both.retainAll(feeds.wanted());
      return both;
    }

    @Override
    public void ship() {
      Peer.this.ship(nowMs());
    }

    @Override
    public void read(Set<String> functions, Consumer<DigestTable> then) {
      effects.readDigests(functions, then);
    }

    @Override
    public Optional<PeerComparison.Result> obstacle() {
      if (!reachable(nowMs()) || !feeds.isPeerKnown()) {
        return Optional.of(PeerComparison.Result.OFFLINE);
      }
      return feeds.isFull() || effects.fullness().isFull()
          ? Optional.of(PeerComparison.Result.FULL)
          : Optional.empty();
    }

    @Override
    public int receivers(String function) {
      return effects.receivers(function);
    }

    @Override
    public long timeMs() {
      return effects.timeMs();
    }

    @Override
    public long nowMs() {
      return effects.steadyMs();
    }
  }

  private final class FetchLink implements PeerFetches.Link {
    private final Positions positions;

    private FetchLink(Positions positions) {
      this.positions = positions;
    }

    @Override
    public long intactSince(String function) {
      return uplink == null ? positions.intactSince(function) : 0;
    }

    @Override
    public void caughtUp(String function, long intactSince) {
      if (uplink == null) {
        positions.noteCaughtUp(function, intactSince);
      }
    }

    @Override
    public void send(PeerFrame frame) {
      Peer.this.send(frame);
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
      if (request.hasDeletions()) {
        answerDeletions(request, nowMs);
      } else {
        answer(request, nowMs);
      }
    }

    @Override
    public boolean mustRelay(ObjectKey object, String name) {
      return effects.mustRelay(object, name);
    }

    @Override
    public boolean isRelayingCatchUp(String function) {
      return effects.isRelayingCatchUp(function);
    }

    @Override
    public boolean mayOvertake(CrdtAddress address, long nowMs) {
      return Peer.this.mayOvertake(address, nowMs);
    }

    @Override
    public void afterCommit(Runnable action) {
      whenSafe(false, isSaved -> action.run());
    }

    @Override
    public boolean replicates(String function) {
      return feeds.isPeerKnown() && !isUnwanted(function);
    }

    @Override
    public BooleanSupplier progress(String function) {
      return feeds.catchUp(function, effects.steadyMs());
    }
  }

  FetchTarget fetchTarget() {
    return fetches.target();
  }

  /** Thread-safe. See {@link Feeds#tombstones}. */
  long tombstones(String function) {
    return feeds.tombstones(function);
  }

  Outage outage() {
    return outage;
  }

  boolean hasStream() {
    return stream.isOpen();
  }

  void flushFetches(long nowMs) {
    fetches.flush(nowMs);
  }

  @Override
  public PeerIdentity identity() {
    return identity;
  }

  /** Returns the size of the peer's outbox. */
  Outbox.Load load() {
    return outbox.load();
  }

  Outbox.Occupancy occupancy() {
    return outbox.occupancy();
  }

  /** Returns true if this is the current stream. Events of earlier streams are ignored. */
  @Override
  public boolean uses(StreamLink link) {
    return link == stream.link();
  }

  /** Adopts a stream that has passed the handshake, in place of the previous one. */
  public void attached(PeerIdentity who, StreamLink link, long nowMs) {
    attachedAtMs = nowMs;
    outage.end();
    StreamLink before = stream.link();
    if (before != null) {
      replaced();
      before.end(Frames.goodbye(Goodbye.Reason.DUPLICATE_STREAM, ""));
    }
    if (who.incarnation() != identity.incarnation() || who.nonce() != identity.nonce()) {
      feeds.peerRestarted();
    }
    if (identity.knowsDocuments() && !who.knowsDocuments()) {
      // It was rolled back. The scan after its restart replaces the queue.
      outbox.dropFunctions(function -> true);
    }
    identity = who;
    shipping.attached(who);
    if (link.followsRecovery()) {
      audit.request(nowMs);
    }

    stream.opened(link, nowMs);
    pace.reset();
    announcedFull = Fullness.NONE;
    announcedSaved = true;
    if (uplink != null) {
      theirRow.reset();
    }
    if (hasUnannouncedState()) {
      // Before the membership record, after which the peer starts to send states.
      sendHeartbeat(false);
    }
    rows.attached(who.rowReceiver(), nowMs).forEach(this::sendMembership);
    reports.attached(who, view.get().row(who.id()), nowMs);
    fetches.attached(who, nowMs);
    rights.again().forEach(this::send);
  }

  /**
   * Handles the end of the stream. Waits for the peer continue if a replacement stream is expected.
   */
  public void detached(long nowMs) {
    if (stream.ended(nowMs)) {
      replaced();
    } else {
      lost();
    }
  }

  /** See {@link Feeds#replaceQueueByScans}. */
  void replaceQueueByScans() {
    assert !hasStream() : "changes are in flight";
    feeds.replaceQueueByScans();
  }

  /** Closes the stream, if there is one. */
  public void close() {
    stream.close();
    lost();
  }

  /** Records the arrival of a frame. */
  public void heard(PeerFrame frame, long nowMs) {
    stream.heard(frame, nowMs);
  }

  /**
   * Queues log entries of one function, unless the peer has said meanwhile that it does not want it.
   *
   * @param index their place in this node's log
   * @param isRelayed true if other peers do not get them
   */
  public void append(List<LogEntry> entries, long index, boolean isRelayed, long nowMs) {
    String function = entries.get(0).function();
    if (isUnwanted(function)) {
      return;
    }
    for (LogEntry entry : identity.knowsDocuments() ? entries : withKnownTypes(entries)) {
      if (uplink != null && !entry.keys().stream().allMatch(key -> copies.maySend(key))) {
        // It was encoded for an earlier grant. The first scan under this one makes up for it.
        continue;
      }
      if (stream.reachability(nowMs) == Reachability.UNREACHABLE && !outage.admits(entry)) {
        outbox.log().replaceByScan(entry);
      } else {
        outbox.log().append(entry);
      }
    }
    feeds.appended(function, index, isRelayed);
    ship(nowMs);
  }

  /** The scan after the peer's upgrade sends the rest; see {@link Reports}. */
  private List<LogEntry> withKnownTypes(List<LogEntry> entries) {
    return entries.stream()
        .flatMap(entry -> entry.only(identity::knows).stream())
        .toList();
  }

  /** See {@link Feeds#defer}. */
  void defer(Joined joined, long nowMs) {
    feeds.defer(joined, nowMs);
  }

  /** See {@link Reports#confirm}. Does nothing unless the peer is reachable. */
  public void confirm(String function, LongConsumer confirmed, long nowMs) {
    if (reachable(nowMs) && !copies.withholdsTypes(function)) {
      reports.confirm(function, confirmed, nowMs);
    }
  }

  /** See {@link Reports#hurry}. */
  void hurryReport(String function) {
    reports.hurry(function);
  }

  /** Asks the peer for a sign of life. */
  void probe() {
    sendHeartbeat(true);
  }

  /** Handles a change of this node's membership record. */
  @Override
  public void ownRow(FunctionRow changed, long nowMs) {
    traffic.ownRow(changed);
    send(rows.row(changed, nowMs));

    reports.ownRow(changed);
    reports.update(nowMs);
    fetches.ownRow(changed, nowMs);
    ship(nowMs);
  }

  /** See {@link PeerFetches#catchUpAgain}. */
  void catchUpAgain(Predicate<String> functions, long nowMs) {
    fetches.catchUpAgain(functions, nowMs);
  }

  /** Sends a frame if there is a stream. */
  @Override
  public void send(PeerFrame frame) {
    stream.send(shipping.prepare(frame));
  }

  /** Sends the peer the covered data that this node has now. */
  SyncWait sync(Covered covered, Consumer<SyncOutcome> over, long nowMs) {
    SyncWait wait = new SyncWait(feeds, covered.object().function(), over);
    if (!reachable(nowMs)) {
      wait.end(SyncOutcome.FAILED);
    } else if (isUnwanted(covered.object().function())) {
      wait.end(SyncOutcome.UNANNOUNCED);
    } else if (!copies.maySend(covered.object(), covered.name())
        || copies.withholdsTypes(covered)) {
      wait.end(SyncOutcome.INCOMPLETE);
    } else {
      feeds.sync(covered, wait.delivery, nowMs);
      ship(nowMs);
    }
    return wait;
  }

  /** Sends the peer the tombstones of a function that this node has now. */
  SyncWait syncTombstones(String function, Consumer<SyncOutcome> over, long nowMs) {
    SyncWait wait = new SyncWait(feeds, function, over);
    if (!reachable(nowMs) || !feeds.isPeerKnown() || (uplink != null && isUnwanted(function))) {
      wait.end(SyncOutcome.FAILED);
    } else {
      feeds.whenTombstonesSaved(function, wait.delivery, nowMs);
      ship(nowMs);
    }
    return wait;
  }

  /** Sends the peer, without the usual delays, everything that this node's disk has of a function. */
  void deliver(String function, Consumer<SyncOutcome> over, long nowMs) {
    if (stream.isOpen() && (feeds.isFull(function) || copies.withholdsTypes(function))) {
      over.accept(SyncOutcome.INCOMPLETE);
    } else if (!reachable(nowMs) || !feeds.isPeerKnown() || isUnwanted(function)) {
      over.accept(SyncOutcome.FAILED);
    } else {
      feeds.deliverNow(function, new SyncWait(feeds, function, over).delivery, nowMs);
      ship(nowMs);
    }
  }

  /**
   * Brings the peer's positions up to everything that this node's disk has, in the functions whose log it follows.
   *
   * @param over runs at the end, or never if the peer stops replying
   */
  void updatePositions(Runnable over, long nowMs) {
    List<String> functions =
        feeds.wanted().stream().filter(feeds::isTailing).sorted().toList();
    Runnable updated = Countdowns.of(functions.size() + 1, over);
    for (String function : functions) {
      deliver(
          function,
          outcome -> {
            if (outcome == SyncOutcome.SAVED) {
              reports.reportNow(function, updated, effects.steadyMs());
            } else {
              updated.run();
            }
          },
          nowMs);
    }
    updated.run();
  }

  /** See {@link Verification#start}. */
  void verify(String function, long deadlineMs, Consumer<PeerComparison> over) {
    verification.start(function, deadlineMs, over);
  }

  /** See {@link Feeds#forwardNow}. */
  void forwardNow(long nowMs) {
    feeds.forwardNow(nowMs);
    ship(nowMs);
  }

  /** Returns true if changes have waited long for the peer, if it refuses some, or if either node lacks much. */
  @Override
  public boolean isBehind(long nowMs) {
    long intervalMs = uplink == null ? 0 : uplink.terms().interval().toMillis();
    return feeds.isScanning()
        || feeds.isWithholding()
        || incomingBulk.status(nowMs).isPresent()
        || (outbox.waitingStates() > LogEntry.MAX_RECORDS && !identity.hasLongInterval())
        || nowMs - outbox.undelivered().oldestMs().orElse(nowMs) > BEHIND_AFTER_MS + intervalMs;
  }

  /** Returns true if the peer is connected and refuses the growth of some function. */
  public boolean isFull() {
    return stream.isOpen() && feeds.isFull();
  }

  /**
   * Returns true if this node accepts the peer's states of a CRDT even when its heap is full. It
   * does so while its own fetch of the CRDT is pending.
   */
  public boolean isAlwaysTaken(CrdtKey key) {
    return fetches.isAsked(key);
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

  /** Cancels a wait of {@link #awaitQueued} without calling its callback. */
  public void stopWaiting(Consumer<Boolean> over) {
    feeds.stopWaiting(over);
  }

  /**
   * Runs the action once the covered changes are acknowledged, or the peer is unreachable. A scan may take long, so
   * the caller needs a timeout.
   */
  public void drain(Predicate<CrdtKey> covers, Runnable drained, long nowMs) {
    if (reachable(nowMs)) {
      feeds.drain(covers, drained);
      ship(nowMs);
    } else {
      drained.run();
    }
  }

  /** Returns the open requests for rights. They are sent again on a stream that replaces the current one. */
  @Override
  public RightsExchange rights() {
    return rights;
  }

  /**
   * Acknowledges a batch whose states are joined.
   *
   * @param untaken the states that were not joined
   */
  public void joined(Batch batch, Set<String> functions, BatchRefusal untaken, long nowMs) {
    if (Intake.count(untaken) > 0) {
      fetches.fellBehind(Fullness.announced(true, untaken.getFullFunctionsList()));
    }
    incomingBulk.received(batch, nowMs);
    fetches.received(batch);
    long sequence = batch.getSequence();
    whenSafe(batch.getUnhurried(), isSaved -> {
      feeds.received(functions);
      send(
          Intake.count(untaken) == 0
              ? Frames.acknowledgement(sequence, isSaved)
              : Frames.refusal(sequence, isSaved, untaken));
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
        theirRow.taken(frame.getFunctionRow()).ifPresent(taken -> peerRow(taken, nowMs));
      case BATCH -> throw new IllegalArgumentException("a batch must be joined first");
      case BATCH_REFUSAL -> {
        feeds.setFull(Fullness.announced(true, frame.getBatchRefusal().getFullFunctionsList()));
        shipping.refused(frame.getBatchRefusal(), nowMs);
      }
      case BATCH_ACKNOWLEDGEMENT -> shipping.acknowledged(frame.getBatchAcknowledgement(), nowMs);
      case POSITION_REPORT -> reports.take(frame.getPositionReport(), nowMs);
      case CATCH_UP_REQUEST, RESTORE_ANSWER, FETCH_REQUEST, FETCH_ANSWER, CAUGHT_UP ->
        fetches.take(frame, nowMs);
      case DIGESTS -> verification.take(frame.getDigests());
      case SUMMARY_REQUEST ->
        send(Frames.summaryAnswer(SummaryExchange.answer(frame.getSummaryRequest(), copies)));
      case SUMMARY_ANSWER -> shipping.answered(frame.getSummaryAnswer(), nowMs);
      case HEARTBEAT -> {
        feeds.setFull(Fullness.announced(
            frame.getHeartbeat().getFull(), frame.getHeartbeat().getFullFunctionsList()));
        fetches.setCannotSave(frame.getHeartbeat().getCannotSave());
        if (!frame.getHeartbeat().getCannotSave()) {
          outbox.probeDisk();
        }
        rows.heard(frame.getHeartbeat(), nowMs).forEach(this::sendMembership);
        if (frame.getHeartbeat().getWantsReply()) {
          sendHeartbeat(false);
        }
        if (frame.getHeartbeat().getTimeMs() > 0) {
          effects.hasTime(frame.getHeartbeat().getTimeMs());
        }
        theirRow
            .missed(frame.getHeartbeat(), feeds.isPeerKnown(), identity)
            .ifPresent(missed -> peerRow(missed, nowMs));
      }
      case FUNCTION_TABLE,
          KNOWN_NODES,
          GOODBYE,
          HELLO,
          HISTORY,
          REDIRECT,
          BROADCAST,
          BROADCAST_HANDLED,
          PRIMARY,
          REDIS,
          CALLS,
          VOTING,
          FAILOVER,
          TRIGGER,
          RIGHTS_REQUEST,
          RIGHTS_ANSWER,
          RIGHTS_INVITATION,
          RIGHTS_OFFER,
          ROUTES,
          RELAY_REQUEST,
          RELAY_ANSWER,
          COMPRESSED,
          FRAME_NOT_SET -> {
        // These are for membership, rights, primaries or pub/sub, or from a later version.
        return;
      }
    }
    proceed(nowMs);
  }

  private void peerRow(FunctionRow row, long nowMs) {
    feeds.peerRow(row, nowMs);
    reports.peerRow(row, nowMs);
    reports.update(nowMs);
  }

  /** Sends what has become possible. */
  void proceed(long nowMs) {
    ship(nowMs);
    fetches.progressed();
    verification.proceed();
  }

  /**
   * Answers a fetch. The peer may be looking for a write that this node has just acknowledged to a
   * function, so it waits for a commit, but only if the requested replicas are unsaved.
   */
  private void answer(RestoreRequest request, long nowMs) {
    ObjectKey object = Frames.object(request.getAddress());
    if (!effects.mustRelay(object, request.getAddress().getName())) {
      answerWhenSaved(request, nowMs);
      return;
    }
    StreamLink from = stream.link();
    effects.relayFetch(object, request.getAddress().getName(), () -> {
      if (from == stream.link()) {
        answerWhenSaved(request, nowMs);
        effects.wakeAfter(0);
      }
    });
  }

  private void answerWhenSaved(RestoreRequest request, long nowMs) {
    CrdtAddress address = request.getAddress();
    if (mayOvertake(address, nowMs) && answerAfterChanges(request, nowMs)) {
      return;
    }
    if (copies.areSaved(address)) {
      shipping.answer(request, copies.asked(address), nowMs, this::send);
      return;
    }
    whenSafe(false, isSaved -> {
      shipping.answer(request, copies.asked(address), nowMs, this::send);
      ship(nowMs);
    });
  }

  private void answerDeletions(RestoreRequest request, long nowMs) {
    StreamLink from = stream.link();
    deletions.relay(request, relayed -> {
      if (from != stream.link()) {
        return;
      }
      Consumer<Boolean> answer = isSaved -> {
        DeletionAnswers.Answer found = deletions.of(request.getAddress());
        shipping.answerDeletions(
            request,
            found.states(),
            found.unsent().and(relayed).completeOnlyIf(isSaved),
            this::send);
        ship(nowMs);
        effects.wakeAfter(0);
      };
      if (copies.areSaved(request.getAddress())) {
        answer.accept(true);
      } else {
        whenSafe(false, answer);
      }
    });
  }

  /** An uplink keeps its interval, so its answers may overtake changes. */
  private boolean mayOvertake(CrdtAddress address, long nowMs) {
    return uplink == null
        && !address.getName().isEmpty()
        && copies.isRecent(address, nowMs)
        && !isUnwanted(address.getFunction());
  }

  /** Sends the object's changes, and then the name's states as of those changes, so that the peer sees no part of a transaction. */
  private boolean answerAfterChanges(RestoreRequest request, long nowMs) {
    CrdtAddress address = request.getAddress();
    StreamLink from = stream.link();
    return effects.flushName(Frames.object(address), address.getName(), states -> {
      if (from == stream.link()) {
        ship(nowMs, true);
        List<Copies.Copy> replicas = copies.asked(address).stream()
            .filter(copy -> states.isEmpty() || states.containsKey(copy.key()))
            .map(
                copy -> new Copies.Copy(copy.key(), states.getOrDefault(copy.key(), copy.latest())))
            .toList();
        shipping.answer(request, replicas, nowMs, this::send);
        ship(nowMs);
      }
    });
  }

  /** Runs the action after the commit, unless the stream has changed by then. */
  private void whenSafe(boolean isUnhurried, Consumer<Boolean> action) {
    StreamLink from = stream.link();
    effects.whenSafe(isUnhurried, isSaved -> {
      if (from == stream.link()) {
        action.accept(isSaved);
      }
    });
  }

  /**
   * Sends a heartbeat and does the periodic work. If the peer has been silent for too long,
   * abandons the stream instead, which causes a reconnect.
   */
  public void tick(long nowMs) {
    outbox.limitStates();
    audit.tick(identity, nowMs);
    fetches.tick(nowMs, effects.fullness());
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
      if (stream.isHeartbeatDue(nowMs) || hasUnannouncedState()) {
        sendHeartbeat(uplink != null);
      }
      outbox.resendOverdue(nowMs);
      feeds.tick(nowMs);
      proceed(nowMs);
      reports.update(nowMs);
    }
  }

  /** Returns how long the current stream has been open, or 0 if there is none. */
  public long connectedForMs(long nowMs) {
    return stream.link() == null ? 0 : nowMs - attachedAtMs;
  }

  private boolean hasUnannouncedState() {
    return !announcedFull.equals(effects.fullness()) || announcedSaved != effects.isSaved();
  }

  private void sendHeartbeat(boolean wantsReply) {
    announcedFull = effects.fullness();
    announcedSaved = effects.isSaved();
    PeerFrame.Builder frame =
        Frames.heartbeat(rows.heartbeat(), announcedFull.isFull(), effects.timeMs()).toBuilder();
    frame
        .getHeartbeatBuilder()
        .setKnownRoutesVersion(effects.knownRoutesVersion())
        .addAllFullFunctions(announcedFull.announcedNames())
        .setCannotSave(!announcedSaved)
        .setWantsReply(wantsReply);
    send(frame.build());
  }

  /** The table of an uplink has nothing but the two ends' records. */
  private void sendMembership(PeerFrame frame) {
    if (uplink == null || !frame.hasFunctionTable()) {
      send(frame);
    }
  }

  /** Resumes sending after the pause between two batches. */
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
        .setFull(isFull());
    feeds.describe(status);
    incomingBulk.status(nowMs).ifPresent(status::addBulkTransfers);
    traffic.into(status, outbox.undelivered(), nowMs);
    return status.build();
  }

  private boolean isUnwanted(String function) {
    return feeds.isUnwanted(function);
  }

  /** Returns true if the peer needs only a few recent log entries: no scan, no audit and no whole state. Sending is then brief. */
  boolean onlyFollowsLog(long nowMs) {
    return !feeds.hasCursors()
        && verification.isIdle()
        && outbox.hasOnlyEntries(2L * BriefWork.MAX_BYTES, nowMs);
  }

  private void ship(long nowMs) {
    ship(nowMs, false);
  }

  /** Sends nothing before the peer's row arrives, because its functions may have changed since the last stream. */
  private void ship(long nowMs, boolean isUrgent) {
    if (effects.isOnLoop() && !onlyFollowsLog(nowMs)) {
      // A worker continues, but the queue must not outgrow its bound until then.
      if (outbox.log().isOverfull()) {
        outbox.log().trim();
      }
      effects.wakeAfter(0);
      return;
    }
    boolean isReady = stream.isOpen() && feeds.isPeerKnown();
    boolean continues = feeds.advance(nowMs);
    while (isReady && stream.isOpen() && !pauses(nowMs, isUrgent)) {
      Optional<PeerFrame> frame = shipping.next(nowMs);
      if (frame.isEmpty()) {
        if (!outbox.awaitsAcknowledgement() && !feeds.isScanning()) {
          pace.drained(nowMs);
        }
        break;
      }
      if (frame.get().hasBatch()) {
        pace.batchSent(nowMs, maxReceivers(shipping.functionsSent()));
      }
      send(frame.get());
    }
    outbox.log().trim();
    if (continues) {
      effects.wakeAfter(1);
    }
  }

  private int maxReceivers(Set<String> functions) {
    int max = 1;
    for (String function : functions) {
      max = Math.max(max, effects.receivers(function));
    }
    return max;
  }

  /** A pause starts a timer. Only an uplink needs one with an empty outbox, because it sends in rounds. */
  private boolean pauses(long nowMs, boolean isUrgent) {
    return (uplink != null || !outbox.isDrained())
        && pace.waits(nowMs, isUrgent || feeds.isAwaited(), effects);
  }

  /** Queues everything in flight, including requests, for the next stream. */
  private void replaced() {
    feeds.streamReplaced();
    outbox.log().trim();
    incomingBulk.streamLost();
    fetches.streamReplaced();
    verification.streamEnded();
  }

  private void lost() {
    feeds.streamLost();
    outbox.log().trim();
    incomingBulk.streamLost();
    fetches.streamLost();
    rights.streamLost();
    verification.streamEnded();
  }

  @Override
  public boolean reachable(long nowMs) {
    return stream.reachability(nowMs) == Reachability.REACHABLE;
  }
}
