package io.miso.node.trigger;

import io.miso.node.operation.ReplyGate;
import io.miso.node.primary.Route;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Takes some keys through one request: it reads their replicas and receipts, posts what is due, and records the result. Each task then returns to the queue. */
final class Attempt {
  /** The limit for a request's values, and likewise for their envelopes. */
  private static final int MAX_BYTES = 512 * 1024;

  private static final long MIN_BACKOFF_MS = 250;
  private static final int MAX_DOUBLINGS = 20;

  /** Waiting for the next commit spares the disk a forced one. */
  private static final long COMMIT_WAIT_MS = 10;

  private static final long PAUSED_WAIT_MS = Duration.ofDays(1).toMillis();

  final boolean isRetry;
  private final Deliverer deliverer;
  private final Trigger trigger;
  private final TriggerScope scope;
  private final TaskQueue queue;
  private final List<Task> tasks;
  private final Since began;
  private final Map<Task, Plan> plans = new LinkedHashMap<>();
  private final List<Event> events = new ArrayList<>();

  Attempt(Deliverer deliverer, List<Task> tasks) {
    this.deliverer = deliverer;
    this.trigger = deliverer.trigger;
    this.scope = trigger.scope;
    this.queue = deliverer.queue;
    this.tasks = tasks;
    this.isRetry = tasks.get(0).isFailing();
    this.began = scope.now();
  }

  void start() {
    Route route = scope.route(trigger.function);
    Snapshot.read(
        scope,
        trigger.function,
        tasks.stream().map(task -> task.key).toList(),
        snapshots -> trigger.ledger.read(
            snapshots.keySet(),
            receipts -> whenReadable(route, () -> {
              plan(snapshots, receipts);
              post();
            })));
  }

  /** With failover, a write counts only once the standby has it. */
  private void whenReadable(Route route, Runnable action) {
    Consumer<Boolean> decided = isReadable -> {
      if (isReadable) {
        action.run();
      } else {
        tasks.forEach(task -> queue.delay(task, MIN_BACKOFF_MS));
        deliverer.ended(this);
      }
    };
    Route now = scope.route(trigger.function);
    ReplyGate gate = route.gate();
    if (gate != null && gate.equals(now.gate())) {
      gate.whenAnswerable(isOpen -> scope.execute(() -> decided.accept(isOpen)));
    } else {
      decided.accept(!route.hasFailover() && !now.hasFailover());
    }
  }

  private void plan(Map<Key, Snapshot> snapshots, Map<Key, Receipt> receipts) {
    int maxEvents = tasks.stream()
        .mapToInt(task -> task.maxEvents)
        .reduce(trigger.definition().getSpec().getBatch(), Math::min);
    List<Task> unused = new ArrayList<>();
    long bytes = 0;
    for (Task task : tasks) {
      Snapshot snapshot = snapshots.get(task.key);
      if (!trigger.selection().contains(task.key)
          && !trigger.ledger.letters().containsKey(task.key)) {
        queue.complete(task, 0);
      } else if (snapshot == null || events.size() >= maxEvents || bytes >= MAX_BYTES) {
        unused.add(task);
      } else if (trigger.purged.contains(task.key)) {
        // A read may retire the purged writers, so the count comes first.
        trigger.purged.count();
        queue.delay(task, COMMIT_WAIT_MS);
      } else if (snapshot.isDamaged()) {
        fail(task, "the key is damaged on this node's disk; see 'miso status'");
      } else {
        bytes += add(
            task,
            plan(
                task,
                snapshot,
                Objects.requireNonNull(receipts.get(task.key)),
                maxEvents - events.size()));
      }
    }
    queue.putBack(unused);
    deliverer.fitted(tasks.size() - unused.size(), unused.isEmpty());
  }

  private Plan plan(Task task, Snapshot snapshot, Receipt receipt, int maxEvents) {
    NodeSettings.Triggers settings = scope.settings.triggers();

    Plan plan = new Plan(
        trigger.definition(),
        task.key,
        snapshot,
        receipt,
        trigger.ledger.letters().getOrDefault(task.key, List.of()),
        new Plan.Limits(
            Math.min(maxEvents, 1 + MAX_BYTES / CloudEvents.envelopeBytes(task.key)),
            Math.min(MAX_BYTES, settings.maxEventBytes()),
            task.gapsOpenSince(scope.nowMs() - settings.gapTimeout().toMillis()),
            trigger.selection().contains(task.key),
            scope.clock.millis()));
    task.setGaps(plan.gaps, scope.nowMs());
    task.isLog = snapshot.log() != null;
    task.pending = plan.events.size() + plan.remaining;
    return plan;
  }

  private long gapWaitMs(Task task) {
    return task.oldestGapMs().orElseThrow()
        + scope.settings.triggers().gapTimeout().toMillis()
        - scope.nowMs();
  }

  /** Adds a plan to the request, and returns the size of its events. */
  private long add(Task task, Plan plan) {
    long weight = plan.events.stream().mapToLong(CloudEvents::weight).sum();
    if (weight > scope.settings.triggers().maxEventBytes()
        && plan.events.get(0) instanceof Event.Added
        && !reject(task, plan, "the entry is larger than miso.triggers.max-event-bytes")) {
      return 0;
    }
    plans.put(task, plan);
    events.addAll(plan.events);
    return weight + (long) plan.events.size() * CloudEvents.envelopeBytes(task.key);
  }

  private void post() {
    if (events.isEmpty()) {
      record();
    } else if (trigger.definition().getIsPaused() || deliverer.isStopping()) {
      withdraw((task, plan) -> {
        task.error = "";
        queue.delay(task, PAUSED_WAIT_MS);
      });
      record();
    } else {
      deliverer.posting(this);
      scope.webhooks.post(
          trigger.requests().request(events, scope.clock.millis()),
          verdict -> scope.execute(() -> answered(verdict)));
    }
  }

  private void answered(Verdict verdict) {
    deliverer.answered(verdict, events.get(0).key());
    if (verdict.kind() != Verdict.Kind.DELIVERED) {
      withdraw((task, plan) -> failed(task, plan, verdict));
    }
    record();
  }

  /** Removes the plans whose events were not delivered. */
  private void withdraw(BiConsumer<Task, Plan> action) {
    new LinkedHashMap<>(plans).forEach((task, plan) -> {
      if (!plan.events.isEmpty()) {
        plans.remove(task);
        action.accept(task, plan);
      }
    });
  }

  private void failed(Task task, Plan plan, Verdict verdict) {
    boolean isRejected = verdict.kind() == Verdict.Kind.REJECTED
        || (verdict.kind() == Verdict.Kind.BROKEN
            && (plan.isRetry || deliverer.successes() > task.successesAtFailure));
    task.successesAtFailure = deliverer.successes();
    task.maxEvents = Math.max(1, events.size() / 2);
    if (isRejected && events.size() > 1) {
      task.failures = 0;
    } else if (isRejected
        && (plan.isRetry || ++task.rejections >= trigger.definition().getSpec().getAttempts())) {
      if (reject(task, plan, verdict.error())) {
        plans.put(task, plan);
      }
      return;
    }
    String entry = plan.events.get(0) instanceof Event.Added added
        ? ", at entry " + added.item().entry().id()
        : "";
    fail(task, verdict.error() + entry, verdict.pauseMs());
  }

  /** Makes a plan's only event a dead letter. If there is no room for one, fails the task and returns false. */
  private boolean reject(Task task, Plan plan, String error) {
    if (!plan.replacesLetter() && !trigger.ledger.hasRoomForLetter()) {
      fail(
          task,
          error + ", and the trigger has " + Letter.MAX_LETTERS
              + " dead letters already; retry or discard them");
      return false;
    }
    plan.reject(error);
    return true;
  }

  private void fail(Task task, String error) {
    fail(task, error, 0);
  }

  private void fail(Task task, String error, long minPauseMs) {
    long backoffMs = Math.min(
        scope.settings.triggers().maxBackoff().toMillis(), MIN_BACKOFF_MS << task.failures);
    task.failures = Math.min(MAX_DOUBLINGS, task.failures + 1);
    task.error = task.key.label() + ": " + error;
    trigger.notices.failing(task.error);
    queue.delayOrPostpone(
        task, Math.max(minPauseMs, backoffMs - scope.random.nextLong(backoffMs / 4 + 1)));
  }

  private void record() {
    if (trigger.isClosed()) {
      return;
    }
    Ledger.Write write = new Ledger.Write();
    plans.values().forEach(plan -> plan.addTo(write));
    trigger.ledger.write(write, refused -> {
      if (refused.isPresent()) {
        plans
            .keySet()
            .forEach(task ->
                fail(task, "cannot record the progress: " + refused.get().message()));
      } else {
        deliverer.recorded(write);
        plans.forEach(this::proceed);
      }
      deliverer.ended(this);
    });
  }

  private void proceed(Task task, Plan plan) {
    plan.consumable()
        .ifPresent(progress -> deliverer.checkpoints.consume(task.key, task.since, progress));
    task.error = "";
    task.failures = 0;
    task.rejections = 0;
    task.pending = plan.remaining;
    task.successesAtFailure = Long.MAX_VALUE;
    task.passed(plan.unread, began, plan.dots);
    task.maxEvents = (int) Math.min(Integer.MAX_VALUE, 2L * task.maxEvents);
    if (!plan.isLatest) {
      task.later = task.later.min(began);
    }
    if (plan.hasMore) {
      queue.requeue(task);
    } else if (!plan.gaps.isEmpty()) {

      queue.delayOrPostpone(task, gapWaitMs(task));
    } else {
      queue.complete(task, plan.isLatest ? 0 : COMMIT_WAIT_MS);
    }
  }
}
