package io.miso.node.engine.types;

import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Translates an update of a {@linkplain Views view} into an edit of the cell-based state, if it has the same meaning there. */
public final class ViewUpdates {

  private final WriteScope scope;

  ViewUpdates(WriteScope scope) {
    this.scope = scope;
  }

  /**
   * Returns the edit for an update of the content. The view's type must accept the update, and it must not be
   * {@linkplain UpdateRules#isDeclined declined}. Clearing a map is a deletion, and has no edit.
   *
   * @throws RefusedException if the state's type has no such write, or the update is beyond a limit
   */
  public Edit<Crdt<?>> edit(Crdt<?> state, Update update) throws RefusedException {
    if (state instanceof CountingRegister register) {
      return ofRegister(register, update);
    }
    if (update instanceof Update.MapRemove remove) {
      ValueLimits.checkNotNull("key", remove.key());
      return removal(state, remove.key());
    }
    if (update instanceof Update.MapUpdate inField) {
      return ofField(state, inField.field(), inField.update());
    }
    throw unsupported(state, "cannot be changed as an LWWRegister");
  }

  private Edit<Crdt<?>> ofRegister(CountingRegister register, Update update)
      throws RefusedException {
    if (update instanceof Update.RegisterAssign assign) {
      scope.limits().checkValue(assign.value());
      return (same, writer) -> register.assign(writer, scope.clock().next(), assign.value());
    }
    Value amount = amount(register.value(), update);
    return (same, writer) -> register.increment(writer, amount);
  }

  private Edit<Crdt<?>> ofField(Crdt<?> state, Field field, Update update) throws RefusedException {
    Value key = field.key();
    if (UpdateRules.isEnd(update)) {
      throw unsupported(
          state,
          state instanceof CountingMap
              ? "gets expiry times for single keys only through the Redis port"
              : "has no expiry times for single keys");
    }
    if (Views.field(state, field) == null) {
      throw new RefusedException(wrongField(state, field));
    }
    if (update instanceof Update.Delete) {
      return removal(state, key);
    }
    scope.limits().checkKey(key);
    if (field.type() == CrdtType.LWW_REGISTER && update instanceof Update.RegisterAssign assign) {
      return assignment(state, key, assign.value());
    }
    if (field.type() == CrdtType.LWW_REGISTER
        && update instanceof Update.RegisterAssignIfAbsent assign) {
      return assignment(state, key, assign.value());
    }
    if (field.type() == CrdtType.PNCOUNTER && state instanceof CountingMap map) {
      Value amount = amount(map.get(key), update);
      return (same, writer) -> map.increment(writer, scope.time().nowMs(), key, amount);
    }
    throw unsupported(state, "cannot hold a " + field.type().label());
  }

  private Edit<Crdt<?>> assignment(Crdt<?> state, Value key, Value value) throws RefusedException {
    scope.limits().checkValue(value);
    if (state instanceof CountingMap map) {
      return (same, writer) ->
          map.putKeepingExpiry(writer, scope.clock().next(), scope.time().nowMs(), key, value);
    }
    double score = score(value);
    if (Double.isNaN(score)) {
      throw unsupported(state, "can hold only numbers");
    }
    return (same, writer) -> ((ScoredSet) state).put(writer, scope.clock().next(), key, score);
  }

  /** Returns NaN if the value is not a number. */
  private static double score(Value value) {
    if (value instanceof Value.Whole whole) {
      return (double) whole.value();
    }
    return value instanceof Value.Real real ? real.value() : Double.NaN;
  }

  private static Edit<Crdt<?>> removal(Crdt<?> state, Value key) {
    return (same, writer) -> state instanceof CountingMap map
        ? map.remove(writer, key)
        : ((ScoredSet) state).remove(writer, key);
  }

  /** Returns the signed amount of a counter update. The current value must be an integer. */
  private static Value amount(@Nullable Value current, Update update) throws RefusedException {
    long amount = update instanceof Update.CounterAdd add
        ? CounterType.positive("value", add.amount())
        : -CounterType.positive("value", ((Update.CounterSubtract) update).amount());
    long before = Objects.requireNonNull(Views.integer(current));
    if (amount > 0 ? before > Long.MAX_VALUE - amount : before < Long.MIN_VALUE - amount) {
      throw new RefusedException(
          Reason.OUT_OF_RANGE, "value", "the result would not fit in 64 bits; nothing was applied");
    }
    return Value.of(amount);
  }

  /** Returns the result of an applied update, given the states of {@link Views#as}. */
  public static StepResult result(Update update, Crdt<?> before, Crdt<?> after) {
    if (update instanceof Update.Lasting lasting) {
      return result(lasting.update(), before, after);
    }
    if (update instanceof Update.MapUpdate inField) {
      return Handlers.result(
          inField.update(),
          Objects.requireNonNull(Views.field(before, inField.field())),
          Objects.requireNonNull(Views.field(after, inField.field())));
    }
    if (update instanceof Update.RegisterAssignIfAbsent) {
      return new StepResult.Flag(!before.isLive());
    }
    return UpdateRules.accepts(after, update)
        ? Handlers.result(update, before, after)
        : StepResult.DONE;
  }

  /** Returns the refusal of a field for which {@link Views#field} returns null. */
  static Refused wrongField(Crdt<?> map, Field field) {
    return new Refused(
        Reason.WRONG_TYPE,
        "type",
        "a value in a " + map.type().label() + " is an LWWRegister, and also a PNCounter if it is"
            + " a 64-bit integer; this one is not a " + field.type().label());
  }

  private static RefusedException unsupported(Crdt<?> state, String reason) {
    return new RefusedException(
        Reason.WRONG_TYPE, "", "the value is a " + state.type().label() + ", which " + reason);
  }
}
