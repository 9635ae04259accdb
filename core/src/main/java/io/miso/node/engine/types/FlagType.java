package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Crdt;
import io.miso.crdt.DWFlag;
import io.miso.crdt.EWFlag;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.FlagState;
import io.miso.node.codec.parts.CausalCodec;
import io.miso.node.codec.parts.Forms;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The flags. */
abstract class FlagType<S extends Crdt<?>> implements DataType<S> {
  private final UpdateHandler<S> enable;
  private final UpdateHandler<S> disable;

  private FlagType(UpdateHandler<S> enable, UpdateHandler<S> disable) {
    this.enable = enable;
    this.disable = disable;
  }

  abstract boolean value(S state);

  @Override
  public @Nullable UpdateHandler<S> handler(Update update) {
    if (!(update instanceof Update.OfFlag flag)) {
      return null;
    }
    return switch (flag.kind()) {
      case ASSIGN -> ((Update.FlagAssign) update).value() ? enable : disable;
    };
  }

  @Override
  public boolean canExpire() {
    return true;
  }

  @Override
  public boolean hasFixedSize() {
    return true;
  }

  @Override
  public OperationResult read(S state) {
    return new StepResult.Flag(value(state));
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
    json.writeBoolean(value(state));
  }

  @Override
  public Set<ReplicaId> replicaTable(S state) {
    return state.replicas();
  }

  static final class EnableWins extends FlagType<EWFlag> {
    EnableWins() {
      super(
          UpdateHandler.of(Effect.WRITE, (state, update, replica, scope) -> state.enable(replica)),
          UpdateHandler.of(Effect.REMOVE, (state, update, replica, scope) -> state.disable()));
    }

    @Override
    public boolean isBlind(Update update) {
      return update instanceof Update.FlagAssign flag && flag.value();
    }

    @Override
    boolean value(EWFlag state) {
      return state.value();
    }

    @Override
    public void encode(EWFlag state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setEwFlag(FlagState.newBuilder()
          .addAllContext(writer.context())
          .addAllEnabled(CausalCodec.encodeDots(state.liveDots().keySet(), writer.table())));
    }

    @Override
    public EWFlag decode(CrdtState encoded, StateReader reader) {
      return EWFlag.of(
          CausalCodec.decodeDots(encoded.getEwFlag().getEnabledList(), reader.table()),
          reader.context(encoded.getEwFlag().getContextList(), false));
    }
  }

  static final class DisableWins extends FlagType<DWFlag> {
    DisableWins() {
      super(
          UpdateHandler.of(Effect.WRITE, (state, update, replica, scope) -> state.enable(replica)),
          UpdateHandler.of(
              Effect.WRITE_REMOVAL, (state, update, replica, scope) -> state.disable(replica)));
    }

    @Override
    public boolean isBlind(Update update) {
      return update instanceof Update.FlagAssign flag && !flag.value();
    }

    @Override
    boolean value(DWFlag state) {
      return state.value();
    }

    @Override
    public void encode(DWFlag state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setDwFlag(writer.causal(state.liveDots(), Forms.PLAIN));
    }

    @Override
    public DWFlag decode(CrdtState encoded, StateReader reader) {
      return reader.causal(encoded.getDwFlag(), Forms.PLAIN, DWFlag::of);
    }
  }
}
