package io.miso.bench.scaling;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.miso.grpc.common.CounterResponse;
import io.miso.grpc.common.ServerlessFunctionBaseInformation;
import io.miso.grpc.common.StatefulObjectBaseInformation;
import io.miso.grpc.middleware.CounterAddOrSubtractValueRequest;
import io.miso.grpc.middleware.PNCounterServiceGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Adds to one counter of a node, with unary gRPC calls. */
final class CounterClient implements AutoCloseable {
  static final String COUNTER = "requests";

  private static final StatefulObjectBaseInformation OBJECT =
      StatefulObjectBaseInformation.newBuilder().setCrdtName(COUNTER).build();

  /** The request that is measured, without its function. */
  private static final CounterAddOrSubtractValueRequest ADD_ONE =
      CounterAddOrSubtractValueRequest.newBuilder()
          .setStatefulObjectBase(OBJECT)
          .setReplicaId("bench-1")
          .setValue(1)
          .build();

  private final ManagedChannel channel;
  private final PNCounterServiceGrpc.PNCounterServiceStub calls;

  CounterClient(int port) {
    channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .directExecutor()
        .build();
    calls = PNCounterServiceGrpc.newStub(channel);
  }

  /** Adds 1 to a function's counter. */
  CompletionStage<CounterResponse> addAsync(String function) {
    CounterAddOrSubtractValueRequest request = ADD_ONE.toBuilder()
        .setFunctionBase(
            ServerlessFunctionBaseInformation.newBuilder().setServerlessFunctionName(function))
        .build();
    CompletableFuture<CounterResponse> answer = new CompletableFuture<>();
    calls.add(request, new StreamObserver<>() {
      @Override
      public void onNext(CounterResponse response) {
        answer.complete(response);
      }

      @Override
      public void onError(Throwable failure) {
        answer.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {
        // There is one answer.
      }
    });
    return answer;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
