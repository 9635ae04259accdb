package io.miso.node.engine.types;

import io.miso.crdt.Crdt;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.EnumMap;
import java.util.Map;

/**
 * How one type handles one kind of update: the effect, the mutation and the result.
 *
 * @param <S> the class of the type's states
 */
public final class UpdateHandler<S extends Crdt<?>> {

  /** Checks the limits and computes the mutation. */
  interface Mutator<S, U> {
    Mutation<? extends Crdt<?>> apply(S state, U update, ReplicaId replica, WriteScope scope)
        throws RefusedException;
  }

  /** Computes what the client receives. */
  interface Responder<S, U> {
    StepResult result(U update, S before, S after);
  }

  private final Effect effect;
  private final Mutator<S, Update> mutator;
  private final Responder<S, Update> responder;

  private UpdateHandler(Effect effect, Mutator<S, Update> mutator, Responder<S, Update> responder) {
    this.effect = effect;
    this.mutator = mutator;
    this.responder = responder;
  }

  /** Returns the handler of an update that returns nothing. */
  static <S extends Crdt<?>, U extends Update> UpdateHandler<S> of(
      Effect effect, Mutator<S, U> mutator) {
    return of(effect, mutator, (update, before, after) -> StepResult.DONE);
  }

  @SuppressWarnings("unchecked") // a type returns the handler only for updates of the class U
  static <S extends Crdt<?>, U extends Update> UpdateHandler<S> of(
      Effect effect, Mutator<S, U> mutator, Responder<S, U> responder) {
    return new UpdateHandler<>(
        effect, (Mutator<S, Update>) mutator, (Responder<S, Update>) responder);
  }

  /** Returns one handler per effect, for an update that wraps another update and has its effect. */
  static <S extends Crdt<?>, U extends Update> Map<Effect, UpdateHandler<S>> wrapping(
      Mutator<S, U> mutator, Responder<S, U> responder) {
    Map<Effect, UpdateHandler<S>> handlers = new EnumMap<>(Effect.class);
    for (Effect effect : Effect.values()) {
      handlers.put(effect, of(effect, mutator, responder));
    }
    return handlers;
  }

  Effect effect() {
    return effect;
  }

  Mutation<? extends Crdt<?>> apply(S state, Update update, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    return mutator.apply(state, update, replica, scope);
  }

  StepResult result(Update update, S before, S after) {
    return responder.result(update, before, after);
  }
}
