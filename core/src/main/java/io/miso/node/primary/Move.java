package io.miso.node.primary;

import io.miso.grpc.replication.v1.PrimaryMessage;
import io.miso.node.primary.PrimaryHost.Delivery;

/** A primary's steps until a successor has everything. The primary can resume after any of them, because the assignment is unchanged. */
final class Move {

  /** The steps, in order. */
  enum Step {
    OFFERING,
    /** The successor catches up while the primary still serves. */
    COPYING,
    /** The primary has stopped serving, and delivers its last writes. */
    FENCED,
    /** The successor has everything, and is asked again, because it may have begun to shut down. */
    CONFIRMING,
    COVERED,
    FAILED
  }

  private static final long MAX_OFFER_MS = 2_000;

  /** Less than the time for which commands wait. */
  private static final long MAX_FENCED_MS = 4_000;

  /** The successor announces the function shortly after it has accepted the offer. */
  private static final long REPEAT_MS = 20;

  final PeerLink successor;
  private final PrimaryHost host;
  private final Primaries primaries;
  private final Assignment assignment;
  private final String function;
  private final long request;
  private final long deadlineMs;
  private final Runnable progressed;
  private Step step = Step.OFFERING;
  private long stepDeadlineMs;
  private long nextDeliveryMs = Long.MIN_VALUE;
  private String failure = "";

  /**
   * Sends the offer.
   *
   * @param progressed must publish the route, and call {@link #advance}
   */
  Move(
      PrimaryHost host,
      Primaries primaries,
      Assignment assignment,
      PeerLink successor,
      long request,
      long deadlineMs,
      Runnable progressed) {
    this.host = host;
    this.primaries = primaries;
    this.assignment = assignment;
    this.function = assignment.function();
    this.successor = successor;
    this.request = request;
    this.deadlineMs = deadlineMs;
    this.progressed = progressed;
    this.stepDeadlineMs = Math.min(deadlineMs, host.nowMs() + MAX_OFFER_MS);
    offer();
  }

  private void offer() {
    successor.send(PrimaryMessage.newBuilder()
        .setKind(PrimaryMessage.Kind.OFFER)
        .setAssignment(assignment.encode())
        .setRequest(request));
  }

  Step step() {
    return step;
  }

  /** Returns the reason of {@link Step#FAILED}. */
  String failure() {
    return "'" + successor.identity().name() + "' " + failure;
  }

  boolean isFenced() {
    return step == Step.FENCED || step == Step.CONFIRMING || step == Step.COVERED;
  }

  void answered(PrimaryMessage answer) {
    if ((step != Step.OFFERING && step != Step.CONFIRMING) || answer.getRequest() != request) {
      return;
    }
    if (answer.getFailure().isEmpty()) {
      enter(step == Step.OFFERING ? Step.COPYING : Step.COVERED, deadlineMs);
    } else {
      fail(answer.getFailure());
    }
  }

  /** Checks the deadline, and starts a delivery if one is due. The route must reflect {@link #isFenced}. */
  void advance() {
    long nowMs = host.nowMs();
    if (step == Step.FAILED) {
      return;
    }
    if (!successor.isReachable()) {
      fail("is unreachable");
    } else if (step != Step.COVERED && nowMs >= stepDeadlineMs) {
      fail(step == Step.OFFERING ? "does not answer" : "has not caught up in time");
    } else if ((step == Step.COPYING || step == Step.FENCED) && nowMs >= nextDeliveryMs) {
      assert !isFenced() || !primaries.route(function).isLocal() : "a fenced primary still serves";
      nextDeliveryMs = Long.MAX_VALUE;
      host.deliver(function, successor.identity().id(), this::delivered);
    }
  }

  private void delivered(Delivery result) {
    if (step == Step.FAILED) {
      return;
    }
    if (result == Delivery.FAILED) {
      nextDeliveryMs = host.nowMs() + REPEAT_MS;
    } else if (result == Delivery.IMPOSSIBLE) {
      fail(
          "cannot get all data: its heap, disk or quota is full, its release is too old for the function's documents, or it or the primary cannot write to its disk");
    } else if (step == Step.COPYING) {
      enter(Step.FENCED, Math.min(deadlineMs, host.nowMs() + MAX_FENCED_MS));
    } else {
      primaries.port().transfer(function, successor, () -> host.execute(this::transferred));
    }
    progressed.run();
  }

  private void transferred() {
    if (step == Step.FENCED) {
      step = Step.CONFIRMING;
      offer();
    }
  }

  private void enter(Step next, long untilMs) {
    step = next;
    stepDeadlineMs = untilMs;
    nextDeliveryMs = Long.MIN_VALUE;
  }

  void fail(String reason) {
    step = Step.FAILED;
    failure = reason;
  }
}
