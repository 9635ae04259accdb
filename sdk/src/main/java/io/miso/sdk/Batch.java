package io.miso.sdk;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A group of operations on the CRDTs of one object that the node applies atomically: if it rejects
 * one operation, it applies none. The asynchronous methods of the batch's CRDTs only queue
 * operations; {@link #apply} sends them.
 *
 * <pre>{@code
 * Batch batch = object.batch();
 * CompletionStage<Long> left = batch.getBoundedCounter("stock").subtractAsync(1);
 * batch.getORSet("orders").addAsync("o-1");
 * batch.apply();
 * }</pre>
 *
 * <p>The stages complete when the batch does. Waiting for a stage before {@code apply}, calling a
 * blocking method and starting a watch all throw {@link IllegalStateException}. A read in the batch
 * sees the writes that were queued before it.
 *
 * <p><b>Isolation.</b> Another batch on the same object and node sees all of this batch or none of
 * it, but a read outside a batch may see only a part. The batch is replicated as a unit, unless a
 * connection breaks: then peers may receive it in parts.
 */
public interface Batch extends ObjectCrdts {

  /**
   * Sends the queued operations and waits until the node has applied them. A batch can be applied
   * only once.
   *
   * @throws MisoException the error of the rejected operation. Nothing was applied, and all stages
   *     fail with this error. {@link MisoException.Unconfirmed} means that either all operations
   *     were applied or none.
   * @throws IllegalStateException if the batch was already applied
   */
  void apply();

  /** Asynchronous version of {@link #apply}. */
  CompletionStage<@Nullable Void> applyAsync();

  /** Returns a view of this same batch in which every write also sets a TTL. */
  @Override
  default Batch withTtl(Duration ttl) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Makes this batch, with all its operations, a delivery to all nodes. */
  @Override
  default BatchDelivery delivery(Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Makes this batch, with all its operations, a delivery to the given number of peers. */
  @Override
  default BatchDelivery delivery(int nodes, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Makes this batch, with all its operations, a delivery to all nodes of the sites in a scope. */
  @Override
  default BatchDelivery delivery(SyncScope scope, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }

  /** Makes this batch, with all its operations, a delivery to the given number of nodes in a scope. */
  @Override
  default BatchDelivery delivery(SyncScope scope, int nodes, Duration timeout) {
    throw new UnsupportedOperationException("not supported by this implementation");
  }
}
