package io.miso.node.engine.object;

import io.miso.node.engine.object.LoadGroup.Purpose;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Damage;
import io.miso.node.engine.table.DamagedReplicaException;
import io.miso.node.engine.table.LostPages;
import io.miso.node.engine.table.StoredName;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.runtime.Mailbox;
import java.util.List;
import java.util.function.Consumer;

/**
 * One attempt to repair a collection that may have lost a page. The replica stays in memory, and its name refuses requests while a worker checks the pages.
 *
 * <p>Invariant: a replica with {@link Damage} has a damaged name in the {@link Backlog}. Its state changes only through this class.
 */
public final class PageRepair {
  private final ObjectCore object;
  private final CrdtKey key;
  private final StoredReplicas stored;
  private final Mailbox<Runnable> worker;
  private final Runnable done;

  /** @param done runs on the loop, whatever the result */
  public PageRepair(ObjectCore object, CrdtKey key, Mailbox<Runnable> worker, Runnable done) {
    this.object = object;
    this.key = key;
    this.stored = object.durability().stored();
    this.worker = worker;
    this.done = done;
  }

  /** Starts the attempt, on the object's loop. */
  public void start() {
    object.whenLoaded(List.of(key.name()), Purpose.REQUEST, (loaded, rest) -> {
      Replica replica = object.find(key);
      if (replica == null
          || replica.state() == LifeCycle.ABSENT
          || replica.damage() == Damage.LOST) {
        stored.lostPages().resolved(key);
        done.run();
      } else {
        check(replica);
      }
    });
  }

  private void check(Replica replica) {
    block(replica, Damage.SUSPECTED);
    Runnable unpin = object.backlog().pin(key.name());
    Published snapshot = replica.published();
    object
        .shard()
        .offload(worker, () -> stored.lostPages().repair(key, snapshot.state()), verdict -> {
          // Otherwise a deletion or a primary's record has replaced the state meanwhile.
          if (replica.isDamaged() && replica.published().version() == snapshot.version()) {
            conclude(replica, verdict);
          }
          unpin.run();
          done.run();
        });
  }

  private void conclude(Replica replica, LostPages.Verdict verdict) {
    if (verdict instanceof LostPages.Repaired repaired) {
      try {
        replica.updater().repair(repaired.state(), repaired.delta());
      } catch (DamagedReplicaException lostPage) {
        return; // Another page was lost meanwhile. The replica stays a suspect.
      }
      replica.setDamage(Damage.NONE);
      unblock(replica);
      forget(stored.lostPages(), key);
      object.durability().whenSaved(() -> stored.checkpoint(List.of(replica), () -> {}));
    } else if (verdict == LostPages.Failure.LOST) {
      block(replica, Damage.LOST);
      stored.lostPages().markLost(replica);
      stored.lostPages().resolved(key);
    }
  }

  /** Has the name of a replica refuse requests. A peer's full state can replace it once it is lost. */
  static void block(Replica replica, Damage damage) {
    CrdtKey key = replica.key();
    replica.setDamage(damage);
    replica
        .object()
        .backlog()
        .keepDamaged(
            key.name(),
            new StoredName(
                List.of(),
                List.of(),
                damage == Damage.LOST
                    ? new DamagedReplicaException(key.object(), key.name(), null)
                    : DamagedReplicaException.ofPage(key, null)));
  }

  private static void unblock(Replica replica) {
    if (replica.namesakes().stream().allMatch(each -> each.damage() == Damage.NONE)) {
      replica.object().backlog().repaired(replica.key().name());
    }
  }

  /** Gives the damaged replicas of a pinned name other states, and has the same commit discard their checkpoints. */
  static void replaceAll(ObjectCore object, String name, Consumer<Replica> replacement) {
    StoredReplicas stored = object.durability().stored();
    for (CrdtHandle each : object.ofName(name)) {
      if (each.damage() != Damage.NONE) {
        stored.discard(each.key());
        replacement.accept((Replica) each);
        each.setDamage(Damage.NONE);
        forget(stored.lostPages(), each.key());
      }
    }
  }

  /** Ends storage's part for a replica that is intact again. */
  private static void forget(LostPages lostPages, CrdtKey key) {
    var unused = lostPages.takeUnappliedContext(key);
    lostPages.resolved(key);
  }

  /** Asks the peers for a lost replica again, on the object's loop. */
  public static void fetch(ObjectCore object, CrdtKey key) {
    Replica replica = object.find(key);
    if (replica != null && replica.damage() == Damage.LOST) {
      replica.forgetFetch();
    }
    object.backlog().whenAdmitted(List.of(key.name()), Request.internal(same -> {}), false);
    object.release();
  }
}
