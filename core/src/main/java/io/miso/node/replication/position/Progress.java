package io.miso.node.replication.position;

import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.operation.CrdtKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How far one peer is in this node's log, for one function. Nothing here is per key, apart from the bounded sets of deferred and refused changes. Pure.
 *
 * <p>Invariant: while the state is {@code TAILING}, every change above {@link #covered} is with the peer, in its outbox, deferred, refused, or not yet in the log.
 */
final class Progress {
  enum State {
    /** The peer does not want the function, or has not said where to continue. */
    UNKNOWN,
    /** The peer may lack changes that are not queued, and waits for a scan. */
    BEHIND,
    SCANNING,
    /** The peer gets each change from the log. */
    TAILING
  }

  final String function;
  final DeferredJoins joins;

  /** The replicas that the peer has refused. They are sent again when its heap has room. */
  final Set<CrdtKey> refused = new LinkedHashSet<>();

  private State state = State.UNKNOWN;
  private long token;
  private long sent;
  private long covered = ChangeNumbers.NONE;
  private volatile long tombstones = ChangeNumbers.NONE;
  private long ownCovered = ChangeNumbers.NONE;
  private boolean hasAdvanced;
  private boolean overflowedDuringScan;

  /** The oldest mark that the peer has yet to cover. A newer one does not displace it, or under load the peer would never reach one. */
  private @Nullable LogMark awaited;

  private List<Positions.Entry> inherited = List.of();

  Progress(String function, long maxDeferredKeys) {
    this.function = function;
    this.joins = new DeferredJoins(maxDeferredKeys);
  }

  State state() {
    return state;
  }

  /** Returns the peer's token, for which this progress holds; 0 in state {@code UNKNOWN}. */
  long token() {
    return token;
  }

  /** Returns false until the first scan for the token has ended. */
  boolean hasAdvanced() {
    return hasAdvanced;
  }

  long sent() {
    return sent;
  }

  long covered() {
    return covered;
  }

  /** Like {@link #covered}, for only this node's own changes. Deferred ones do not hold it back. */
  long ownCovered() {
    return ownCovered;
  }

  /** Returns up to which number the peer has this node's tombstones on its disk. Thread-safe. */
  long tombstones() {
    return tombstones;
  }

  /** Returns positions of this node that the peer has reached by covering its log. */
  List<Positions.Entry> inherited() {
    return inherited;
  }

  /** Starts again from what the peer has stored. */
  void restart(long newToken, long stored) {
    assert newToken != 0 : "a peer that wants a function has a token";
    reset(State.BEHIND, newToken, stored);
    tombstones = stored;
  }

  /** The peer has stopped wanting the function. It keeps its tombstones. */
  void unwanted() {
    reset(State.UNKNOWN, 0, ChangeNumbers.NONE);
  }

  /** The peer has restarted, possibly from an older disk. */
  void peerRestarted() {
    unwanted();
    tombstones = ChangeNumbers.NONE;
  }

  private void reset(State next, long newToken, long stored) {
    state = next;
    token = newToken;
    sent = 0;
    hasAdvanced = false;
    covered = stored;
    ownCovered = stored;
    awaited = null;
    inherited = List.of();
    joins.clear();
    refused.clear();
  }

  void beginScan() {
    assert state == State.BEHIND : "a scan begins in state " + state;
    state = State.SCANNING;
    overflowedDuringScan = false;
  }

  /** The peer has acknowledged a scan that started after the mark. */
  void endScan(LogMark mark) {
    assert state == State.SCANNING : "a scan ends in state " + state;
    state = overflowedDuringScan ? State.BEHIND : State.TAILING;
    awaited = null;
    advance(mark, mark.number());
  }

  /** Changes were dropped from the log. A running scan stays valid, and another one follows it. */
  void overflowed() {
    if (state == State.SCANNING) {
      overflowedDuringScan = true;
    } else {
      fellBehind();
    }
  }

  /** The peer may lack any change above {@link #covered}. */
  void fellBehind() {
    if (state != State.UNKNOWN) {
      state = State.BEHIND;
      joins.clear();
      refused.clear();
    }
  }

  /** The peer has acknowledged the entries before a mark, and has all changes up to a number. */
  void advance(LogMark mark, long number) {
    hasAdvanced = true;
    sent = Math.max(sent, mark.index());
    covered = Math.max(covered, number);
    ownCovered = Math.max(ownCovered, Math.max(number, mark.logged()));
    if (covered >= mark.number()) {
      inherited = mark.positions();
      awaited = null;
    } else if (awaited == null) {
      awaited = mark;
    } else if (covered >= awaited.number()) {
      inherited = awaited.positions();
      awaited = mark;
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the peer's actor writes
  void hasTombstones(long number) {
    tombstones = Math.max(tombstones, number);
  }
}
