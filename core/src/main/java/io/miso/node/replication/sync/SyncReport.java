package io.miso.node.replication.sync;

import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.replication.v1.RelayAnswer;
import io.miso.node.operation.SyncResult;
import io.miso.node.operation.SyncResult.NodeInfo;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteNames;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The outcome of one node's part in a sync.
 *
 * @param completeSites the planned sites in which every node acknowledged
 */
public record SyncReport(SyncResult result, Set<String> completeSites) {
  /** Limits each list of a relayed report, so that it fits into a frame. */
  private static final int MAX_NODES = 10_000;

  private static final int MAX_BYTES_PER_NODE = 3 * 2_048;

  /** Returns the report of a node that has too many waits to continue another. */
  public static SyncReport refused(NodeSettings settings) {
    NodeInfo what = new NodeInfo("", "nodes behind " + settings.nodeName(), "");
    return new SyncReport(new SyncResult(List.of(), List.of(what), List.of()), Set.of());
  }

  public static SyncReport of(RelayAnswer answer) {
    return new SyncReport(
        new SyncResult(
            nodes(answer.getAcknowledgedList()),
            nodes(answer.getMissingList()),
            nodes(answer.getUnreachableList())),
        Set.copyOf(answer.getCompleteSitesList()));
  }

  /** Describes a site that did not report its nodes. */
  public static NodeInfo site(String key) {
    return new NodeInfo("", key.equals(SiteNames.PARENT) ? "parent site" : "site " + key, "");
  }

  public RelayAnswer encode(long request, long maxFrameBytes) {
    long max = Math.max(1, Math.min(MAX_NODES, maxFrameBytes / MAX_BYTES_PER_NODE));
    return RelayAnswer.newBuilder()
        .setRequest(request)
        .addAllAcknowledged(labels(result.acknowledged(), max))
        .addAllMissing(labels(result.missing(), max))
        .addAllUnreachable(labels(result.unreachable(), max))
        .addAllCompleteSites(new TreeSet<>(completeSites))
        .build();
  }

  private static List<NodeLabel> labels(List<NodeInfo> nodes, long max) {
    return nodes.stream()
        .limit(max)
        .map(node -> NodeLabel.newBuilder()
            .setNodeId(node.nodeId())
            .setName(node.name())
            .setAddress(node.address())
            .build())
        .toList();
  }

  private static List<NodeInfo> nodes(List<NodeLabel> labels) {
    return labels.stream()
        .limit(MAX_NODES)
        .map(label -> new NodeInfo(
            shortened(label.getNodeId()),
            shortened(label.getName()),
            shortened(label.getAddress())))
        .toList();
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(text.length(), NodeSettings.LONGEST_NODE_NAME));
  }
}
