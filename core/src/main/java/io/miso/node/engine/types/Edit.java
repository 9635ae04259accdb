package io.miso.node.engine.types;

import io.miso.crdt.Crdt;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;

/**
 * A write by code in the node that calls a CRDT's mutators itself. It must write at most one value, because the size limit applies to its delta.
 *
 * @param <S> the class of the state
 */
@FunctionalInterface
public interface Edit<S extends Crdt<?>> {

  /** Returns the mutation of the visible state. */
  Mutation<? extends Crdt<?>> apply(S state, ReplicaId writer);
}
