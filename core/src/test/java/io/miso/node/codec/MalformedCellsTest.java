package io.miso.node.codec;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.miso.crdt.AppendLog;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.Document;
import io.miso.crdt.ElementList;
import io.miso.crdt.HyperLogLog;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CausalState;
import io.miso.grpc.replication.v1.Cell;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.parts.ValueCodec;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Queries rely on the form of the cells, so decoding must refuse any cell that a type's mutators cannot write. */
class MalformedCellsTest {
  private static final ReplicaId A = new ReplicaId(1, 2, 3);
  private static final Value X = Value.of("x");
  private static final int ASSIGNMENT = 0;
  private static final int CONTRIBUTION = 1;
  private static final int RESET = 2;
  private static final AppendLog WITH_GROUP =
      AppendLog.empty().createGroup(A, "g", null, 0).state();

  @Test
  void cellThatNoTypeCanHave_isRefused() {
    Crdt<?> map = CountingMap.empty().put(A, 1, X, X).state();

    refused(map, cell -> cell.setKind(4), "unknown kind");
    refused(map, cell -> cell.setStamp(-1), "stamp");
    refused(map, cell -> cell.setKind(RESET), "must have a target");
    refused(map, cell -> cell.setTargetSequence(1), "node id");
    refused(map, Cell.Builder::clearKey, "kind");
    refused(map, value(Value.nullValue()), "null");
  }

  @Test
  void totalThatIsNoNumber_isRefused() {
    Value one = Value.of(1);
    for (Crdt<?> state : List.<Crdt<?>>of(
        CountingRegister.empty().increment(A, one).state(),
        CountingMap.empty().increment(A, X, one).state(),
        ScoredSet.empty().increment(A, 0, X, 1).state())) {
      foreign(state, value(X));
      foreign(state, value(Value.of("1e999999999")));
      foreign(state, value(Value.of(Double.NaN)));
    }
  }

  @Test
  void cellOfAnotherType_isRefused() {
    foreign(CountingRegister.empty().assign(A, 1, X).state(), key(X));
    Crdt<?> set = ScoredSet.empty().put(A, 1, X, 1).state();
    foreign(set, value(Value.of(Double.NaN)));
    foreign(set, value(X));
    Crdt<?> list = ElementList.empty().pushLast(A, 1, X).state();
    foreign(list, key(Value.of(new byte[15])));
    foreign(list, key(Value.of(new byte[16])));
    foreign(list, cell -> cell.setKind(CONTRIBUTION));
    Crdt<?> sketch = HyperLogLog.empty().add(A, List.of(new byte[1])).state();
    foreign(sketch, key(Value.of(HyperLogLog.REGISTERS)));
    foreign(sketch, value(X));
    foreign(sketch, cell -> cell.setKind(ASSIGNMENT));
  }

  @Test
  void malformedEntryOrCounterOfALog_isRefused() {
    Crdt<?> entry = AppendLog.empty().append(A, new LogId(1, 0), X).state();
    foreign(entry, key(Value.of(new byte[] {1})));
    foreign(entry, key(Value.of(new byte[24])));
    foreign(entry, key(X));
    foreign(entry, cell -> cell.setKind(CONTRIBUTION));
    Crdt<?> counters =
        AppendLog.empty().setCounters(A, 1, LogId.MAX, 5, LogId.MIN).state();
    foreign(counters, value(Value.of(-1)));
    foreign(counters, key(Value.of(1)));
  }

  @Test
  void malformedPartOfAGroup_isRefused() {
    LogGroup group = Objects.requireNonNull(WITH_GROUP.group("g"));
    foreign(WITH_GROUP, value(X));
    foreign(WITH_GROUP, value(Value.of(new byte[57])));
    foreign(WITH_GROUP, value(Value.of(new byte[96])));
    foreign(WITH_GROUP, key(Value.array(List.of(Value.of(5), X, X, Value.of(new byte[16])))));
    foreign(
        group.putConsumer(A, 1, new LogGroup.Consumer("c", 1, 1)).delta(),
        value(Value.array(List.of(X, X))));
    foreign(
        group
            .putPending(A, 1, List.of(new LogGroup.Pending(LogId.MAX, "c", 1, 1)))
            .delta(),
        value(Value.array(List.of(Value.of(1), Value.of(1), Value.of(1)))));
  }

  @Test
  void malformedWriterGroup_isRefused() {
    Document created = Document.empty().set(A, 1, JsonPointer.ROOT, X).state();
    CrdtState replaced = StateCodec.encode(
        created.set(new ReplicaId(4, 5, 6), 2, JsonPointer.ROOT, X).state());
    for (List<Integer> group :
        List.of(List.<Integer>of(), List.of(0), List.of(1, 0), List.of(0, 1, 1), List.of(0, 2))) {
      CrdtState.Builder changed = replaced.toBuilder();
      changed.getDocumentBuilder().addWriterGroupsBuilder().addAllReplicas(group);
      assertThatThrownBy(() -> StateCodec.decode(changed.build()))
          .isInstanceOf(MalformedStateException.class)
          .hasMessageMatching(".*(not canonical|no replica has the index).*");
    }
    CrdtState.Builder map = StateCodec.encode(CountingMap.empty()).toBuilder();
    map.getCountingMapBuilder().addWriterGroupsBuilder();
    assertThatThrownBy(() -> StateCodec.decode(map.build()))
        .hasMessageContaining("only a document");
  }

  private static Consumer<Cell.Builder> key(Value key) {
    return cell -> cell.setKey(ValueCodec.encode(key));
  }

  private static Consumer<Cell.Builder> value(Value value) {
    return cell -> cell.setValue(ValueCodec.encode(value));
  }

  private static void foreign(Crdt<?> state, Consumer<Cell.Builder> change) {
    refused(state, change, "cannot contain");
  }

  /** Changes the first cell of a state. */
  private static void refused(Crdt<?> state, Consumer<Cell.Builder> change, String reason) {
    CrdtState valid = StateCodec.encode(state);
    FieldDescriptor field =
        CrdtState.getDescriptor().findFieldByNumber(10 + state.type().number());
    CausalState.Builder cells = ((CausalState) valid.getField(field)).toBuilder();
    change.accept(cells.getWritesBuilder(0).getCellsBuilder(0));
    CrdtState changed = valid.toBuilder().setField(field, cells.build()).build();

    assertThatThrownBy(() -> StateCodec.decode(changed))
        .isInstanceOf(MalformedStateException.class)
        .hasMessageContaining(reason);
  }
}
