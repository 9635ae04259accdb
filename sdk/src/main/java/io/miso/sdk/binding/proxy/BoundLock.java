package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.Lease;
import io.miso.sdk.Lock;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.proxy.Place.Way;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The proxy of a lock (docs/adr/0060-conditions.md).
 *
 * @param holder a register that has a random id of the current lease, and expires with it
 * @param fence has the latest token; the node answers an increment with the next one
 */
record BoundLock(Place holder, CrdtRef fence) implements Lock {
  static BoundLock of(Way way, String objectId, String name) {
    return new BoundLock(
        Place.of(way, new CrdtRef(objectId, Condition.LOCK_PREFIX + name, CrdtKind.LWW_REGISTER)),
        new CrdtRef(objectId, Condition.FENCE_PREFIX + name, CrdtKind.MAX_REGISTER));
  }

  @Override
  public Optional<Lease> tryAcquire(Duration ttl) {
    return holder.blocking().write(tryAcquireAsync(ttl));
  }

  @Override
  public CompletionStage<Optional<Lease>> tryAcquireAsync(Duration ttl) {
    Op.Expire end = Placed.after(ttl);
    Element owner = Element.of(UUID.randomUUID().toString());
    CompletionStage<Long> token = Conditions.inBatch(holder, queued -> {
      Conditions.require(queued, at -> new Condition.Primary());
      Conditions.require(queued, at -> new Condition.Absent(List.of()));
      var unused = queued.apply(new Op.Lasting(new Op.Assign(owner), end));
      return queued.way().perform(fence, new Op.Add(1), OpResult::count);
    });
    return Conditions.passed(token)
        .thenCompose(isAcquired -> isAcquired
            ? token.thenApply(number -> Optional.of(new Held(holder, owner, number)))
            : CompletableFuture.completedStage(Optional.<Lease>empty()));
  }

  record Held(Place holder, Element owner, long token) implements Lease {
    /** Queues the conditions that the lease has not ended. */
    void require(Place queued) {
      Conditions.require(queued, at -> new Condition.Primary());
      Conditions.require(queued, at -> new Condition.Equal(List.of(), owner));
    }

    @Override
    public boolean renew(Duration ttl) {
      return holder.blocking().write(renewAsync(ttl));
    }

    @Override
    public CompletionStage<Boolean> renewAsync(Duration ttl) {
      return changeIfHeld(Placed.after(ttl));
    }

    @Override
    public boolean release() {
      return holder.blocking().write(releaseAsync());
    }

    @Override
    public CompletionStage<Boolean> releaseAsync() {
      return changeIfHeld(new Op.Delete());
    }

    private CompletionStage<Boolean> changeIfHeld(Op op) {
      return Conditions.passed(Conditions.inBatch(holder, queued -> {
        require(queued);
        return queued.apply(op);
      }));
    }
  }
}
