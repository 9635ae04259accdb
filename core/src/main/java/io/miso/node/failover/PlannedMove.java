package io.miso.node.failover;

import io.miso.node.primary.PeerLink;
import java.util.Optional;
import java.util.function.Consumer;

/** Makes a node the standby, and then swaps the two roles. The primary may resume at any step, because its replies still need that node. */
final class PlannedMove {
  /** Less than the time for which commands wait. */
  private static final long MAX_FENCED_MS = 4_000;

  private enum Step {
    PREPARING,
    DRAINING,
    COVERED,
    OVER
  }

  final PeerLink successor;
  private final FailoverRole role;
  private final Leading term;
  private final Consumer<String> outcome;
  private Step step = Step.PREPARING;
  private long deadlineMs;

  PlannedMove(
      FailoverRole role,
      Leading term,
      PeerLink successor,
      long deadlineMs,
      Consumer<String> outcome) {
    this.role = role;
    this.term = term;
    this.successor = successor;
    this.deadlineMs = deadlineMs;
    this.outcome = outcome;
  }

  boolean isFenced() {
    return step == Step.DRAINING || step == Step.COVERED;
  }

  boolean isCovered() {
    return step == Step.COVERED;
  }

  /** Returns false once the move has failed. */
  boolean advance() {
    Optional<String> fault = fault();
    if (fault.isPresent()) {
      step = Step.OVER;
      term.startRecording();
      outcome.accept("'" + successor.identity().name() + "' " + fault.get());
    } else if (successor.identity().id().equals(role.roles().standby())) {
      if (step == Step.PREPARING) {
        drain();
      } else if (step == Step.COVERED) {
        role.proposals.propose(role.roles().handedTo(successor.identity()));
      }
    }
    return fault.isEmpty();
  }

  private Optional<String> fault() {
    CommitFeed feed = term.followers.of(successor.identity().id());
    if (feed == null || successor.isClosed()) {
      return Optional.of("is unreachable");
    }
    return role.scope.host().nowMs() >= deadlineMs
        ? Optional.of("has not taken over in time" + role.votersFault())
        : feed.fault();
  }

  private void drain() {
    step = Step.DRAINING;
    deadlineMs = Math.min(deadlineMs, role.scope.host().nowMs() + MAX_FENCED_MS);
    role.publish();
    role.copy.freeze(() -> term.gate.whenAnswerable(isOnStandby -> {
      if (isOnStandby && step == Step.DRAINING) {
        role.scope
            .primaries()
            .port()
            .transfer(role.function, successor, () -> role.scope.host().execute(this::transferred));
      }
    }));
  }

  private void transferred() {
    if (step == Step.DRAINING) {
      step = Step.COVERED;
      role.advance();
    }
  }

  void termEnded() {
    step = Step.OVER;
    outcome.accept(
        role.roles().primary().equals(successor.identity().id())
            ? ""
            : "another change came first");
  }
}
