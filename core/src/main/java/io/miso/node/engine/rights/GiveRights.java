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
 * A peer's request for this replica's rights. It waits for no other operation, because nodes may
 * ask each other concurrently. It waits only for the replica's initial fetch, if one is due.
 *
 * @param reply completes once the replica has made its transfer, which may be sent only after it is
 *     on disk
 */
public record GiveRights(Update.RightsGift gift, CompletableFuture<Void> reply)
    implements Operation {

  public GiveRights(Update.RightsGift gift) {
    this(gift, new CompletableFuture<>());
  }

  /** Creates a transfer that brings the rights given to the requester up to a total. */
  public static GiveRights to(ReplicaId asker, long era, long total) {
    return new GiveRights(new Update.RightsGift(asker, era, total));
  }

  /** Returns true if the peer only wants to even out the rights, and does not need them for a subtraction. */
  public boolean isBalancing() {
    return gift.keep().isPresent();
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
