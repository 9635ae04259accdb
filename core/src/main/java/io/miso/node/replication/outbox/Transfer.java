package io.miso.node.replication.outbox;

import io.miso.crdt.Crdt;
import io.miso.crdt.DifferenceChunks;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.replication.outbox.Outgoing.Item;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends one large state. The peer is asked for a summary, and gets only the difference, in parts from one immutable snapshot. Each part is a valid delta. Pure. */
final class Transfer {
  final Queued.State due;
  final long question;
  final long askedAtMs;

  /** Null until the peer has answered. */
  private @Nullable Iterator<? extends Crdt<?>> parts;

  private Iterator<? extends Crdt<?>> removals = Collections.emptyIterator();
  private @Nullable Crdt<?> next;
  private int unacknowledged;

  /** True if the snapshot has lost a page. The transfer then starts over like one without an answer, once no part is in flight. */
  private boolean isBroken;

  Transfer(Queued.State due, long question, long nowMs) {
    this.due = due;
    this.question = question;

    this.askedAtMs = nowMs;
  }

  boolean isAnswered() {
    return parts != null && !(isBroken && unacknowledged == 0);
  }

  /** Starts to send the difference. Returns false if the peer lacks nothing. */
  boolean start(Supplier<DifferenceChunks> source) {
    try {
      DifferenceChunks difference = source.get();
      parts = difference.writes();
      removals = difference.removals();
      isBroken = false;
      return parts.hasNext();
    } catch (DamagedReplicaException lostPage) {
      isBroken = true;
      return true;
    }
  }

  /** Returns the next part without consuming it, or null if none may be sent now. */
  @Nullable
  Item peek() {
    if (next == null && parts != null && !isBroken) {
      try {
        if (!parts.hasNext() && unacknowledged == 0) {
          parts = removals;
        }
        next = parts.hasNext() ? parts.next() : null;
      } catch (DamagedReplicaException lostPage) {
        isBroken = true;
      }
    }
    return next == null ? null : new Item(due, next, true);
  }

  /** Consumes the result of {@link #peek}. */
  void sent() {
    next = null;
    unacknowledged++;
  }

  /** Counts an acknowledged part. Returns true if the peer now has all. */
  boolean acknowledged() {
    assert unacknowledged > 0 : "a part is acknowledged twice";
    return --unacknowledged == 0 && peek() == null && !isBroken;
  }
}
