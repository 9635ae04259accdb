package io.miso.bench.memory;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.miso.bench.comparison.Machine;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.NodeServiceGrpc;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.node.v1.StatusRequest;
import io.miso.grpc.node.v1.StatusResponse;

/** Observes a daemon through its status. Unlike a read or a {@code sync}, that does not make it fetch or send anything. */
final class StatusClient implements AutoCloseable {
  private final ManagedChannel channel;

  StatusClient(Machine machine) {
    this.channel = NettyChannelBuilder.forAddress(machine.nearAddress(), Machine.PORT)
        .usePlaintext()
        .build();
  }

  long crdts() {
    return status().getFunctionsList().stream()
        .mapToLong(FunctionStatus::getCrdts)
        .sum();
  }

  boolean reachesPeer() {
    return status().getPeersList().stream()
        .anyMatch(peer -> peer.getReachability() == Reachability.REACHABLE);
  }

  private StatusResponse status() {
    return NodeServiceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
