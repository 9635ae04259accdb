package io.miso.node.engine.replica;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.types.RangeRemoval;
import org.jspecify.annotations.Nullable;

/** A large removal that a worker computes while its request waits. It takes effect only if that request then makes the same removal from the same state. */
public final class PreparedRemoval {
  final ReplicaId writer;
  private final RangeRemoval removal;
  private final Crdt<?> state;
  private @Nullable Mutation<? extends Crdt<?>> result;
  private @Nullable RuntimeException failure;

  PreparedRemoval(RangeRemoval removal, Crdt<?> state, ReplicaId writer) {
    this.removal = removal;
    this.state = state;
    this.writer = writer;
  }

  /** Runs on a worker, and returns this instance. The request gets a failure as if it had computed the removal itself. */
  public PreparedRemoval compute() {
    try {
      result = removal.apply(state, writer);
    } catch (RuntimeException e) {
      failure = e;
    }
    return this;
  }

  @SuppressWarnings("ReferenceEquality") // an equal state can have other write times
  boolean isFor(@Nullable RangeRemoval wanted, Crdt<?> current) {
    return current == state && removal.equals(wanted);
  }

  Mutation<? extends Crdt<?>> result() {
    if (failure != null) {
      throw failure;
    }
    return requireNonNull(result);
  }
}
