package io.miso.node.engine.object;

import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.LocalChange;
import io.miso.node.engine.table.Replication;
import io.miso.node.replication.log.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * The changes that leave an event loop in one step. Replication gets them once they are on disk:
 * if a crash undid a change that peers have seen, this node would reuse its dots.
 */
final class Shipment {
  /** Deltas are encoded in groups of about this size, so that a group stays in the CPU's cache. */
  private static final int GROUP = 256;

  /** The changes of one object stay in one group up to this size. No log entry could take more. */
  private static final int MAX_GROUP = LogEntry.MAX_ATOMIC_RECORDS;

  /** @param after the replica's state when the shipment took the delta; the replica may have changed again since */
  private record Item(PendingDelta delta, Published after) {}

  private final Shard shard;
  private final List<Item> items = new ArrayList<>();
  private final List<Replica> tombstones = new ArrayList<>();

  Shipment(Shard shard) {
    this.shard = shard;
  }

  /** Takes the deltas of one object from their replicas. Those of transactions come first, so that they stay together even if the others do not fit. */
  void add(ObjectCore object, List<PendingDelta> deltas) {
    boolean isQueuing = shard.scope.replication().isQueuing(object.function.name);
    for (PendingDelta delta : deltas) {
      if (delta.isOfTransaction) {
        take(delta, isQueuing);
      }
    }
    for (PendingDelta delta : deltas) {
      if (!delta.isOfTransaction) {
        take(delta, isQueuing);
      }
    }
  }

  private void take(PendingDelta delta, boolean isQueuing) {
    Replica replica = delta.replica;
    replica.setPending(null);

    replica.object().function.unsent.remove(delta.group);
    Published after = replica.published();
    if (after.isTombstone()) {
      tombstones.add(replica);
    } else if (isQueuing) {
      // Peers get this content even if it is deleted before the commit, so they need the deletion.
      replica.share();
    }
    items.add(new Item(delta, after));
  }

  void send() {
    if (items.isEmpty()) {
      return;
    }
    long takenMs = shard.clock.steadyMillis();
    shard.scope.durability().whenSaved(() -> {
      shard.schedule.committedAfter(shard.scope.clock().steadyMillis() - takenMs);
      publish(shard.scope.replication());
      shard.tellEach(tombstones, each -> each.object().reconsider(each));
    });
  }

  /** Runs on any thread, which spares the event loop the encoding. */
  private void publish(Replication replication) {

    List<LocalChange> group = new ArrayList<>();
    PendingDelta previous = null;
    int ofObject = 0;
    for (Item item : items) {
      PendingDelta delta = item.delta();
      Published after = item.after();
      if (after.isTombstone() && delta.replica.withholdIfOnlyHere()) {
        continue;
      }
      boolean isSameObject =
          previous != null && previous.replica.object().equals(delta.replica.object());
      boolean joinsPrevious = isSameObject && delta.isOfTransaction;
      ofObject = isSameObject ? ofObject + 1 : 0;
      boolean mayEndGroup = !isSameObject || (!joinsPrevious && ofObject >= MAX_GROUP);
      if (mayEndGroup && group.size() >= GROUP) {
        replication.publish(group);
        group = new ArrayList<>();
      }
      group.add(new LocalChange(delta.replica, delta.toDelta(), after, joinsPrevious));
      previous = delta;
    }
    if (!group.isEmpty()) {
      replication.publish(group);
    }
  }
}
