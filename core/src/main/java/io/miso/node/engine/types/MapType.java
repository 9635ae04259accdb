package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.FieldChange;
import io.miso.crdt.Mutation;
import io.miso.crdt.ORMap;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.TimedChange;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.grpc.replication.v1.MapEntry;
import io.miso.grpc.replication.v1.MapState;
import io.miso.node.codec.parts.ReplicaTable;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.codec.parts.WriteTimesCodec;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.settings.Limit;
import io.miso.node.settings.NodeSettings.Limits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The map. It delegates everything about a field's value to the type of that value. */
final class MapType implements DataType<ORMap> {

  private final Map<Effect, UpdateHandler<ORMap>> updateField =
      UpdateHandler.wrapping(MapType::updateField, MapType::fieldResult);
  private final UpdateHandler<ORMap> remove =
      UpdateHandler.<ORMap, Update.MapRemove>of(Effect.REMOVE, (state, update, replica, scope) -> {
        ValueLimits.checkNotNull("key", update.key());
        return state.remove(update.key());
      });
  private final UpdateHandler<ORMap> clear =
      UpdateHandler.of(Effect.REMOVE, (state, update, replica, scope) -> state.delete());

  @Override
  public boolean canExpire() {
    return true;
  }

  @Override
  public boolean isBlind(Update update) {
    return update instanceof Update.MapUpdate inField
        && DataTypes.isBlind(inField.field().type(), inField.update());
  }

  @Override
  public boolean hasFixedSize() {
    return false;
  }

  @Override
  public @Nullable UpdateHandler<ORMap> handler(Update update) {
    if (!(update instanceof Update.OfMap map)) {
      return null;
    }
    return switch (map.kind()) {
      case UPDATE -> fieldHandler((Update.MapUpdate) update);
      case REMOVE -> remove;
      case CLEAR -> clear;
    };
  }

  /** Accepts what the field's type accepts, except an expiry time for a field of a nested map. */
  private @Nullable UpdateHandler<ORMap> fieldHandler(Update.MapUpdate update) {
    UpdateHandler<Crdt<?>> inner = Handlers.find(update.field().type(), update.update());
    return inner == null || UpdateRules.isEndOfField(update.update())
        ? null
        : updateField.get(inner.effect());
  }

  private static Mutation<ORMap> updateField(
      ORMap map, Update.MapUpdate outer, ReplicaId replica, WriteScope scope)
      throws RefusedException {
    checkLimits(map, outer, scope);
    Field field = outer.field();
    Update update = outer.update();
    TimedChange.Context time = scope.time();
    boolean setsDeadline = UpdateRules.isEnd(update) && !UpdateRules.deletes(update);
    FieldChange change = map.change(field, replica, time, setsDeadline);
    if (UpdateRules.deletes(update)) {
      return change.delete();
    }
    if (update instanceof Update.Expire expire) {
      return change.withDeadline(field.type().empty(), expire.atMs(time.nowMs()));
    }
    Crdt<?> delta = Handlers.apply(change.value(), update, change.replica(), scope.inField())
        .delta();
    return update instanceof Update.Lasting lasting
        ? change.withDeadline(delta, lasting.end().atMs(time.nowMs()))
        : change.by(delta);
  }

  private static void checkLimits(ORMap map, Update.MapUpdate update, WriteScope scope)
      throws RefusedException {
    Field field = update.field();
    scope.limits().checkKey(field.key());
    Limits limits = scope.limits().limits();
    if (field.type() == CrdtType.OR_MAP && scope.mapLevels() <= 1) {
      throw new RefusedException(
          Reason.LIMIT,
          "field",
          "maps can be nested at most " + limits.mapDepth() + " levels deep "
              + scope.limits().counts().refusedBy(Limit.MAP_DEPTH));
    }
    if (map.liveFieldCount() >= limits.fieldsPerMap()
        && UpdateRules.writes(field.type(), update.update())
        && !map.get(field).isLive()) {
      throw new RefusedException(
          Reason.LIMIT,
          "key",
          "field limit reached: the map has " + map.liveFieldCount() + " fields, the limit is "
              + limits.fieldsPerMap() + " "
              + scope.limits().counts().refusedBy(Limit.FIELDS_PER_MAP));
    }
  }

  private static StepResult fieldResult(Update.MapUpdate update, ORMap before, ORMap after) {
    return Handlers.result(update.update(), before.get(update.field()), after.get(update.field()));
  }

  @Override
  public OperationResult read(ORMap state) {
    return new OperationResult.Entries(state.fields().stream()
        .map(field ->
            new OperationResult.Entry(field, DataTypes.of(field.type()).read(state.get(field))))
        .toList());
  }

  @Override
  public @Nullable OperationResult answer(ORMap state, Question.What question) {
    if (!(question instanceof Question.OfCollection collection)) {
      return null;
    }
    return switch (collection.kind()) {
      case CONTAINS ->
        new FormLookup(
                key -> key.kind() != Value.Kind.NULL && state.contains(key), () -> pager(state))
            .answer((Question.Contains) question);
      case COUNT -> new StepResult.Count(state.keys().size());
      case RANGE -> pager(state).page((Question.Range) question);
    };
  }

  private static Pager<Field> pager(ORMap state) {
    return new Pager<>(state.heldFields(), state.keyIndex(), Field::key, state::shows);
  }

  @Override
  public OptionalInt size(ORMap state) {
    return OptionalInt.of(state.size());
  }

  @Override
  public @Nullable SetView<ORMap> asSet() {
    return null;
  }

  @Override
  public void describe(ORMap state, JsonGenerator json) throws IOException {
    json.writeStartArray();
    for (Field field : state.fields()) {
      json.writeStartObject();
      json.writeFieldName("key");
      JsonValues.write(field.key(), json);
      json.writeStringField("type", field.type().label());
      json.writeFieldName("value");
      DataTypes.of(field.type()).describe(state.get(field), json);
      JsonValues.writeExpiry(state.endMs(field), json);
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  @Override
  public Set<ReplicaId> replicaTable(ORMap state) {
    return state.replicas();
  }

  @Override
  public void encode(ORMap state, StateWriter writer, CrdtState.Builder encoded) {
    MapState.Builder map = MapState.newBuilder().addAllContext(writer.context());
    StateWriter values = writer.forMapValues();
    state
        .entries()
        .forEach((field, value) -> map.addEntries(entry(field, encodeValue(value, values))));
    state
        .expiringFields()
        .forEach((field, value) -> map.addApart(entry(field, writer.standalone(value))));
    encoded.setOrMap(map);
  }

  private static CrdtState encodeValue(Crdt<?> value, StateWriter writer) {
    CrdtState.Builder encoded = CrdtState.newBuilder();
    DataTypes.of(value).encode(value, writer, encoded);
    return WriteTimesCodec.encodeMapValue(value, encoded).build();
  }

  private static MapEntry entry(Field field, CrdtState value) {
    return MapEntry.newBuilder()
        .setKey(ValueCodec.encode(field.key()))
        .setValue(value)
        .build();
  }

  @Override
  public ORMap decode(CrdtState encoded, StateReader reader) {
    MapState map = encoded.getOrMap();
    CausalContext context = reader.context(map.getContextList(), true);
    if (reader.isMapValue() && map.getApartCount() > 0) {
      throw new IllegalArgumentException("a field of a nested map has its own expiry");
    }
    StateReader values = reader.forMapValues(context);
    return ORMap.of(
        decodeFields(map.getEntriesList(), value -> decodeValue(value, values)),
        decodeFields(map.getApartList(), reader::standalone),
        context);
  }

  private static Crdt<?> decodeValue(CrdtState value, StateReader reader) {
    if (value.getReplicasCount() > 0) {
      throw new IllegalArgumentException("a map value has its own replica table");
    }
    if (value.getWriteTimesCount() > 0 || value.getOtherWriteTimesCount() > 0) {
      throw new IllegalArgumentException("a map value has the write times of a whole state");
    }
    return WriteTimesCodec.decodeMapValue(value, DataTypes.of(value).decode(value, reader));
  }

  private static Map<Field, Crdt<?>> decodeFields(
      List<MapEntry> entries, Function<CrdtState, Crdt<?>> decoder) {
    List<Field> order = new ArrayList<>();
    Map<Field, Crdt<?>> fields = new TreeMap<>();
    for (MapEntry entry : entries) {
      Crdt<?> value = decoder.apply(entry.getValue());
      Field field = new Field(ValueCodec.decode(entry.getKey()), value.type());
      order.add(field);
      fields.put(field, value);
    }
    ReplicaTable.requireAscending(order, "entries of a map");
    return fields;
  }
}
