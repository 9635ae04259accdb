package io.miso.node.endpoint.service;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ORMap;
import io.miso.crdt.Value;
import io.miso.grpc.common.AckResponse;
import io.miso.grpc.common.BoolResponse;
import io.miso.grpc.common.CRDTSetType;
import io.miso.grpc.common.ServerlessFunctionBaseInformation;
import io.miso.grpc.common.SetGenericType;
import io.miso.grpc.common.StatefulObjectBaseInformation;
import io.miso.grpc.middleware.MapClearValueRequest;
import io.miso.grpc.middleware.MapDeleteValueRequest;
import io.miso.grpc.middleware.MapGetKeysRequest;
import io.miso.grpc.middleware.MapGetKeysResponse;
import io.miso.grpc.middleware.MapGetValueRequest;
import io.miso.grpc.middleware.MapSetValueRequest;
import io.miso.grpc.middleware.MapValueResponse;
import io.miso.grpc.middleware.ORMapService;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.engine.types.NameMap;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The legacy service of the map from keys to CRDT names. */
record MapEndpoint(CrdtCalls crdts, Requests requests) implements ORMapService {

  @Override
  public CompletionStage<MapValueResponse> set(MapSetValueRequest request) {
    CrdtKey map = map(request.getFunctionBase(), request.getStatefulObjectBase());
    Value key = requests.mapKey(
        request.hasKeyString(),
        request.getKeyString(),
        request.hasKeyNumber(),
        request.getKeyNumber());
    CrdtType type = requests.namedType(request.getValueCrdtTypeValue());
    String name = requests.checked("valueCrdtName", request.getValueCrdtName());
    return crdts.update(
        map,
        NameMap.assign(key, type, name),
        state -> response(request.getStatefulObjectBase(), state, key, type));
  }

  @Override
  public CompletionStage<AckResponse> remove(MapDeleteValueRequest request) {
    CrdtKey map = map(request.getFunctionBase(), request.getStatefulObjectBase());
    Value key = requests.mapKey(
        request.hasKeyString(),
        request.getKeyString(),
        request.hasKeyNumber(),
        request.getKeyNumber());
    return acknowledged(map, new Update.MapRemove(key));
  }

  @Override
  public CompletionStage<MapValueResponse> get(MapGetValueRequest request) {
    CrdtKey map = map(request);
    Value key = key(request);
    CrdtType type = requests.namedType(request.getValueCrdtTypeValue());
    return crdts.read(map, state -> response(request.getStatefulObjectBase(), state, key, type));
  }

  @Override
  public CompletionStage<BoolResponse> has(MapGetValueRequest request) {
    CrdtKey map = map(request);
    Value key = key(request);
    CrdtType type = requests.namedType(request.getValueCrdtTypeValue());
    return crdts.read(
        map,
        state -> BoolResponse.newBuilder()
            .setResponse(names(state).typeOf(key, type).isPresent())
            .build());
  }

  @Override
  public CompletionStage<MapGetKeysResponse> keys(MapGetKeysRequest request) {
    CrdtKey map = map(request.getFunctionBase(), request.getStatefulObjectBase());
    SetGenericType kind = requests.kind("keyType", request.getKeyType());
    if (kind == SetGenericType.OBJECT) {
      throw Statuses.invalid("keyType", "must be string or number: an object cannot be a map key");
    }
    return crdts.read(map, state -> {
      MapGetKeysResponse.Builder response =
          MapGetKeysResponse.newBuilder().setStatefulObjectBase(request.getStatefulObjectBase());
      Value.Kind asked = kind == SetGenericType.STRING ? Value.Kind.TEXT : Value.Kind.NUMBER;
      List<Value> keys = names(state).keysAs(asked);
      Value.Kind answered = keys.isEmpty() ? asked : keys.get(0).kind();
      return answered == Value.Kind.TEXT
          ? response.setKeysString(ElementReply.strings(keys)).build()
          : response.setKeysNumber(ElementReply.numbers(keys)).build();
    });
  }

  @Override
  public CompletionStage<AckResponse> clear(MapClearValueRequest request) {
    return acknowledged(
        map(request.getFunctionBase(), request.getStatefulObjectBase()), new Update.MapClear());
  }

  private CompletionStage<AckResponse> acknowledged(CrdtKey map, Update update) {
    return crdts.update(
        map, update, state -> AckResponse.newBuilder().setAcknowledged(true).build());
  }

  private CrdtKey map(
      ServerlessFunctionBaseInformation function, StatefulObjectBaseInformation object) {
    return requests.key(function, object, CrdtType.OR_MAP);
  }

  private CrdtKey map(MapGetValueRequest request) {
    return map(request.getFunctionBase(), request.getStatefulObjectBase());
  }

  private Value key(MapGetValueRequest request) {
    return requests.mapKey(
        request.hasKeyString(),
        request.getKeyString(),
        request.hasKeyNumber(),
        request.getKeyNumber());
  }

  private static MapValueResponse response(
      StatefulObjectBaseInformation object, Crdt<?> state, Value key, CrdtType asked) {
    NameMap names = names(state);
    Optional<CrdtType> type = names.typeOf(key, asked);
    MapValueResponse.Builder response =
        MapValueResponse.newBuilder().setStatefulObjectBase(object).setHasValue(type.isPresent());
    if (key instanceof Value.Text text) {
      response.setKeyString(text.value());
    } else {
      response.setKeyNumber(ElementReply.number(key));
    }
    type.ifPresent(stored -> response
        .setValueCrdtName(names.name(key, stored).orElseThrow())
        .setValueCrdtType(CRDTSetType.forNumber(stored.number())));
    return response.build();
  }

  private static NameMap names(Crdt<?> state) {
    if (!(state instanceof ORMap map)) {
      throw Statuses.notThisKind("the value is a " + state.type().label()
          + ", which holds no names of CRDTs; read it through an SDK or the Redis port");
    }
    return new NameMap(map);
  }
}
