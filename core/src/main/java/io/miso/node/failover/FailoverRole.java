package io.miso.node.failover;

import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.grpc.node.v1.PrimaryStatus;
import io.miso.grpc.replication.v1.FailoverMessage;
import io.miso.grpc.replication.v1.PrimaryMessage;
import io.miso.node.primary.Assignment;
import io.miso.node.primary.PeerLink;
import io.miso.node.primary.Role;
import io.miso.node.primary.Route;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** This node's part in one function with failover. It adopts the voters' decisions, enters the {@link FailoverState} that follows, and publishes the route. */
final class FailoverRole implements Role {
  /** A stream that is only being replaced is back within this time. */
  static final long RECONNECT_MS = 300;

  /** Commands wait this long for a function that does not serve. */
  static final long MAX_WAIT_MS = 5_000;

  private static final long MAX_RETAINED_BYTES =
      Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32);

  final FailoverScope scope;
  final String function;
  final RunningTime time;
  final LocalCopy copy;
  final Proposals proposals = new Proposals(this);
  final ForcedTakeover takeover = new ForcedTakeover(this);

  /** The latest time of a primary that this node has seen. */
  long primaryTimeMs;

  private final FailoverCore core;
  private Roles roles;
  private FailoverState state;
  private @Nullable OperatorChange change;
  private long clientsEpoch;
  private long availableAtMs;
  private boolean wasAvailable;
  private long dueMs;
  private boolean isDamaged;
  private boolean isAdvanceDue;
  private boolean hasEnded;

  FailoverRole(FailoverCore core, Roles roles) {
    this.core = core;
    this.scope = core.scope;
    this.time = core.time;
    this.function = roles.function();
    this.roles = roles;
    this.availableAtMs = time.nowMs();
    this.dueMs = availableAtMs + FailoverCore.TICK_MS;
    scope
        .primaries()
        .publish(
            function,
            new Route(
                Route.Kind.WAITING,
                roles.assignment(),
                isPrimary(),
                null,
                "its primary is changing"));
    this.copy = new LocalCopy(scope, roles, this::advanceSoon);
    this.state = firstState();
    epochBegan();
  }

  Roles roles() {
    return roles;
  }

  boolean isPrimary() {
    return roles.primary().equals(scope.self());
  }

  boolean isStandby() {
    return scope.self().equals(roles.standby());
  }

  boolean isDamaged() {
    return isDamaged;
  }

  boolean haveClientsMoved() {
    return clientsEpoch == roles.epoch();
  }

  /** Returns the memory for recent commits that no connected node needs. */
  long retainedBytes() {
    return MAX_RETAINED_BYTES / Math.max(1, core.size());
  }

  /** Returns the term in which this node would lead. The epoch alone could repeat after a reset of the voters. */
  long term() {
    return Hashing.xxh3_64()
        .hashLongLongLongToLong(
            scope.self().high() ^ scope.self().low(), scope.incarnation(), roles.epoch());
  }

  /** Adopts roles if they are newer, and passes them on. */
  void learn(Roles next) {
    if (hasEnded || !next.supersedes(roles)) {
      return;
    }
    Roles before = roles;
    roles = next;
    copy.store(next);
    core.announce(next);
    if (next.epoch() != before.epoch() || !next.primary().equals(before.primary())) {
      availableAtMs = time.nowMs();
      enter(firstState());
      epochBegan();
      finishChange(isPrimary() ? "" : "another change came first");
    } else if (state instanceof Leading leading) {
      leading.rolesChanged();
    }
    advance();
    if (!hasEnded) {
      core.review(this);
    }
  }

  private FailoverState firstState() {
    if (roles.value().getIsRemoved()) {
      return new Ending(this);
    }
    return isPrimary()
        ? new Activating(this, roles.value().getGeneration() == roles.epoch())
        : new Following(this);
  }

  private void epochBegan() {
    long epoch = roles.epoch();
    publish();
    scope.primaries().store(assignment(), false);
    scope
        .primaries()
        .port()
        .whenClientsMoved(
            function,
            () -> scope.host().execute(() -> {
              clientsEpoch = Math.max(clientsEpoch, epoch);
              advance();
            }));
  }

  void enter(FailoverState next) {
    FailoverState before = state;
    state = next;
    if (before instanceof Leading leading) {
      publish();
      leading.stepDown();
    }
    advanceSoon();
  }

  void received(FailoverMessage message, PeerLink from) {
    if (message.hasQuality()) {
      takeover.heard(from, message.getQuality());
    } else if (message.getRoles().getEpoch() == roles.epoch()) {
      state.received(message, from);
      advanceSoon();
    }
  }

  /** Gives up this node's copy. The node can neither lead nor be promoted until a scan has replaced it. */
  void invalidate(String reason) {
    FailoverCore.LOG.warn(
        "this node's copy of function '{}' {}, and has to be replaced", function, reason);
    copy.setComplete(false);
    endRest();
    if (state instanceof Following following) {
      following.abandonFeed();
    } else if (state instanceof Leading) {
      enter(new Activating(this, false));
    }
  }

  /** A primary with damaged replicas serves the others until its standby has taken over. */
  void setDamaged(boolean hasDamagedReplicas) {
    isDamaged = hasDamagedReplicas;
    if (isDamaged) {
      endRest();
    }
    if (isDamaged && !isPrimary() && copy.isComplete()) {
      invalidate("is damaged");
    }
  }

  /** Advances after the messages that the actor has queued, so that one frame answers them all. */
  void advanceSoon() {
    if (!isAdvanceDue) {
      isAdvanceDue = true;
      scope.host().execute(() -> {
        isAdvanceDue = false;
        advance();
      });
    }
  }

  @Override
  public void advance() {
    if (hasEnded) {
      return;
    }
    if (change != null && time.since(change.sinceMs()) > OperatorChange.TIMEOUT_MS) {
      finishChange("the voters have not confirmed the change" + votersFault());
    } else if (change != null) {
      proposals.propose(change.proposal().apply(roles));
    }
    state.advance();
    Optional<String> obstacle = obstacle();
    long restEndMs = obstacle.isEmpty() && copy.isIdle() && !isDamaged ? state.restsUntilMs() : 0;
    boolean rests = restEndMs > time.nowMs();
    if (isPrimary() || obstacle.isPresent()) {
      proposals.poll(rests);
    }
    publish(obstacle);
    if (!rests) {
      endRest();
    } else if (restEndMs != dueMs) {
      dueMs = restEndMs;
      core.review(this);
      core.scheduleTick();
    }
  }

  void tick() {
    long nextTickMs = time.nowMs() + FailoverCore.TICK_MS;
    dueMs = nextTickMs;
    advance();
    if (dueMs == nextTickMs && !hasEnded) {
      core.review(this);
    }
  }

  /** Returns when the next {@link #tick} is needed. */
  long dueMs() {
    return dueMs;
  }

  /** Resumes the ticks, which watch the deadlines of unfinished work. */
  void endRest() {
    long nextTickMs = time.nowMs() + FailoverCore.TICK_MS;
    if (nextTickMs < dueMs) {
      dueMs = nextTickMs;
      core.scheduleTick();
    }
  }

  void publish() {
    publish(obstacle());
  }

  private void publish(Optional<String> obstacle) {
    if (!hasEnded) {
      scope.primaries().publish(function, route(obstacle));
    }
  }

  private Optional<String> obstacle() {
    return change == null ? state.obstacle() : Optional.of("its primary is changing");
  }

  private Route route(Optional<String> obstacle) {
    if (wasAvailable || obstacle.isEmpty()) {
      availableAtMs = time.nowMs();
    }
    if (wasAvailable != obstacle.isEmpty()) {
      wasAvailable = obstacle.isEmpty();
      scope.core().advanceSoon();
    }
    if (obstacle.isEmpty()) {
      if (state instanceof Leading leading) {
        return new Route(Route.Kind.SERVING, assignment(), true, null, "", leading.gate);
      }
      PeerLink link = scope.primaries().link(roles.primary());
      if (link != null) {
        return new Route(Route.Kind.REMOTE, assignment(), false, link, "");
      }
    }
    return new Route(
        time.since(availableAtMs) < MAX_WAIT_MS ? Route.Kind.WAITING : Route.Kind.UNAVAILABLE,
        assignment(),
        isPrimary(),
        null,
        obstacle.orElse(ofPrimary("is unreachable")));
  }

  /** Returns what the function's status has beyond its route. */
  PrimaryStatus details() {
    Redundancy redundancy = state.redundancy();
    boolean isPrimarySilent = state instanceof Following && state.obstacle().isPresent();
    return PrimaryStatus.newBuilder()
        .setAutomatic(true)
        .setStandby(
            redundancy.isStandbyAbsent() && !isPrimarySilent
                ? ""
                : roles.value().getStandby().getName())
        .addAllCandidates(redundancy.candidates())
        .addAllCatchingUp(isPrimarySilent ? List.of() : redundancy.catchingUp())
        .setLastFailoverMs(roles.value().getLastFailoverMs())
        .setLastFailoverFrom(roles.value().getLastFailoverFrom())
        .setFault(
            state instanceof Following following && !isPrimarySilent
                ? following.primaryFault()
                : "")
        .build();
  }

  String ofPrimary(String predicate) {
    return "its primary '" + roles.primaryName() + "' " + predicate;
  }

  /** Returns the end of a sentence about an obstacle that the voters would have to remove. */
  String votersFault() {
    return scope.arbiter().fault().map(fault -> ", and " + fault).orElse("");
  }

  /** Returns the end of a sentence about a primary that has failed. */
  String remedy() {
    if (scope.arbiter().fault().isPresent()) {
      return votersFault();
    }
    return ", and no standby has taken over; " + takeover.advice();
  }

  /** Returns the function to ordinary replication. */
  void end() {
    hasEnded = true;
    copy.release();
    core.ended(this);
  }

  /** Fails the held replies, because the actor has stopped. */
  void stopped() {
    hasEnded = true;
    if (state instanceof Leading leading) {
      leading.gate.close(false);
    }
  }

  @Override
  public Assignment assignment() {
    return roles.assignment();
  }

  @Override
  public void heard(Assignment theirs, PeerLink from) {
    // Only the voters change the primary.
  }

  @Override
  public void handle(PrimaryMessage message, PeerLink from) {
    // The steps of a manual primary do not apply.
  }

  @Override
  public boolean isStarting() {
    return false;
  }

  @Override
  public boolean isServing() {
    return state instanceof Leading;
  }

  @Override
  public boolean isChanging() {
    return change != null || (state instanceof Leading leading && leading.isMoving());
  }

  @Override
  public boolean isArriving() {
    return state instanceof Activating
        && copy.isComplete()
        && roles.value().getIncarnation() == scope.incarnation();
  }

  @Override
  public boolean isBeingReplaced() {
    return isStandby()
        && state instanceof Following following
        && following.expectsNewStandby()
        && scope.arbiter().fault().isEmpty();
  }

  @Override
  public List<String> preferredSuccessors() {
    return Stream.concat(
            Stream.of(roles.value().getStandby().getName()),
            state.redundancy().candidates().stream())
        .toList();
  }

  @Override
  public void moveTo(PeerLink successor, long deadlineMs, Consumer<String> outcome) {
    ((Leading) state).startMove(successor, deadlineMs, outcome);
  }

  @Override
  public void claim(boolean isForced, Consumer<String> outcome) {
    Optional<String> unfitness = scope.unfitness();
    if (unfitness.isPresent()) {
      outcome.accept("'" + scope.settings().nodeName() + "' " + unfitness.get());
    } else if (state instanceof Ending || time.since(availableAtMs) < MAX_WAIT_MS) {
      outcome.accept(
          "function '" + function
              + "' has automatic failover, and a forced takeover could lose writes; it is allowed once the function is unavailable");
    } else if (!takeover.isAllowedHere()) {
      outcome.accept("a forced takeover of function '" + function
          + "' by this node would erase a better copy; " + takeover.advice());
    } else {
      change = new OperatorChange(
          present -> present.forced(scope.node(), scope.incarnation()), time.nowMs(), outcome);
    }
  }

  @Override
  public void remove(boolean isForced, Consumer<String> outcome) {
    if (scope.settings().failover().functions().contains(function)) {
      outcome.accept(
          "first take '" + function + "' out of MISO_FAILOVER on all nodes, and restart them");
    } else if (isChanging()) {
      outcome.accept("another change of this function's primary is in progress");
    } else if (isServing() && !isForced) {
      scope.then(
          scope.engine().scan(() -> PendingRequeues.refusal(scope.engine().table(), function)),
          refusal -> refusal.ifPresentOrElse(outcome, () -> {
            remove(true, outcome);
            advance();
          }));
    } else if (isServing()) {
      change = new OperatorChange(Roles::removed, time.nowMs(), outcome);
    } else {
      outcome.accept("only the primary of function '" + function
          + "' can end its failover, because the other nodes erase their copies");
    }
  }

  private void finishChange(String failure) {
    OperatorChange finished = change;
    change = null;
    if (finished != null) {
      finished.outcome().accept(failure);
    }
  }

  @Override
  public void restart() {
    // A renamed node keeps its copy, and the core checks for rollbacks itself.
  }
}
