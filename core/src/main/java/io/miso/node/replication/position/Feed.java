package io.miso.node.replication.position;

import static java.util.Objects.requireNonNull;

import io.miso.grpc.replication.v1.Source;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.LastNumbers;
import io.miso.node.operation.CrdtKey;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Advances one peer's {@link Progress} in one function. Each advance takes a {@link LogMark}, queues what the peer lacks up to it, and waits for the
 * acknowledgements. At most one scan or step runs at a time, and beside it one scan for tombstones. Pure.
 */
final class Feed {
  /** After a batch could not be sent, the pause before the next scan doubles up to this many times. */
  private static final int MAX_DOUBLINGS = 6;

  /** A scan or a step. It ends at its last acknowledgement, or when it is cancelled. */
  private final class Attempt implements Consumer<Boolean> {
    private Predicate<CrdtKey> awaited = key -> key.object().function().equals(progress.function);
    private Scans.@Nullable Scan scan;

    /** Null until the outbox has everything. */
    private @Nullable Runnable succeeded;

    private boolean isWaiting;

    /** True if the peer has refused a replica for which this attempt waits. */
    private boolean wasRefused;

    private void whenMarked(Feeds.Freshness freshness, Consumer<LogMark> then) {
      peer.mark(progress.function, freshness, mark -> {
        if (equals(main) || equals(ofTombstones)) {
          then.accept(mark);
        }
      });
    }

    private void scan(ChangeCursor.Selection selection, Runnable acknowledged) {
      scan = peer.scans().start(progress.function, selection, () -> await(acknowledged));
    }

    private void await(Runnable acknowledged) {
      succeeded = acknowledged;
      awaitAgain();
    }

    /** After a failed wait, what the peer lacks is still queued or among the refused replicas, or else the attempt was cancelled. */
    private void awaitAgain() {
      if (succeeded != null && !isWaiting && (equals(ofTombstones) || progress.refused.isEmpty())) {
        isWaiting = true;
        peer.outbox().whenAcknowledged(awaited, isUrgent, this);
      }
    }

    @Override
    public void accept(Boolean acknowledged) {
      isWaiting = false;
      if (equals(ofTombstones)) {
        ofTombstones = null;
      } else if (acknowledged && equals(main) && progress.refused.isEmpty()) {
        main = null;
      } else {
        return;
      }
      if (acknowledged && !wasRefused) {
        requireNonNull(succeeded).run();
      }
    }

    private void cancel() {
      if (scan != null) {
        peer.scans().cancel(scan);
      }
      peer.outbox().stopWaiting(this);
    }
  }

  final Progress progress;
  private final Feeds peer;
  private @Nullable Attempt main;
  private @Nullable Attempt ofTombstones;

  /** The index of the latest entry in the peer's outbox. */
  private long lastIndex;

  /** No change that concerns the peer has a higher number. On an uplink, the others are outside the grant. */
  private long lastRelevantNumber = ChangeNumbers.NONE;

  /** The peer has been sent changes up to this number that other peers do not get from this node's log. */
  private long lastRelayedNumber;

  /** The peer's latest request to be told when it has caught up. */
  @Nullable
  Consumer<Boolean> catchUp;

  private long markedRevision;
  private long nextScanMs = Long.MIN_VALUE;
  private long nextTombstoneScanMs = Long.MIN_VALUE;
  private int failedScans;

  /** True while a caller has waited so long that no interval or delay applies. */
  private boolean isUrgent;

  Feed(String function, Feeds peer) {
    this.progress = new Progress(function, peer.maxDeferredKeys());
    this.peer = peer;
  }

  LastNumbers last() {
    return peer.copies().lastNumbers(progress.function);
  }

  long lastRelevantNumber() {
    return lastRelevantNumber;
  }

  /** Notes that the function's latest changes concern the peer: it gets them, or it has sent them. */
  void noteChange() {
    lastRelevantNumber = Math.max(lastRelevantNumber, last().ofChanges());
  }

  void appended(long index, boolean isRelayed) {
    lastIndex = index;
    noteChange();
    lastRelayedNumber = isRelayed ? lastRelevantNumber : lastRelayedNumber;
  }

  /** @param hasStates true if a frame has more than entries that every peer gets */
  Source source(boolean hasStates) {
    return Source.newBuilder()
        .setFunction(progress.function)
        .setSent(lastIndex)
        .setCovered(hasStates ? Math.max(0, last().ofChanges()) : lastRelayedNumber)
        .build();
  }

  /** Queues the current state of a replica. */
  void queue(CrdtKey key) {
    if (peer.copies().maySend(key)) {
      peer.outbox().addFull(key);
      noteChange();
    }
  }

  /** Like {@link #queue}, but skips a replica whose tombstone has been dropped. A wait for its state would fail. */
  void queueIfPresent(CrdtKey key) {
    if (peer.copies().snapshot(key) != null) {
      queue(key);
    }
  }

  /** Cancels the scan or step, and applies a change that voids it. */
  void interrupt(Consumer<Progress> change) {
    if (main != null) {
      main.cancel();
      main = null;
    }
    change.accept(progress);
  }

  void cancelTombstoneScan() {
    if (ofTombstones != null) {
      ofTombstones.cancel();
      ofTombstones = null;
    }
  }

  void overflowed() {
    if (progress.state() == Progress.State.SCANNING) {
      progress.overflowed();
    } else {
      interrupt(Progress::overflowed);
    }
  }

  /** The same states may fail again, so the next scan waits. */
  void gaveUp(long nowMs) {
    interrupt(Progress::fellBehind);
    cancelTombstoneScan();
    if (nowMs >= nextScanMs) {
      nextScanMs = nowMs
          + (failedScans == 0 ? 0 : peer.retryMs() << Math.min(MAX_DOUBLINGS, failedScans - 1));
      failedScans++;
    }
  }

  boolean hasFailedScans() {
    return failedScans > 0;
  }

  /** Returns true during the pause that follows repeated failures of the scan. */
  boolean postponesScan(long nowMs) {
    return progress.state() == Progress.State.BEHIND && nowMs < nextScanMs;
  }

  void refused(CrdtKey key) {
    if (ofTombstones != null && ofTombstones.awaited.test(key)) {
      ofTombstones.wasRefused = true;
    }
    if (progress.state() == Progress.State.SCANNING || progress.state() == Progress.State.TAILING) {
      progress.refused.add(key);
      if (progress.refused.size() > peer.maxDeferredKeys()) {
        interrupt(Progress::fellBehind);
      }
    }
  }

  /** Forwards the changes that were deferred up to a time. */
  void forwardUpTo(long timeMs) {
    if (!progress.joins.forwardUpTo(timeMs, this::queue)) {
      overflowed();
    }
  }

  /** Stops holding back what a caller has waited long for. */
  void hurry(boolean onlyTombstones, long nowMs) {
    if (onlyTombstones) {
      progress.joins.forwardTombstones(this::queue);
    } else {
      forwardUpTo(nowMs);
    }
    if (!isUrgent && progress.state() == Progress.State.TAILING) {
      interrupt(unchanged -> {});
    }
    isUrgent = true;
  }

  void relax() {
    isUrgent = false;
  }

  /**
   * Starts what is due.
   *
   * @param isAwaited true if a caller waits for the progress
   */
  void advance(boolean isAwaited, long nowMs) {
    if (!isRefused() && !progress.refused.isEmpty()) {
      progress.refused.forEach(this::queue);
      progress.refused.clear();
    }
    if (main != null) {
      main.awaitAgain();
    } else if (progress.state() == Progress.State.BEHIND && !isRefused() && nowMs >= nextScanMs) {
      scan();
    } else if (progress.state() == Progress.State.TAILING
        && progress.refused.isEmpty()
        && hasNews()) {
      step(isAwaited);
    }
    if (ofTombstones == null
        && getsOnlyTombstones(isAwaited)
        && last().ofTombstones() > progress.tombstones()
        && (isAwaited || nowMs >= nextTombstoneScanMs)) {
      nextTombstoneScanMs = nowMs + peer.retryMs();
      scanTombstones();
    }
  }

  private boolean isRefused() {
    return peer.isFull(progress.function);
  }

  /** See {@link Feeds#isWithholding}. */
  boolean isWithholding() {
    return isRefused()
        && switch (progress.state()) {
          case UNKNOWN -> false;
          case BEHIND, SCANNING -> last().ofChanges() > progress.covered();
          case TAILING -> !progress.refused.isEmpty();
        };
  }

  private boolean hasNews() {
    return last().ofChanges() > progress.covered()
        || lastIndex > progress.sent()
        || peer.positions().revision(progress.function) > markedRevision;
  }

  /** Returns true if the peer's position cannot advance, although it needs the tombstones. */
  private boolean getsOnlyTombstones(boolean isAwaited) {
    return switch (progress.state()) {
      case UNKNOWN ->
        peer.onlyHolds(progress.function) || (isAwaited && peer.isUnwanted(progress.function));
      case BEHIND, SCANNING -> isRefused() || hasFailedScans();
      case TAILING -> !progress.refused.isEmpty();
    };
  }

  private void scan() {
    progress.beginScan();
    Attempt attempt = new Attempt();
    main = attempt;
    attempt.whenMarked(
        Feeds.Freshness.NEW,
        mark -> attempt.scan(new ChangeCursor.Selection(progress.covered(), false), () -> {
          progress.endScan(mark);
          lastRelevantNumber = Math.max(lastRelevantNumber, mark.number());
          failedScans = 0;
          confirm(mark.number());
          if (progress.state() == Progress.State.TAILING) {
            peer.outbox().log().gaps().close(progress.function::equals);
          }
          peer.scanned(this);
        }));
  }

  private void step(boolean isAwaited) {
    Attempt attempt = new Attempt();
    main = attempt;
    Feeds.Freshness freshness = isUrgent
        ? Feeds.Freshness.FLUSHED
        : isAwaited ? Feeds.Freshness.NEW : Feeds.Freshness.RECENT;
    attempt.whenMarked(freshness, mark -> {
      long covered = Math.min(mark.logged(), progress.joins.after());
      long tombstones = Math.min(mark.logged(), progress.joins.tombstonesAfter());
      attempt.await(() -> {
        progress.advance(mark, covered);
        markedRevision = mark.revision();
        confirm(tombstones);
        peer.advanced(this);
      });
    });
  }

  private void scanTombstones() {
    Attempt attempt = new Attempt();
    ofTombstones = attempt;
    attempt.awaited = attempt.awaited.and(key -> {
      Published replica = peer.copies().peek(key);
      return replica == null || !replica.isLive();
    });
    attempt.whenMarked(
        Feeds.Freshness.NEW,
        mark -> attempt.scan(new ChangeCursor.Selection(progress.tombstones(), true), () -> {
          confirm(mark.number());
          peer.advanced(this);
        }));
  }

  private void confirm(long tombstones) {
    if (!peer.outbox().mayLose()) {
      progress.hasTombstones(tombstones);
    }
  }
}
