package io.miso.node.relay;

import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.UnconfirmedException;
import io.miso.node.primary.Route;
import io.miso.node.settings.Limit;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * The calls for one name from one client, in order. They are pipelined while the route stays the same.
 *
 * <p>Invariant: all running attempts have the same route and destination, and no attempt starts after a later write has ended.
 */
final class Lane {
  private static final Refused OVERTAKEN = new Refused(
      Reason.UNAVAILABLE,
      "",
      "operation not applied: the primary has changed, and later operations on this CRDT came first. Submit it again as a new operation.");

  final RouterCore core;
  private final Runnable emptied;
  private final Queue<RoutedCall<?>> waiting =
      new PriorityQueue<>(1, Comparator.comparingLong(call -> call.number));
  private final Set<Attempt<?>> running = new LinkedHashSet<>(2);

  /** The running attempts that wait for their own {@link FormSearch}, or for an earlier one. */
  private final Queue<RemoteAttempt<?>> unsent = new ArrayDeque<>(1);

  private long lastNumber;
  private long lastEndedWrite;

  /** True from a misdirected attempt until the first {@link #check} without running attempts. */
  private boolean isPaused;

  /** True while only one attempt may run. A node that is about to serve could reject the first, and accept the second. */
  private boolean isProbing;

  private boolean isAdvancing;

  Lane(RouterCore core, Runnable emptied) {
    this.core = core;
    this.emptied = emptied;
  }

  void add(RoutedCall<?> call) {
    if (waiting.size() >= core.router.settings.limits().stashedOperations()) {
      call.refuse(new Refused(
          Reason.BUSY,
          "",
          "queue limit reached: " + waiting.size() + " operations are waiting for the primary "
              + core.router.limits.refusedBy(Limit.STASHED_OPERATIONS) + "; try again"));
      return;
    }
    call.number = ++lastNumber;
    waiting.add(call);
    advance();
  }

  /** Applies the deadlines and the present route. */
  void check() {
    for (Attempt<?> attempt : List.copyOf(running)) {
      if (running.contains(attempt)) { // an unsent one can end with its predecessor
        attempt.check();
      }
    }
    isPaused = isPaused && !running.isEmpty();
    advance();
  }

  /**
   * Ends an attempt. Returns true if its outcome is that of the call, and false if the call is repeated.
   *
   * @param hasRun false if the attempt was misdirected
   */
  boolean ended(Attempt<?> attempt, boolean hasRun) {
    RoutedCall<?> call = attempt.routed;
    running.remove(attempt);
    unsent.remove(attempt);
    // A read must see the earlier writes, even those that have to be repeated.
    boolean isFinal =
        hasRun && (call.writes() || waiting.isEmpty() || waiting.element().number > call.number);
    if (!isFinal) {
      waiting.add(call);
      isPaused = true;
    } else if (call.writes()) {
      lastEndedWrite = Math.max(lastEndedWrite, call.number);
    }
    isProbing = isPaused;
    advance();
    return isFinal;
  }

  /** Starts and sends the calls whose turn has come. */
  void advance() {
    if (isAdvancing) {
      return;
    }
    isAdvancing = true;
    sendReady();
    while (!waiting.isEmpty()) {
      RoutedCall<?> first = waiting.remove();
      if (!first.result.isDone() && !dispatch(first)) {
        waiting.add(first);
        break;
      }
    }
    isAdvancing = false;
    if (waiting.isEmpty() && running.isEmpty()) {
      emptied.run();
    }
  }

  private void sendReady() {
    while (!unsent.isEmpty() && unsent.element().isReady()) {
      RemoteAttempt<?> first = unsent.remove();
      if (isPaused) {
        first.fail(new MisdirectedException()); // it must not overtake a call that is repeated
      } else {
        first.send();
      }
    }
  }

  /** Starts or refuses a call. Returns false if it has to wait. */
  private <T> boolean dispatch(RoutedCall<T> call) {
    Route route = core.router.route(call.function());
    Destination destination = Destination.of(call, route);
    if (call.writes() && call.number < lastEndedWrite) {
      call.refuse(OVERTAKEN);
    } else if (destination instanceof Destination.None none) {
      call.refuse(none.reason());
    } else if (core.nowMs() >= call.waitsUntilMs) {
      call.refuse(timedOut(call, route));
    } else if (destination == Destination.Fixed.LATER || !mayStart(route, destination)) {
      isProbing = true;
      return false;
    } else if (destination == Destination.Fixed.ORIGIN) {
      call.result.completeExceptionally(new MisdirectedException());
    } else {
      Attempt<T> attempt = destination instanceof Destination.Primary primary
          ? new RemoteAttempt<>(this, call, route, primary.link())
          : new LocalAttempt<>(this, call, route);
      running.add(attempt);
      if (attempt instanceof RemoteAttempt<T> remote) {
        unsent.add(remote);
      }
      attempt.start();
      sendReady();
    }
    return true;
  }

  private boolean mayStart(Route route, Destination destination) {
    if (running.isEmpty()) {
      return !isPaused;
    }
    Attempt<?> first = running.iterator().next();
    return !isProbing
        && first.route.equals(route)
        && Destination.of(first.routed, route).equals(destination);
  }

  private Refused timedOut(RoutedCall<?> call, Route route) {
    if (call.origin == null && call.deadline.isPast(core.router.clock)) {
      return new Refused(
          Reason.LATE, "", "the deadline passed before the operation started; nothing was applied");
    }
    return new Refused(
        Reason.UNAVAILABLE,
        "",
        route.fault().isEmpty()
            ? "no primary of function '" + call.function()
                + "' has accepted the call in time; try again"
            : route.explanation());
  }

  /** Ends all calls, because the node has stopped. */
  void stop() {
    waiting.forEach(call -> call.result.completeExceptionally(new NodeLeftException()));
    running.forEach(attempt -> attempt.routed.result.completeExceptionally(
        attempt.routed.writes()
            ? new UnconfirmedException("the node stopped before the write was confirmed")
            : new NodeLeftException()));
  }
}
