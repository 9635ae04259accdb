package io.miso.redis.relay;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.grpc.replication.v1.TunnelSegment;

/** One end of a tunnel on a {@link TunnelLink}. */
interface Tunnel {

  /**
   * Handles a segment from the other end. This can run in the middle of another client's script, so it must not execute commands.
   *
   * @param state the complete state, if the segment has a signal that ends one
   */
  void received(TunnelSegment segment, ByteString state) throws InvalidProtocolBufferException;

  /** Ends the tunnel, because the peer is unreachable. */
  void broken();
}
