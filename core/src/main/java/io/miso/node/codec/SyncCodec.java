package io.miso.node.codec;

import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.SyncResponse;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.operation.SyncScope;
import java.util.List;
import java.util.Optional;

/** Decodes the scope of a {@code sync}, and encodes its result for clients. */
public final class SyncCodec {
  /** The error message for a scope of a later release. */
  public static final String UNKNOWN_SCOPE =
      "must be SYNC_SCOPE_SITE, SYNC_SCOPE_PARENT or SYNC_SCOPE_ALL";

  private SyncCodec() {}

  /** Returns nothing if this release does not know the scope. */
  public static Optional<SyncScope> scope(io.miso.grpc.node.v1.SyncScope scope) {
    return switch (scope) {
      case SYNC_SCOPE_SITE -> Optional.of(SyncScope.SITE);
      case SYNC_SCOPE_PARENT -> Optional.of(SyncScope.PARENT);
      case SYNC_SCOPE_ALL -> Optional.of(SyncScope.ALL);
      case UNRECOGNIZED -> Optional.empty();
    };
  }

  /** Returns a response that also confirms the scope of the request. */
  public static SyncResponse response(SyncResult result, io.miso.grpc.node.v1.SyncScope scope) {
    return response(result).toBuilder().setScope(scope).build();
  }

  public static SyncResponse response(SyncResult result) {
    return SyncResponse.newBuilder()
        .addAllAcknowledged(labels(result.acknowledged()))
        .addAllMissing(labels(result.missing()))
        .addAllUnreachable(labels(result.unreachable()))
        .build();
  }

  private static List<NodeLabel> labels(List<NodeInfo> nodes) {
    return nodes.stream()
        .map(node -> NodeLabel.newBuilder()
            .setNodeId(node.nodeId())
            .setName(node.name())
            .setAddress(node.address())
            .build())
        .toList();
  }
}
