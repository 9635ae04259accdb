package io.miso.node;

import io.miso.node.actor.Life;
import io.miso.node.engine.Engine;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.TableScans;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.operation.Condition;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.DeadlinePassedException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Sets the expiry time of an object's CRDTs after their initial fetch. The deadline applies only
 * until the change starts, so a deadline never leaves it half done.
 */
record Expiration(
    Life life, ObjectKey object, Update.Expire end, Deadline deadline, LongAdder operations) {

  /** Returns the number of CRDTs that had content, excluding BoundedCounters, locks and ids of {@code once}. */
  CompletionStage<Integer> ofAll(@Nullable RestoreMode mode) {
    Engine engine = life.objects();
    return engine
        .ensureComplete(object, mode)
        .thenCompose(restored -> engine.scan(() -> applyToAll(engine)))
        .thenCompose(changed -> changed);
  }

  private CompletionStage<Integer> applyToAll(Engine engine) {
    if (deadline.isPast(life.node().clock())) {
      return CompletableFuture.failedStage(new DeadlinePassedException());
    }
    TableScans scans = engine.table().scans();
    AtomicInteger selected = new AtomicInteger();
    return new ObjectChange(engine, end, null, operations)
        .applyTo(
            object,
            name -> {
              long nowMs = life.node().clock().millis();
              List<CrdtKey> keys = scans.keys(object, name, handle -> mayExpire(handle, nowMs));
              selected.addAndGet(keys.size());
              return keys;
            },
            "the expiry time was set on only some CRDTs of the object; repeat the call")
        .thenApply(done -> selected.get());
  }

  /** Another TTL would change a lease, the time in which a retry is recognized, or let fencing tokens repeat. */
  private static boolean keepsOwnTtl(String name) {
    return name.startsWith(Condition.LOCK_PREFIX)
        || name.startsWith(Condition.FENCE_PREFIX)
        || name.startsWith(Condition.Once.PREFIX);
  }

  private static boolean mayExpire(CrdtHandle handle, long nowMs) {
    return DataTypes.of(handle.key().type()).canExpire()
        && !keepsOwnTtl(handle.key().name())
        && handle.ownsName()
        && handle.published().at(nowMs).isLive();
  }
}
