package io.miso.node.primary;

import static io.miso.node.primary.PrimaryState.UNOBSERVED;

import io.miso.grpc.node.v1.SetPrimaryRequest;
import io.miso.grpc.replication.v1.PrimaryMessage;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.PrimaryHost.Delivery;
import io.miso.node.primary.PrimaryState.Following;
import io.miso.node.primary.PrimaryState.Moving;
import io.miso.node.primary.PrimaryState.Recovering;
import io.miso.node.primary.PrimaryState.Serving;
import io.miso.node.primary.PrimaryState.Starting;
import io.miso.node.primary.PrimaryState.Storing;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The role for a function whose primary an operator chooses. Two rules keep two nodes from serving: a primary names its successor only after it has stopped, and no node learns of
 * an assignment before its author has stored it.
 */
final class FunctionPrimary implements Role {
  private static final Logger LOG = LoggerFactory.getLogger(Primaries.class);

  private static final String CANNOT_DELIVER = "cannot deliver its data";

  private static final String SUPERSEDED = "another change came first";

  /** Commands wait this long for a primary that is starting or moving. */
  private static final long MAX_WAIT_MS = 5_000;

  /** A peer's request whose answer waits for a delivery. */
  private record Preparation(PeerLink link, Assignment assignment) {}

  private final PrimaryCore core;
  private final PrimaryHost host;
  private final Primaries primaries;
  private final NodeId self;
  private final String function;
  private final Set<Preparation> preparations = new HashSet<>();
  private PrimaryState state = new Following();

  /** The latest assignment that peers may learn. */
  private Assignment assignment;

  /** The assignment whose primary has offered this node the function. */
  private @Nullable Assignment offered;

  private @Nullable PeerLink nominee;
  private long offeredAtMs;
  private long waitingSinceMs;

  FunctionPrimary(PrimaryCore core, Assignment known) {
    this.core = core;
    this.host = core.host;
    this.primaries = core.primaries;
    this.self = host.view().self();
    this.function = known.function();
    this.assignment = known;
    enter(known, Start.Cause.OTHER, UNOBSERVED);
  }

  @Override
  public Assignment assignment() {
    return assignment;
  }

  @Override
  public boolean isStarting() {
    return state instanceof Starting;
  }

  @Override
  public boolean isServing() {
    return state instanceof Serving || state instanceof Moving;
  }

  @Override
  public boolean isChanging() {
    return state instanceof Storing || state instanceof Moving;
  }

  @Override
  public boolean isArriving() {
    return (state instanceof Starting starting
            && !starting.start().isIsolated()
            && doubtObstacle(starting.start()).isEmpty())
        || (assignment.equals(offered) && host.nowMs() - offeredAtMs < MAX_WAIT_MS);
  }

  /** Adopts a peer's assignment if it is newer, or else tells the peer of a newer one. */
  @Override
  public void heard(Assignment theirs, PeerLink from) {
    if (theirs.epoch() > 0
        && theirs.supersedes(state instanceof Storing storing ? storing.next() : assignment)) {
      boolean isHandover = assignment.equals(offered) && theirs.epoch() == assignment.epoch() + 1;
      primaries.store(theirs, false);
      Consumer<String> interrupted = state.outcome();
      enter(theirs, isHandover ? Start.Cause.HANDOVER : Start.Cause.OTHER, UNOBSERVED);
      announce();
      interrupted.accept(SUPERSEDED);
    } else if (assignment.supersedes(theirs)) {
      from.send(message(PrimaryMessage.Kind.ANNOUNCE));
    }
  }

  @Override
  public void handle(PrimaryMessage message, PeerLink from) {
    switch (message.getKind()) {
      case OFFER -> answerOffer(message.getRequest(), from);
      case OFFER_ANSWER -> {
        if (state instanceof Moving moving) {
          moving.move().answered(message);
        }
      }
      case PREPARE -> prepare(new Preparation(from, assignment));
      case PREPARE_CLIENTS -> moveClients(new Preparation(from, assignment), "");
      case PREPARED -> {
        if (state instanceof Starting starting) {
          starting.start().prepared(from, message.getFailure().isEmpty());
        } else if (state instanceof Recovering recovering) {
          recovering.collection().prepared(from, message.getFailure().isEmpty());
        }
      }
      case ANNOUNCE, CHANGE, CHANGE_ANSWER, UNRECOGNIZED -> {
        // The assignment has been handled, and changes are not this class's concern.
      }
    }
  }

  private void answerOffer(long request, PeerLink from) {
    String failure = core.unfitness(function).orElse("");
    if (failure.isEmpty()) {
      offered = assignment;
      offeredAtMs = host.nowMs();
      host.replicate(function);
    }
    from.send(message(PrimaryMessage.Kind.OFFER_ANSWER).setRequest(request).setFailure(failure));
  }

  private void prepare(Preparation request) {
    assert !primaries.route(function).isLocal() : "a delivery does not cover later writes";
    if (preparations.add(request)) {
      host.deliver(function, request.link().identity().id(), result -> {
        preparations.remove(request);
        if (result != Delivery.FAILED) {
          moveClients(request, result == Delivery.COMPLETE ? "" : CANNOT_DELIVER);
        }
      });
    } else if (core.disk.isStalled()) {
      request.link().send(message(PrimaryMessage.Kind.PREPARED).setFailure(CANNOT_DELIVER));
    }
  }

  private void moveClients(Preparation request, String failure) {
    if (preparations.add(request)) {
      primaries
          .port()
          .whenClientsMoved(
              function,
              () -> host.execute(() -> {
                preparations.remove(request);
                if (request.assignment().equals(assignment)) {
                  request.link().send(message(PrimaryMessage.Kind.PREPARED).setFailure(failure));
                }
              }));
    }
  }

  @Override
  public void claim(boolean isForced, Consumer<String> outcome) {
    state.outcome().accept(SUPERSEDED);
    if (isForced
        && primaries.isCollecting(function)
        && state instanceof Starting starting
        && starting.start().deliveryFault().isPresent()) {
      starting.start().skipFailedDeliveries();
      become(new Starting(starting.start(), outcome));
    } else {
      author(next(host.settings().nodeName(), self, isForced), outcome);
    }
  }

  @Override
  public void remove(boolean isForced, Consumer<String> outcome) {
    state.outcome().accept(SUPERSEDED);
    author(next("", null, isForced), outcome);
  }

  private Assignment next(String name, @Nullable NodeId node, boolean isForced) {
    return isForced ? assignment.forced(name, node, host.unixMs()) : assignment.next(name, node);
  }

  /** The outcome follows once this node has stored the next assignment, or serves again. */
  @Override
  public void moveTo(PeerLink successor, long deadlineMs, Consumer<String> outcome) {
    Move move = new Move(
        host, primaries, assignment, successor, core.nextRequest(), deadlineMs, core::advance);
    become(new Moving(move, outcome));
  }

  private void author(Assignment next, Consumer<String> outcome) {
    Storing storing = new Storing(next, outcome);
    waitingSinceMs = host.nowMs();
    become(storing);
    primaries.store(next, next.isForced() && next.hasPrimary());
    host.whenStored(() -> {
      if (storing.equals(state)) {
        enter(next, next.isForced() ? Start.Cause.FORCE : Start.Cause.OTHER, outcome);
        announce();
        if (state instanceof Following) {
          outcome.accept("");
        }
        core.advance();
      }
    });
  }

  /** @param outcome runs if this node is the next primary, once it serves */
  private void enter(Assignment next, Start.Cause cause, Consumer<String> outcome) {
    assignment = next;
    waitingSinceMs = host.nowMs();
    if (self.equals(next.node())) {
      host.replicate(function);
      become(new Starting(new Start(host, primaries, next, cause, core::advance), outcome));
    } else {
      become(new Following());
    }
  }

  private void become(PrimaryState next) {
    if (!next.mayFollow(state)) {
      throw new IllegalStateException(next + " cannot follow " + state);
    }
    if (state instanceof Moving moving) {
      moving.move().fail("is no longer needed");
    }
    state = next;
    publish();
  }

  private void announce() {
    LOG.info(
        "function '{}' has {} (epoch {}{})",
        function,
        assignment.hasPrimary() ? "the primary '" + assignment.name() + "'" : "no primary",
        assignment.epoch(),
        assignment.isForced() ? ", forced" : "");
    primaries.links().forEach(link -> link.send(message(PrimaryMessage.Kind.ANNOUNCE)));
  }

  @Override
  public void advance() {
    if (state instanceof Starting starting) {
      advanceStart(starting.start(), starting.outcome());
    } else if (state instanceof Moving moving) {
      advanceMove(moving.move(), moving.outcome());
    } else if (isNamedHere()) {
      advanceClaim();
    } else if (assignment.epoch() == 0 && assignment.hasPrimary() && state instanceof Following) {
      nominate();
    }
    publish();
  }

  /** Tells the node that the settings name, because its own settings may not name it yet. */
  private void nominate() {
    List<PeerLink> named = primaries.linksNamed(assignment.name());
    if (named.size() == 1 && named.get(0).isHeard && !named.get(0).equals(nominee)) {
      nominee = named.get(0);
      nominee.send(message(PrimaryMessage.Kind.CHANGE)
          .setChange(
              SetPrimaryRequest.newBuilder().setFunction(function).setNode(assignment.name())));
    }
  }

  private void advanceClaim() {
    if (assignment.epoch() > 0 && core.unfitness(function).isEmpty()) {
      if (state instanceof Following) {
        become(new Recovering(
            new Start(host, primaries, assignment, Start.Cause.RECOVERY, core::advance)));
      }
      if (state instanceof Recovering recovering) {
        recovering.collection().ask();
      }
    }
    if (claimObstacle().isEmpty()) {
      claim(false, UNOBSERVED);
    }
  }

  private void advanceStart(Start open, Consumer<String> outcome) {
    open.ask();
    if (startObstacle(open).isEmpty()) {
      if (primaries.isCollecting(function)) {
        primaries.collected(assignment);
      }
      if (!assignment.name().equals(host.settings().nodeName())
          && core.unfitness(function).isEmpty()) {
        // After the loss of its disk, this node is recognized only by its name.
        author(assignment.next(host.settings().nodeName(), self), outcome);
        return;
      }
      become(new Serving());
      LOG.info("this node serves function '{}' as its primary", function);
      outcome.accept("");
    } else {
      open.deliveryFault().ifPresent(fault -> {
        become(new Starting(open, UNOBSERVED));
        outcome.accept("'" + assignment.name() + "' is now the primary, but " + fault);
      });
    }
  }

  private Optional<String> startObstacle(Start open) {
    return open.obstacle().or(() -> doubtObstacle(open));
  }

  /** Any one node may know that another copy of this node's directory has named a successor. */
  private Optional<String> doubtObstacle(Start open) {
    if (!core.isInDoubt() || open.cause() != Start.Cause.OTHER) {
      return Optional.empty();
    }
    // Without a peer, a node whose peers were all removed cannot tell whether it is a clone.
    boolean needsPeer = !core.hasHeardAPeer() && !primaries.isAlone(function);
    return core
        .nodesWithout(link -> link.hasListedNodes && open.isPrepared(link), assignment)
        .stream()
        .findFirst()
        .map(peer -> "may run on a restored or copied data directory, and waits for node " + peer
            + "; if that node is down, run " + Start.forceCommand(host, assignment))
        .or(() -> needsPeer ? Optional.of(Start.noPeerHeard(host, assignment)) : Optional.empty());
  }

  /** Stops serving, and collects from the peers again. */
  @Override
  public void restart() {
    if (isServing()) {
      Consumer<String> interrupted = state.outcome();
      enter(assignment, Start.Cause.OTHER, UNOBSERVED);
      interrupted.accept("its primary runs on a restored data directory");
    }
  }

  private void advanceMove(Move open, Consumer<String> outcome) {
    if (primaries.route(function).isLocal()) {
      waitingSinceMs = host.nowMs();
    }
    publish();
    open.advance();
    if (open.step() == Move.Step.FAILED) {
      String failure = open.failure();
      become(new Serving());
      outcome.accept(failure);
    } else if (open.step() == Move.Step.COVERED) {

      author(
          assignment.next(
              open.successor.identity().name(), open.successor.identity().id()),
          outcome);
    }
  }

  /** Returns true if the settings name this node, or if the primary was this node before it lost its disk or its id. */
  private boolean isNamedHere() {
    return (state instanceof Following || state instanceof Recovering)
        && assignment.name().equals(host.settings().nodeName());
  }

  /** Returns what keeps a node that has only the primary's name from claiming the function. */
  private Optional<String> claimObstacle() {
    Optional<String> unfitness = core.unfitness(function);
    if (unfitness.isPresent()) {
      return unfitness;
    }
    if (!host.hasDiscoveredPeers()) {
      return Optional.of("is starting");
    }
    if (!core.hasHeardAPeer()) {
      return Optional.of(Start.noPeerHeard(host, assignment));
    }
    NodeId primary = assignment.node();
    if (primary != null && primaries.isFormerId(primary) && !host.view().isGone(primary)) {
      return Optional.of(
          "shares its name with a copy of its data directory; if the other node is down, run "
              + Start.forceCommand(host, assignment));
    }
    // Any one peer may have the latest data, or know that the lost disk had named a successor.

    List<String> unheard = assignment.epoch() == 0
        ? List.of()
        : core.nodesWithout(
            link -> link.hasListedNodes
                && state instanceof Recovering recovering
                && recovering.collection().isPrepared(link),
            assignment);
    return unheard.stream()
        .findFirst()
        .map(peer -> "has lost its data, and waits for node " + peer
            + "; if that node is down, run " + Start.forceCommand(host, assignment));
  }

  private void publish() {
    primaries.publish(function, route());
  }

  private Route route() {
    if (state instanceof Storing) {
      return waiting(
          true,
          "node '" + host.settings().nodeName() + "' is writing the next primary to its disk");
    }
    if (state instanceof Starting starting) {
      Start start = starting.start();
      String fault = ofPrimary(startObstacle(start).orElse("is starting"));
      return start.isIsolated() ? unavailable(true, fault) : waiting(true, fault);
    }
    if (isServing()) {
      return state instanceof Moving moving && moving.move().isFenced()
          ? waiting(true, "its primary is moving")
          : new Route(Route.Kind.SERVING, assignment, true, null, "");
    }
    return assignment.hasPrimary() ? routeToPrimary() : Route.ANY_NODE;
  }

  private Route routeToPrimary() {
    PeerLink link = primaries.link(assignment.node());
    if (link != null && link.isReachable()) {
      return link.identity().hasRedisPort() || host.settings().redis().port().isEmpty()
          ? new Route(Route.Kind.REMOTE, assignment, false, link, "")
          : unavailable(false, ofPrimary("has no Redis port"));
    }
    if (!host.hasDiscoveredPeers()) {
      return waiting(isNamedHere(), "this node is starting");
    }
    if (isNamedHere()) {
      String fault = ofPrimary(claimObstacle().orElse("is starting"));
      return primaries.links().isEmpty() ? unavailable(true, fault) : waiting(true, fault);
    }
    return link == null && !primaries.linksNamed(assignment.name()).isEmpty()
        ? waiting(false, ofPrimary("has not started to serve"))
        : unavailable(false, ofPrimary("is unreachable"));
  }

  private String ofPrimary(String predicate) {
    return "its primary '" + assignment.name() + "' " + predicate;
  }

  private Route waiting(boolean isHere, String fault) {
    return host.nowMs() - waitingSinceMs < MAX_WAIT_MS
        ? new Route(Route.Kind.WAITING, assignment, isHere, null, fault)
        : unavailable(isHere, fault);
  }

  private Route unavailable(boolean isHere, String fault) {
    return new Route(Route.Kind.UNAVAILABLE, assignment, isHere, null, fault);
  }
}
