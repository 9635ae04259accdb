package io.miso.node.engine.tombstone;

import io.miso.crdt.CrdtType;
import io.miso.node.identity.NodeClock;
import io.miso.node.identity.NodeId;
import io.miso.node.operation.CrdtKey;
import java.time.Duration;
import java.util.Collection;
import java.util.function.BooleanSupplier;

/**
 * When what a deletion left may go (docs/adr/0014-what-deletions-leave.md). Nobody waits for a node by the clock: either nobody else ever had anything of
 * the CRDT, or all who hold its function have what is left.
 */
public final class TombstoneRule {

  /** Of the time by which it is to be gone. The rest is for peers to say that they have it, and for somebody to look. */
  private static final int PARTS_OF_REST = 2;

  /** What there is to know of a copy. */
  public interface Copy {
    CrdtKey key();

    /** Whether a deletion left all there is, also after a crash. */
    boolean isLeft();

    /** Returns true if all of it has expired and is no longer retained, so it can go without confirmation from peers. */
    default boolean isOver(long nowMs) {
      return false;
    }

    /** Two intervals after the last change: from then on a peer without it lacks it. */
    long quietAtMs();

    /** Whether nobody else ever had anything of what a deletion left here, so that nobody can bring it back. */
    boolean isOnlyHere();

    /** Whether all of these peers are known to have the latest of what a deletion left. */
    boolean isWithAll(Collection<NodeId> holders);
  }

  private final NodeClock clock;
  private final long restMs;
  private final BooleanSupplier hasOlderPeers;

  /**
   * The rule of a node.
   *
   * @param collectAfter by when it is gone where all who hold the function can be reached
   * @param hasOlderPeers whether a peer takes all beginnings of a bounded counter for one
   */
  public TombstoneRule(NodeClock clock, Duration collectAfter, BooleanSupplier hasOlderPeers) {
    this.clock = clock;
    this.hasOlderPeers = hasOlderPeers;
    this.restMs = collectAfter.toMillis() / PARTS_OF_REST;
  }

  /** How often to look whether something may go. */
  public static Duration interval(Duration collectAfter, Duration repairInterval) {
    Duration some = collectAfter.dividedBy(4 * PARTS_OF_REST).plusMillis(1);
    return some.compareTo(repairInterval) < 0 ? some : repairInterval;
  }

  /** Whether a copy of which no more is left than that is needed no more. */
  public boolean mayGo(Copy copy, Holders holders) {
    if (copy.isOnlyHere() || copy.isOver(clock.millis())) {
      return true;
    }
    // There a bounded counter that begins again is not told from the one before it, whose era wins.
    return copy.isLeft()
        && (copy.key().type() != CrdtType.BOUNDED_COUNTER || !hasOlderPeers.getAsBoolean())
        && clock.steadyMillis() >= copy.quietAtMs() + restMs
        && copy.isWithAll(holders.of(copy.key().type()).holding());
  }
}
