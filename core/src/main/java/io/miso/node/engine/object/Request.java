package io.miso.node.engine.object;

import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.ObjectReplicas;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.operation.BusyException;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.RestoreMode;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.Update;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Work for one object. */
public interface Request {
  void run(ObjectCore object);

  /** Completes the request without running it. */
  void refuse(Refused refused);

  /** Returns the mode that the client chose; null for the node's. */
  default @Nullable RestoreMode restoreMode() {
    return null;
  }

  /** Returns true if the request takes effect whatever the earlier state. In restore mode {@code reads} it asks no peer. */
  default boolean isBlind() {
    return false;
  }

  /** Returns the same request in a client's mode. */
  default Request in(@Nullable RestoreMode mode) {
    return mode == null ? this : new Derived(this, this::run, mode);
  }

  /** Returns a request that does other work, and is refused like this one. */
  default Request running(Consumer<ObjectCore> work) {
    return new Derived(this, work, null);
  }

  /** See {@link #in} and {@link #running}. */
  record Derived(
      Request request, Consumer<ObjectCore> work, @Nullable RestoreMode restoreMode)
      implements Request {
    @Override
    public void run(ObjectCore object) {
      work.accept(object);
    }

    @Override
    public void refuse(Refused refused) {
      request.refuse(refused);
    }
  }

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
  record OnCrdt(
      CrdtKey key,
      Operation operation,
      int steps,
      int hash,
      @Nullable RestoreMode restoreMode) implements Request {
    /** Hashes the name on the caller's thread, which relieves the event loop. */
    public OnCrdt(CrdtKey key, Operation operation, int steps) {
      this(key, operation, steps, null);
    }

    public OnCrdt(CrdtKey key, Operation operation, int steps, @Nullable RestoreMode restoreMode) {
      this(key, operation, steps, ObjectReplicas.hash(key), restoreMode);
    }

    @Override
    public boolean isBlind() {
      for (Update update : operation.updates()) {
        if (!DataTypes.isBlind(key.type(), update)) {
          return false;
        }
      }
      return operation.onlyWrites();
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
