package io.miso.node.failover;

import io.miso.crdt.Deadlines;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.operation.ObjectKey;
import java.util.Optional;

/** Only a primary with failover requeues popped elements, so failover must not end before it has. */
final class PendingRequeues {
  private PendingRequeues() {}

  /** Returns why a function's failover cannot end yet. May read the disk. */
  static Optional<String> refusal(CrdtTable table, String function) {
    int pending = table
        .scans()
        .keys(ObjectKey.popReplies(function), PendingRequeues::isPending, Long.MAX_VALUE)
        .size();
    return pending == 0
        ? Optional.empty()
        : Optional.of(
            pending + " list pop(s) of function '" + function
                + "' still wait for their requeue; try again in a minute, or give up their elements with --force");
  }

  private static boolean isPending(CrdtHandle record) {
    return record.key().name().startsWith(ObjectKey.REQUEUE_PREFIX)
        && record.published().isLive()
        && record.published().state().endMs() == Deadlines.NEVER;
  }
}
