package io.miso.app.status;

import io.miso.app.terminal.JsonLine;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.RedisStatus;
import io.miso.grpc.node.v1.ReviewStatus;
import io.miso.grpc.node.v1.StatusResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node's status in the form that {@link JsonLine} accepts. Members may be added, but never
 * changed.
 */
record StatusObject(StatusResponse status) {
  Map<String, @Nullable Object> all() {
    Map<String, @Nullable Object> all = node(status.getNode());
    all.put("incarnation", status.getIncarnation());
    all.put("cluster", status.getCluster());
    all.put("uptimeMs", status.getUptimeMs());
    all.put("operations", status.getOperations());
    all.put("storage", storage());
    all.put("redis", status.hasRedis() ? redis(status.getRedis()) : null);
    all.put("heapFull", status.getHeap().getFull());
    all.put("functions", functions());
    all.put(
        "primaries",
        status.getPrimariesList().stream().map(PrimaryLines::members).toList());
    if (status.hasVoters()) {
      all.put("voters", new VoterLines(status.getVoters()).members());
    }
    all.put("peers", status.getPeersList().stream().map(StatusObject::peer).toList());
    if (status.hasSite()) {
      all.put("site", new SiteObject(status.getSite()).all());
    }
    all.put("limits", limits());
    all.put("setAside", new SetAsideLines(status.getSetAside()).members());
    all.put(
        "reviews", status.getReviewsList().stream().map(StatusObject::review).toList());
    return all;
  }

  private static Map<String, Object> redis(RedisStatus redis) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("address", redis.getAddress());
    members.put("function", redis.getFunction());
    members.put("tls", redis.getTls());
    members.put(
        "unsafeUses",
        redis.getUnsafeUsesList().stream().map(PrimaryLines::members).toList());
    return members;
  }

  private static Map<String, @Nullable Object> review(ReviewStatus review) {
    Map<String, @Nullable Object> members = node(review.getNeighbour());
    members.put("compared", review.getCompared());
    return members;
  }

  private Map<String, Object> storage() {
    Map<String, Object> storage = new LinkedHashMap<>();
    storage.put("mode", status.getStorage().getMode());
    storage.put("directory", status.getStorage().getDirectory());
    storage.put("fault", status.getStorage().getFault());
    storage.put("damagedCrdts", status.getStorage().getDamagedCrdts());
    storage.put("damaged", status.getStorage().getDamagedList());
    storage.put("incomplete", status.getStorage().getIncomplete());
    return storage;
  }

  List<Map<String, Object>> functions() {
    Map<String, FunctionStates> states = FunctionStates.of(status);
    return status.getFunctionsList().stream()
        .map(function -> function(function, states))
        .toList();
  }

  private static Map<String, Object> function(
      FunctionStatus function, Map<String, FunctionStates> states) {
    FunctionStates exchanged = states.getOrDefault(function.getFunction(), FunctionStates.NONE);
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("function", function.getFunction());
    members.put("instances", function.getInstances());
    members.put("crdts", function.getCrdts());
    members.put("heapBytes", function.getHeapBytes());
    members.put("diskBytes", function.getDiskBytes());
    members.put("quotaBytes", function.getQuotaBytes());
    members.put("full", function.getFull());
    members.put("sent", exchanged.sent());
    members.put("received", exchanged.received());
    members.put("runsHere", function.getInterested());
    members.put("keeps", function.getKeeps());
    members.put("catchingUp", function.getCatchingUp());
    members.put("partial", function.getPartial());
    members.put("peers", List.copyOf(function.getInterestedPeersList()));
    return members;
  }

  private List<Map<String, Object>> limits() {
    return status.getLimitsList().stream()
        .map(limit ->
            Map.<String, Object>of("setting", limit.getSetting(), "refused", limit.getRefused()))
        .toList();
  }

  static Map<String, @Nullable Object> node(NodeLabel node) {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    members.put("node", node.getName());
    members.put("id", node.getNodeId());
    members.put("address", node.getAddress());
    return members;
  }

  static Map<String, @Nullable Object> peer(PeerStatus peer) {
    Map<String, @Nullable Object> members = node(peer.getNode());
    long lagMs = StatusPage.medianMs(peer.getLag());
    members.put("reachability", reachability(peer));
    members.put("full", peer.getFull());
    members.put("batchesSent", peer.getBatchesSent());
    members.put("batchesReceived", peer.getBatchesReceived());
    members.put("bytesSent", peer.getStateBytesSent());
    members.put("bytesReceived", peer.getStateBytesReceived());
    members.put("lagMs", lagMs < 0 ? null : lagMs);
    members.put("longestMs", lagMs < 0 ? null : peer.getLag().getMaxMs());
    members.put("unacknowledged", peer.getUnacknowledged());
    members.put("oldestMs", peer.getOldestUnacknowledgedMs());
    members.put("bulkTransfers", StatusPage.bulkTransfers(peer));
    members.put("positions", StatusPage.positions(peer));
    return members;
  }

  static String reachability(PeerStatus peer) {
    return peer.getReachability().name().toLowerCase(Locale.ROOT);
  }
}
