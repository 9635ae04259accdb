package io.miso.node;

import io.miso.node.actor.Life;
import io.miso.node.engine.Engine;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.DeadlinePassedException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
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
    Engine engine = life.objects();
    return engine
        .ensureRestored(object, "")
        .thenCompose(restored -> engine.scan(() -> {
          long nowMs = life.node().clock().millis();
          return engine.table().keys(object, handle -> mayExpire(handle, nowMs));
        }))
        .thenCompose(keys -> deadline.isPast(life.node().clock())
            ? CompletableFuture.failedStage(new DeadlinePassedException())
            : new ObjectChange(engine, end, null, operations)
                .applyTo(
                    keys,
                    "the expiry time was set on only some CRDTs of the object; repeat the call")
                .thenApply(done -> keys.size()));
  }

  private static boolean mayExpire(CrdtHandle handle, long nowMs) {
    return DataTypes.of(handle.key().type()).canExpire()
        && handle.ownsName()
        && handle.published().at(nowMs).isLive();
  }
}
