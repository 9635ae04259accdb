package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Crdt;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.MVRegister;
import io.miso.crdt.MaxRegister;
import io.miso.crdt.MinRegister;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Stamped;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.parts.Forms;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The registers. */
abstract class RegisterType<S extends Crdt<?>> implements DataType<S> {

  private final UpdateHandler<S> assign =
      UpdateHandler.<S, Update.RegisterAssign>of(Effect.WRITE, (state, update, replica, scope) -> {
        scope.limits().checkValue(update.value());
        return assign(state, update.value(), replica, scope);
      });
  private final UpdateHandler<S> assignIfAbsent =
      UpdateHandler.<S, Update.RegisterAssignIfAbsent>of(
          Effect.WRITE,
          (state, update, replica, scope) -> {
            scope.limits().checkValue(update.value());
            return state.isLive()
                ? Handlers.unchanged((Crdt<?>) state)
                : assign(state, update.value(), replica, scope);
          },
          (update, before, after) -> new StepResult.Flag(!before.isLive()));

  /** Assigns a value that is within the limits. */
  abstract Mutation<? extends Crdt<?>> assign(
      S state, Value value, ReplicaId replica, WriteScope scope) throws RefusedException;

  @Override
  public @Nullable UpdateHandler<S> handler(Update update) {
    if (!(update instanceof Update.OfRegister register)) {
      return null;
    }
    return switch (register.kind()) {
      case ASSIGN -> assign;
      case ASSIGN_IF_ABSENT -> assignIfAbsent;
    };
  }

  @Override
  public boolean canExpire() {
    return true;
  }

  @Override
  public boolean hasFixedSize() {
    return false;
  }

  @Override
  public @Nullable OperationResult answer(S state, Question.What question) {
    return null;
  }

  @Override
  public OptionalInt size(S state) {
    return OptionalInt.empty();
  }

  @Override
  public @Nullable SetView<S> asSet() {
    return null;
  }

  @Override
  public Set<ReplicaId> replicaTable(S state) {
    return state.replicas();
  }

  static final class MultiValue extends RegisterType<MVRegister> {
    @Override
    public boolean isBlind(Update update) {
      return false;
    }

    @Override
    Mutation<MVRegister> assign(
        MVRegister state, Value value, ReplicaId replica, WriteScope scope) {
      return state.assign(replica, value);
    }

    @Override
    public OperationResult read(MVRegister state) {
      return new OperationResult.Values(state.values());
    }

    @Override
    public void describe(MVRegister state, JsonGenerator json) throws IOException {
      JsonValues.writeAll(state.values(), json);
    }

    @Override
    public void encode(MVRegister state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setMvRegister(writer.causal(state.liveDots(), Forms.PLAIN));
    }

    @Override
    public MVRegister decode(CrdtState encoded, StateReader reader) {
      return reader.causal(encoded.getMvRegister(), Forms.PLAIN, MVRegister::of);
    }
  }

  /** The registers that show at most one value. */
  abstract static class SingleValue<S extends Crdt<?>> extends RegisterType<S> {
    abstract Optional<Value> value(S state);

    @Override
    public boolean isBlind(Update update) {
      return update instanceof Update.RegisterAssign;
    }

    @Override
    public OperationResult read(S state) {
      Optional<Value> value = value(state);
      return new OperationResult.Values(value.isPresent() ? List.of(value.get()) : List.of());
    }

    @Override
    public void describe(S state, JsonGenerator json) throws IOException {
      JsonValues.write(value(state).orElse(Value.nullValue()), json);
    }
  }

  static final class LastWriterWins extends SingleValue<LWWRegister> {
    /**
     * Returns the timestamp of an assignment. Advances the node's clock past the replaced timestamp, so that later assignments to other registers
     * on this node are ordered after it too. Joins do not advance the clock: a register that this node never writes orders nothing.
     *
     * @throws ArithmeticException if the replaced timestamp is the maximum
     */
    static long stampAfter(long replaced, WriteScope scope) {
      scope.clock().follow(replaced);
      return Math.max(scope.clock().next(), Math.addExact(replaced, 1));
    }

    @Override
    Mutation<LWWRegister> assign(
        LWWRegister state, Value value, ReplicaId replica, WriteScope scope)
        throws RefusedException {
      Optional<Stamped> latest = state.latest();
      try {
        long stamp = latest.isPresent()
            ? stampAfter(latest.get().stamp(), scope)
            : scope.clock().next();
        return state.assign(replica, stamp, value);
      } catch (ArithmeticException e) {
        throw new RefusedException(
            Reason.OUT_OF_RANGE,
            "value",
            "the register's timestamp has reached its maximum; delete the register, then assign it again");
      }
    }

    @Override
    Optional<Value> value(LWWRegister state) {
      return state.value();
    }

    @Override
    public void encode(LWWRegister state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setLwwRegister(writer.causal(state.liveDots(), Forms.STAMPED));
    }

    @Override
    public LWWRegister decode(CrdtState encoded, StateReader reader) {
      return reader.causal(encoded.getLwwRegister(), Forms.STAMPED, LWWRegister::of);
    }
  }

  static final class Max extends SingleValue<MaxRegister> {
    @Override
    Mutation<MaxRegister> assign(
        MaxRegister state, Value value, ReplicaId replica, WriteScope scope) {
      return state.write(replica, value);
    }

    @Override
    Optional<Value> value(MaxRegister state) {
      return state.value();
    }

    @Override
    public void encode(MaxRegister state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setMaxRegister(writer.causal(state.liveDots(), Forms.PLAIN));
    }

    @Override
    public MaxRegister decode(CrdtState encoded, StateReader reader) {
      return reader.causal(encoded.getMaxRegister(), Forms.PLAIN, MaxRegister::of);
    }
  }

  static final class Min extends SingleValue<MinRegister> {
    @Override
    Mutation<MinRegister> assign(
        MinRegister state, Value value, ReplicaId replica, WriteScope scope) {
      return state.write(replica, value);
    }

    @Override
    Optional<Value> value(MinRegister state) {
      return state.value();
    }

    @Override
    public void encode(MinRegister state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setMinRegister(writer.causal(state.liveDots(), Forms.PLAIN));
    }

    @Override
    public MinRegister decode(CrdtState encoded, StateReader reader) {
      return reader.causal(encoded.getMinRegister(), Forms.PLAIN, MinRegister::of);
    }
  }
}
