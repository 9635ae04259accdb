package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.miso.crdt.CellBased;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ElementList;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CausalState;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.parts.Forms;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The {@link CellBased} types. The Redis port changes them through an {@link Edit}. */
final class CellType implements DataType<Crdt<?>> {

  private final CrdtType type;
  private final FieldDescriptor field;

  CellType(CrdtType type) {
    this.type = type;
    this.field =
        CrdtState.getDescriptor().findFieldByNumber(DataTypes.FIRST_TYPE_FIELD + type.number());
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
  public @Nullable UpdateHandler<Crdt<?>> handler(Update update) {
    return null;
  }

  @Override
  public boolean isBlind(Update update) {
    return false;
  }

  @Override
  public OperationResult read(Crdt<?> state) {
    return new OperationResult.Values(state.isLive() ? List.of(value(state)) : List.of());
  }

  private static Value value(Crdt<?> state) {
    if (state instanceof CountingRegister register) {
      Value value = register.value();
      return value == null ? Value.nullValue() : value;
    }
    if (state instanceof CountingMap map) {
      return Value.array(map.entries().stream()
          .map(entry -> Value.array(List.of(entry.key(), entry.value())))
          .toList());
    }
    if (state instanceof ScoredSet set) {
      return Value.array(set.members().stream()
          .map(each -> Value.array(List.of(each.member(), Value.of(each.score()))))
          .toList());
    }
    return state instanceof ElementList list
        ? Value.array(list.elements())
        : Value.of(((CellBased) state).size());
  }

  @Override
  public @Nullable OperationResult answer(Crdt<?> state, Question.What question) {
    return null;
  }

  @Override
  public OptionalInt size(Crdt<?> state) {
    return type == CrdtType.COUNTING_REGISTER || type == CrdtType.HYPER_LOG_LOG
        ? OptionalInt.empty()
        : OptionalInt.of(((CellBased) state).size());
  }

  @Override
  public @Nullable SetView<Crdt<?>> asSet() {
    return null;
  }

  @Override
  public void describe(Crdt<?> state, JsonGenerator json) throws IOException {
    JsonValues.write(value(state), json);
  }

  @Override
  public Set<ReplicaId> replicaTable(Crdt<?> state) {
    return state.replicas();
  }

  @Override
  public void encode(Crdt<?> state, StateWriter writer, CrdtState.Builder encoded) {
    encoded.setField(field, writer.causal(((CellBased) state).liveDots(), Forms.CELLS));
  }

  @Override
  public Crdt<?> decode(CrdtState encoded, StateReader reader) {
    return reader.causal(
        (CausalState) encoded.getField(field), Forms.CELLS, ((CellBased) type.empty())::rebuilt);
  }
}
