package io.miso.app.status;

import io.miso.app.terminal.JsonLine;
import io.miso.app.terminal.Printable;
import io.miso.app.terminal.Table;
import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.LagBucket;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.ReplicationLag;
import io.miso.grpc.node.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node's activity between two status samples. Names come last in a row, because they may be long
 * or right-to-left.
 */
final class TopPage {
  private final StatusResponse status;
  private final StatusResponse before;
  private final long elapsedMs;

  /** @param before the previous sample; the same as {@code status} for the first page */
  TopPage(StatusResponse before, StatusResponse status) {
    boolean isSameRun = before.getIncarnation() == status.getIncarnation()
        && before.getUptimeMs() <= status.getUptimeMs();
    this.status = status;
    this.before = isSameRun ? before : status;
    this.elapsedMs = status.getUptimeMs() - this.before.getUptimeMs();
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(status.getNode().getName() + "  " + status.getNode().getAddress() + "  up "
        + StatusPage.uptime(Duration.ofMillis(status.getUptimeMs())) + "  operations "
        + perSecond(rate(before.getOperations(), status.getOperations())) + "/s");
    lines.add("");
    lines.addAll(peers().lines(""));
    lines.add("");
    lines.addAll(new SiteLines(status.getSite()).top());
    lines.addAll(functions().lines(""));
    return lines.stream().map(Printable::of).toList();
  }

  private Table peers() {
    Table table = new Table(
        ">LAG", ">UNACKNOWLEDGED", ">OLDEST", ">SENT/S", ">RECEIVED/S", "REACHABILITY", "PEER");
    for (PeerRates peer : peerRates()) {
      table.row(
          peer.lagMs() < 0 ? "-" : "<= " + StatusPage.time(peer.lagMs()),
          StatusPage.unacknowledged(peer.now()),
          peer.now().getOldestUnacknowledgedMs() == 0
              ? "-"
              : StatusPage.time(peer.now().getOldestUnacknowledgedMs()),
          perSecond(peer.sent()),
          perSecond(peer.received()),
          StatusObject.reachability(peer.now()),
          peer.now().getNode().getName() + "  " + peer.now().getNode().getAddress());
    }
    return table;
  }

  private Table functions() {
    Table table =
        new Table(">SENT/S", ">RECEIVED/S", ">BYTES/S", ">CRDTS", ">INSTANCES", "FUNCTION");
    for (FunctionRates function : functionRates()) {
      table.row(
          perSecond(function.sent()),
          perSecond(function.received()),
          perSecond(function.bytes()),
          function.now().getCrdts(),
          function.now().getInstances(),
          function.now().getFunction());
    }
    return table;
  }

  /** Returns the page in the form that {@link JsonLine} accepts. */
  Map<String, @Nullable Object> object() {
    Map<String, @Nullable Object> all = StatusObject.node(status.getNode());
    all.put("uptimeMs", status.getUptimeMs());
    all.put("operationsPerSecond", rate(before.getOperations(), status.getOperations()));
    all.put("peers", peerRates().stream().map(PeerRates::object).toList());
    if (status.hasSite()) {
      all.put("site", new SiteObject(status.getSite()).all());
    }
    all.put("functions", functionRates().stream().map(FunctionRates::object).toList());
    return all;
  }

  /**
   * @param lagMs an upper bound of the median lag of the changes acknowledged between the samples;
   *     negative if there were none
   */
  private record PeerRates(
      PeerStatus now,
      long lagMs,
      @Nullable Double sent,
      @Nullable Double received) {
    Map<String, @Nullable Object> object() {
      Map<String, @Nullable Object> members = StatusObject.node(now.getNode());
      members.put("reachability", StatusObject.reachability(now));
      members.put("lagMs", lagMs < 0 ? null : lagMs);
      members.put("unacknowledged", now.getUnacknowledged());
      members.put("oldestMs", now.getOldestUnacknowledgedMs());
      members.put("sentPerSecond", sent);
      members.put("receivedPerSecond", received);
      return members;
    }
  }

  private record FunctionRates(
      FunctionStatus now,
      @Nullable Double sent,
      @Nullable Double received,
      @Nullable Double bytes) {
    double busy() {
      return sent == null || received == null ? 0 : sent + received;
    }

    Map<String, @Nullable Object> object() {
      Map<String, @Nullable Object> members = new LinkedHashMap<>();
      members.put("function", now.getFunction());
      members.put("instances", now.getInstances());
      members.put("crdts", now.getCrdts());
      members.put("sentPerSecond", sent);
      members.put("receivedPerSecond", received);
      members.put("bytesPerSecond", bytes);
      return members;
    }
  }

  private List<PeerRates> peerRates() {
    Map<String, PeerStatus> earlier = before.getPeersList().stream()
        .collect(Collectors.toMap(
            peer -> peer.getNode().getNodeId(), Function.identity(), (one, other) -> other));
    return status.getPeersList().stream()
        .map(peer -> {
          PeerStatus then =
              earlier.getOrDefault(peer.getNode().getNodeId(), PeerStatus.getDefaultInstance());
          return new PeerRates(
              peer,
              StatusPage.medianMs(since(then.getLag(), peer.getLag())),
              rate(FunctionStates.sent(then), FunctionStates.sent(peer)),
              rate(FunctionStates.received(then), FunctionStates.received(peer)));
        })
        .toList();
  }

  /** The busiest first. */
  private List<FunctionRates> functionRates() {
    Map<String, FunctionStates> then = FunctionStates.of(before);
    Map<String, FunctionStates> now = FunctionStates.of(status);
    return status.getFunctionsList().stream()
        .map(function -> {
          FunctionStates from = then.getOrDefault(function.getFunction(), FunctionStates.NONE);
          FunctionStates to = now.getOrDefault(function.getFunction(), FunctionStates.NONE);
          return new FunctionRates(
              function,
              rate(from.sent(), to.sent()),
              rate(from.received(), to.received()),
              rate(from.bytes(), to.bytes()));
        })
        .sorted(Comparator.comparingDouble(FunctionRates::busy)
            .reversed()
            .thenComparing(function -> function.now().getFunction()))
        .toList();
  }

  /** Returns the lag of the changes that were acknowledged between two samples. */
  private static ReplicationLag since(ReplicationLag then, ReplicationLag now) {
    Map<Long, Long> counted = then.getBucketsList().stream()
        .collect(Collectors.toMap(LagBucket::getUpToMs, LagBucket::getCount, Long::sum));
    ReplicationLag.Builder lag = ReplicationLag.newBuilder()
        .setCount(now.getCount() - then.getCount())
        .setMaxMs(now.getMaxMs());
    for (LagBucket bucket : now.getBucketsList()) {
      long more = bucket.getCount() - counted.getOrDefault(bucket.getUpToMs(), 0L);
      lag.addBuckets(bucket.toBuilder().setCount(more));
    }
    return lag.build();
  }

  /**
   * Returns a total's growth per second, or null before the second sample. Totals restart if a peer
   * was removed.
   */
  private @Nullable Double rate(long then, long now) {
    return elapsedMs == 0
        ? null
        : Math.round(Math.max(0, now - then) * 10_000.0 / elapsedMs) / 10.0;
  }

  private static String perSecond(@Nullable Double rate) {
    return rate == null ? "-" : String.format(Locale.ROOT, rate < 10 ? "%.1f" : "%.0f", rate);
  }
}
