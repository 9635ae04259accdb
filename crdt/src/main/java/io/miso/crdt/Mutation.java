package io.miso.crdt;

/**
 * The result of a mutator.
 *
 * @param state the state after the mutation; equals {@code before.join(delta)}
 * @param delta the change to send to other replicas; it can be joined with any state or with other
 *     deltas
 */
public record Mutation<S>(S state, S delta) {

  static <S extends Crdt<S>> Mutation<S> of(S before, S delta) {
    return new Mutation<>(before.join(delta), delta);
  }
}
