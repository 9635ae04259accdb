package io.miso.node.trigger;

import io.miso.grpc.node.v1.TriggerFigures;
import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.grpc.replication.v1.TriggerDefinition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One period in which this node delivers a trigger's events. It decides when the next {@link Attempt} starts. */
final class Deliverer {
  final Trigger trigger;
  final TaskQueue queue;
  final Checkpoints checkpoints;
  final ReceiverHealth health = new ReceiverHealth();
  final RetryPolicy policy;
  private final TriggerScope scope;
  private final Set<Attempt> running = new HashSet<>();

  /** The running attempts that have not posted. */
  private final Set<Attempt> reading = new HashSet<>();

  private final List<Task> behindLargeEntry = new ArrayList<>();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private boolean hasLetters;
  private boolean isStopping;
  private boolean wasRetry;
  private BatchSize batchSize;
  private @Nullable Attempt withLargeEntry;
  private int keysPerRead = KeyScan.PAGE_KEYS;
  private long timerMs = Long.MAX_VALUE;

  Deliverer(Trigger trigger) {
    this.trigger = trigger;
    this.scope = trigger.scope;
    this.queue = new TaskQueue(trigger, this::wake);
    this.checkpoints = new Checkpoints(trigger, queue);
    this.policy = new RetryPolicy(trigger, queue, health);
    this.batchSize = new BatchSize(trigger.definition().getSpec().getBatch());
  }

  void start() {
    trigger.changes.startListing(this::wake);
    readLetters();
  }

  /** Starts no further request. */
  void stop() {
    isStopping = true;
  }

  boolean isStopping() {
    return isStopping;
  }

  boolean isIdle() {
    return running.isEmpty();
  }

  /** Ends all waits, because the operator may have removed their cause. */
  void definitionChanged(TriggerDefinition previous) {
    TriggerDefinition definition = trigger.definition();
    if (!definition.getSpec().equals(previous.getSpec())) {
      batchSize = new BatchSize(definition.getSpec().getBatch());
    }
    if (definition.getSkipVersion() > previous.getSkipVersion()) {
      queue.skipFailing();
    }
    health.endPause();
    queue.endWaits();
    readLetters();
  }

  /** Queues the keys whose dead letters are due. */
  void readLetters() {
    trigger.ledger.refresh(() -> {
      hasLetters = true;
      trigger.ledger.letters().forEach((key, letters) -> {
        if (letters.stream().anyMatch(letter -> letter.isDue(trigger.definition()))) {
          queue.add(new ChangedKeys.Change(key, letters.get(0).dot() != null, scope.now()));
        }
      });
      advance();
    });
  }

  /** Thread-safe. */
  private void wake() {
    if (!isWoken.getAndSet(true)) {
      scope.execute(() -> {
        isWoken.set(false);
        advance();
      });
    }
  }

  /** Starts the attempts that are due. Failing keys get at most half of the requests, because theirs may hang. */
  void advance() {
    if (isStopping || !hasLetters) {
      return;
    }
    queue.refill();
    TriggerSpec spec = trigger.definition().getSpec();
    while (running.size() < spec.getConcurrency()
        && health.allowsRequest(scope.nowMs())
        && (!health.isDown() || reading.isEmpty())
        && checkpoints.hasRoom()) {
      boolean retries = queue.has(true)
          && !(queue.has(false) && (health.isFailing() || wasRetry))
          && 2 * running.stream().filter(each -> each.isRetry).count() < spec.getConcurrency();
      if (!queue.has(retries)) {
        break;
      }
      wasRetry = retries;
      if (!retries && health.isFailing()) {
        // Keys that changed together tend to fail together, and a later change must not wait for
        // them.
        queue.preferNewest();
      }
      Attempt attempt =
          new Attempt(this, queue.take(retries, Math.min(keysPerRead, batchSize.limit())));
      running.add(attempt);
      reading.add(attempt);
      attempt.start();
    }
    if (queue.nextDueMs() < timerMs) {
      timerMs = queue.nextDueMs();
      scope.later(trigger.ledger, timerMs - scope.nowMs(), () -> {
        timerMs = Long.MAX_VALUE;
        advance();
      });
    }
  }

  BatchSize batchSize() {
    return batchSize;
  }

  /** Admits one attempt with a large entry at a time, because a request keeps its entry in the heap. A refused task waits for the end of that attempt. */
  boolean admitsLargeEntry(Attempt attempt, Task task) {
    if (withLargeEntry != null) {
      behindLargeEntry.add(task);
      return false;
    }
    withLargeEntry = attempt;
    return true;
  }

  /** Adapts the reads to the size of the values, so that few keys are loaded in vain. */
  void fitted(int keys, boolean wereAll) {
    keysPerRead =
        wereAll ? Math.min(KeyScan.PAGE_KEYS, Math.max(keysPerRead, 2 * keys)) : Math.max(1, keys);
  }

  /** Returns the number of the attempt's request. */
  long posting(Attempt attempt) {
    reading.remove(attempt);
    return health.posting(scope.nowMs());
  }

  void recorded(Ledger.Write write) {
    trigger.notices.recorded(write);
    if (!write.receipts.isEmpty()) {
      checkpoints.receiptsChanged();
    }
  }

  void ended(Attempt attempt) {
    if (attempt.equals(withLargeEntry)) {
      withLargeEntry = null;
      queue.putBack(behindLargeEntry);
      behindLargeEntry.clear();
    }
    running.remove(attempt);
    reading.remove(attempt);
    advance();
  }

  TriggerFigures figures() {
    Since oldest = queue.oldest().min(trigger.changes.oldest());
    return trigger
        .ledger
        .figures()
        .setPending(queue.pending())
        .setLagMs(oldest.isNever() ? 0 : scope.nowMs() - oldest.atMs())
        .setLastError(queue.error().orElse(checkpoints.error()))
        .build();
  }
}
