package io.miso.node.engine.types;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.miso.crdt.CellBased;
import io.miso.crdt.Crdt;
import io.miso.crdt.ReplicaId;
import io.miso.grpc.replication.v1.CausalState;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.parts.Forms;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.operation.Update;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The base of the {@link CellBased} types. The Redis port changes them through an {@link Edit}, and {@link ViewReads} answers for their views. */
abstract class CellType<S extends Crdt<?>> implements DataType<S> {

  private final S empty;
  private final FieldDescriptor field;

  CellType(S empty) {
    this.empty = empty;
    this.field = CrdtState.getDescriptor()
        .findFieldByNumber(DataTypes.FIRST_TYPE_FIELD + empty.type().number());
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
  public boolean isBlind(Update update) {
    return false;
  }

  @Override
  public OptionalInt size(S state) {
    return OptionalInt.of(((CellBased) state).size());
  }

  @Override
  public @Nullable SetView<S> asSet() {
    return null;
  }

  @Override
  public Set<ReplicaId> replicaTable(S state) {
    return state.replicas();
  }

  @Override
  public void encode(S state, StateWriter writer, CrdtState.Builder encoded) {
    encoded.setField(field, writer.causal(((CellBased) state).liveDots(), Forms.CELLS));
  }

  @Override
  @SuppressWarnings("unchecked") // a state is rebuilt as its own class
  public S decode(CrdtState encoded, StateReader reader) {
    Crdt<?> state = reader.causal(
        (CausalState) encoded.getField(field), Forms.CELLS, ((CellBased) empty)::rebuilt);
    return (S) state;
  }
}
