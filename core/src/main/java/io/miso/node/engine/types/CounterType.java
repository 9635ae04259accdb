package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Crdt;
import io.miso.crdt.GCounter;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.parts.CounterCodec;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.math.BigInteger;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The counters. Every update returns the new value. */
abstract class CounterType<S extends Crdt<?>> implements DataType<S> {

  private static final Refused VALUE_OUT_OF_RANGE = new Refused(
      Reason.OUT_OF_RANGE,
      "",
      "the counter's value does not fit in 64 bits; all additions are still stored and replicated");

  /**
   * Returns the value.
   *
   * @throws ArithmeticException if it does not fit in 64 bits
   */
  abstract long value(S state);

  abstract BigInteger exactValue(S state);

  /** Returns a handler that refuses an overflow of this node's share, and responds with the new value. */
  final <U extends Update> UpdateHandler<S> counting(UpdateHandler.Mutator<S, U> mutator) {
    return UpdateHandler.<S, U>of(
        Effect.WRITE,
        (state, update, replica, scope) -> {
          try {
            return mutator.apply(state, update, replica, scope);
          } catch (ArithmeticException e) {
            throw new RefusedException(
                Reason.OUT_OF_RANGE,
                "value",
                "the amount would overflow this node's 64-bit share of the counter");
          }
        },
        (update, before, after) -> newValue(after));
  }

  private StepResult newValue(S state) {
    try {
      return new StepResult.Count(value(state));
    } catch (ArithmeticException e) {
      return new StepResult.Refused(VALUE_OUT_OF_RANGE, true);
    }
  }

  static long positive(String field, long amount) throws RefusedException {
    if (amount <= 0) {
      throw new RefusedException(
          Reason.INVALID, field, "the amount must be above 0, not " + amount);
    }
    return amount;
  }

  @Override
  public boolean isBlind(Update update) {
    return update instanceof Update.OfCounter counter
        && switch (counter.kind()) {
          case ADD, SUBTRACT -> true;
        };
  }

  @Override
  public boolean hasFixedSize() {
    return true;
  }

  @Override
  public OperationResult read(S state) {
    try {
      return new StepResult.Count(value(state));
    } catch (ArithmeticException e) {
      return StepResult.of(VALUE_OUT_OF_RANGE);
    }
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
  public void describe(S state, JsonGenerator json) throws IOException {
    json.writeNumber(exactValue(state));
  }

  static final class GrowOnly extends CounterType<GCounter> {
    private final UpdateHandler<GCounter> add = this.<Update.CounterAdd>counting(
        (state, update, replica, scope) -> state.add(replica, positive("value", update.amount())));

    @Override
    public @Nullable UpdateHandler<GCounter> handler(Update update) {
      if (!(update instanceof Update.OfCounter counter)) {
        return null;
      }
      return switch (counter.kind()) {
        case ADD -> add;
        case SUBTRACT -> null;
      };
    }

    @Override
    public boolean canExpire() {
      return true;
    }

    @Override
    long value(GCounter state) {
      return state.value();
    }

    @Override
    BigInteger exactValue(GCounter state) {
      return state.exactValue();
    }

    @Override
    public Set<ReplicaId> replicaTable(GCounter state) {
      return state.replicas();
    }

    @Override
    public void encode(GCounter state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setGcounter(CounterCodec.encode(state.entries(), writer.table()));
    }

    @Override
    public GCounter decode(CrdtState encoded, StateReader reader) {
      return GCounter.of(CounterCodec.decode(encoded.getGcounter(), reader.table()));
    }
  }

  static final class PositiveNegative extends CounterType<PNCounter> {
    private final UpdateHandler<PNCounter> add = this.<Update.CounterAdd>counting(
        (state, update, replica, scope) -> state.add(replica, positive("value", update.amount())));
    private final UpdateHandler<PNCounter> subtract =
        this.<Update.CounterSubtract>counting((state, update, replica, scope) ->
            state.subtract(replica, positive("value", update.amount())));

    @Override
    public @Nullable UpdateHandler<PNCounter> handler(Update update) {
      if (!(update instanceof Update.OfCounter counter)) {
        return null;
      }
      return switch (counter.kind()) {
        case ADD -> add;
        case SUBTRACT -> subtract;
      };
    }

    @Override
    public boolean canExpire() {
      return true;
    }

    @Override
    long value(PNCounter state) {
      return state.value();
    }

    @Override
    BigInteger exactValue(PNCounter state) {
      return state.exactValue();
    }

    @Override
    public Set<ReplicaId> replicaTable(PNCounter state) {
      return state.replicas();
    }

    @Override
    public void encode(PNCounter state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setPnCounter(CounterCodec.encode(state, writer.table()));
    }

    @Override
    public PNCounter decode(CrdtState encoded, StateReader reader) {
      return CounterCodec.decode(encoded.getPnCounter(), reader.table());
    }
  }
}
