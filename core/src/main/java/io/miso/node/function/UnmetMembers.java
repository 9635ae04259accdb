package io.miso.node.function;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.GoneNode;
import io.miso.grpc.replication.v1.SiteMember;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import io.miso.surroundings.HostName;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The nodes of this site that only the parent has told this node about, such as the one that it replaces. Each gets a placeholder record, so that tombstones
 * wait for it as for an offline peer. Its own record replaces the placeholder (docs/adr/0047-sites.md).
 */
public final class UnmetMembers {
  /** Above this number, the nodes that have been unmet for longest get no placeholder. */
  static final int MAX = 100;

  /** A node with this node's name has been replaced by it. The delay lets a node that was misnamed meet this one first. */
  private static final Duration NAMESAKE_REMOVED_AFTER = Duration.ofHours(1);

  /** Loaded on first use, because the lookup may ask the DNS. */
  private static final class Host {
    private static final String NAME = HostName.own();
  }

  private UnmetMembers() {}

  /** Returns the nodes of a child site that may return with stored data. */
  static List<SiteMember> withStorage(SiteRecord child) {
    if (child.getIsRemoved()) {
      return List.of();
    }
    return Stream.concat(
            child.getOutline().getMembersList().stream().filter(SiteMember::getHasStorage),
            child.getOutline().getUnmetList().stream()
                .sorted(Comparator.comparingLong(SiteMember::getUnmetSinceMs).reversed())
                .limit(MAX))
        .toList();
  }

  /**
   * Returns placeholders for the nodes in the parent's record that are unknown here. They hold the functions of the uplink. If this node has never reached
   * the parent, it also takes over the removals that its predecessors have reported.
   */
  public static FunctionTable reportedBy(
      NodeId sender, FunctionRow parent, FunctionView view, long nowMs) {
    List<FunctionEntry> functions = parent.getFunctionsList().stream()
        .map(entry -> FunctionEntry.newBuilder()
            .setFunction(entry.getFunction())
            .setHolds(true)
            .build())
        .toList();
    FunctionTable.Builder table = FunctionTable.newBuilder();
    parent.getSummary().getKnownMembersList().stream()
        .filter(member -> isUnknown(member, view))
        .limit(MAX)
        .forEach(member -> table.addRows(FunctionRow.newBuilder()
            .setNodeId(member.getNodeId())
            .setName(member.getName())
            .setUnmetSinceMs(
                member.getUnmetSinceMs() == 0 ? Math.max(1, nowMs) : member.getUnmetSinceMs())
            .addAllFunctions(functions)));
    if (!view.hasReachedParent()) {
      parent.getSummary().getKnownRemovedList().stream()
          .limit(UplinkRows.MAX_REMOVED)
          .forEach(node -> table.addGone(removalMark(node, sender, nowMs)));
    }
    return table.build();
  }

  /** Returns the mark for a node that this site has removed for being absent, according to a node of the parent. */
  public static GoneNode removalMark(ByteString node, NodeId parent, long nowMs) {
    return GoneNode.newBuilder()
        .setNodeId(node)
        .setGoneAtMs(nowMs)
        .setForgottenByLowest(parent.toBytes())
        .build();
  }

  private static boolean isUnknown(SiteMember member, FunctionView view) {
    NodeId node = GoneMarks.id(member.getNodeId());
    return node != null && view.row(node) == null && !view.isGone(node);
  }

  public static boolean isPlaceholder(FunctionRow row) {
    return row.getUnmetSinceMs() != 0;
  }

  /** Returns how long an unmet node must be absent before this node removes it. The absence that earlier nodes have seen counts. */
  static Duration removedAfter(FunctionRow placeholder, NodeSettings settings, long nowMs) {
    boolean isOverdue =
        nowMs - placeholder.getUnmetSinceMs() >= settings.peers().forgetAfter().toMillis();
    // The default name says nothing, because machines from one image share their host name.
    boolean isReplaced = placeholder.getName().equals(settings.nodeName())
        && !settings.nodeName().equals(Host.NAME);
    return isOverdue || isReplaced ? NAMESAKE_REMOVED_AFTER : settings.peers().forgetAfter();
  }
}
