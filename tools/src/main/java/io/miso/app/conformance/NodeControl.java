package io.miso.app.conformance;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.miso.app.terminal.UserFailure;
import io.miso.grpc.node.v1.NodeServiceGrpc;
import io.miso.grpc.node.v1.NodeServiceGrpc.NodeServiceBlockingStub;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.surroundings.Address;
import io.miso.surroundings.Route;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** An operator's calls to the node of an instance. The SDKs lack them, so they bypass the driver. */
record NodeControl(Address node, Instance instance) {
  private static final long DEADLINE_SECONDS = 30;

  /** Makes the node the function's primary, as {@code miso primary --force} does. Locks need one. */
  void promote() {
    SetPrimaryRequest request = SetPrimaryRequest.newBuilder()
        .setFunction(instance.function())
        .setNode(instance.host().label())
        .setForce(true)
        .setTimeoutMs((int) TimeUnit.SECONDS.toMillis(DEADLINE_SECONDS))
        .build();
    var unused =
        call("give '" + instance.function() + "' a primary", stub -> stub.setPrimary(request));
  }

  /** Returns true if a peer has yet to confirm that the node has its data of the function. */
  boolean isCatchingUp() {
    StatusResponse status = call(
        "read the status of " + instance.host().label(),
        stub -> stub.status(StatusRequest.getDefaultInstance()));
    return status.getFunctionsList().stream()
        .anyMatch(each -> each.getFunction().equals(instance.function()) && each.getCatchingUp());
  }

  private <T> T call(String purpose, Function<NodeServiceBlockingStub, T> request) {
    ManagedChannel channel = Route.to(
            node.host(), node.port(), NettyChannelBuilder.forTarget(Route.TARGET))
        .usePlaintext()
        .build();
    try {
      return request.apply(NodeServiceGrpc.newBlockingStub(channel)
          .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS));
    } catch (StatusRuntimeException e) {
      throw new UserFailure("cannot " + purpose + ": " + e.getMessage(), e);
    } finally {
      channel.shutdownNow();
    }
  }
}
