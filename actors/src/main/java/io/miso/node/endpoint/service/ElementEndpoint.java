package io.miso.node.endpoint.service;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.grpc.common.SetGenericType;
import io.miso.grpc.common.SetOrRegisterValueResponse;
import io.miso.grpc.middleware.MVRegisterService;
import io.miso.grpc.middleware.SetOrRegisterGetValueRequest;
import io.miso.grpc.middleware.SetOrRegisterSetValueRequest;
import io.miso.grpc.middleware.SetService;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * The legacy service of the sets or of the register.
 *
 * @param type maps a request's type number to a type, which must be one that the service supports
 */
record ElementEndpoint(CrdtCalls crdts, Requests requests, IntFunction<CrdtType> type)
    implements SetService, MVRegisterService {

  @Override
  public CompletionStage<SetOrRegisterValueResponse> add(SetOrRegisterSetValueRequest request) {
    return change(request, type.apply(request.getCrdtTypeValue()), Update.SetAdd::ofOneKind);
  }

  @Override
  public CompletionStage<SetOrRegisterValueResponse> removeORSet(
      SetOrRegisterSetValueRequest request) {
    return change(
        request, requests.removableType(request.getCrdtTypeValue()), Update.SetRemove::new);
  }

  @Override
  public CompletionStage<SetOrRegisterValueResponse> assign(SetOrRegisterSetValueRequest request) {
    return change(request, type.apply(request.getCrdtTypeValue()), Update.RegisterAssign::new);
  }

  private CompletionStage<SetOrRegisterValueResponse> change(
      SetOrRegisterSetValueRequest request, CrdtType changed, Function<Value, Update> update) {
    CrdtKey key = requests.key(request.getFunctionBase(), request.getStatefulObjectBase(), changed);
    return crdts.update(
        key,
        update.apply(requests.value(request.getValue(), request.getSetValueType())),
        state -> ElementReply.afterChange(
            key, request.getStatefulObjectBase(), state, request.getSetValueType()));
  }

  @Override
  public CompletionStage<SetOrRegisterValueResponse> getValue(
      SetOrRegisterGetValueRequest request) {
    CrdtType read = type.apply(request.getCrdtTypeValue());
    CrdtKey key = requests.key(request.getFunctionBase(), request.getStatefulObjectBase(), read);
    SetGenericType kind = requests.kind("type", request.getType());
    return crdts.read(
        key, state -> ElementReply.of(key, request.getStatefulObjectBase(), state, kind));
  }
}
