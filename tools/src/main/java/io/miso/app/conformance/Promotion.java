package io.miso.app.conformance;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.miso.app.terminal.UserFailure;
import io.miso.grpc.node.v1.NodeServiceGrpc;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.surroundings.Address;
import io.miso.surroundings.Route;
import java.util.concurrent.TimeUnit;

/** Gives a function a primary, as {@code miso primary --force} does. Locks need one. */
final class Promotion {
  private static final long DEADLINE_SECONDS = 30;

  private Promotion() {}

  static void force(Address node, Instance instance) {
    ManagedChannel channel = Route.to(
            node.host(), node.port(), NettyChannelBuilder.forTarget(Route.TARGET))
        .usePlaintext()
        .build();
    try {
      var unused = NodeServiceGrpc.newBlockingStub(channel)
          .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
          .setPrimary(SetPrimaryRequest.newBuilder()
              .setFunction(instance.function())
              .setNode(instance.host().label())
              .setForce(true)
              .setTimeoutMs((int) TimeUnit.SECONDS.toMillis(DEADLINE_SECONDS))
              .build());
    } catch (StatusRuntimeException e) {
      throw new UserFailure(
          "cannot give '" + instance.function() + "' a primary: " + e.getMessage(), e);
    } finally {
      channel.shutdownNow();
    }
  }
}
