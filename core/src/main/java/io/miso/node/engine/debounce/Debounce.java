package io.miso.node.engine.debounce;

import io.miso.crdt.Crdt;
import io.miso.node.engine.debounce.Debounce.Delta.Versions;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the local changes of a copy until the interval that the first of them started is over: pure. What a batch
 * changed leaves with the changes of its other CRDTs, and nothing later leaves before it.
 */
public final class Debounce {
  /** What follows; called while an input is handled, in order. */
  public interface Effects {
    /** Hands a delta to the peers that run the function. */
    void send(Delta delta);

    /**
     * Has {@link Debounce#elapsed} called after an interval. One of zero ends once the operations are handled that wait already: they share one
     * delta.
     */
    void startDebounce(Duration interval);

    void stopDebounce();

    /** Has {@link Debounce#joinIn} called, and that of all copies that a batch changed with this one; runs the action once their changes left. */
    void leaveTogether(Runnable left);
  }

  private final CrdtKey key;
  private final ReplicationIntervals intervals;
  private final NodeClock clock;
  private final Effects effects;

  /** Null until it is needed; whoever changes it tells all copies. */
  private @Nullable Duration interval;

  private @Nullable Delta pending;
  private boolean debouncing;

  /** Whether changes of a batch are pending. */
  private boolean joint;

  /** The last one that this copy handed something over to. */
  private @Nullable Bundle bundle;

  public Debounce(CrdtKey key, ReplicationIntervals intervals, NodeClock clock, Effects effects) {
    this.key = key;
    this.intervals = intervals;
    this.clock = clock;
    this.effects = effects;
  }

  public boolean isEmpty() {
    return pending == null && !isBound();
  }

  /** A local change. One of a peer in between leaves a gap between the versions of two. */
  public void add(Crdt<?> delta, Versions versions) {
    pending = pending == null
        ? new Delta(delta, clock.steadyMillis(), versions)
        : pending.and(delta, versions);
    if (!debouncing) {
      debouncing = true;
      effects.startDebounce(interval());
    }
  }

  /** How long changes wait. */
  public Duration interval() {
    if (interval == null) {
      interval = intervals.of(key);
    }
    return interval;
  }

  /** It may be another one now; what waits for the end of the old one goes at once. */
  public void intervalChanged() {
    interval = null;
    flush(() -> {});
  }

  /** What is pending was changed together with other CRDTs. */
  public void bind() {
    joint = true;
  }

  /** Hands pending changes on now; the action runs once they are. */
  public void flush(Runnable flushed) {
    stop();
    send(flushed);
  }

  public void elapsed() {
    debouncing = false;
    send(() -> {});
  }

  /** Hands pending changes over, to leave with those of others. */
  public void joinIn(Bundle leaving) {
    stop();
    Delta delta = pending;
    pending = null;
    joint = false;
    bundle = leaving;
    if (delta == null) {
      leaving.handOverNothing();
    } else {
      leaving.handOver(key, delta);
    }
  }

  private void stop() {
    if (debouncing) {
      debouncing = false;
      effects.stopDebounce();
    }
  }

  private void send(Runnable sent) {
    if (isBound()) {
      effects.leaveTogether(sent);
      return;
    }
    Delta delta = pending;
    if (delta != null) {
      pending = null;
      effects.send(delta);
    }
    sent.run();
  }

  private boolean isBound() {
    Bundle last = bundle;
    return joint || (last != null && !last.hasLeft());
  }

  /**
   * Local updates of a copy, on their way to peers.
   *
   * @param sinceMs when the first of them was, by the steady clock
   * @param versions which changes of the copy they are
   */
  public record Delta(Crdt<?> state, long sinceMs, Versions versions) {

    Delta and(Crdt<?> later, Versions theirs) {
      return new Delta(Crdt.join(state, later), sinceMs, versions.and(theirs));
    }

    /**
     * Which changes of a copy a delta brings: whoever has the state of the version {@code from}, or of any up to {@code to}, has that of {@code to}
     * once the delta is joined. A whole state brings all from 0 on, before which there was nothing. Versions never come again in one run of a node.
     *
     * @param from 0 or more; below 0 where it is not known
     */
    public record Versions(long from, long to) {

      /** Of a delta that says nothing of what who joins it has. */
      public static final Versions UNKNOWN = new Versions(-1, -1);

      /**
       * The low bits of a version count the changes of a replica, and the other 43 number its range. That lasts for 28 years at 10,000 new replicas a
       * second. A replica that outgrows its range continues in the next one, which costs one transfer of its full state.
       */
      private static final int CHANGE_BITS = 20;

      /** Of the whole state of a version. */
      public static Versions upTo(long version) {
        return new Versions(0, version);
      }

      public boolean isKnown() {
        return from >= 0;
      }

      /** Returns the first version of a range. */
      public static long first(long range) {
        return range << CHANGE_BITS;
      }

      public static long rangeOf(long version) {
        return version >> CHANGE_BITS;
      }

      /** Returns false if these and the other versions may belong to different replicas: a dropped one and its successor. */
      public boolean areOfOneCopy(Versions other) {
        return !isKnown() || !other.isKnown() || rangeOf(to) == rangeOf(other.to);
      }

      /** Of both deltas joined: without a gap between them one range, else unknown. */
      public Versions and(Versions other) {
        boolean touch = isKnown() && other.isKnown() && from <= other.to && other.from <= to;
        return touch ? new Versions(Math.min(from, other.from), Math.max(to, other.to)) : UNKNOWN;
      }
    }
  }
}
