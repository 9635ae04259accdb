package io.miso.node.endpoint.service;

import io.miso.crdt.Crdt;
import io.miso.grpc.common.BoolResponse;
import io.miso.grpc.middleware.DeleteCrdtRequest;
import io.miso.grpc.middleware.StatefulObjectService;
import io.miso.node.endpoint.call.CallDeadline;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Performs CRDT operations within the call's deadline. Also implements the legacy service that
 * deletes a CRDT of any type.
 */
record CrdtCalls(NodeOperations operations, Requests requests) implements StatefulObjectService {

  /** Applies an update, and builds the response from the new state. A refusal becomes a status. */
  <R> CompletionStage<R> update(CrdtKey crdt, Update update, Function<Crdt<?>, R> reply) {
    return reply(crdt, operations.update(crdt, update, CallDeadline.current()), reply);
  }

  /** Builds the response from the current state. */
  <R> CompletionStage<R> read(CrdtKey crdt, Function<Crdt<?>, R> reply) {
    return read(crdt, CallDeadline.current(), reply);
  }

  /** Reads with an explicit deadline, for a thread other than the call's. */
  <R> CompletionStage<R> read(CrdtKey crdt, Deadline deadline, Function<Crdt<?>, R> reply) {
    return reply(crdt, operations.read(crdt, deadline), reply);
  }

  private static <R> CompletionStage<R> reply(
      CrdtKey crdt, CompletionStage<Outcome> outcome, Function<Crdt<?>, R> reply) {
    return outcome.thenApply(result -> {
      if (result instanceof Outcome.Done done) {
        return reply.apply(done.state());
      }
      throw Statuses.of((Outcome.Refused) result, crdt);
    });
  }

  @Override
  public CompletionStage<BoolResponse> remove(DeleteCrdtRequest request) {
    return operations
        .delete(
            requests.object(request.getFunctionBase(), request.getStatefulObjectBase()),
            requests.name(request.getStatefulObjectBase()),
            CallDeadline.current())
        .thenApply(deleted -> BoolResponse.newBuilder().setResponse(deleted).build());
  }
}
