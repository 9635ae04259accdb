package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.function.FunctionView;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.PrimaryHost.Delivery;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Copies the data of a leaving node to peers that stay (docs/adr/0053-handoff.md). In each round, every reachable peer that runs or keeps a function receives
 * all that this node has of it. If there is no such peer, a node without storage asks another peer to keep the function.
 *
 * <p>A peer that is leaving itself never counts, so nodes that stop together do not rely on each other. Performs no I/O, and runs in the actor of {@link PeersCore}.
 */
public final class Handoff {
  /** How long a node without storage waits for a peer to reconnect, or to agree to keep a function. */
  static final long PEER_WAIT_MS = 5_000;

  /** How long a round waits for a copy that is not the only one: the data is on this node's disk, or on another peer. */
  static final long SPARE_COPY_MS = 5_000;

  /** How long all rounds together wait for the only copy. */
  public static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The services of the node. */
  interface Host {
    FunctionView view();

    /** Returns the functions that have data here, apart from those with failover. */
    Set<String> functions();

    boolean isReachable(NodeId peer);

    /** Returns the node of the parent site that receives a function from this node, if there is one. */
    Optional<NodeId> parent(String function);

    /** Returns false for a node of the parent site that may receive only some objects or keys. */
    boolean takesEverything(NodeId peer);

    /** Publishes that this node is leaving, and which peers should keep its functions. */
    void announce(Map<String, NodeId> keepers);

    /** Sends a peer all data of a function that it lacks. The result comes in a later message, or never if the peer is removed. */
    void deliver(String function, NodeId peer, Consumer<Delivery> result);

    /** Runs a task after a short pause. */
    void later(Runnable task);

    long nowMs();
  }

  /** The handoff of one function. */
  private final class Transfer {
    private final String function;

    /** The peers that have had no room in this round. */
    private final Set<NodeId> unable = new HashSet<>();

    /** The peers that have not agreed in time to keep the function. They still receive it if they agree later. */
    private final Set<NodeId> silent = new HashSet<>();

    private final Set<NodeId> sending = new HashSet<>();
    private final Set<NodeId> confirmed = new HashSet<>();

    /** When the function last had a receiver, or a keeper was last requested. */
    private long waitingSinceMs = host.nowMs();

    private Transfer(String function) {
      this.function = function;
    }

    private boolean isOnPeer() {
      return confirmed.stream().anyMatch(peer -> stays(peer) && host.takesEverything(peer));
    }

    private void beginRound() {
      if (!confirmed.isEmpty()) {
        waitingSinceMs = host.nowMs();
      }
      confirmed.clear();
      unable.clear();
    }

    /** Starts the deliveries that are due. Returns true if the round has to wait for this function. */
    private boolean advance() {
      List<NodeId> receivers = Stream.concat(
              host.view().interestedPeers(function).stream(), host.parent(function).stream())
          .filter(this::isCandidate)
          .toList();
      receivers.forEach(this::send);
      boolean hasReceiver = receivers.stream().anyMatch(host::takesEverything);
      if (hasReceiver) {
        waitingSinceMs = host.nowMs();
      }
      if (hasStorage || isOnPeer()) {
        return !confirmed.containsAll(receivers) && host.nowMs() - roundStartMs < SPARE_COPY_MS;
      }
      return host.nowMs() < deadlineMs
          && (hasReceiver || seekKeeper() || !confirmed.containsAll(receivers));
    }

    private boolean isCandidate(NodeId peer) {
      return stays(peer) && host.isReachable(peer) && !unable.contains(peer);
    }

    private void send(NodeId peer) {
      if (confirmed.contains(peer) || !sending.add(peer)) {
        return;
      }
      int sentIn = round;
      host.deliver(function, peer, delivery -> {
        sending.remove(peer);
        if (delivery == Delivery.IMPOSSIBLE) {
          unable.add(peer);
        } else if (delivery == Delivery.COMPLETE && sentIn == round) {
          confirmed.add(peer);
        }
      });
    }

    /** Asks one peer after another to keep the function. Returns false if no peer is worth waiting for. */
    private boolean seekKeeper() {
      boolean isOverdue = host.nowMs() - waitingSinceMs >= PEER_WAIT_MS;
      NodeId asked = keepers.get(function);
      if (asked != null && isCandidate(asked) && !silent.contains(asked)) {
        if (!isOverdue) {
          return true;
        }
        silent.add(asked);
      }
      List<NodeId> others = Stream.concat(
              host.view().holdingPeers(function).stream(), host.view().rows().keySet().stream())
          .filter(peer -> stays(peer) && !unable.contains(peer) && !silent.contains(peer))
          .toList();
      Optional<NodeId> next = others.stream().filter(host::isReachable).findFirst();
      if (next.isEmpty()) {
        return !others.isEmpty() && !isOverdue;
      }
      keepers.put(function, next.get());
      waitingSinceMs = host.nowMs();
      return true;
    }
  }

  private final Host host;
  private final boolean hasStorage;
  private final long deadlineMs;
  private final Map<String, Transfer> transfers = new TreeMap<>();
  private final Map<String, NodeId> keepers = new TreeMap<>();
  private int round;
  private long roundStartMs;

  /** Announces that the node is leaving. */
  Handoff(Host host, boolean hasStorage) {
    this.host = host;
    this.hasStorage = hasStorage;
    this.deadlineMs = host.nowMs() + TIMEOUT.toMillis();
    host.announce(Map.of());
  }

  /**
   * Starts a round, which covers the writes up to now. The previous round must have ended.
   *
   * @param ended receives the functions that no staying peer has confirmed
   */
  public void run(Consumer<List<String>> ended) {
    round++;
    roundStartMs = host.nowMs();
    host.functions().forEach(function -> transfers.computeIfAbsent(function, Transfer::new));
    transfers.values().forEach(Transfer::beginRound);
    poll(ended);
  }

  /** Returns the functions that no staying peer has confirmed in the latest round, sorted. */
  public List<String> unconfirmed() {
    return transfers.values().stream()
        .filter(transfer -> !transfer.isOnPeer())
        .map(transfer -> transfer.function)
        .toList();
  }

  /** Polls, because membership records, streams and the failure detector can each change the receivers. */
  private void poll(Consumer<List<String>> ended) {
    Map<String, NodeId> announced = Map.copyOf(keepers);
    boolean waits = false;
    for (Transfer transfer : transfers.values()) {
      waits |= transfer.advance();
    }
    if (!keepers.equals(announced)) {
      host.announce(Map.copyOf(keepers));
    }
    if (waits) {
      host.later(() -> poll(ended));
    } else {
      ended.accept(unconfirmed());
    }
  }

  /** A node of the parent site has no record here. */
  private boolean stays(NodeId peer) {
    FunctionView view = host.view();
    FunctionRow row = view.row(peer);
    return !peer.equals(view.self()) && !view.isGone(peer) && (row == null || !row.getIsLeaving());
  }
}
