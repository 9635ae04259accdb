package io.miso.node.replication.peer;

import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.RelayRequest;
import io.miso.node.function.FunctionView;
import io.miso.node.replication.PeerScope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Gets a new node of a parent site the tombstones of one peer, so that it can accept children. Runs on the peer's actor. */
final class TombstoneCatchUp {
  /** A request that times out is repeated. The peer then sends only the remaining tombstones. */
  private static final int TIMEOUT_MS = 30_000;

  private final PeerScope scope;
  private final Peer peer;
  private final PeerRelays relays;
  private final Set<String> received = new HashSet<>();
  private final Map<String, Long> deadlinesMs = new HashMap<>();

  TombstoneCatchUp(PeerScope scope, Peer peer, PeerRelays relays) {
    this.scope = scope;
    this.peer = peer;
    this.relays = relays;
  }

  /** Asks for the tombstones that are still missing, or reports that none is. */
  void advance() {
    FunctionView view = scope.directory().view();
    FunctionRow theirs = view.row(peer.identity().id());
    long nowMs = scope.clock().steadyMillis();
    if (theirs == null
        || !theirs.getHasSiteTombstones()
        || view.ownRow().getHasSiteTombstones()
        || !peer.reachable(nowMs)) {
      return;
    }
    // Every node of a parent site keeps the functions of the children.
    List<String> missing = theirs.getFunctionsList().stream()
        .filter(entry -> entry.getKeeps() && entry.getHolds())
        .map(FunctionEntry::getFunction)
        .filter(function -> !received.contains(function))
        .toList();
    if (missing.isEmpty()) {
      scope.durability().whenSaved(scope.rows()::siteTombstonesReceived);
    }
    for (String function : missing) {
      if (deadlinesMs.getOrDefault(function, Long.MIN_VALUE) <= nowMs) {
        deadlinesMs.put(function, nowMs + TIMEOUT_MS);
        ask(function, view);
      }
    }
  }

  private void ask(String function, FunctionView view) {
    RelayRequest request = RelayRequest.newBuilder()
        .setTombstonesOf(function)
        .addNodes(view.self().toBytes())
        .setTimeoutMs(TIMEOUT_MS)
        .build();
    relays.ask(request, report -> {
      deadlinesMs.remove(function);
      if (report.isPresent() && !report.get().result().acknowledged().isEmpty()) {
        received.add(function);
      }
    });
  }
}
