package io.miso.node.engine.tombstone;

import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides when a tombstone may be dropped (docs/adr/0014-what-deletions-leave.md). No timeout
 * replaces a peer's confirmation: either no other node ever had any of the CRDT, or all nodes that
 * hold its function have the tombstone. Thread-safe.
 */
public final class TombstoneRule {

  /**
   * A tombstone is kept for this fraction of the collection time. The remainder is for the peers'
   * confirmations and the next check.
   */
  private static final int PARTS_OF_REST = 2;

  /** The facts about a replica that the rule needs. */
  public interface Copy {
    CrdtKey key();

    /** Returns true if the replica is only a tombstone, and would still be one after a crash. */
    boolean isLeft();

    /** Returns true if all of it has expired and is no longer retained, so it can go without confirmation from peers. */
    default boolean isOver(long nowMs) {
      return false;
    }

    /** Returns the number of the tombstone, or the highest possible number while it has none. */
    long tombstoneNumber();

    /**
     * Returns true if no other node ever had any of this deleted CRDT, so none can bring it back.
     */
    boolean isOnlyHere();
  }

  /** The confirmations of nodes that this one hears from only through others (docs/adr/0047-sites.md). Thread-safe. */
  public interface Relayed {
    Relayed NONE = new Relayed() {
      @Override
      public boolean isNeeded() {
        return false;
      }

      @Override
      public boolean haveAll(CrdtKey key, boolean isWithPeers, long number) {
        return isWithPeers;
      }
    };

    /** Returns false if there are no such nodes. */
    boolean isNeeded();

    /**
     * Returns true if all holders of a CRDT have this node's tombstones up to a number. Otherwise asks them soon.
     *
     * @param isWithPeers true if all holders in this site have confirmed the tombstone themselves
     */
    boolean haveAll(CrdtKey key, boolean isWithPeers, long number);
  }

  /** No change up to that time has a higher number. */
  private record Sample(long number, long atMs) {}

  private final NodeClock clock;
  private final long restMs;
  private final Relayed relayed;
  private final Deque<Sample> resting = new ArrayDeque<>();
  private final Deque<Sample> waiting = new ArrayDeque<>();
  private volatile long restedNumber = Long.MIN_VALUE;
  private volatile long overdueNumber = Long.MIN_VALUE;

  /**
   * Creates the rule of a node.
   *
   * @param collectAfter the time within which a tombstone is dropped if all nodes that hold the
   *     function are reachable
   */
  public TombstoneRule(NodeClock clock, Duration collectAfter, Relayed relayed) {
    this.relayed = relayed;
    this.clock = clock;
    this.restMs = collectAfter.toMillis() / PARTS_OF_REST;
  }

  /** Returns the interval between checks for tombstones to drop. */
  public static Duration interval(Duration collectAfter, Duration repairInterval) {
    Duration some = collectAfter.dividedBy(4 * PARTS_OF_REST).plusMillis(1);
    return some.compareTo(repairInterval) < 0 ? some : repairInterval;
  }

  /** Returns for how long a tombstone is kept in any case, so that messages in flight can arrive. */
  public long restMs() {
    return restMs;
  }

  /** Notes the number of the node's latest change. Call this at each check. */
  public synchronized void noteNumber(long number) {
    long nowMs = clock.steadyMillis();
    Sample sample = new Sample(number, nowMs);
    resting.add(sample);
    waiting.add(sample);
    restedNumber = lastBefore(resting, nowMs - restMs, restedNumber);
    overdueNumber = lastBefore(waiting, nowMs - PARTS_OF_REST * restMs, overdueNumber);
  }

  private static long lastBefore(Deque<Sample> samples, long timeMs, long otherwise) {
    long number = otherwise;
    while (!samples.isEmpty() && samples.element().atMs() <= timeMs) {
      number = Math.max(number, samples.remove().number());
    }
    return number;
  }

  /** Returns true if a replica without content is no longer needed. */
  public boolean mayGo(Copy copy, Holders holders) {
    return copy.isOnlyHere()
        || copy.isOver(clock.millis())
        || (copy.isLeft()
            && copy.tombstoneNumber() <= bound(holders)
            && mayGo(copy.key(), copy.tombstoneNumber(), holders));
  }

  /** Returns true if all holders of a CRDT have this node's tombstones up to a number, and those have rested. */
  public boolean mayGo(CrdtKey key, long number, Holders holders) {
    boolean isWithPeers = number <= holders.horizon();
    return number <= restedNumber
        && (relayed.isNeeded() ? relayed.haveAll(key, isWithPeers, number) : isWithPeers);
  }

  /** Returns a number above which no tombstone of a function may go. */
  public long bound(Holders holders) {
    return relayed.isNeeded() ? restedNumber : Math.min(restedNumber, holders.horizon());
  }

  /** Returns true if a tombstone is older than the collection time, so that it probably waits for a node that is offline. */
  public boolean isOverdue(long number) {
    return number <= overdueNumber;
  }
}
