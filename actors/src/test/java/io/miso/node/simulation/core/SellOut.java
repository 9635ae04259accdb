package io.miso.node.simulation.core;

import io.miso.crdt.BoundedCounter;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sells what is left of each stock, on one node after the other: in quiet, all that some copy has can be sold everywhere. */
final class SellOut {
  /** Longer than a node pauses after a refusal. */
  private static final long PAUSE_MS = 6_000;

  private static final long PATIENCE_MS = 3_000;

  /** In so many parts, and the last ones by the piece. */
  private static final int PARTS = 3;

  private final World world;

  SellOut(World world) {
    this.world = world;
  }

  void of(List<CrdtKey> keys, Runnable keepCalling) {
    keepCalling.run();
    passes(PAUSE_MS);
    for (CrdtKey key : keys) {
      if (key.type() == CrdtType.BOUNDED_COUNTER) {
        of(key);
      }
    }
  }

  private void of(CrdtKey key) {
    List<NodeLife> sellers = new ArrayList<>();
    for (Place place : world.places()) {
      NodeLife life = place.life();
      if (life != null && place.functions().contains(key.object().function())) {
        sellers.add(life);
      }
    }
    int turn = 0;
    for (long left = left(key); left > 0; left = left(key)) {
      NodeLife seller = sellers.get(turn++ % sellers.size());
      long amount = Math.max(1, left / PARTS);
      List<Outcome> outcomes = sell(seller, key, amount);
      if (!isDone(outcomes)) {
        // Who was given the last ones a moment ago is known to all once the news is out.
        passes(PAUSE_MS);
        outcomes = sell(seller, key, amount);
      }
      Violation.unless(
          isDone(outcomes),
          "{} cannot sell {} of the {} that are left of {}: {}",
          seller,
          amount,
          left,
          key,
          outcomes);
      world.ledger().sold(key, amount);
      world.report().sold++;
    }
  }

  private List<Outcome> sell(NodeLife seller, CrdtKey key, long amount) {
    List<Outcome> outcome = new ArrayList<>();
    seller.enter(() -> seller.update(key, new Update.CounterSubtract(amount), outcome::add));
    long endMs = world.time().nowMs() + PATIENCE_MS;
    while (outcome.isEmpty() && world.time().nowMs() < endMs) {
      passes(10);
    }
    return outcome;
  }

  private static boolean isDone(List<Outcome> outcomes) {
    return !outcomes.isEmpty() && outcomes.get(0) instanceof Outcome.Done;
  }

  private void passes(long ms) {
    world.time().runUntil(world.time().nowMs() + ms);
  }

  /** What copies that are there have rights to: those of others are lost. */
  private long left(CrdtKey key) {
    long left = 0;
    for (Place place : world.places()) {
      NodeLife life = place.life();
      @Nullable CrdtHandle handle = life == null ? null : life.table().get(key);
      @Nullable ReplicaId replica = handle == null ? null : handle.published().replica();
      if (handle != null && replica != null) {
        BoundedCounter stock = (BoundedCounter) handle.published().state();
        left += isOverlooked(replica, stock) ? 0 : stock.rights(replica);
      }
    }
    return left;
  }

  /** Peers ask a node for the rights of its highest id alone. On an old backup it counts births again, and may write under a lower one. */
  private boolean isOverlooked(ReplicaId replica, BoundedCounter stock) {
    ReplicaId next = stock.replicas().higher(replica);
    return world.variant().startsFromBackup()
        && next != null
        && next.nodeHigh() == replica.nodeHigh()
        && next.nodeLow() == replica.nodeLow();
  }
}
