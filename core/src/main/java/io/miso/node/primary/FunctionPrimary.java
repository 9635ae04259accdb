package io.miso.node.primary;

import static java.util.Objects.requireNonNull;

import io.miso.grpc.replication.v1.PrimaryMessage;
import io.miso.node.identity.NodeId;
import io.miso.node.primary.PrimaryHost.Delivery;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's role for one function. Two rules keep two nodes from serving: a primary names its successor only after it has stopped, and no node learns of
 * an assignment before its author has stored it.
 */
final class FunctionPrimary {
  private static final Logger LOG = LoggerFactory.getLogger(Primaries.class);

  static final String NO_PEER_HEARD =
      "has not heard from a peer since it started; if it has none, use 'miso primary --force'";

  /** Commands wait this long for a primary that is starting or moving. */
  private static final long MAX_WAIT_MS = 5_000;

  /** The states of the role. */
  enum State {
    /** Another node is the primary, or there is none. */
    FOLLOWING,
    /** This node has made the next assignment, and waits for its disk. */
    STORING,
    STARTING,
    SERVING
  }

  /** A peer's request whose answer waits for a delivery. */
  private record Preparation(PeerLink link, Assignment assignment) {}

  private final PrimaryCore core;
  private final PrimaryHost host;
  private final Primaries primaries;
  private final NodeId self;
  private final String function;
  private final Set<Preparation> preparations = new HashSet<>();
  private State state = State.FOLLOWING;

  /** The latest assignment that peers may learn. */
  private Assignment assignment;

  private @Nullable Assignment unstored;
  private @Nullable Start start;
  private @Nullable Move move;

  /** The collection of the data that this node has lost. It precedes the claim, so a restart repeats it. */
  private @Nullable Start recovery;

  /** Receives the failure of the change that this node executes, or the empty string. */
  private @Nullable Consumer<String> outcome;

  /** The assignment whose primary has offered this node the function. */
  private @Nullable Assignment offered;

  private long offeredAtMs;
  private long waitingSinceMs;

  FunctionPrimary(PrimaryCore core, Assignment known) {
    this.core = core;
    this.host = core.host;
    this.primaries = core.primaries;
    this.self = host.view().self();
    this.function = known.function();
    this.assignment = known;
    enter(known, Start.Cause.OTHER);
  }

  Assignment assignment() {
    return assignment;
  }

  State state() {
    return state;
  }

  /** Returns true if this node is executing a change. */
  boolean isChanging() {
    return state == State.STORING || move != null;
  }

  /** Returns true if this node is about to serve. */
  boolean isArriving() {
    return (start != null && !start.isIsolated() && doubtObstacle(start).isEmpty())
        || (assignment.equals(offered) && host.nowMs() - offeredAtMs < MAX_WAIT_MS);
  }

  PrimaryMessage.Builder message(PrimaryMessage.Kind kind) {
    return PrimaryMessage.newBuilder().setKind(kind).setAssignment(assignment.encode());
  }

  /** Adopts a peer's assignment if it is newer, or else tells the peer of a newer one. */
  void heard(Assignment theirs, PeerLink from) {
    if (theirs.epoch() > 0 && theirs.supersedes(unstored == null ? assignment : unstored)) {
      boolean isHandover = assignment.equals(offered) && theirs.epoch() == assignment.epoch() + 1;
      primaries.store(theirs, false);
      enter(theirs, isHandover ? Start.Cause.HANDOVER : Start.Cause.OTHER);
      announce();
      finish("another change came first");
    } else if (assignment.supersedes(theirs)) {
      from.send(message(PrimaryMessage.Kind.ANNOUNCE));
    }
  }

  /** Handles a message of a peer that has the same assignment. */
  void handle(PrimaryMessage message, PeerLink from) {
    switch (message.getKind()) {
      case OFFER -> answerOffer(message.getRequest(), from);
      case OFFER_ANSWER -> Optional.ofNullable(move).ifPresent(open -> open.answered(message));
      case PREPARE -> prepare(new Preparation(from, assignment));
      case PREPARE_CLIENTS -> moveClients(new Preparation(from, assignment), "");
      case PREPARED ->
        Optional.ofNullable(start == null ? recovery : start)
            .ifPresent(open -> open.prepared(from, message.getFailure().isEmpty()));
      case ANNOUNCE, CHANGE, CHANGE_ANSWER, UNRECOGNIZED -> {
        // The assignment has been handled, and changes are not this class's concern.
      }
    }
  }

  private void answerOffer(long request, PeerLink from) {
    String failure = core.unfitness().orElse("");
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
          moveClients(request, result == Delivery.COMPLETE ? "" : "cannot deliver its data");
        }
      });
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

  /** Makes this node the primary. The outcome follows once it serves. */
  void claim(boolean isForced, Consumer<String> result) {
    author(assignment.next(host.settings().nodeName(), self, isForced), result);
  }

  /** Removes the primary. */
  void remove(boolean isForced, Consumer<String> result) {
    author(assignment.next("", null, isForced), result);
  }

  /** Hands the function to a peer. The outcome follows once this node has stored the next assignment, or serves again. */
  void moveTo(PeerLink successor, long deadlineMs, Consumer<String> result) {
    assert state == State.SERVING && move == null : "cannot move in state " + state;
    outcome = result;
    move = new Move(
        host, primaries, assignment, successor, core.nextRequest(), deadlineMs, core::advance);
  }

  private void author(Assignment next, Consumer<String> result) {
    finish("another change came first");
    cancelSteps();
    outcome = result;
    state = State.STORING;
    unstored = next;
    waitingSinceMs = host.nowMs();
    publish();
    primaries.store(next, next.isForced() && next.hasPrimary());
    host.whenStored(() -> {
      if (next.equals(unstored)) {
        enter(next, next.isForced() ? Start.Cause.FORCE : Start.Cause.OTHER);
        announce();
        if (state == State.FOLLOWING) {
          finish("");
        }
        core.advance();
      }
    });
  }

  private void enter(Assignment next, Start.Cause cause) {
    cancelSteps();
    assignment = next;
    waitingSinceMs = host.nowMs();
    state = self.equals(next.node()) ? State.STARTING : State.FOLLOWING;
    if (state == State.STARTING) {
      host.replicate(function);
      start = new Start(host, primaries, next, cause, core::advance);
    }
    publish();
  }

  private void cancelSteps() {
    if (move != null) {
      move.fail("is no longer needed");
    }
    move = null;
    start = null;
    recovery = null;
    unstored = null;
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

  private void finish(String failure) {
    Consumer<String> result = outcome;
    outcome = null;
    if (result != null) {
      result.accept(failure);
    }
  }

  /** Takes the steps that are possible now. */
  void advance() {
    if (start != null) {
      advanceStart(start);
    } else if (move != null) {
      advanceMove(move);
    } else if (isNamedHere()) {
      advanceClaim();
    }
    publish();
  }

  private void advanceClaim() {
    if (assignment.epoch() > 0 && core.unfitness().isEmpty()) {
      if (recovery == null) {
        recovery = new Start(host, primaries, assignment, Start.Cause.RECOVERY, core::advance);
      }
      recovery.ask();
    }
    if (claimObstacle().isEmpty()) {
      claim(false, failure -> {});
    }
  }

  private void advanceStart(Start open) {
    open.ask();
    if (startObstacle(open).isEmpty()) {
      if (primaries.isCollecting(function)) {
        primaries.store(assignment, false);
      }
      start = null;
      state = State.SERVING;
      publish();
      LOG.info("this node serves function '{}' as its primary", function);
      finish("");
    } else {
      open.deliveryFault()
          .ifPresent(
              fault -> finish("'" + assignment.name() + "' is now the primary, but " + fault));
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
    return core
        .nodesWithout(link -> link.hasListedNodes && open.isPrepared(link), assignment)
        .stream()
        .findFirst()
        .map(peer -> "may run on a restored or copied data directory, and waits for node " + peer
            + "; if that node is down, use 'miso primary --force'");
  }

  /** Stops serving, and collects from the peers again. */
  void restart() {
    if (state == State.SERVING) {
      enter(assignment, Start.Cause.OTHER);
      finish("its primary runs on a restored data directory");
    }
  }

  private void advanceMove(Move open) {
    if (primaries.route(function).isLocal()) {
      waitingSinceMs = host.nowMs();
    }
    publish();
    open.advance();
    if (open.step() == Move.Step.FAILED) {
      move = null;
      finish(open.failure());
    } else if (open.step() == Move.Step.COVERED) {
      Consumer<String> result = requireNonNull(outcome);
      outcome = null;
      author(
          assignment.next(
              open.successor.identity().name(), open.successor.identity().id(), false),
          result);
    }
  }

  /** Returns true if the settings name this node, or if the primary was this node before it lost its disk or its id. */
  private boolean isNamedHere() {
    return state == State.FOLLOWING && assignment.name().equals(host.settings().nodeName());
  }

  /** Returns what keeps a node that has only the primary's name from claiming the function. */
  private Optional<String> claimObstacle() {
    Optional<String> unfitness = core.unfitness();
    if (unfitness.isPresent()) {
      return unfitness;
    }
    if (!host.hasDiscoveredPeers()) {
      return Optional.of("is starting");
    }
    if (!core.hasHeardAPeer()) {
      return Optional.of(NO_PEER_HEARD);
    }
    NodeId primary = assignment.node();
    if (primary != null && primaries.isFormerId(primary) && !host.view().isGone(primary)) {
      return Optional.of(
          "shares its name with a copy of its data directory; if the other node is down, use 'miso primary --force'");
    }
    // Any one peer may have the latest data, or know that the lost disk had named a successor.
    Start open = recovery;
    List<String> unheard = assignment.epoch() == 0
        ? List.of()
        : core.nodesWithout(
            link -> link.hasListedNodes && open != null && open.isPrepared(link), assignment);
    return unheard.stream()
        .findFirst()
        .map(peer -> "has lost its data, and waits for node " + peer
            + "; if that node is down, use 'miso primary --force'");
  }

  private void publish() {
    primaries.publish(function, route());
  }

  private Route route() {
    if (state == State.STORING) {
      return waiting(true, "its primary is changing");
    }
    if (start != null) {
      String fault = ofPrimary(startObstacle(start).orElse("is starting"));
      return start.isIsolated() ? unavailable(true, fault) : waiting(true, fault);
    }
    if (state == State.SERVING) {
      return move != null && move.isFenced()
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
