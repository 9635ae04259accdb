package io.miso.node.primary;

import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.grpc.replication.v1.PrimaryMessage;
import io.miso.node.identity.NodeId;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.StreamLink;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Drives the {@link Role} of each function. One actor calls all methods. Without primaries, it sends nothing and has no timer. */
public final class PrimaryCore {

  /** The limit includes the functions whose primary was removed, because their epochs must stay. */
  public static final int MAX_FUNCTIONS = 1_000;

  /** The two sides of a partition can each reach the limit. */
  private static final int MAX_ADOPTED = 4 * MAX_FUNCTIONS;

  private static final Duration BUSY_INTERVAL = Duration.ofMillis(20);
  private static final Duration IDLE_INTERVAL = Duration.ofMillis(500);
  private static final Duration MAX_RENEWAL_INTERVAL = Duration.ofSeconds(10);
  private static final int RENEWALS_PER_LEASE = 4;

  final PrimaryHost host;
  final Primaries primaries;
  final DiskProbe disk;
  private final OutageLog outages = new OutageLog();
  private final Map<String, Role> roles = new TreeMap<>();
  private final ChangeRequests changes = new ChangeRequests(this);

  /** The names of the peers that have connected and are not removed. */
  private final Map<NodeId, String> names = new HashMap<>();

  private @Nullable Departure departure;

  /** Set while this node needs all nodes to serve; see {@link Primaries#doubt}. */
  private @Nullable Runnable doubtResolved;

  private long lastRequest;
  private boolean hasMetNamesake;
  private boolean isAdvanceDue;

  public PrimaryCore(PrimaryHost host, Primaries primaries) {
    this.host = host;
    this.primaries = primaries;
    this.disk = new DiskProbe(host);
  }

  /** Takes up the assignments that the node has from its disk and its settings. */
  public void start() {
    primaries.assignments().stream()
        .filter(each -> !roles.containsKey(each.function()))
        .forEach(this::add);
    advance();
  }

  /** Registers a stream, and sends the assignments. They must precede this node's membership record. */
  public PeerLink attach(PeerIdentity peer, StreamLink stream) {
    PeerLink link = new PeerLink(peer, stream);
    names.keySet().removeIf(node -> host.view().row(node) == null);
    names.put(peer.id(), peer.name());
    hasMetNamesake |= peer.name().equals(host.settings().nodeName());
    primaries.opened(link);
    roles.values().stream()
        .filter(role -> role.assignment().epoch() > 0)
        .forEach(role -> link.send(role.message(PrimaryMessage.Kind.ANNOUNCE)));
    advance();
    return link;
  }

  public void received(PrimaryMessage message, PeerLink from) {
    Assignment theirs = Assignment.decode(message.getAssignment());
    Role role = theirs.epoch() > 0 && roles.size() < MAX_ADOPTED
        ? obtain(theirs.function())
        : roles.get(theirs.function());
    if (role != null) {
      role.heard(theirs, from);
      if (theirs.epoch() > 0 && role.assignment().equals(theirs)) {
        role.handle(message, from);
      }
    }
    if (message.getKind() == PrimaryMessage.Kind.CHANGE && message.getRequest() == 0) {
      adoptSetting(theirs.function());
    } else if (message.getKind() == PrimaryMessage.Kind.CHANGE) {
      changes.forwarded(message, from);
    } else if (message.getKind() == PrimaryMessage.Kind.CHANGE_ANSWER) {
      changes.finish(message.getRequest(), message.getFailure());
    }
    advanceSoon();
  }

  /** A rolling update can bring a peer the setting that names this node, before it reaches this node. */
  private void adoptSetting(String function) {
    if (!roles.containsKey(function) && hasRoomFor(function)) {
      add(Assignment.initial(function, host.settings().nodeName()));
    }
  }

  /** See {@link io.miso.node.operation.NodeOperations#setPrimary}. */
  public void change(SetPrimaryRequest request, CompletableFuture<PrimaryStatus> reply) {
    changes.submit(request, reply);
    advance();
  }

  /** Moves this node's primaries to peers, and accepts no others. The action runs when that is done or the time is up. */
  public void leave(Duration timeout, Runnable done) {
    departure = new Departure(host, primaries, host.nowMs() + timeout.toMillis(), done);
    advance();
  }

  /** Advances once after the queued messages. A peer that connects sends one for each function. */
  public void advanceSoon() {
    if (!isAdvanceDue) {
      isAdvanceDue = true;
      host.execute(this::advance);
    }
  }

  void advance() {
    isAdvanceDue = false;
    takeDoubt();
    boolean isBusy = false;
    boolean isPolled = false;
    for (Role role : roles.values()) {
      role.advance();
      Route route = primaries.route(role.assignment().function());
      outages.observe(role.assignment().function(), route, host.nowMs());
      isBusy |= role.isChanging() || role.isArriving() || route.kind() == Route.Kind.WAITING;
      isPolled |= role instanceof FunctionPrimary || route.kind() == Route.Kind.UNAVAILABLE;
      // A node with a Redis port keeps the data, so that it can take over.
      if (role.assignment().hasPrimary()
          && (route.isHere() || host.settings().redis().port().isPresent())) {
        host.replicate(role.assignment().function());
      }
    }
    resolveDoubt();
    changes.advance();
    isBusy |= !changes.isEmpty();
    if (departure != null) {
      departure.advance(roles.values());
      isBusy |= !departure.isOver();
    }
    if (!roles.isEmpty() || !changes.isEmpty()) {
      Duration idle = isPolled ? IDLE_INTERVAL : renewalInterval();
      host.schedule(isBusy ? BUSY_INTERVAL : idle, this::advance);
    }
  }

  /** An available function with failover has its own timer, and needs only its lease renewed. */
  private Duration renewalInterval() {
    Duration part = host.settings().functions().lease().dividedBy(RENEWALS_PER_LEASE);
    return part.compareTo(MAX_RENEWAL_INTERVAL) < 0 ? part : MAX_RENEWAL_INTERVAL;
  }

  private void takeDoubt() {
    Runnable resolved = primaries.takeDoubt();
    if (resolved != null) {
      doubtResolved = resolved;
      roles.values().forEach(Role::restart);
    }
  }

  /** A node that has begun to serve in spite of the doubt has heard from all nodes, or was chosen by an operator or by the previous primary. */
  private void resolveDoubt() {
    if (doubtResolved != null && isAnyRole(Role::isServing) && !isAnyRole(Role::isStarting)) {
      doubtResolved.run();
      doubtResolved = null;
    }
  }

  private boolean isAnyRole(Predicate<Role> test) {
    return roles.values().stream().anyMatch(test);
  }

  boolean isInDoubt() {
    return doubtResolved != null;
  }

  Assignment assignment(String function) {
    Role role = roles.get(function);
    return role == null ? Assignment.initial(function, "") : role.assignment();
  }

  public boolean hasRoomFor(String function) {
    return roles.size() < MAX_FUNCTIONS || roles.containsKey(function);
  }

  public Role obtain(String function) {
    Role role = roles.get(function);
    return role == null ? add(Assignment.initial(function, "")) : role;
  }

  private Role add(Assignment assignment) {
    Role role = new FunctionPrimary(this, assignment);
    replace(role);
    return role;
  }

  /** Sets the role of a function. */
  public void replace(Role role) {
    if (roles.isEmpty()) {
      primaries.wakeWith(() -> host.execute(this::advanceSoon));
    }
    roles.put(role.assignment().function(), role);
    advanceSoon();
  }

  /** Takes back a function whose failover has ended. It has no primary, unless a peer knows a later assignment. */
  public void resumeManual(String function, long epoch) {
    Assignment none = new Assignment(function, epoch, "", null, false, false);
    primaries.store(none, false);
    Role role = add(none);
    primaries.links().forEach(link -> link.send(role.message(PrimaryMessage.Kind.ANNOUNCE)));
  }

  public boolean isLeaving() {
    return departure != null;
  }

  long nextRequest() {
    return ++lastRequest;
  }

  /** Returns why this node cannot become a primary, as a predicate of a sentence. */
  Optional<String> unfitness(String function) {
    return unfitness(function, false);
  }

  /** @param isForced true if an operator vouches that a node with the same name is down */
  Optional<String> unfitness(String function, boolean isForced) {
    if (departure != null) {
      return Optional.of("is shutting down");
    }
    return hasMetNamesake && !isForced
        ? Optional.of("has met a node with the same name; give each its own MISO_NODE_NAME")
        : host.writeFault(function);
  }

  boolean hasHeardAPeer() {
    return primaries.links().stream().anyMatch(link -> link.isHeard);
  }

  /** Returns the names of the site's other nodes, except the primary, that have no reachable link which passes a test. */
  public List<String> nodesWithout(Predicate<PeerLink> test, Assignment assignment) {
    return host.view().rows().keySet().stream()
        .filter(node -> !node.equals(host.view().self()) && !node.equals(assignment.node()))
        .filter(node -> {
          PeerLink link = primaries.link(node);
          return link == null || !link.isReachable() || !test.test(link);
        })
        .filter(node -> !isReplaced(node))
        .map(this::describe)
        .toList();
  }

  /** Returns true if another node has taken the name of a disconnected one, like a pod with a new disk and address. */
  private boolean isReplaced(NodeId node) {
    String name = nameOf(node);
    // An old copy of a data directory does not replace the original.
    boolean isOwnName = name.equals(host.settings().nodeName()) && !isInDoubt();
    return primaries.link(node) == null
        && (isOwnName || !primaries.linksNamed(name).isEmpty());
  }

  private String nameOf(NodeId node) {
    FunctionRow row = host.view().row(node);
    return names.getOrDefault(node, row == null ? "" : row.getName());
  }

  private String describe(NodeId node) {
    String name = nameOf(node);
    return name.isEmpty() ? node.hex() : "'" + name + "'";
  }
}
