package io.miso.node.engine;

import io.miso.node.engine.DatabaseListener.Cause;
import io.miso.node.engine.object.HiddenValues;
import io.miso.node.engine.object.Replica;
import io.miso.node.engine.object.Shard;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.Transition;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.transaction.UncommittedChanges;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ReplyGate;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Synchronous access to the objects that are {@linkplain ObjectKey#isDatabase databases}, for a server whose sockets are on their event
 * loop (docs/adr/0039-redis-port.md). Only that loop may call the methods.
 */
public final class Databases {

  /** The index of the event loop that has all databases. */
  public static final int LOOP = Shard.DATABASE_LOOP;

  private final Shard shard;

  private final @Nullable ReplyGate diskGate;
  private boolean isCommitting;

  Databases(Shard shard) {
    this.shard = shard;
    Durability disk = shard.scope.durability();
    this.diskGate = disk.isStrict() ? disk::whenSafeToAnswer : null;
  }

  /** Creates a transaction for one command, script or block of commands. */
  public DatabaseTransaction transaction() {
    return new DatabaseTransaction(this, shard);
  }

  /** Replaces the listener; null removes it. */
  public void listen(@Nullable DatabaseListener next) {
    shard.listen(
        next == null ? null : (replica, before, after) -> report(next, replica, before, after));
  }

  /** Runs an action on the loop once the listener has learnt of all deadlines that have passed. */
  public void whenExpired(Runnable action) {
    shard.tell(() -> shard.expire(action));
  }

  /** Returns the gate for replies in storage mode {@code sync}, and null in the other modes. */
  public @Nullable ReplyGate diskGate() {
    return diskGate;
  }

  /** Returns false if the node keeps its data only in memory. */
  public boolean hasStorage() {
    return shard.scope.durability().keeps();
  }

  /** Runs an action on the loop once all committed changes are on disk. Its argument is false if the disk cannot be written. */
  public void whenDurable(Consumer<Boolean> action) {
    shard.scope.durability().whenSafeToAnswer(isSafe -> shard.tell(() -> action.accept(isSafe)));
  }

  /** Publishes a transaction's changes, so that one commit to disk has all of them. */
  void commit(List<UncommittedChanges> objects) {
    isCommitting = true;
    try {
      // A single replica needs no lock, which the thread that commits may hold for a while.
      if (objects.size() == 1 && objects.get(0).isOneReplica()) {
        objects.get(0).publish();
      } else {
        shard.scope.durability().atOnce(() -> objects.forEach(UncommittedChanges::publish));
      }
    } catch (RuntimeException | Error e) {
      // The state may be inconsistent, so the shard fails as it would in one of its own messages.
      shard.tell(() -> {
        throw e;
      });
      throw e;
    } finally {
      isCommitting = false;
    }
  }

  private void report(
      DatabaseListener listener, Replica replica, Published before, Published after) {
    if (isCommitting || !replica.object().key().isDatabase()) {
      return;
    }
    boolean lostContent = before.isLive() && !after.isLive();
    if (lostContent && HiddenValues.isHidden(replica)) {
      return;
    }
    switch (Transition.between(before, after, shard.clock.millis())) {
      case JOINED -> listener.changed(replica.key(), before, after, Cause.PEER);
      case EXPIRED -> listener.changed(replica.key(), before, after, Cause.EXPIRY);
      case WRITTEN, PARTLY_EXPIRED -> listener.changed(replica.key(), before, after, Cause.LOCAL);
      case REAPPEARED, NONE -> {}
    }
  }
}
