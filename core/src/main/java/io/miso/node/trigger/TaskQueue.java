package io.miso.node.trigger;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys that the delivering node has in memory, and their refill from the listed changes and from scans.
 *
 * <p>Invariant: each undelivered change is covered by a task, the scan, the postponed point or the {@link ChangedKeys}.
 */
final class TaskQueue {
  /** Further keys that have to wait are postponed, so that the others still get their turn. */
  private static final int MAX_WAITING = 10_000;

  private static final int MAX_TASKS = 2 * MAX_WAITING;

  /** A change ends a wait that is no backoff after this time. */
  private static final long REREAD_MS = 100;

  private static final long NOTABLE_GAP_MS = 60_000;

  private final Trigger trigger;
  private final TriggerScope scope;
  private final Runnable wake;
  private final Map<Key, Task> tasks = new LinkedHashMap<>();
  private final Deque<Task> ready = new ArrayDeque<>();
  private final Deque<Task> retries = new ArrayDeque<>();
  private final NavigableSet<Task> waiting = new TreeSet<>(
      Comparator.comparingLong((Task task) -> task.dueMs).thenComparingLong(task -> task.sequence));
  private long lastSequence;
  private Since scanned = Since.NEVER;
  private @Nullable KeyScan scan;
  private Since postponed = Since.NEVER;
  private long rescanMs;

  TaskQueue(Trigger trigger, Runnable wake) {
    this.trigger = trigger;
    this.scope = trigger.scope;
    this.wake = wake;
  }

  /** Resumes the tasks that are due, and takes a page of changes and of the scan if there is room. */
  void refill() {
    long nowMs = scope.nowMs();
    while (!waiting.isEmpty() && waiting.first().dueMs <= nowMs) {
      Task due = Objects.requireNonNull(waiting.pollFirst());
      laneOf(due).add(due);
    }
    if (nowMs >= rescanMs) {
      trigger.changes.addUnlisted(postponed);
      postponed = Since.NEVER;
    }
    if (tasks.size() < MAX_TASKS) {
      trigger.changes.take(KeyScan.PAGE_KEYS).forEach(this::add);
      continueScan();
      if (scan != null || trigger.changes.hasListed()) {
        wake.run();
      }
    }
  }

  private void continueScan() {
    if (scan != null) {
      scan.next().forEach(this::add);
      if (scan.isDone()) {
        scan = null;
        scanned = Since.NEVER;
      }
    }
    if (scanned.isNever()) {
      scanned = trigger.changes.takeUnlisted();
      if (!scanned.isNever()) {
        scope.whenNumbered(() -> {
          scan = new KeyScan(scope, trigger.selection(), trigger.ledger, scanned);
          wake.run();
        });
      }
    }
  }

  void add(ChangedKeys.Change change) {
    Task known = tasks.get(change.key());
    if (known == null) {
      Task task = new Task(change, ++lastSequence);
      tasks.put(task.key, task);
      ready.add(task);
      return;
    }
    known.later = known.later.min(change.since());
    if (!known.isFailing() && known.dueMs > scope.nowMs() + REREAD_MS && waiting.remove(known)) {
      delay(known, REREAD_MS);
    }
  }

  private Deque<Task> laneOf(Task task) {
    return task.isFailing() ? retries : ready;
  }

  boolean has(boolean failing) {
    return !(failing ? retries : ready).isEmpty();
  }

  /** Moves the key that has become ready last to the front. */
  void preferNewest() {
    ready.addFirst(ready.removeLast());
  }

  boolean hasUnrecordedRequest() {
    return tasks.values().stream().anyMatch(task -> task.hasUnrecordedRequest);
  }

  void skipFailing() {
    tasks.values().forEach(Task::skip);
  }

  /** Removes the next tasks for one request. A log gets requests of its own, so that several logs are delivered in parallel. */
  List<Task> take(boolean failing, int max) {
    Deque<Task> lane = failing ? retries : ready;
    List<Task> taken = new ArrayList<>();
    for (int limit = max; !lane.isEmpty(); ) {
      Task task = lane.element();
      limit = Math.min(limit, task.isLog ? 1 : task.maxEvents);
      if (taken.size() >= limit) {
        break;
      }
      task.since = task.since.min(task.later);
      task.later = Since.NEVER;
      taken.add(lane.remove());
    }
    return taken;
  }

  /** Returns tasks for which their request had no room. */
  void putBack(List<Task> unused) {
    for (int i = unused.size() - 1; i >= 0; i--) {
      laneOf(unused.get(i)).addFirst(unused.get(i));
    }
  }

  /** Lets a task continue after the others. */
  void requeue(Task task) {
    ready.add(task);
  }

  /** Ends a task whose last read is delivered, unless its key has changed since. */
  void complete(Task task, long rereadMs) {
    task.since = task.later;
    if (task.nextReadMs > scope.nowMs()) {
      task.since = task.since.min(scope.now());
      delay(task, rereadMs);
    } else if (task.since.isNever()) {
      tasks.remove(task.key);
    } else if (rereadMs == 0) {
      requeue(task);
    } else {
      delay(task, rereadMs);
    }
  }

  /** Lets a task wait. If it has not failed, a change to its key ends the wait. */
  void delay(Task task, long delayMs) {
    long waitMs = task.isFailing() || task.later.isNever() ? delayMs : Math.min(delayMs, REREAD_MS);
    task.dueMs = Math.max(task.nextReadMs, scope.nowMs() + waitMs);
    waiting.add(task);
  }

  /** Like {@link #delay}, but leaves the key to a later scan if too many are waiting. */
  void delayOrPostpone(Task task, long delayMs) {
    if (waiting.size() + retries.size() < MAX_WAITING) {
      delay(task, delayMs);
    } else {
      tasks.remove(task.key);
      trigger.salt.renew();
      postpone(task.since.min(task.later));
    }
  }

  void postpone(Since since) {
    if (postponed.isNever()) {
      rescanMs = scope.nowMs() + scope.settings.triggers().maxBackoff().toMillis();
    }
    postponed = postponed.min(since);
  }

  void endWaits() {
    waiting.forEach(task -> laneOf(task).add(task));
    waiting.clear();
    rescanMs = scope.nowMs();
  }

  long nextDueMs() {
    return waiting.isEmpty() ? Long.MAX_VALUE : waiting.first().dueMs;
  }

  Since oldest() {
    Since oldest = scanned.min(postponed);
    for (Task task : tasks.values()) {
      oldest = oldest.min(task.since).min(task.later);
    }
    return oldest;
  }

  long pending() {
    return tasks.values().stream().mapToLong(task -> task.pending).sum()
        + trigger.changes.count(key -> !tasks.containsKey(key));
  }

  /** Returns why the oldest key that cannot be delivered is waiting. */
  Optional<String> error() {
    for (Task task : tasks.values()) {
      if (task.isFailing()) {
        return Optional.of(task.error);
      }
      if (task.oldestGapMs().orElse(Long.MAX_VALUE) < scope.nowMs() - NOTABLE_GAP_MS) {
        return Optional.of(
            task.key.label()
                + ": entries wait for earlier ones of their writer, which have not arrived (miso.triggers.gap-timeout)");
      }
    }
    return Optional.empty();
  }
}
