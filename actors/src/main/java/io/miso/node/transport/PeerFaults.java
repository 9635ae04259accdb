package io.miso.node.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.miso.node.replication.stream.PeerFaultException;
import org.jspecify.annotations.Nullable;

/** Distinguishes stream failures caused by the peer from those caused by the network. */
final class PeerFaults {
  private static final int DEEPEST_CAUSE = 20;

  private PeerFaults() {}

  /** Returns the peer's fault among the causes of a failure, or otherwise the failure itself. */
  static @Nullable Throwable in(@Nullable Throwable failure) {
    Throwable each = failure;
    for (int depth = 0; each != null && depth < DEEPEST_CAUSE; depth++) {
      if (each instanceof PeerFaultException) {
        return each;
      }
      if (each instanceof InvalidProtocolBufferException malformed) {
        return malformed(malformed);
      }
      if (each instanceof StatusRuntimeException status
          && status.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
        return new PeerFaultException(
            "sent a frame that exceeds this node's limit (" + status.getMessage() + ")");
      }
      each = each.getCause();
    }
    return failure;
  }

  static PeerFaultException malformed(InvalidProtocolBufferException cause) {
    return new PeerFaultException("sent a malformed frame (" + cause.getMessage() + ")");
  }
}
