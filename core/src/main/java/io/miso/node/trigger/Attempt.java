package io.miso.node.trigger;

import io.miso.node.engine.table.DamagedReplicaException;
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

  /** Lets a probe look past a few entries of the largest size. */
  private static final long MAX_PROBE_BYTES = 64 << 20;

  /** Waiting for the next commit spares the disk a forced one. */
  private static final long COMMIT_WAIT_MS = 10;

  private static final long PAUSED_WAIT_MS = Duration.ofDays(1).toMillis();

  /** Keeps a large value that changes all the time from occupying the actor. */
  private static final long PAUSE_PER_HASHED_MIB_MS = 200;

  private static final String DAMAGED = "the key is damaged on this node's disk; see 'miso status'";

  final boolean isRetry;
  private final Deliverer deliverer;
  private final Trigger trigger;
  private final TriggerScope scope;
  private final TaskQueue queue;
  private final RetryPolicy policy;
  private final List<Task> tasks;
  private final Since began;
  private final Map<Task, Plan> plans = new LinkedHashMap<>();
  private final List<Event> events = new ArrayList<>();

  /** True if the only event is that of the only task's probe, and has no plan. */
  private boolean isProbe;

  Attempt(Deliverer deliverer, List<Task> tasks) {
    this.deliverer = deliverer;
    this.trigger = deliverer.trigger;
    this.scope = trigger.scope;
    this.queue = deliverer.queue;
    this.policy = deliverer.policy;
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
        tasks.forEach(task -> queue.delay(task, RetryPolicy.MIN_BACKOFF_MS));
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
        .mapToInt(task -> task.isSkipped() ? 1 : task.maxEvents)
        .reduce(deliverer.batchSize().limit(), Math::min);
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
        policy.backOff(task, DAMAGED);
      } else {
        Receipt receipt = Objects.requireNonNull(receipts.get(task.key));
        bytes += addEvents(task, snapshot, receipt, maxEvents - events.size());
      }
    }
    queue.putBack(unused);
    deliverer.fitted(tasks.size() - unused.size(), unused.isEmpty());
  }

  /** Returns the size of the events that a task adds to the request. */
  private long addEvents(Task task, Snapshot snapshot, Receipt receipt, int maxEvents) {
    try {
      long maxBytes = Math.min(MAX_BYTES, scope.settings.triggers().maxEventBytes());
      return addProbe(task, snapshot, receipt)
          ? 0
          : add(task, plan(task, snapshot, receipt, maxEvents, maxBytes));
    } catch (DamagedReplicaException lostPage) {
      policy.backOff(task, DAMAGED);
      return 0;
    }
  }

  private Plan plan(Task task, Snapshot snapshot, Receipt receipt, int maxEvents, long maxBytes) {
    NodeSettings.Triggers settings = scope.settings.triggers();
    Plan plan = new Plan(
        trigger.definition(),
        task.key,
        snapshot,
        receipt,
        trigger.ledger.letters().getOrDefault(task.key, List.of()),
        new Plan.Limits(
            Math.min(maxEvents, 1 + MAX_BYTES / CloudEvents.envelopeBytes(task.key)),
            maxBytes,
            task.gapsOpenSince(scope.nowMs() - settings.gapTimeout().toMillis()),
            trigger.selection().contains(task.key),
            scope.clock.millis(),
            trigger.salt.current(),
            task.hasUnrecordedRequest));
    task.nextReadMs = scope.nowMs() + (plan.hashedWeight >> 20) * PAUSE_PER_HASHED_MIB_MS;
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

  /** Returns true if the task has a probe that takes this request. */
  private boolean addProbe(Task task, Snapshot snapshot, Receipt receipt) {
    Probe probe = task.probe;
    if (probe == null || !probe.isSearching()) {
      return false;
    }
    assert tasks.size() == 1 : "an event that has failed alone stays alone";
    if (mayPost()
        && !task.isSkipped()
        && !probe.isObsolete(deliverer.health.lastAccepted(), scope.nowMs())) {
      probe
          .next(plan(task, snapshot, receipt, probe.depth(), MAX_PROBE_BYTES).events)
          .ifPresent(events::add);
    }
    isProbe = !events.isEmpty();
    if (!isProbe) {
      task.probe = null;
    }
    return isProbe;
  }

  /** Adds a plan, and returns the size of the events that it adds to the request. */
  private long add(Task task, Plan plan) {
    if (plan.events.isEmpty()
        || (task.probe != null && task.probe.hasDelivered(plan.events.get(0)))) {
      assert plan.events.size() <= 1 : "a task with a probe has single events";
      plans.put(task, plan);
      return 0;
    }
    Event first = plan.events.get(0);
    if (task.takeSkip(first)) {
      if (policy.reject(task, plan, "an operator has skipped the event")) {
        plans.put(task, plan);
      }
      return 0;
    }
    long weight = plan.events.stream().mapToLong(CloudEvents::weight).sum();
    if (first instanceof Event.Added
        && weight > scope.settings.triggers().maxEventBytes()
        && !deliverer.admitsLargeEntry(this, task)) {
      return 0;
    }
    plans.put(task, plan);
    events.addAll(plan.events);
    return weight + (long) plan.events.size() * CloudEvents.envelopeBytes(task.key);
  }

  private boolean mayPost() {
    return !trigger.definition().getIsPaused() && !deliverer.isStopping();
  }

  private void post() {
    if (events.isEmpty()) {
      record();
    } else if (mayPost()) {
      plans.forEach((task, plan) -> task.hasUnrecordedRequest |= !plan.events.isEmpty());
      send(deliverer.batchSize().usesArrays());
    } else {
      withdraw((task, plan) -> {
        task.error = "";
        queue.delay(task, PAUSED_WAIT_MS);
      });
      record();
    }
  }

  private void send(boolean isArray) {
    BatchSize batchSize = deliverer.batchSize();
    long acceptedBefore = deliverer.health.lastAccepted();
    long number = deliverer.posting(this);
    scope.webhooks.post(
        trigger.requests().request(events, isArray, scope.clock.millis()),
        verdict -> scope.execute(() -> {
          deliverer.health.answered(number, verdict, events.get(0).key(), scope.nowMs());
          if (verdict.kind() == Verdict.Kind.DELIVERED) {
            batchSize.accepted(events.size(), isArray);
          } else {
            batchSize.failed();
            trigger.notices.requestFailed();
          }
          if (isArray && batchSize.mayRefuseArrays() && mayRepeatAlone(verdict)) {
            send(false);
          } else {
            answered(verdict, acceptedBefore);
          }
        }));
  }

  private boolean mayRepeatAlone(Verdict verdict) {
    return events.size() == 1
        && verdict.kind() == Verdict.Kind.REJECTED
        && verdict.pauseMs() == 0
        && mayPost();
  }

  private void answered(Verdict verdict, long acceptedBefore) {
    if (isProbe) {
      policy.probed(tasks.get(0), events.get(0), verdict);
    } else if (verdict.kind() != Verdict.Kind.DELIVERED) {
      BatchSize.Split split = new BatchSize.Split(events.size());
      withdraw((task, plan) -> {
        if (events.size() > 1) {
          policy.batchFailed(task, plan, verdict, events.size(), split);
        } else if (policy.eventFailed(task, plan, verdict, acceptedBefore)) {
          plans.put(task, plan);
        }
      });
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
            .forEach(task -> policy.backOff(
                task, "cannot record the progress: " + refused.get().message()));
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
    if (task.split != null) {
      deliverer.batchSize().delivered(task.split, plan.events.size());
    }
    task.recorded(plan.events.size());
    task.pending = plan.remaining;
    task.passed(plan.unread, began, plan.dots);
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
