package io.miso.node.primary;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.replication.v1.CallFrame;
import io.miso.grpc.replication.v1.PrimaryAssignment;
import io.miso.grpc.replication.v1.RedisFrame;
import io.miso.grpc.replication.v1.TriggerFrame;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.PeerIdentity;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The assignments that a node knows under one id, the routes that follow from them, and its streams to peers. Thread-safe. */
public final class Primaries {

  /** The Redis port. Any thread calls the methods, and they must not block. */
  public interface Port {
    /** A route or a link has changed. */
    void changed();

    /** A link has frames. */
    void received();

    /** Runs an action once the function's subscribers are connected to its present primary, or after a second. */
    void whenClientsMoved(String function, Runnable action);

    /** Sends a successor the function's state outside its databases, such as scripts. The action runs once that has succeeded or failed. */
    void transfer(String function, PeerLink successor, Runnable action);
  }

  /** The relay of all other clients' calls. Any thread calls the methods, and they must not block. */
  public interface Calls {
    /** A route or a link has changed. */
    void changed();

    void received(PeerLink link, CallFrame frame, Runnable handled);
  }

  /** Takes the frames about triggers. Any thread calls it, and it must not block. */
  public interface TriggerFrames {
    void received(PeerLink link, TriggerFrame frame, Runnable handled);
  }

  private static final Port NO_PORT = new Port() {
    @Override
    public void changed() {}

    @Override
    public void received() {}

    @Override
    public void whenClientsMoved(String function, Runnable action) {
      action.run();
    }

    @Override
    public void transfer(String function, PeerLink successor, Runnable action) {
      action.run();
    }
  };

  private final String nodeName;
  private final Consumer<List<PrimaryAssignment>> store;
  private final Map<String, Assignment> assignments = new TreeMap<>();

  /** The functions that this node has taken by force, and has not served since. */
  private final Set<String> collecting = new HashSet<>();

  /** The functions that this node has taken by force without any peer, unless it has met one since. */
  private final Set<String> alone = new HashSet<>();

  /** Sorted, so that a simulation is repeatable. */
  private final Map<NodeId, PeerLink> links = new ConcurrentSkipListMap<>();

  /** Has only the functions with a primary. It is replaced, and never changed. */
  private volatile Map<String, Route> routes = Map.of();

  private final Set<String> reserved = new HashSet<>();
  private volatile Map<String, PrimaryStatus> details = Map.of();
  private volatile Port port = NO_PORT;
  private volatile @Nullable Calls calls;
  private volatile TriggerFrames triggers = (link, frame, handled) -> handled.run();
  private volatile Runnable wake = () -> {};
  private final AtomicReference<@Nullable Runnable> doubt = new AtomicReference<>();
  private volatile List<NodeId> formerIds = List.of();
  private boolean isClosed;

  /**
   * Creates the table of a starting node. No function with a primary is served until a {@link PrimaryCore} allows it.
   *
   * @param configured the first primaries by function
   * @param store has the next commit write the assignments
   */
  public Primaries(
      String nodeName,
      Map<String, String> configured,
      List<PrimaryAssignment> stored,
      Consumer<List<PrimaryAssignment>> store) {
    this.nodeName = nodeName;
    this.store = store;
    configured.forEach(
        (function, name) -> assignments.put(function, Assignment.initial(function, name)));
    stored.forEach(each -> assignments.put(each.getFunction(), Assignment.decode(each)));
    stored.stream()
        .filter(PrimaryAssignment::getIsCollecting)
        .forEach(each -> collecting.add(each.getFunction()));
    stored.stream()
        .filter(PrimaryAssignment::getIsAlone)
        .forEach(each -> alone.add(each.getFunction()));
    suspendAll("this node is starting");
  }

  /** Returns the table of a node that has no primaries and stores none. */
  public static Primaries none() {
    return new Primaries("", Map.of(), List.of(), assignments -> {});
  }

  /** Stops serving, because the node takes a new id. Commands wait for its next table. Returns the assignments for that table. */
  public synchronized List<PrimaryAssignment> close() {
    isClosed = true;
    suspendAll("this node is rejoining the cluster");
    announceChange();
    return encode();
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  private void suspendAll(String fault) {
    Map<String, Route> suspended = new HashMap<>();
    for (String function : reserved) {
      suspended.put(
          function, new Route(Route.Kind.WAITING, route(function).assignment(), true, null, fault));
    }
    for (Assignment each : assignments.values()) {
      if (each.hasPrimary()) {
        suspended.put(
            each.function(),
            new Route(Route.Kind.WAITING, each, each.name().equals(nodeName), null, fault));
      }
    }
    routes = suspended;
  }

  /**
   * Reports that another copy of this node's data directory may have served or moved its primaries. They then serve only once all nodes of the site have confirmed them.
   *
   * @param resolved runs when that has happened
   */
  public void doubt(Runnable resolved) {
    doubt.set(resolved);
    wake.run();
  }

  /** Sets the ids that this node's data directory had before. Another copy may still use them. */
  public void setFormerIds(List<NodeId> ids) {
    formerIds = ids;
  }

  /** Returns the name under which a node is the primary of some function. */
  public synchronized Optional<String> nameOfPrimary(NodeId node) {
    return assignments.values().stream()
        .filter(each -> node.equals(each.node()))
        .map(Assignment::name)
        .findFirst();
  }

  boolean isFormerId(NodeId node) {
    return formerIds.contains(node);
  }

  /** Returns the argument of {@link #doubt} once. */
  @Nullable
  Runnable takeDoubt() {
    return doubt.getAndSet(null);
  }

  public Route route(String function) {
    return routes.getOrDefault(function, Route.ANY_NODE);
  }

  public boolean hasPrimary(String function) {
    return routes.containsKey(function);
  }

  /** Returns the functions that have failover now, whether or not this node's settings name them. */
  public List<String> functionsWithFailover() {
    return routes.keySet().stream()
        .filter(function -> route(function).hasFailover())
        .sorted()
        .toList();
  }

  public boolean hasAvailablePrimary(String function) {
    return hasPrimary(function) && route(function).kind() != Route.Kind.UNAVAILABLE;
  }

  public List<PrimaryStatus> status() {
    return routes.values().stream()
        .map(Route::status)
        .map(each -> each.toBuilder()
            .mergeFrom(details.getOrDefault(each.getFunction(), each))
            .build())
        .sorted(Comparator.comparing(PrimaryStatus::getFunction))
        .toList();
  }

  /** Returns a function's epoch, which is 0 if it has never had a primary. Returns -1 if its primary is another node. */
  public synchronized long localEpoch(String function, NodeId self) {
    Assignment known = assignments.get(function);
    if (known == null || !known.hasPrimary()) {
      return known == null ? 0 : known.epoch();
    }
    if (known.node() == null) {
      // The node that the settings name claims the first epoch.
      return known.name().equals(nodeName) ? 1 : -1;
    }
    return self.equals(known.node()) ? known.epoch() : -1;
  }

  public synchronized boolean hasHadAnyPrimary() {
    return !routes.isEmpty() || !assignments.isEmpty();
  }

  public void relayWith(Calls relay) {
    calls = relay;
  }

  public void passTriggerFramesTo(TriggerFrames receiver) {
    triggers = receiver;
  }

  /** Attaches the Redis port. */
  public void listen(Port next) {
    port = next;
    next.changed();
    next.received();
  }

  /** Returns a view of the open streams. */
  public Collection<PeerLink> links() {
    return links.values();
  }

  public Port port() {
    return port;
  }

  public @Nullable PeerLink link(@Nullable NodeId node) {
    return node == null ? null : links.get(node);
  }

  /** Returns the links to the reachable peers with a name. */
  List<PeerLink> linksNamed(String name) {
    return links.values().stream()
        .filter(link -> link.isReachable() && link.identity().name().equals(name))
        .toList();
  }

  synchronized List<Assignment> assignments() {
    return List.copyOf(assignments.values());
  }

  synchronized boolean isCollecting(String function) {
    return collecting.contains(function);
  }

  public synchronized void store(Assignment assignment, boolean isCollecting) {
    if (!isClosed) {
      if (isCollecting) {
        collecting.add(assignment.function());
      } else {
        collecting.remove(assignment.function());
      }
      assignments.put(assignment.function(), assignment);
      store.accept(encode());
    }
  }

  synchronized boolean isAlone(String function) {
    return alone.contains(function);
  }

  /** Records that a forced primary has the data of the reachable peers. */
  synchronized void collected(Assignment assignment) {
    if (links.isEmpty()) {
      alone.add(assignment.function());
    }
    store(assignment, false);
  }

  private synchronized void metPeer() {
    if (!alone.isEmpty() && !isClosed) {
      alone.clear();
      store.accept(encode());
    }
  }

  private List<PrimaryAssignment> encode() {
    return assignments.values().stream()
        .filter(each -> each.epoch() > 0)
        .map(each -> each.encode().toBuilder()
            .setIsCollecting(isCollecting(each.function()))
            .setIsAlone(isAlone(each.function()))
            .build())
        .toList();
  }

  /** Refuses the commands of a function that is to get failover, whatever its role publishes. */
  public synchronized void reserve(String function, Route.Kind kind, String fault) {
    reserved.add(function);
    setRoute(
        function,
        new Route(kind, new Assignment(function, 0, "", null, false, true), true, null, fault));
  }

  /** Lets the function's role publish its route again. */
  public synchronized void endReservation(String function) {
    if (reserved.remove(function)) {
      wake.run();
    }
  }

  /** Sets what the status of each function with failover has beyond its route. */
  public void setDetails(Map<String, PrimaryStatus> byFunction) {
    details = byFunction;
  }

  public synchronized void publish(String function, Route route) {
    if (!reserved.contains(function)) {
      setRoute(function, route);
    }
  }

  private void setRoute(String function, Route route) {
    if (isClosed || route.equals(route(function))) {
      return;
    }
    Map<String, Route> next = new HashMap<>(routes);
    next.compute(function, (same, before) -> route.kind() == Route.Kind.ANY_NODE ? null : route);
    routes = next;
    announceChange();
  }

  /** Sets the action that tells the core of a changed link. */
  void wakeWith(Runnable action) {
    wake = action;
  }

  void opened(PeerLink link) {
    metPeer();
    PeerLink replaced = links.put(link.identity().id(), link);
    if (replaced != null) {
      closed(replaced);
    }
  }

  /** Reports the end of a stream. */
  public void closed(PeerLink link) {
    link.isClosed = true;
    links.remove(link.identity().id(), link);
    linkChanged();
  }

  /** Reports the verdict of the failure detector. */
  public void setSuspected(PeerIdentity peer, boolean isSuspected) {
    PeerLink link = links.get(peer.id());
    if (link != null && link.isSuspected != isSuspected) {
      link.isSuspected = isSuspected;
      linkChanged();
    }
  }

  /** Reports that a peer's membership record has been merged. */
  public void heard(PeerIdentity peer) {
    PeerLink link = links.get(peer.id());
    if (link != null && !link.isHeard) {
      link.isHeard = true;
      linkChanged();
    }
  }

  /** Reports a peer's heartbeat. */
  public void heartbeat(PeerIdentity peer) {
    PeerLink link = links.get(peer.id());
    if (link != null && link.isHeard && !link.hasListedNodes) {
      link.hasListedNodes = true;
      linkChanged();
    }
  }

  /** Queues a frame for the Redis port. */
  public void received(PeerLink link, RedisFrame frame) {
    link.add(frame);
    port.received();
  }

  /** Passes a frame to the relay of calls. Frames that only confirm others are outside the window, and fewer. */
  public void received(PeerLink link, CallFrame frame) {
    if (link.queuedCallFrames.incrementAndGet() > 2 * PeerLink.WINDOW_CALL_FRAMES) {
      link.fail("sent more calls than this node has confirmed");
    } else {
      Objects.requireNonNull(calls).received(link, frame, link.queuedCallFrames::decrementAndGet);
    }
  }

  public void received(PeerLink link, TriggerFrame frame, Runnable handled) {
    triggers.received(link, frame, handled);
  }

  private void announceChange() {
    port.changed();
    Optional.ofNullable(calls).ifPresent(Calls::changed);
  }

  private void linkChanged() {
    wake.run();
    announceChange();
  }
}
