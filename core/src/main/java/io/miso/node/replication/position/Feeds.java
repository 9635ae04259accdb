package io.miso.node.replication.position;

import io.miso.crdt.Crdt;
import io.miso.grpc.node.v1.PeerPosition;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.Source;
import io.miso.node.engine.heap.Fullness;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.LastNumbers;
import io.miso.node.function.FunctionView;
import io.miso.node.operation.CrdtKey;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.exchange.Covered;
import io.miso.node.replication.outbox.LogReview;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.settings.NodeSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one peer up to date. The peer gets all data of the functions that it wants, and the
 * tombstones of the functions that it only holds. Pure; time is an input.
 *
 * <p><b>Positions.</b> Each local change has the number of its commit. A {@link Progress} records
 * up to which number the peer has a function's changes, so comparing two numbers shows whether the
 * peer has a change.
 *
 * <p><b>A stream.</b> {@link #peerRow} creates a {@link Feed} for each of the peer's functions, and
 * {@link #resume} reports where that feed continues. If the peer is behind, {@link Scans} sends the
 * replicas that have changed since. Later changes arrive as log entries. All feeds share one
 * {@link Outbox}; if it drops entries, the feed falls back to a scan.
 *
 * <p><b>Waits.</b> A caller such as {@code sync} waits until the peer has the changes up to a
 * number. The wait fails if the peer gives up the function. Its {@code Purpose} decides which
 * changes count, and whether a full heap on the peer fails it too.
 */
public final class Feeds {
  /** A deferred or refused key takes about this much heap. */
  private static final int BYTES_PER_KEY = 64;

  /** The longest time for which a wait lets intervals and delays run their course. */
  private static final long MAX_PATIENCE_MS = 5_000;

  /** How recent a {@link LogMark} has to be. */
  public enum Freshness {
    /** It may be shared with other peers. */
    RECENT,
    /** It is taken after the request. */
    NEW,
    /** It is taken after the function's changes have been flushed from their debouncers. */
    FLUSHED
  }

  /** The services of the peer's actor. */
  public interface Effects {
    /** Takes a mark, and passes it on in a later message of the actor. */
    void mark(String function, Freshness freshness, Consumer<LogMark> marked);

    /** Returns true if a state has no content left, by this node's clock. */
    boolean hasExpired(Crdt<?> state);
  }

  /** Why a caller waits. */
  private enum Purpose {
    /** For all changes. It outlasts a time in which the peer's heap is full. */
    CATCH_UP,
    /** For all changes. It fails if the peer's heap is full. */
    DELIVERY,
    /** Like {@link #DELIVERY}, and batches are sent without a pause. */
    SYNC,
    TOMBSTONES
  }

  /**
   * A caller that waits until the peer has the changes up to a number.
   *
   * @param synced the scope of a {@link Purpose#SYNC}
   */
  private record Wait(
      String function,
      long number,
      Purpose purpose,
      @Nullable Covered synced,
      long sinceMs,
      Consumer<Boolean> over) {
    private boolean onlyTombstones() {
      return purpose == Purpose.TOMBSTONES;
    }
  }

  private final Outbox outbox;
  private final Copies copies;
  private final Positions positions;
  private final Effects effects;
  private final Scans scans;
  private final ObjectTransfers objects;
  private final long retryMs;
  private final long forwardAfterMs;

  /** Sorted, so that a simulation is repeatable. Other threads read it for {@link #tombstones}. */
  private final Map<String, Feed> feeds = new ConcurrentSkipListMap<>();

  private final List<Wait> waits = new ArrayList<>();
  private final Deque<String> scanned = new ArrayDeque<>();
  private Set<String> wanted = Set.of();
  private Set<String> onlyHeld = Set.of();
  private Consumer<Progress> whenSaved = progress -> {};
  private boolean isPeerKnown;
  private long knownSinceMs;
  private Fullness full = Fullness.NONE;
  private int refusals;
  private long nowMs;

  /** @param forwardAfterMs the time within which the peer normally reports that it has a third node's change */
  public Feeds(
      NodeSettings.Replication settings,
      PeerIdentity peer,
      Copies copies,
      Positions positions,
      long forwardAfterMs,
      Effects effects) {
    this.outbox = new Outbox(
        Outbox.Bounds.of(settings, peer.maxFrameBytes()),
        peer.hasLongInterval(),
        new LogReview(copies, settings.collectAfter()),
        new Losses());
    this.copies = copies;
    this.positions = positions;
    this.effects = effects;
    this.scans = new Scans(outbox, copies, peer.toString(), effects::hasExpired);
    this.objects = new ObjectTransfers(outbox);
    this.retryMs = settings.repairInterval().toMillis();
    this.forwardAfterMs = forwardAfterMs;
  }

  private final class Losses implements Outbox.Listener {
    @Override
    public void overflowed(String function) {
      ifFed(function, Feed::overflowed);
    }

    @Override
    public void gaveUp(String function) {
      ifFed(function, feed -> feed.gaveUp(nowMs));
    }

    @Override
    public void refused(CrdtKey key) {
      refusals = (int) Math.min(Integer.MAX_VALUE, refusals + 1L);
      ifFed(key.object().function(), feed -> feed.refused(key));
    }
  }

  private void ifFed(String function, Consumer<Feed> action) {
    Feed feed = feeds.get(function);
    if (feed != null) {
      action.accept(feed);
    }
  }

  public Outbox outbox() {
    return outbox;
  }

  public ObjectTransfers objects() {
    return objects;
  }

  Copies copies() {
    return copies;
  }

  Positions positions() {
    return positions;
  }

  Scans scans() {
    return scans;
  }

  long retryMs() {
    return retryMs;
  }

  long maxDeferredKeys() {
    return Math.max(1, outbox.bounds().pendingBytes() / BYTES_PER_KEY);
  }

  void mark(String function, Freshness freshness, Consumer<LogMark> marked) {
    effects.mark(function, freshness, marked);
  }

  @Nullable
  Feed feed(String function) {
    return feeds.get(function);
  }

  /** Returns true if the peer's membership record has arrived on this stream. */
  public boolean isPeerKnown() {
    return isPeerKnown;
  }

  /** Returns true if the peer is known not to want updates of the function. */
  public boolean isUnwanted(String function) {
    return isPeerKnown && !wanted.contains(function);
  }

  /** Returns the functions that the peer wants, according to its latest record. */
  public Set<String> wanted() {
    return wanted;
  }

  boolean onlyHolds(String function) {
    return onlyHeld.contains(function);
  }

  /** Takes the peer's first or updated membership record. */
  public void peerRow(FunctionRow row, long now) {
    nowMs = now;
    knownSinceMs = isPeerKnown ? knownSinceMs : now;
    isPeerKnown = true;
    wanted = FunctionView.wantedIn(row);
    onlyHeld = row.getFunctionsList().stream()
        .filter(entry -> entry.getHolds() && !FunctionView.wants(entry))
        .map(FunctionEntry::getFunction)
        .collect(Collectors.toSet());
    for (Feed feed : feeds.values()) {
      if (!wanted.contains(feed.progress.function)) {
        feed.interrupt(Progress::unwanted);
        feed.cancelTombstoneScan();
      }
    }
    feeds.keySet().removeIf(function -> !wanted.contains(function) && !onlyHeld.contains(function));
    Stream.concat(wanted.stream(), onlyHeld.stream())
        .forEach(function -> feeds.computeIfAbsent(function, same -> new Feed(function, this)));
    outbox.dropFunctions(function -> !wanted.contains(function));
    endWaits(wait -> !wait.onlyTombstones() && !wanted.contains(wait.function()), false);
    endWaits(wait -> !feeds.containsKey(wait.function()), false);
  }

  /**
   * Takes the peer's report of where to continue in a function that it wants.
   *
   * @param stored up to which number it has this node's changes
   */
  public void resume(String function, long token, long stored, long now) {
    nowMs = now;
    Feed feed = feeds.get(function);
    if (feed == null || !wanted.contains(function)) {
      return;
    }
    if (token == feed.progress.token()) {
      feed.progress.hasTombstones(stored);
    } else {
      feed.interrupt(progress -> progress.restart(token, stored));
    }
    if (feed.progress.state() == Progress.State.BEHIND) {
      feed.advance(false, now);
    }
    advanced(feed);
  }

  /** Forgets everything about a peer that has restarted. */
  public void peerRestarted() {
    for (Feed feed : feeds.values()) {
      feed.interrupt(Progress::peerRestarted);
      feed.cancelTombstoneScan();
    }
    outbox.peerRestarted();
    objects.fail();
  }

  /** Discards the queued log entries and the ranges of unfinished scans, so that the peer gets only current states. */
  public void replaceQueueByScans() {
    for (Feed feed : feeds.values()) {
      feed.interrupt(Progress::fellBehind);
      feed.cancelTombstoneScan();
    }
    outbox.log().dropAll();
  }

  /** Keeps the waits for the next stream. */
  public void streamReplaced() {
    outbox.streamReplaced();
    isPeerKnown = false;
    setFull(Fullness.NONE);
  }

  public void streamLost() {
    streamReplaced();
    outbox.streamLost();
    objects.fail();
    endWaits(wait -> true, false);
  }

  /** Returns true if the peer refuses the growth of any function. */
  public boolean isFull() {
    return full.isFull();
  }

  public boolean isFull(String function) {
    return full.includes(function);
  }

  /** Returns true if changes wait until the peer has room for them. */
  public boolean isWithholding() {
    return isFull() && feeds.values().stream().anyMatch(Feed::isWithholding);
  }

  public void setFull(Fullness next) {
    full = next;
    refusals = next.isFull() ? refusals : 0;
    endWaits(
        wait -> next.includes(wait.function())
            && (wait.purpose() == Purpose.DELIVERY || wait.purpose() == Purpose.SYNC),
        false);
  }

  /** Notes that a log entry of the function has entered the outbox. */
  public void appended(String function, long index, boolean isRelayed) {
    ifFed(function, feed -> feed.appended(index, isRelayed));
  }

  /** Notes that states of the peer have been joined and saved. Its position has to pass them, or the next scan would send them back. */
  public void received(Set<String> functions) {
    functions.forEach(function -> ifFed(function, Feed::noteChange));
  }

  /** Notes changes of a third node that the peer should get from there. */
  public void defer(Joined joined, long now) {
    ifFed(joined.function(), feed -> {
      if (feed.progress.state() == Progress.State.SCANNING
          || feed.progress.state() == Progress.State.TAILING) {
        feed.progress.joins.add(joined, now);
        feed.noteChange();
      }
    });
  }

  /** Forwards all deferred changes, because a route to the peer has failed. */
  public void forwardNow(long now) {
    feeds.values().forEach(feed -> feed.forwardUpTo(now));
  }

  /** Returns the position in this node's log from which a node has the states of a frame that is sent now. */
  public Source source(String function, boolean hasStates) {
    Feed feed = feeds.get(function);
    return (feed == null ? new Feed(function, this) : feed).source(hasStates || feed == null);
  }

  /** Does the periodic work of an open stream. */
  public void tick(long now) {
    nowMs = now;
    if (!isPeerKnown) {
      return;
    }
    List.copyOf(waits).forEach(this::leaveFailingScan);
    Set<String> awaited = new HashSet<>();
    for (Wait wait : List.copyOf(waits)) {
      awaited.add(wait.function());
      if (now - wait.sinceMs() >= Math.min(MAX_PATIENCE_MS, retryMs / 2)) {
        ifFed(wait.function(), feed -> feed.hurry(wait.onlyTombstones(), now));
      }
    }
    for (Feed feed : feeds.values()) {
      if (!awaited.contains(feed.progress.function)) {
        feed.relax();
      }
      if (now - knownSinceMs >= forwardAfterMs) {
        feed.forwardUpTo(now - forwardAfterMs);
      }
      feed.advance(awaited.contains(feed.progress.function), now);
    }
  }

  /** Treats a waiting sync like a new one, which does not wait for a scan that fails. */
  private void leaveFailingScan(Wait wait) {
    Covered synced = wait.synced();
    Feed feed = feeds.get(wait.function());
    if (synced != null && feed != null && feed.postponesScan(nowMs) && waits.remove(wait)) {
      sync(synced, wait.over(), nowMs);
    }
  }

  /** Returns true if {@link #advance} may read replicas. */
  public boolean hasCursors() {
    return !scans.isEmpty() || !objects.isEmpty();
  }

  /** Queues the next ranges and pages. Returns true if it should be called again soon. */
  public boolean advance(long now) {
    nowMs = now;
    boolean continues = objects.advance();
    if (!isPeerKnown) {
      return continues;
    }
    continues |= scans.advance(full, now);
    while (!scanned.isEmpty()) {
      continueAfterScan(scanned.remove());
    }
    return continues;
  }

  /** A scan may leave the peer behind, or below the number that a caller waits for. */
  private void continueAfterScan(String function) {
    ifFed(function, feed -> {
      boolean isAwaited = waits.stream().anyMatch(wait -> wait.function().equals(function));
      if (isAwaited || feed.progress.state() == Progress.State.BEHIND) {
        feed.advance(isAwaited, nowMs);
      }
    });
  }

  /** A scan has ended, so the next one or the first step need not wait for a tick. */
  void scanned(Feed feed) {
    scanned.add(feed.progress.function);
    advanced(feed);
  }

  /** Sets the action for each advance that is on the peer's disk. */
  void whenSaved(Consumer<Progress> action) {
    whenSaved = action;
  }

  void advanced(Feed feed) {
    if (feed.progress.hasAdvanced() && !outbox.mayLose()) {
      whenSaved.accept(feed.progress);
    }
    endWaits(wait -> wait.function().equals(feed.progress.function) && isReached(wait), true);
  }

  private boolean isReached(Wait wait) {
    Feed feed = feeds.get(wait.function());
    return feed == null
        || (wait.onlyTombstones() ? feed.progress.tombstones() : feed.progress.covered())
            >= wait.number();
  }

  private void endWaits(Predicate<Wait> matches, boolean result) {
    if (!waits.isEmpty()) {
      List<Wait> ended = waits.stream().filter(matches).toList();
      waits.removeIf(matches);
      ended.forEach(wait -> wait.over().accept(result));
    }
  }

  private void await(Wait wait) {
    if (isReached(wait)) {
      wait.over().accept(true);
    } else {
      waits.add(wait);
      ifFed(wait.function(), feed -> feed.advance(true, wait.sinceMs()));
    }
  }

  /**
   * Waits until the peer has everything that this node's disk has of a function that the peer wants.
   *
   * @param over receives false if the stream breaks first, or if the peer stops wanting the function
   */
  private void whenCovered(String function, Purpose purpose, Consumer<Boolean> over, long now) {
    await(new Wait(function, copies.lastNumbers(function).ofChanges(), purpose, null, now, over));
  }

  /** See {@link #whenCovered}. It also fails if the peer's heap is full. */
  public void whenDelivered(String function, Consumer<Boolean> over, long now) {
    whenCovered(function, Purpose.DELIVERY, over, now);
  }

  /** Like {@link #whenDelivered}, but no interval or delay applies. */
  public void deliverNow(String function, Consumer<Boolean> over, long now) {
    ifFed(function, feed -> feed.hurry(false, now));
    whenDelivered(function, over, now);
  }

  /** Returns a test for the result of {@link #whenCovered}. It replaces the function's previous test, which then stays false. */
  public BooleanSupplier catchUp(String function, long now) {
    boolean[] isCovered = {false};
    Consumer<Boolean> over = result -> isCovered[0] = result;
    ifFed(function, feed -> {
      Optional.ofNullable(feed.catchUp).ifPresent(this::stopWaiting);
      feed.catchUp = over;
    });
    whenCovered(function, Purpose.CATCH_UP, over, now);
    return () -> isCovered[0];
  }

  /** Like {@link #whenCovered}, for the tombstones of a function, which the peer need not want. */
  public void whenTombstonesSaved(String function, Consumer<Boolean> over, long now) {
    long number = copies.lastNumbers(function).ofTombstones();
    if (number > ChangeNumbers.NONE) {
      // A new node of a parent site needs them before it has announced the function.
      feeds.computeIfAbsent(function, same -> new Feed(function, this));
    }
    await(new Wait(function, number, Purpose.TOMBSTONES, null, now, over));
  }

  /** Sends the peer the covered data that it may lack, and waits for it. The grant must include it, and the local changes must have been flushed. */
  public void sync(Covered covered, Consumer<Boolean> over, long now) {
    String function = covered.object().function();
    Feed feed = feeds.get(function);

    if (feed != null
        && feed.progress.state() == Progress.State.TAILING
        && (covered.onlyLocalWrites()
            || feed.progress.joins.forward(covered, feed::queueIfPresent))) {
      feed.progress.refused.stream().filter(covered).forEach(feed::queue);
      outbox.whenAcknowledged(covered, over);
    } else if (feed == null || !(covered.onlyLocalWrites() || isLeftToScan(covered, feed))) {
      syncByNumber(covered, covered(function), over, now);
    } else if (isFull(function) || feed.postponesScan(now)) {
      over.accept(false);
    } else {
      // A scan is cheaper than a second pass over a database.
      await(new Wait(function, feed.last().ofChanges(), Purpose.SYNC, covered, now, over));
    }
  }

  /** Returns true if a caller waits for the peer, which makes sending urgent. */
  public boolean isAwaited() {
    return outbox.isAwaited()
        || (!waits.isEmpty() && waits.stream().anyMatch(wait -> wait.purpose() == Purpose.SYNC));
  }

  /** A single CRDT or an SDK's object overtakes a scan. A database would send most of the scan's keys a second time. */
  private boolean isLeftToScan(Covered covered, Feed feed) {
    Progress.State state = feed.progress.state();
    return covered.crdt() == null
        && covered.object().isDatabase()
        && !isFull(feed.progress.function)
        && !feed.hasFailedScans()
        && (state == Progress.State.BEHIND || state == Progress.State.SCANNING);
  }

  private void syncByNumber(Covered covered, long above, Consumer<Boolean> over, long now) {
    CrdtKey crdt = covered.crdt();
    if (crdt == null) {
      objects.start(covered.object(), copies.changes(covered.object(), above, now), over);
      return;
    }
    if (copies.mayHaveChanged(crdt, above)) {
      outbox.addFull(crdt);
    }
    outbox.whenAcknowledged(covered, over);
  }

  /** Runs an action once the peer has the queued changes that match, and the scans that replace dropped ones. It also runs if the peer fails or refuses some. */
  public void drain(Predicate<CrdtKey> covers, Runnable drained) {
    outbox.whenAcknowledged(covers, acknowledged -> {
      List<String> dropped = acknowledged
          ? outbox.log().gaps().functionsWith(covers).stream()
              .filter(function -> !isFull(function))
              .toList()
          : List.of();
      if (dropped.isEmpty()) {
        drained.run();
      } else {
        drainScans(dropped, drained);
      }
    });
  }

  private void drainScans(List<String> functions, Runnable drained) {
    int[] left = {functions.size()};
    for (String function : functions) {
      whenCovered(
          function,
          Purpose.DELIVERY,
          covered -> {
            if (--left[0] == 0) {
              drained.run();
            }
          },
          nowMs);
    }
  }

  /** Cancels a wait without calling its callback. */
  @SuppressWarnings("ReferenceEquality") // the callback identifies the wait
  public void stopWaiting(Consumer<Boolean> over) {
    outbox.stopWaiting(over);
    objects.stop(over);
    waits.removeIf(wait -> wait.over() == over);
  }

  /** Returns up to which number the peer has this node's changes of a function. */
  public long covered(String function) {
    Feed feed = feeds.get(function);
    return feed == null ? ChangeNumbers.NONE : feed.progress.covered();
  }

  /** Returns up to which number the peer has this node's tombstones of a function on its disk. Thread-safe. */
  public long tombstones(String function) {
    Feed feed = feeds.get(function);
    return feed == null ? ChangeNumbers.NONE : feed.progress.tombstones();
  }

  /** Returns true if the peer gets the function's changes from the log, and lacks no older ones. */
  public boolean isTailing(String function) {
    Feed feed = feeds.get(function);
    return feed != null && feed.progress.state() == Progress.State.TAILING;
  }

  /** Returns true if a scan has sent something and has more to read. */
  public boolean isScanning() {
    return scans.status().isPresent();
  }

  /** The outbox does not have the changes from before a restart, nor those that the peer could not save. All CRDTs of such a function count. */
  private void countUnacknowledged(PeerStatus.Builder status) {
    Set<String> unknown = feeds.values().stream()
        .filter(feed -> outbox.mayLose()
            || (!feed.progress.hasAdvanced() && feed.last().ofChanges() > feed.progress.covered()))
        .map(feed -> feed.progress.function)
        .filter(wanted::contains)
        .collect(Collectors.toSet());
    long bound = unknown.stream().mapToLong(copies::count).sum();
    long queued = outbox.unacknowledgedKeys().stream()
        .filter(key -> !unknown.contains(key.object().function()))
        .count();
    long dropped = outbox
        .log()
        .gaps()
        .droppedCrdts(function -> unknown.contains(function) ? 0 : copies.count(function));
    status
        .setUnacknowledged((int) Math.min(Integer.MAX_VALUE, bound + queued + dropped))
        .setUnacknowledgedIsBound(bound > 0);
  }

  /** Adds how far the peer is behind. */
  public void describe(PeerStatus.Builder status) {
    countUnacknowledged(status);
    status.setWithheld(refusals);
    scans.status().ifPresent(status::addBulkTransfers);
    for (Feed feed : feeds.values()) {
      Progress progress = feed.progress;
      LastNumbers last = feed.last();
      boolean isWanted = wanted.contains(progress.function);
      long behind = isWanted ? last.ofChanges() - progress.covered() : 0;
      boolean holdsTombstones = last.ofTombstones() > progress.tombstones();
      if (behind > 0 || holdsTombstones) {
        status.addPositions(PeerPosition.newBuilder()
            .setFunction(progress.function)
            .setCommitsBehind(Math.max(0, behind))
            .setScans(isWanted && progress.state() != Progress.State.TAILING)
            .setHoldsTombstones(holdsTombstones));
      }
    }
  }
}
