package io.miso.node.engine;

import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.ObjectReplicas;
import io.miso.node.operation.BusyException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Work for one object. */
interface Request {
  void run(ObjectCore object);

  /** Completes the request without running it. */
  void refuse(Refused refused);

  /** Returns a request for the node's own work. */
  static Request internal(Consumer<ObjectCore> work) {
    return new Request() {
      @Override
      public void run(ObjectCore object) {
        work.accept(object);
      }

      @Override
      public void refuse(Refused refused) {
        // No caller waits for this work.
      }
    };
  }

  /** Returns a request that fails a future with the matching exception if it is refused. */
  static Request of(CompletableFuture<?> reply, Consumer<ObjectCore> work) {
    return new Request() {
      @Override
      public void run(ObjectCore object) {
        work.accept(object);
      }

      @Override
      public void refuse(Refused refused) {
        reply.completeExceptionally(
            switch (refused.reason()) {
              case BUSY -> new BusyException(refused.message());
              case LIMIT -> new LimitException(refused.message());
              default ->
                refused.equals(Shard.STOPPED)
                    ? new NodeLeftException()
                    : new UnavailableException(refused.message());
            });
      }
    };
  }

  /**
   * An operation on one CRDT.
   *
   * @param steps the number of the client's operations that it contains
   * @param hash see {@link ObjectReplicas#hash}
   */
  record OnCrdt(CrdtKey key, Operation operation, int steps, int hash) implements Request {
    /** Hashes the name on the caller's thread, which relieves the event loop. */
    OnCrdt(CrdtKey key, Operation operation, int steps) {
      this(key, operation, steps, ObjectReplicas.hash(key));
    }

    @Override
    public void run(ObjectCore object) {
      object.apply(this);
    }

    @Override
    public void refuse(Refused refused) {
      operation.refuse(refused);
    }
  }
}
