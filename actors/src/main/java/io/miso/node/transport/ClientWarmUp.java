package io.miso.node.transport;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Initializes gRPC's client and the server's HTTP/2 code. That takes up to a second, for which the first dial of a peer, and with it the first calls, would wait. */
public final class ClientWarmUp {
  private ClientWarmUp() {}

  /** Opens a connection to the node's own port, and closes it without a request. Does not wait for the server. */
  public static void connectTo(InetSocketAddress bound) {
    InetAddress host = bound.getAddress().isAnyLocalAddress()
        ? InetAddress.getLoopbackAddress()
        : bound.getAddress();
    ManagedChannel channel =
        GrpcPeerTransport.plaintextChannel(host.getHostAddress(), bound.getPort());
    channel.notifyWhenStateChanged(
        channel.getState(true),
        () -> channel.notifyWhenStateChanged(ConnectivityState.CONNECTING, channel::shutdown));
  }
}
