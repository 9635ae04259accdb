package io.miso.node.trigger;

import java.util.Objects;

/** Decides how a key continues after a request: with a smaller batch, a backoff, a {@link Probe} or a dead letter. */
final class RetryPolicy {
  static final long MIN_BACKOFF_MS = 250;
  private static final int MAX_DOUBLINGS = 20;

  private final Trigger trigger;
  private final TriggerScope scope;
  private final TaskQueue queue;
  private final ReceiverHealth health;

  RetryPolicy(Trigger trigger, TaskQueue queue, ReceiverHealth health) {
    this.trigger = trigger;
    this.scope = trigger.scope;
    this.queue = queue;
    this.health = health;
  }

  /** Halves the batch. The halves need no backoff, so good keys do not wait with a bad one. */
  void batchFailed(Task task, Plan plan, Verdict verdict, int events, BatchSize.Split split) {
    var unused = task.failedAt(plan.events.get(0), scope.nowMs());
    task.maxEvents = events / 2;
    if (!verdict.suggestsOutage()) {
      task.split = Objects.requireNonNullElse(task.split, split);
      task.split.failed(events);
    }
    if (verdict.suggestsOutage() || verdict.pauseMs() > 0) {
      backOff(task, describe(plan, verdict), verdict.pauseMs());
    } else {
      report(task, describe(plan, verdict));
      queue.requeue(task);
    }
  }

  /**
   * Returns true if the plan's only event has become a dead letter. Otherwise the task waits.
   *
   * @param acceptedBefore see {@link Failures#add}
   */
  boolean eventFailed(Task task, Plan plan, Verdict verdict, long acceptedBefore) {
    Event event = plan.events.get(0);
    int attempts = trigger.definition().getSpec().getAttempts();
    task.maxEvents = 1;
    if (task.split != null) {
      task.split.failed(1);
    }
    Failures failures = task.failedAt(event, scope.nowMs());
    failures.add(
        verdict,
        task.probe != null && task.probe.hasOvertaken(event),
        acceptedBefore,
        health.lastRequest(),
        scope.nowMs());
    if (failures.counted() >= attempts || (plan.isRetry && !verdict.suggestsOutage())) {
      return reject(task, plan, verdict.error());
    }
    if (plan.hasMore && failures.needsProbe(verdict, attempts, scope.nowMs())) {
      Probe probe = failures.startProbe(verdict, scope.nowMs());
      task.probe = probe;
      report(task, describe(plan, verdict));
      queue.delayOrPostpone(task, Math.max(pauseBeforeProbeMs(verdict), probe.delayMs()));
    } else {
      backOff(task, describe(plan, verdict), verdict.pauseMs());
    }
    return false;
  }

  void probed(Task task, Event event, Verdict verdict) {
    if (!Objects.requireNonNull(task.probe).answered(event, verdict, scope.nowMs())) {
      task.probe = null;
    } else if (verdict.kind() == Verdict.Kind.DELIVERED) {
      task.doublings = 0;
    }
    queue.delay(task, task.probe == null ? verdict.pauseMs() : pauseBeforeProbeMs(verdict));
  }

  /** A probe that waited for the announced end of an outage would always arrive out of order. */
  private static long pauseBeforeProbeMs(Verdict verdict) {
    return verdict.suggestsOutage() ? 0 : verdict.pauseMs();
  }

  /** Makes a plan's only event a dead letter. If there is no room for one, lets the task wait and returns false. */
  boolean reject(Task task, Plan plan, String error) {
    if (!plan.replacesLetter() && !trigger.ledger.hasRoomForLetter()) {
      backOff(
          task,
          error + ", and the trigger has " + Letter.MAX_LETTERS
              + " dead letters already; retry or discard them");
      return false;
    }
    plan.reject(error);
    return true;
  }

  void backOff(Task task, String error) {
    backOff(task, error, 0);
  }

  private void backOff(Task task, String error, long minPauseMs) {
    long backoffMs = Math.min(
        scope.settings.triggers().maxBackoff().toMillis(), MIN_BACKOFF_MS << task.doublings);
    task.doublings = Math.min(MAX_DOUBLINGS, task.doublings + 1);
    report(task, error);
    queue.delayOrPostpone(
        task, Math.max(minPauseMs, backoffMs - scope.random.nextLong(backoffMs / 4 + 1)));
  }

  private void report(Task task, String error) {
    task.error = task.key.label() + ": " + error;
    trigger.notices.failing(task.error);
  }

  private static String describe(Plan plan, Verdict verdict) {
    return plan.events.get(0) instanceof Event.Added added
        ? verdict.error() + ", at entry " + added.item().entry().id()
        : verdict.error();
  }
}
