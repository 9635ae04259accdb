package io.miso.node.failover;

import io.miso.grpc.replication.v1.FailoverMessage;
import io.miso.node.primary.PeerLink;
import java.util.Optional;

/**
 * A node's behaviour for a function with failover in one epoch. {@link FailoverRole} holds the
 * state, and begins with the one that the stored roles call for.
 *
 * <pre>
 * From        To          Cause
 * ----------  ----------  ------------------------------------------------------------------
 * Following   Activating  A new epoch names this node: a promotion, a move or --force.
 * Following   Following   A new epoch names another node.
 * Activating  Activating  A new epoch names this start of the node, after a restart, a
 *                         conversion or --force.
 * Activating  Leading     The epoch names this start, the copy is complete and on disk, and
 *                         the clock has reached the previous primary's time.
 * Activating  Following   A new epoch names another node: the standby was faster, or --force.
 * Leading     Following   A new epoch names another node: a promotion, a move or --force.
 * Leading     Activating  The copy proves to be outdated, or --force names this node.
 * any         Ending      An operator has ended failover.
 * Ending      (none)      The copy is erased, or is the last primary's. The function returns
 *                         to ordinary replication.
 * </pre>
 *
 * <p>A change of the standby keeps the epoch and the state: standby, candidate and witness are all
 * {@link Following}. Only {@link Leading} executes commands. Leaving it fails the held replies,
 * unless a move has brought their commits to the successor.
 */
sealed interface FailoverState permits Following, Activating, Leading, Ending {
  /** Takes the steps that are possible now. */
  void advance();

  /** Returns why the function's commands cannot run now. */
  Optional<String> obstacle();

  /** Returns the time before which only an event makes a step possible, provided that there is no obstacle. It is in the past while work is in progress. */
  default long restsUntilMs() {
    return 0;
  }

  /** Handles a message of this epoch. */
  default void received(FailoverMessage message, PeerLink from) {}

  default Redundancy redundancy() {
    return Redundancy.UNKNOWN;
  }
}
