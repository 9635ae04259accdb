package io.miso.node.relay;

import io.miso.grpc.replication.v1.CallFrame;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ReplyGate;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Route;
import io.miso.node.runtime.Core;
import io.miso.node.runtime.Runner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The actor of a {@link Router}. It owns the lanes, the streams and the sources of watches. */
final class RouterCore implements Core<Consumer<RouterCore>> {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

  /** A peer counts as one client. It needs its own lanes, or two nodes that take each other for the primary would wait for each other. */
  private record LaneKey(ObjectKey object, String name, Object client) {}

  final Router router;
  final Set<RoutedWatch> watches = new LinkedHashSet<>();
  private final Runner<Consumer<RouterCore>> runner;
  private final Map<Object, Lane> lanes = new LinkedHashMap<>();
  private final Map<PeerLink, RelayPeer> peers = new LinkedHashMap<>();
  private boolean isCheckDue;

  /** The reads that wait for the event loops. */
  private List<Runnable> unsettled = new ArrayList<>();

  RouterCore(Router router, Runner<Consumer<RouterCore>> runner) {
    this.router = router;
    this.runner = runner;
  }

  @Override
  public void handle(Consumer<RouterCore> message) {
    message.accept(this);
  }

  /** Runs a task in a later message. Thread-safe. */
  void execute(Runnable task) {
    runner.tell(core -> task.run());
  }

  void later(Object timer, Duration delay, Runnable task) {
    runner.tellAfter(timer, delay, core -> task.run());
  }

  long nowMs() {
    return router.clock.steadyMillis();
  }

  void add(RoutedCall<?> routed, Object client) {
    Object key = routed.call.name.isEmpty()
        ? routed
        : new LaneKey(routed.call.object, routed.call.name, client);
    lanes.computeIfAbsent(key, same -> new Lane(this, () -> lanes.remove(key))).add(routed);
    checkLater();
  }

  private void checkLater() {
    if (!isCheckDue && !lanes.isEmpty()) {
      isCheckDue = true;
      later(this, CHECK_INTERVAL, () -> {
        isCheckDue = false;
        checkLanes();
        checkLater();
      });
    }
  }

  private void checkLanes() {
    List.copyOf(lanes.values()).forEach(Lane::check);
  }

  RelayPeer peer(PeerLink link) {
    return peers.computeIfAbsent(link, same -> new RelayPeer(this, link));
  }

  /** The last answers of a stream still count after it has closed. */
  void received(PeerLink link, CallFrame frame) {
    if (!link.isClosed() || peers.containsKey(link)) {
      peer(link).received(frame);
    }
  }

  void routesChanged() {
    for (RelayPeer peer : List.copyOf(peers.values())) {
      if (peer.link.isClosed()) {
        peers.remove(peer.link);
        peer.close();
      } else {
        peer.routesChanged();
      }
    }
    checkLanes();
    List.copyOf(watches).forEach(watch -> watch.follow(this));
  }

  /** Returns true if this node's copy is still the one that a route has allowed callers to read. */
  boolean isSameCopy(String function, Route admitted) {
    Route now = router.route(function);
    return admitted.hasFailover()
        ? now.assignment().equals(admitted.assignment())
            && (now.gate() == null || now.gate().equals(admitted.gate()))
        : !now.hasFailover();
  }

  /** Tells an action in this actor whether callers may see what was read under a route. */
  void whenReadable(String function, Route admitted, Consumer<Boolean> action) {
    ReplyGate gate = admitted.gate();
    boolean isSameCopy = isSameCopy(function, admitted);
    if (gate == null || !isSameCopy) {
      action.accept(isSameCopy);
      return;
    }
    unsettled.add(() -> gate.whenAnswerable(isOpen -> execute(() -> action.accept(isOpen))));
    if (unsettled.size() == 1) {
      execute(this::settle);
    }
  }

  /** A listing or a watch can see a change before its event loop has added it to the commit that the gate waits for. */
  private void settle() {
    List<Runnable> reads = unsettled;
    unsettled = new ArrayList<>();
    router.engine.afterRunningWork(() -> execute(() -> reads.forEach(Runnable::run)));
  }

  @Override
  public void stopped() {
    lanes.values().forEach(Lane::stop);
    List.copyOf(watches).forEach(watch -> watch.end(this, new NodeLeftException()));
  }
}
