package io.miso.node.simulation.core;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Checks continuous spreading after the last fault: requests end, and every node that runs the function has its share. */
final class SpreadCheck {
  /** Longer than all retries of a request that brings no rights. */
  private static final int SETTLE_SECONDS = 75;

  private static final int IDLE_SECONDS = 40;

  private final World world;
  private final Runnable keepCalling;

  SpreadCheck(World world, Runnable keepCalling) {
    this.world = world;
    this.keepCalling = keepCalling;
  }

  void of(List<CrdtKey> keys) {
    pass(SETTLE_SECONDS);
    long before = world.report().rightsFrames;
    pass(IDLE_SECONDS);
    long sent = world.report().rightsFrames - before;
    Violation.unless(sent == 0, "{} requests for rights while no counter is used", sent);
    keys.stream()
        .filter(key -> key.type() == CrdtType.BOUNDED_COUNTER)
        .filter(key -> ((BoundedCounter) world.union(key)).isSpreading())
        .forEach(this::checkShares);
  }

  private void checkShares(CrdtKey key) {
    List<Long> rights = new ArrayList<>();
    long all = 0;
    for (Place place : world.places()) {
      NodeLife life = Objects.requireNonNull(place.life());
      long own = rights(life, key);
      all += own;
      if (place.functions().contains(key.object().function())) {
        rights.add(own);
      }
    }
    long share = all / Math.max(1, rights.size());
    Violation.unless(
        rights.stream().allMatch(own -> own >= share - share / 4),
        "the {} rights of {} are not spread: {}",
        all,
        key,
        rights);
    world.report().sharesChecked++;
  }

  private static long rights(NodeLife life, CrdtKey key) {
    CrdtHandle handle = life.table().get(key);
    ReplicaId id = handle == null ? null : handle.published().replica();
    return id == null ? 0 : ((BoundedCounter) Workload.state(life, key)).rights(id);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      keepCalling.run();
      world.time().runUntil(world.time().nowMs() + 1_000);
    }
  }
}
