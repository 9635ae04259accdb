package io.miso.bench.unary;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.miso.grpc.common.CounterResponse;
import io.miso.grpc.common.ServerlessFunctionBaseInformation;
import io.miso.grpc.common.StatefulObjectBaseInformation;
import io.miso.grpc.middleware.CounterAddOrSubtractValueRequest;
import io.miso.grpc.middleware.CounterGetValueRequest;
import io.miso.grpc.middleware.PNCounterServiceGrpc;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Calls the measured counter as any client would, to know what it holds. */
public final class CounterClient implements AutoCloseable {
  public static final String COUNTER = "requests";

  private static final StatefulObjectBaseInformation OBJECT =
      StatefulObjectBaseInformation.newBuilder().setCrdtName(COUNTER).build();
  private static final ServerlessFunctionBaseInformation FUNCTION =
      ServerlessFunctionBaseInformation.newBuilder()
          .setServerlessFunctionName("bench")
          .build();

  /** The request that is measured. */
  private static final CounterAddOrSubtractValueRequest ADD_ONE =
      CounterAddOrSubtractValueRequest.newBuilder()
          .setStatefulObjectBase(OBJECT)
          .setFunctionBase(FUNCTION)
          .setReplicaId("bench-1")
          .setValue(1)
          .build();

  private final ManagedChannel channel;
  private final PNCounterServiceGrpc.PNCounterServiceBlockingStub counter;
  private final PNCounterServiceGrpc.PNCounterServiceStub calls;

  public CounterClient(int port) {
    this(port, "");
  }

  /**
   * A client.
   *
   * @param token with which it calls; empty for none
   */
  public CounterClient(int port, String token) {
    Metadata headers = new Metadata();
    if (!token.isEmpty()) {
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    }
    channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .directExecutor()
        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
        .build();
    counter = PNCounterServiceGrpc.newBlockingStub(channel);
    calls = PNCounterServiceGrpc.newStub(channel);
  }

  /** Full name of the measured method. */
  public static String method() {
    return PNCounterServiceGrpc.getAddMethod().getFullMethodName();
  }

  /** The body of the measured request. */
  public static byte[] body() {
    return frame(ADD_ONE);
  }

  /** Bytes of the body of an answer with this value. */
  static int answerBytes(long value) {
    return frame(CounterResponse.newBuilder()
            .setStatefulObjectBase(OBJECT)
            .setValue(value)
            .build())
        .length;
  }

  /** A gRPC message on the wire: not compressed, the length in four bytes, the message. */
  private static byte[] frame(Message message) {
    byte[] bytes = message.toByteArray();
    return ByteBuffer.allocate(5 + bytes.length)
        .put((byte) 0)
        .putInt(bytes.length)
        .put(bytes)
        .array();
  }

  /** Sends the measured request once. */
  public long add() {
    return counter.withDeadlineAfter(30, TimeUnit.SECONDS).add(ADD_ONE).getValue();
  }

  /** The same without waiting for the answer. */
  public CompletionStage<CounterResponse> addAsync() {
    return addAsync(ADD_ONE);
  }

  /** The same for another function. */
  public CompletionStage<CounterResponse> addAsync(String function) {
    return addAsync(ADD_ONE.toBuilder()
        .setFunctionBase(FUNCTION.toBuilder().setServerlessFunctionName(function))
        .build());
  }

  private CompletionStage<CounterResponse> addAsync(CounterAddOrSubtractValueRequest request) {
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

  public long value() {
    return counter
        .withDeadlineAfter(30, TimeUnit.SECONDS)
        .getValue(CounterGetValueRequest.newBuilder()
            .setStatefulObjectBase(OBJECT)
            .setFunctionBase(FUNCTION)
            .build())
        .getValue();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
