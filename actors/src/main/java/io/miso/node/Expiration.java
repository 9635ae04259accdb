package io.miso.node;

import io.miso.crdt.CrdtType;
import io.miso.node.actor.Life;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.DeadlinePassedException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;

/**
 * Sets when the CRDTs of an object expire, once peers were asked what they have of them. The deadline counts until it begins, so that it is done as a whole or not at
 * all.
 */
record Expiration(
    Life life, ObjectKey object, Update.Expire end, Deadline deadline, LongAdder operations) {

  /** Answers how many carried content, BoundedCounters left out. */
  CompletionStage<Integer> ofAll() {
    return life.objects().ensureRestored(object, "").thenCompose(restored -> {
      if (deadline.isPast(life.node().clock())) {
        return CompletableFuture.failedStage(new DeadlinePassedException());
      }
      long nowMs = life.node().clock().millis();
      List<CrdtHandle> expiring = life.objects().table().ofObject(object).stream()
          .filter(handle -> mayExpire(handle, nowMs))
          .toList();
      ObjectChange change = new ObjectChange(life, operations);
      expiring.forEach(handle -> change.add(handle.key(), end, null));
      return change
          .done("the expiry time was set on only some CRDTs of the object; repeat the call")
          .thenApply(done -> expiring.size());
    });
  }

  private static boolean mayExpire(CrdtHandle handle, long nowMs) {
    return handle.key().type() != CrdtType.BOUNDED_COUNTER
        && handle.slot().answersFor(handle.key().type())
        && handle.published().at(nowMs).isLive();
  }
}
