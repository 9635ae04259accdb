package io.miso.app.console;

import io.miso.grpc.node.v1.FunctionStatus;
import io.miso.grpc.node.v1.PeerStatus;
import io.miso.grpc.node.v1.PeerStatus.Reachability;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.node.site.SiteOverview;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * A node's history over the last half hour: samples every few seconds, and the peers' outages.
 * Times are the node's uptime, so no clock is needed. Thread-safe.
 */
final class History {
  static final long STEP_MS = 5_000;
  private static final int MOST_SAMPLES = 360;
  private static final int MOST_ABSENCES = 20;

  /**
   * The figures at one point in time.
   *
   * @param sentBytes the bytes sent to all peers and sites since the node started
   * @param oldestMs the age of the oldest change that a connected peer lacks
   */
  record Sample(
      long atMs,
      long sentBytes,
      long receivedBytes,
      long operations,
      long oldestMs,
      long crdts,
      long heapBytes,
      long redisCommands) {

    static Sample of(StatusResponse status, long redisCommands) {
      List<PeerStatus> peers = SiteOverview.connections(status);
      return new Sample(
          status.getUptimeMs(),
          peers.stream().mapToLong(PeerStatus::getFrameBytesSent).sum(),
          peers.stream().mapToLong(PeerStatus::getFrameBytesReceived).sum(),
          status.getOperations(),
          peers.stream().mapToLong(PeerStatus::getOldestUnacknowledgedMs).max().orElse(0),
          status.getFunctionsList().stream().mapToLong(FunctionStatus::getCrdts).sum(),
          ProcessHeap.usedBytes(),
          redisCommands);
    }
  }

  /** An outage of a peer that has since returned. */
  record Absence(String name, String address, long fromMs, long untilMs, boolean wasStopped) {}

  private record Away(long sinceMs, boolean isStopped) {}

  private final Deque<Sample> samples = new ArrayDeque<>();
  private final Deque<Absence> absences = new ArrayDeque<>();
  private final Map<String, Away> away = new HashMap<>();
  private final LongSupplier redisCommands;

  /** @param redisCommands counts the commands since the node started */
  History(LongSupplier redisCommands) {
    this.redisCommands = redisCommands;
  }

  static boolean isAway(PeerStatus peer) {
    return peer.getReachability() == Reachability.UNREACHABLE
        || peer.getReachability() == Reachability.SUSPECTED;
  }

  synchronized void add(StatusResponse status) {
    long now = status.getUptimeMs();
    Map<String, Away> before = Map.copyOf(away);
    away.clear(); // a removed peer does not return
    for (PeerStatus peer : status.getPeersList()) {
      Away since = before.get(peer.getNode().getNodeId());
      if (isAway(peer)) {
        long from = since == null ? Math.max(0, now - peer.getSilentMs()) : since.sinceMs();
        away.put(peer.getNode().getNodeId(), new Away(from, peer.getStopped()));
      } else if (since != null && peer.getReachability() != Reachability.REACHABLE) {
        away.put(peer.getNode().getNodeId(), since);
      } else if (since != null) {
        absences.addFirst(new Absence(
            peer.getNode().getName(),
            peer.getNode().getAddress(),
            since.sinceMs(),
            now,
            since.isStopped()));
      }
    }
    while (absences.size() > MOST_ABSENCES) {
      absences.removeLast();
    }
    Sample last = samples.peekLast();
    // The timer and the page's requests are not synchronized.
    if (last == null || now - last.atMs() >= STEP_MS - STEP_MS / 10) {
      samples.addLast(Sample.of(status, redisCommands.getAsLong()));
    }
    if (samples.size() > MOST_SAMPLES) {
      samples.removeFirst();
    }
  }

  /** Returns the samples after a time, oldest first. */
  synchronized List<Sample> samplesAfter(long atMs) {
    return samples.stream().filter(sample -> sample.atMs() > atMs).toList();
  }

  /** Returns the outages, latest first. */
  synchronized List<Absence> absences() {
    return List.copyOf(absences);
  }
}
