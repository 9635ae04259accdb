package io.miso.node.engine.rights;

import io.miso.crdt.ReplicaId;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.replica.ReplicaUpdater;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A peer asks for rights of this copy. It waits for no other operation, since nodes may ask each other at the same time; only for peers to be asked what they know
 * of the copy, where that is due.
 *
 * @param reply completes once the copy has given what it gives; that is to be told once it is on disk
 */
public record GiveRights(Update.RightsGift gift, CompletableFuture<Void> reply)
    implements Operation {

  /** A gift of so much in all, to who asks for it. */
  public static GiveRights to(ReplicaId asker, long era, long total) {
    return new GiveRights(new Update.RightsGift(asker, era, total), new CompletableFuture<>());
  }

  /** A gift needs no memory, and the peer would not wait for a throttled one. */
  @Override
  public boolean mayBeThrottled() {
    return false;
  }

  @Override
  public List<Update> updates() {
    return List.of(gift);
  }

  @Override
  public void fail(RuntimeException bug) {
    reply.completeExceptionally(bug);
  }

  @Override
  public void refuse(Outcome.Refused refused) {
    reply.complete(null);
  }

  @Override
  public Consumer<Boolean> applyTo(ReplicaUpdater copy) {
    copy.apply(gift, null);
    return isSafe -> reply.complete(null);
  }
}
