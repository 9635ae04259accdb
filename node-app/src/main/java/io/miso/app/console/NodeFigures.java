package io.miso.app.console;

import io.miso.app.status.PrimaryLines;
import io.miso.app.status.StatusPage;
import io.miso.app.status.VoterLines;
import io.miso.app.terminal.JsonLine;
import io.miso.app.trigger.TriggerObject;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.LimitStatus;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.PeerPosition;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.StorageStatus;
import io.miso.node.settings.Limit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The data that the console shows about the node, its peers, its refusals and its history. */
record NodeFigures(StatusResponse status, History history) {
  /** The maximum number of peers listed. Unreachable peers sort first, so they are included. */
  static final int MOST_PEERS = 100;

  private static final Comparator<PeerStatus> AWAY_FIRST = Comparator.comparing(
          (PeerStatus peer) -> !isCutOff(peer))
      .thenComparing(peer -> !History.isAway(peer))
      .thenComparing(peer -> peer.getNode().getName())
      .thenComparing(peer -> peer.getNode().getNodeId());

  /**
   * Returns all data, in the form that {@link JsonLine} accepts.
   *
   * @param afterMs samples up to this uptime are omitted
   */
  Map<String, Object> members(long afterMs) {
    List<PeerStatus> peers = status.getPeersList();
    StorageStatus storage = status.getStorage();
    Map<String, Object> members = node(status.getNode());
    members.put("cluster", status.getCluster());
    members.put("uptimeMs", status.getUptimeMs());
    members.put("operations", status.getOperations());
    members.put("functions", status.getFunctionsCount());
    members.put(
        "crdts",
        status.getFunctionsList().stream().mapToLong(FunctionStatus::getCrdts).sum());
    members.put("storage", storage.getMode());
    members.put("directory", storage.getDirectory());
    members.put("fault", storage.getFault());
    members.put("damaged", storage.getDamagedCrdts());
    members.put("incomplete", storage.getIncomplete());
    members.put("setAside", status.getSetAside().getValues());
    members.put("kept", status.getSetAside().getKept());
    members.put("reviews", status.getReviewsCount());
    members.put("heapBytes", ProcessHeap.usedBytes());
    members.put("mostHeapBytes", ProcessHeap.maxBytes());
    members.put("full", status.getHeap().getFull());
    members.put("hasRedis", status.hasRedis());
    members.put(
        "primaries",
        status.getPrimariesList().stream().map(PrimaryLines::members).toList());
    members.put(
        "triggers",
        status.getTriggersList().stream().map(TriggerObject::members).toList());
    if (status.hasVoters()) {
      members.put("voters", new VoterLines(status.getVoters()).members());
    }
    members.put(
        "unsafeUses",
        status.getRedis().getUnsafeUsesList().stream()
            .map(PrimaryLines::members)
            .toList());
    members.put("peersInAll", peers.size());
    members.put("cutOff", peers.stream().filter(NodeFigures::isCutOff).count());
    members.put("stopped", peers.stream().filter(PeerStatus::getStopped).count());
    members.put(
        "peers",
        peers.stream()
            .sorted(AWAY_FIRST)
            .limit(MOST_PEERS)
            .map(NodeFigures::peer)
            .toList());
    if (status.hasSite()) {
      members.put("site", new SiteFigures(status.getSite()).members());
    }
    members.put(
        "refused", status.getLimitsList().stream().map(NodeFigures::limit).toList());
    members.put(
        "absences", history.absences().stream().map(NodeFigures::absence).toList());
    members.put(
        "samples", history.samplesAfter(afterMs).stream().map(NodeFigures::row).toList());
    return members;
  }

  private static Map<String, Object> node(NodeLabel node) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("name", node.getName());
    members.put("id", node.getNodeId());
    members.put("address", node.getAddress());
    return members;
  }

  private static Map<String, Object> peer(PeerStatus peer) {
    Map<String, Object> members = node(peer.getNode());
    members.put("state", state(peer));
    members.put("silentMs", peer.getSilentMs());
    members.put("full", peer.getFull());
    members.put("waiting", peer.getUnacknowledged());
    members.put("bulkTransfers", StatusPage.bulkTransfers(peer));
    List<PeerPosition> positions = peer.getPositionsList();
    members.put(
        "commitsBehind",
        positions.stream().mapToLong(PeerPosition::getCommitsBehind).max().orElse(0));
    members.put("scans", positions.stream().anyMatch(PeerPosition::getScans));
    members.put("holdsTombstones", positions.stream().anyMatch(PeerPosition::getHoldsTombstones));
    members.put("withheld", peer.getWithheld());
    members.put("oldestMs", peer.getOldestUnacknowledgedMs());
    members.put("changes", peer.getLag().getCount());
    members.put("usualLagMs", Math.max(0, StatusPage.medianMs(peer.getLag())));
    members.put("longestLagMs", peer.getLag().getMaxMs());
    members.put("sentBytes", peer.getFrameBytesSent());
    members.put("receivedBytes", peer.getFrameBytesReceived());
    return members;
  }

  private static boolean isCutOff(PeerStatus peer) {
    return History.isAway(peer) && !peer.getStopped();
  }

  private static String state(PeerStatus peer) {
    return peer.getStopped() ? "stopped" : peer.getReachability().name().toLowerCase(Locale.ROOT);
  }

  private static Map<String, Object> limit(LimitStatus limit) {
    return new TreeMap<>(
        Map.of("setting", Limit.documentedNameOf(limit.getSetting()), "times", limit.getRefused()));
  }

  private static Map<String, Object> absence(History.Absence absence) {
    Map<String, Object> members = new LinkedHashMap<>();
    members.put("name", absence.name());
    members.put("address", absence.address());
    members.put("fromMs", absence.fromMs());
    members.put("untilMs", absence.untilMs());
    members.put("wasStopped", absence.wasStopped());
    return members;
  }

  /** Returns a sample as a compact array in the order of the plots, because there are hundreds. */
  private static List<Long> row(History.Sample sample) {
    return List.of(
        sample.atMs(),
        sample.sentBytes(),
        sample.receivedBytes(),
        sample.operations(),
        sample.oldestMs(),
        sample.crdts(),
        sample.heapBytes(),
        sample.redisCommands());
  }
}
