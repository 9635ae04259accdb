package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.miso.crdt.AppendLog;
import io.miso.crdt.CellBased;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ElementList;
import io.miso.crdt.Field;
import io.miso.crdt.HyperLogLog;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CausalState;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.parts.Forms;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link CellBased} types. The Redis port changes them through an {@link Edit}. Reads return the value of the listed {@linkplain Views view}. */
final class CellType implements DataType<Crdt<?>> {

  /** An array is one value, which cannot be sent in parts and so must fit every frame. */
  private static final long MAX_ARRAY_BYTES = 1 << 20;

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
    if (Views.isMap(state)) {
      return new OperationResult.Entries(entries(state)
          .map(entry -> new OperationResult.Entry(
              new Field(entry.key(), CrdtType.LWW_REGISTER),
              new OperationResult.Values(List.of(entry.value()))))
          .toList());
    }
    if (!state.isLive()) {
      return new OperationResult.Values(List.of());
    }
    List<Value> elements = elements(state);
    if (elements == null) {
      return new OperationResult.Values(List.of(scalar(state)));
    }
    return fitsOneValue(elements)
        ? new OperationResult.Values(List.of(Value.array(elements)))
        : StepResult.of(new Refused(
            Reason.LIMIT,
            "",
            "the " + type.label() + " is larger than 1 MiB, so it cannot be read as one value;"
                + " read it in ranges through the Redis port"));
  }

  /** Returns the entries of a map view in canonical order. */
  private static Stream<CountingMap.Entry> entries(Crdt<?> map) {
    return ((CellBased) map).storedKeys().stream().mapMulti((key, entries) -> {
      Value value = Views.get(map, key);
      if (value != null) {
        entries.accept(new CountingMap.Entry(key, value));
      }
    });
  }

  /** Returns a lazy list of the elements of a list or log, or null for another type. */
  private static @Nullable List<Value> elements(Crdt<?> state) {
    if (state instanceof AppendLog log) {
      return new LogEntries(log.entries());
    }
    return state instanceof ElementList list ? list.elements() : null;
  }

  private static Value scalar(Crdt<?> state) {
    return state instanceof CountingRegister register
        ? Objects.requireNonNullElse(register.value(), Value.nullValue())
        : Value.of(((HyperLogLog) state).count());
  }

  private static boolean fitsOneValue(List<Value> elements) {
    long bytes = 0;
    for (int i = 0; i < elements.size() && bytes <= MAX_ARRAY_BYTES; i++) {
      bytes += elements.get(i).weight();
    }
    return bytes <= MAX_ARRAY_BYTES;
  }

  @Override
  public @Nullable OperationResult answer(Crdt<?> state, Question.What question) {
    if (!Views.isMap(state) || !(question instanceof Question.OfCollection collection)) {
      return null;
    }
    CellBased map = (CellBased) state;
    Predicate<Value> isPresent = key -> Views.get(state, key) != null;
    return switch (collection.kind()) {
      case CONTAINS -> new StepResult.Flag(isPresent.test(((Question.Contains) question).value()));
      case COUNT -> new StepResult.Count(map.size());
      case RANGE ->
        new Pager<>(map.storedKeys(), Function.identity(), isPresent)
            .page((Question.Range) question);
    };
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
    List<Value> elements = elements(state);
    if (state instanceof ScoredSet set) {
      describe(set.members().stream().map(CellType::entry), "member", "score", json);
    } else if (state instanceof CountingMap) {
      describe(entries(state), "key", "value", json);
    } else if (elements != null) {
      JsonValues.writeAll(elements, json);
    } else {
      JsonValues.write(scalar(state), json);
    }
  }

  private static CountingMap.Entry entry(ScoredSet.Scored scored) {
    return new CountingMap.Entry(scored.member(), Value.of(scored.score()));
  }

  private static void describe(
      Stream<CountingMap.Entry> entries, String keyName, String valueName, JsonGenerator json)
      throws IOException {
    json.writeStartArray();
    for (Iterator<CountingMap.Entry> rest = entries.iterator(); rest.hasNext(); ) {
      CountingMap.Entry entry = rest.next();
      json.writeStartObject();
      json.writeFieldName(keyName);
      JsonValues.write(entry.key(), json);
      json.writeFieldName(valueName);
      JsonValues.write(entry.value(), json);
      json.writeEndObject();
    }
    json.writeEndArray();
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

  /** Shows each entry of a log as an object with its id and its payload. */
  private static final class LogEntries extends AbstractList<Value> {
    private final List<AppendLog.Entry> entries;

    LogEntries(List<AppendLog.Entry> entries) {
      this.entries = entries;
    }

    @Override
    public Value get(int index) {
      AppendLog.Entry entry = entries.get(index);
      return Value.object(Map.of("id", Value.of(entry.id().toString()), "value", entry.payload()));
    }

    @Override
    public int size() {
      return entries.size();
    }
  }
}
