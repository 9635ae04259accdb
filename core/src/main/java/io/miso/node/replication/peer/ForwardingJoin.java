package io.miso.node.replication.peer;

import io.miso.node.engine.Engine;
import io.miso.node.engine.JoinReport;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Joins a peer's states, and forwards those that were new to this node once they are on its disk. Thread-safe. */
record ForwardingJoin(Engine engine, Durability durability, Fanout fanout, PeerIdentity origin) {

  /** See {@link Engine#join(Collection, JoinReport, Runnable)}. */
  void join(Collection<Incoming> states, JoinReport report, Runnable joined) {
    if (!fanout.forwardsFrom(origin)) {
      engine.join(states, report, joined);
      return;
    }
    Queue<LocalChange> changed = new ConcurrentLinkedQueue<>();
    engine.join(states, new JoinReport(report.damaged(), report.tombstone(), changed::add), () -> {
      if (!changed.isEmpty()) {
        // If the disk fails, the states are left to anti-entropy instead of waiting in memory.
        durability.whenSafe(isSaved -> {
          if (isSaved) {
            fanout.forward(origin, changed);
          }
        });
      }
      joined.run();
    });
  }
}
