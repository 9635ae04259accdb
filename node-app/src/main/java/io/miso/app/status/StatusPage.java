package io.miso.app.status;

import io.miso.app.terminal.Plural;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.Table;
import io.miso.grpc.node.v1.BulkTransfer;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.HeapStatus;
import io.miso.grpc.node.v1.LagBucket;
import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.PeerPosition;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.RedisStatus;
import io.miso.grpc.node.v1.ReplicationLag;
import io.miso.grpc.node.v1.SecurityStatus;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.grpc.node.v1.StorageStatus;
import io.miso.grpc.node.v1.UnprovenUse;
import io.miso.node.settings.Limit;
import io.miso.node.site.SiteOverview;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lays out the status of a node for reading. */
public record StatusPage(StatusResponse status) {
  static final String AT_MOST = "<=";

  /** A hub has a position for each site and function. */
  private static final int MAX_POSITIONS = 20;

  /**
   * Returns the lines. Control characters are escaped, because functions and peers choose the
   * names.
   */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    NodeLabel node = status.getNode();
    lines.add("node       " + node.getName() + "  " + node.getAddress());
    lines.add("id         " + node.getNodeId() + ", incarnation " + status.getIncarnation());
    lines.add("cluster    " + status.getCluster());
    SiteLines sites = new SiteLines(status.getSite());
    if (status.hasSite()) {
      lines.add("site       " + sites.own());
    }
    lines.add("uptime     " + uptime(Duration.ofMillis(status.getUptimeMs())));
    lines.add("operations " + status.getOperations());
    lines.add("storage    " + storage());
    status
        .getReviewsList()
        .forEach(review -> lines.add("review     with " + review.getNeighbour().getName()
            + ", for missed deletions: " + Plural.of(review.getCompared(), "value")
            + " compared; replication starts afterwards"));
    lines.addAll(new SetAsideLines(status.getSetAside()).lines());
    if (status.hasRedis()) {
      lines.add("redis      " + redis(status.getRedis()));
    }
    security().ifPresent(each -> lines.add("security   " + each));
    VoterLines voters = new VoterLines(status.getVoters());
    voters.problems().forEach(problem -> lines.add("voters     " + problem));
    if (status.getHeap().getFull()) {
      lines.add("heap       " + heap());
    }
    lines.add("");
    section(lines, "functions", functions());
    if (status.getPrimariesCount() > 0) {
      section(lines, "primaries", PrimaryLines.table(status.getPrimariesList()));
    }
    if (status.hasVoters()) {
      section(lines, "voters", voters.table());
    }
    if (status.getRedis().getUnsafeUsesCount() > 0) {
      section(
          lines,
          "unsafe without a primary",
          PrimaryLines.unsafeTable(status.getRedis().getUnsafeUsesList()));
    }
    section(lines, "peers", peers());
    if (status.hasSite()) {
      lines.addAll(sites.section());
    }
    Table positions = positions();
    if (!positions.isEmpty()) {
      section(lines, "peers that are behind", positions);
    }
    if (!scans().isEmpty()) {
      section(lines, "scans", scans());
    }
    section(lines, "refused by limits", limits());
    if (status.getSecurity().getUnprovenCount() > 0) {
      section(lines, "served without authentication", unproven());
    }
    return lines.stream().map(Printable::of).toList();
  }

  private static void section(List<String> lines, String title, Table table) {
    if (table.isEmpty()) {
      lines.add(title + ": none");
    } else {
      lines.add(title);
      lines.addAll(table.lines("  "));
    }
  }

  private static String redis(RedisStatus redis) {
    return redis.getAddress() + (redis.getTls() ? " with TLS" : "") + ", default function "
        + redis.getFunction();
  }

  private String storage() {
    StorageStatus storage = status.getStorage();
    if (storage.getDirectory().isEmpty()) {
      return "none, data is in memory only";
    }
    String fault = storage.getFault();
    return storage.getMode() + " in " + storage.getDirectory()
        + (fault.isEmpty() ? "" : ", CANNOT BE WRITTEN, so this node rejects changes: " + fault)
        + damage(storage);
  }

  private static String damage(StorageStatus storage) {
    StringBuilder text = new StringBuilder();
    if (storage.getIncomplete()) {
      text.append(
          ", INCOMPLETE after damage, so this node serves only what it can check with a peer (miso doctor says what to do)");
    }
    if (storage.getDamagedCrdts() > 0) {
      text.append(", DAMAGED CRDTs: ").append(storage.getDamagedCrdts()).append(" (");
      text.append(String.join("; ", storage.getDamagedList()));
      text.append(storage.getDamagedCrdts() > storage.getDamagedCount() ? "; ...)" : ")");
    }
    return text.toString();
  }

  /**
   * Returns empty for a node of an earlier release, and for a node without certificates that is not
   * exposed.
   */
  private Optional<String> security() {
    SecurityStatus security = status.getSecurity();
    if (security.getExposed()) {
      return Optional.of(
          "OPEN: any client that can connect can read and change all data. Set MISO_SECURITY_DIR, or MISO_OPEN_TO=peers,functions if the network is trusted");
    }
    if (security.getCertificateEndsMs() == 0) {
      return Optional.empty();
    }
    String open = Stream.of(
            security.getOpenToPeers() ? "nodes without a certificate" : "",
            security.getOpenToFunctions() ? "functions without a token" : "")
        .filter(each -> !each.isEmpty())
        .collect(Collectors.joining(" and "));
    return Optional.of("certificate valid until "
        + Instant.ofEpochMilli(security.getCertificateEndsMs()).truncatedTo(ChronoUnit.SECONDS)
        + (open.isEmpty() ? "" : "; open to " + open));
  }

  private Table unproven() {
    Table table = new Table("FUNCTION", "REASON");
    for (UnprovenUse use : status.getSecurity().getUnprovenList()) {
      table.row(
          use.getFunction().isEmpty() ? "(the node itself)" : use.getFunction(), use.getFault());
    }
    return table;
  }

  private String heap() {
    HeapStatus heap = status.getHeap();
    return "FULL, rejecting writes that need more memory: " + (heap.getLiveBytes() >> 20) + " of "
        + (heap.getMostBytes() >> 20) + " MB live after GC";
  }

  private static String megabytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
  }

  Table functions() {
    Map<String, FunctionStates> traffic = FunctionStates.of(status);
    String peers = status.hasSite() ? "PEERS IN THIS SITE" : "REPLICATED TO";
    Table table = new Table(
        "FUNCTION",
        ">INSTANCES",
        ">CRDTS",
        ">HEAP",
        ">DISK",
        ">SENT",
        ">RECEIVED",
        "RUNS HERE",
        peers);
    for (FunctionStatus function : status.getFunctionsList()) {
      FunctionStates states = traffic.getOrDefault(function.getFunction(), FunctionStates.NONE);
      table.row(
          function.getFunction(),
          function.getInstances(),
          function.getCrdts(),
          megabytes(function.getHeapBytes()),
          megabytes(function.getDiskBytes())
              + (function.getQuotaBytes() == 0 ? "" : " of " + megabytes(function.getQuotaBytes())),
          states.sent(),
          states.received(),
          here(function)
              + (function.getCatchingUp() ? ", catching up" : "")
              + (function.getPartial() ? ", partial" : "")
              + (function.getFull().isEmpty() ? "" : ", FULL (" + function.getFull() + ")"),
          replicatedTo(function));
    }
    return table;
  }

  private String replicatedTo(FunctionStatus function) {
    if (status.getPrimariesList().stream()
        .anyMatch(primary ->
            primary.getAutomatic() && primary.getFunction().equals(function.getFunction()))) {
      return "(see primaries)";
    }
    return function.getInterestedPeersCount() == 0
        ? "-"
        : String.join(", ", function.getInterestedPeersList());
  }

  static String unacknowledged(PeerStatus peer) {
    return (peer.getUnacknowledgedIsBound() ? AT_MOST : "") + peer.getUnacknowledged();
  }

  private static String here(FunctionStatus function) {
    if (function.getInterested()) {
      return "yes";
    }
    return function.getKeeps() ? "replica only" : "no";
  }

  /** Marks an unencrypted peer, which matters while some nodes have no certificate yet. */
  private String plain(PeerStatus peer) {
    return status.getSecurity().getCertificateEndsMs() > 0
            && peer.getReachability() == PeerStatus.Reachability.REACHABLE
            && !peer.getEncrypted()
        ? ", not encrypted"
        : "";
  }

  private Table peers() {
    Table table = new Table(
        "PEER",
        "ADDRESS",
        "REACHABILITY",
        ">BATCHES SENT",
        ">RECEIVED",
        ">BYTES SENT",
        ">RECEIVED",
        ">LAG",
        ">LONGEST",
        ">UNACKNOWLEDGED",
        ">OLDEST");
    for (PeerStatus peer : status.getPeersList()) {
      NodeLabel node = peer.getNode();
      table.row(
          node.getName().isEmpty() ? "?" : node.getName(),
          node.getAddress(),
          StatusObject.reachability(peer) + (peer.getFull() ? ", full" : "") + plain(peer),
          peer.getBatchesSent(),
          peer.getBatchesReceived(),
          peer.getStateBytesSent(),
          peer.getStateBytesReceived(),
          lag(peer.getLag()),
          peer.getLag().getCount() == 0 ? "-" : time(peer.getLag().getMaxMs()),
          unacknowledged(peer),
          peer.getOldestUnacknowledgedMs() == 0 ? "-" : time(peer.getOldestUnacknowledgedMs()));
    }
    return table;
  }

  /** Returns a peer's positions as the members of JSON objects. */
  static List<Map<String, Object>> positions(PeerStatus peer) {
    List<Map<String, Object>> positions = new ArrayList<>();
    for (PeerPosition position : peer.getPositionsList()) {
      Map<String, Object> members = new LinkedHashMap<>();
      members.put("function", position.getFunction());
      members.put("commitsBehind", position.getCommitsBehind());
      members.put("scans", position.getScans());
      members.put("holdsTombstones", position.getHoldsTombstones());
      positions.add(members);
    }
    return positions;
  }

  /** Lists unreachable peers first, because under load every peer is a few commits behind. */
  private Table positions() {
    List<PeerStatus> peers = SiteOverview.connections(status).stream()
        .sorted(Comparator.comparing(
            peer -> peer.getReachability() == PeerStatus.Reachability.REACHABLE))
        .toList();
    Table table = new Table("PEER", "FUNCTION", ">COMMITS", "NEEDS A SCAN", "HOLDS TOMBSTONES");
    int rows = 0;
    for (PeerStatus peer : peers) {
      for (PeerPosition position : peer.getPositionsList()) {
        if (++rows <= MAX_POSITIONS) {
          table.row(
              peer.getNode().getName(),
              position.getFunction(),
              position.getCommitsBehind() == 0 ? "-" : position.getCommitsBehind(),
              position.getScans() ? "yes" : "no",
              position.getHoldsTombstones() ? "yes" : "no");
        }
      }
    }
    if (rows > MAX_POSITIONS) {
      table.row("and " + (rows - MAX_POSITIONS) + " more", "", "", "", "");
    }
    return table;
  }

  /** Returns a peer's scans as the members of JSON objects. */
  public static List<Map<String, Object>> bulkTransfers(PeerStatus peer) {
    List<Map<String, Object>> transfers = new ArrayList<>();
    for (BulkTransfer transfer : peer.getBulkTransfersList()) {
      Map<String, Object> members = new LinkedHashMap<>();
      members.put("function", transfer.getFunction());
      members.put("incoming", transfer.getIncoming());
      members.put("done", transfer.getDone());
      members.put("total", transfer.getTotal());
      transfers.add(members);
    }
    return transfers;
  }

  private Table scans() {
    Table table = new Table("FUNCTION", "DIRECTION", "PEER", ">CRDTS", ">OF ABOUT", ">PROGRESS");
    for (PeerStatus peer : SiteOverview.connections(status)) {
      for (BulkTransfer transfer : peer.getBulkTransfersList()) {
        table.row(
            transfer.getFunction(),
            transfer.getIncoming() ? "from" : "to",
            peer.getNode().getName(),
            transfer.getDone(),
            transfer.getTotal(),
            100 * transfer.getDone() / Math.max(1, transfer.getTotal()) + " %");
      }
    }
    return table;
  }

  private Table limits() {
    Table table = new Table("SETTING", ">REFUSED");
    status
        .getLimitsList()
        .forEach(
            limit -> table.row(Limit.documentedNameOf(limit.getSetting()), limit.getRefused()));
    return table;
  }

  /** Formats an upper bound of the median lag, at the resolution of the buckets. */
  private static String lag(ReplicationLag lag) {
    long ms = medianMs(lag);
    return ms < 0 ? "-" : "<= " + time(ms);
  }

  /** Returns an upper bound of the median lag in milliseconds, or -1 if there were no changes. */
  public static long medianMs(ReplicationLag lag) {
    long seen = 0;
    for (LagBucket bucket : lag.getBucketsList()) {
      seen += bucket.getCount();
      if (seen > 0 && 2 * seen >= lag.getCount()) {
        long upToMs = bucket.getUpToMs() == 0 ? lag.getMaxMs() : bucket.getUpToMs();
        return Math.min(upToMs, lag.getMaxMs());
      }
    }
    return -1;
  }

  /** Formats a duration. From one minute on, it uses the format of {@link #uptime}. */
  static String time(long ms) {
    if (ms < Duration.ofSeconds(1).toMillis()) {
      return ms + " ms";
    }
    Duration length = Duration.ofMillis(ms);
    return ms < Duration.ofMinutes(1).toMillis()
        ? length.toSeconds() + "." + length.toMillisPart() / 100 + " s"
        : uptime(length);
  }

  static String uptime(Duration uptime) {
    if (uptime.toHours() > 0) {
      return uptime.toHours() + " h " + uptime.toMinutesPart() + " min";
    }
    return uptime.toMinutes() > 0
        ? uptime.toMinutes() + " min " + uptime.toSecondsPart() + " s"
        : uptime.toSeconds() + " s";
  }
}
