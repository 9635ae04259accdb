package io.miso.node.engine.types;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the handler of an update, and holds the handlers that all types share. */
final class Handlers {

  private static final UpdateHandler<Crdt<?>> DELETE = UpdateHandler.of(
      Effect.REMOVE,
      (state, update, replica, scope) -> state.delete(),
      (update, before, after) -> new StepResult.Flag(before.isLive()));

  private static final UpdateHandler<Crdt<?>> EXPIRE = UpdateHandler.of(
      Effect.SET_EXPIRY,
      (state, update, replica, scope) -> {
        throw new IllegalArgumentException(
            "an expiry update must be applied by the replica, which has the clock");
      },
      (update, before, after) ->
          new StepResult.Flag(before.isLive() || before.endMs() != Deadlines.NEVER));

  /** Applies only the wrapped update. The replica, or the map around the field, sets the expiry time. */
  private static final Map<Effect, UpdateHandler<Crdt<?>>> WITH_TTL =
      UpdateHandler.<Crdt<?>, Update.Lasting>wrapping(
          (state, update, replica, scope) -> apply(state, update.update(), replica, scope),
          (update, before, after) -> result(update.update(), before, after));

  private Handlers() {}

  /** Returns null if the type does not accept the update. */
  static @Nullable UpdateHandler<Crdt<?>> find(CrdtType type, Update update) {
    DataType<Crdt<?>> behaviour = DataTypes.of(type);
    if (!(update instanceof Update.OfAnyType shared)) {
      return behaviour.handler(update);
    }
    return switch (shared.kind()) {
      case DELETE -> DELETE;
      case EXPIRE -> behaviour.canExpire() ? EXPIRE : null;
      case WITH_TTL -> {
        UpdateHandler<Crdt<?>> inner = find(type, ((Update.Lasting) update).update());
        yield inner != null && behaviour.canExpire() ? WITH_TTL.get(inner.effect()) : null;
      }
    };
  }

  /**
   * Returns the handler of an update that the caller has checked.
   *
   * @throws IllegalArgumentException if the type does not accept the update
   */
  static UpdateHandler<Crdt<?>> require(CrdtType type, Update update) {
    UpdateHandler<Crdt<?>> handler = find(type, update);
    if (handler == null) {
      throw new IllegalArgumentException("the type " + type.label() + " does not accept " + update);
    }
    return handler;
  }

  static Mutation<? extends Crdt<?>> apply(
      Crdt<?> state, Update update, ReplicaId replica, WriteScope scope) throws RefusedException {
    return require(state.type(), update).apply(state, update, replica, scope);
  }

  /** Returns the mutation of an update that has nothing to do. */
  @SuppressWarnings("unchecked") // a state and the empty state of its type have one class
  static <S extends Crdt<S>> Mutation<S> unchanged(Crdt<S> state) {
    return new Mutation<>((S) state, (S) state.type().empty());
  }

  static StepResult result(Update update, Crdt<?> before, Crdt<?> after) {
    return require(after.type(), update).result(update, before, after);
  }
}
