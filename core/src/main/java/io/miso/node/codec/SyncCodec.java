package io.miso.node.codec;

import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.SyncResponse;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import java.util.List;

/** Encodes the result of a {@code sync} for clients. */
public final class SyncCodec {
  private SyncCodec() {}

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
