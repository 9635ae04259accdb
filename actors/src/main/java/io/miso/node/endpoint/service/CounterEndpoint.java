package io.miso.node.endpoint.service;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.crdt.PNCounter;
import io.miso.grpc.common.CounterResponse;
import io.miso.grpc.common.StatefulObjectBaseInformation;
import io.miso.grpc.middleware.CounterAddOrSubtractValueRequest;
import io.miso.grpc.middleware.CounterGetValueRequest;
import io.miso.grpc.middleware.GCounterService;
import io.miso.grpc.middleware.PNCounterService;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/**
 * The legacy service of the GCounter or the PNCounter. The GCounter's service has no subtraction.
 */
record CounterEndpoint(CrdtCalls crdts, Requests requests, CrdtType type)
    implements GCounterService, PNCounterService {

  @Override
  public CompletionStage<CounterResponse> add(CounterAddOrSubtractValueRequest request) {
    return change(request, Update.CounterAdd::new);
  }

  @Override
  public CompletionStage<CounterResponse> subtract(CounterAddOrSubtractValueRequest request) {
    return change(request, Update.CounterSubtract::new);
  }

  private CompletionStage<CounterResponse> change(
      CounterAddOrSubtractValueRequest request, LongFunction<Update> update) {
    CrdtKey key = requests.key(request.getFunctionBase(), request.getStatefulObjectBase(), type);
    return crdts.update(
        key,
        update.apply(requests.amount(request.getValue())),
        state -> response(request.getStatefulObjectBase(), key, state));
  }

  @Override
  public CompletionStage<CounterResponse> getValue(CounterGetValueRequest request) {
    CrdtKey key = requests.key(request.getFunctionBase(), request.getStatefulObjectBase(), type);
    return crdts.read(key, state -> response(request.getStatefulObjectBase(), key, state));
  }

  private static CounterResponse response(
      StatefulObjectBaseInformation object, CrdtKey key, Crdt<?> state) {
    try {
      long value =
          state instanceof GCounter counter ? counter.value() : ((PNCounter) state).value();
      return CounterResponse.newBuilder()
          .setStatefulObjectBase(object)
          .setValue(value)
          .build();
    } catch (ArithmeticException e) {
      throw Statuses.outOfRange(
          key,
          "the value of '" + key.name()
              + "' does not fit in 64 bits; the increments are still stored and replicated");
    }
  }
}
