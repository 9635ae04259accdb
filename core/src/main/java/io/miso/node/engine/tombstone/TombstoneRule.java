package io.miso.node.engine.tombstone;

import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.time.Duration;
import java.util.Collection;

/**
 * Decides when a tombstone may be dropped (docs/adr/0014-what-deletions-leave.md). No timeout
 * replaces a peer's confirmation: either no other node ever had any of the CRDT, or all nodes that
 * hold its function have the tombstone.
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

    /**
     * Returns the time two intervals after the last change. From then on, a peer without the change
     * counts as lacking it.
     */
    long quietAtMs();

    /**
     * Returns true if no other node ever had any of this deleted CRDT, so none can bring it back.
     */
    boolean isOnlyHere();

    /** Returns true if all these peers are known to have the latest tombstone. */
    boolean isWithAll(Collection<NodeId> holders);

    /** Returns the time of the first call for the latest version. A replica that expires becomes a tombstone without a change. */
    default long firstCheckedMs(long nowMs) {
      return quietAtMs();
    }
  }

  /** The confirmations of nodes that this one hears from only through others (docs/adr/0047-sites.md). Thread-safe. */
  public interface Relayed {
    Relayed NONE = new Relayed() {
      @Override
      public boolean isNeeded() {
        return false;
      }

      @Override
      public boolean haveAll(ObjectKey object, boolean isWithPeers, long sinceMs) {
        return isWithPeers;
      }
    };

    /** Returns false if there are no such nodes. */
    boolean isNeeded();

    /**
     * Returns true if all holders of an object have the tombstones that this node had at a time. Otherwise asks them soon.
     *
     * @param isWithPeers true if all holders in this site have confirmed the tombstone themselves
     */
    boolean haveAll(ObjectKey object, boolean isWithPeers, long sinceMs);
  }

  private final NodeClock clock;
  private final long restMs;
  private final Relayed relayed;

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

  /** Returns true if a replica without content is no longer needed. */
  public boolean mayGo(Copy copy, Holders holders) {
    if (copy.isOnlyHere() || copy.isOver(clock.millis())) {
      return true;
    }
    if (!copy.isLeft()) {
      return false;
    }
    long nowMs = clock.steadyMillis();
    boolean isRelayed = relayed.isNeeded();
    long restedMs = restMs
        + Math.max(copy.quietAtMs(), isRelayed ? copy.firstCheckedMs(nowMs) : Long.MIN_VALUE);
    if (nowMs < restedMs) {
      return false;
    }
    boolean isWithPeers = copy.isWithAll(holders.holding());
    return isRelayed ? relayed.haveAll(copy.key().object(), isWithPeers, restedMs) : isWithPeers;
  }
}
