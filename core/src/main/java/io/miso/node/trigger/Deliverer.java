package io.miso.node.trigger;

import io.miso.grpc.node.v1.TriggerFigures;
import io.miso.grpc.node.v1.TriggerSpec;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One period in which this node delivers a trigger's events. It decides when the next {@link Attempt} starts. */
final class Deliverer {
  /** After this many failed requests in a row, the receiver counts as down. */
  private static final int OUTAGE_FAILURES = 8;

  /** The pause between requests during an outage. It is short, because the cause may be a few bad keys. */
  private static final long OUTAGE_PAUSE_MS = 1_000;

  final Trigger trigger;
  final TaskQueue queue;
  final Checkpoints checkpoints;
  private final TriggerScope scope;
  private final Set<Attempt> running = new HashSet<>();

  /** The running attempts that have not posted. */
  private final Set<Attempt> reading = new HashSet<>();

  private final AtomicBoolean isWoken = new AtomicBoolean();
  private boolean hasLetters;
  private boolean isStopping;
  private boolean wasRetry;
  private int failuresInARow;
  private long successes;
  private @Nullable Key lastFailed;
  private int keysPerRead = KeyScan.PAGE_KEYS;
  private long nextRequestMs = Long.MIN_VALUE;
  private long timerMs = Long.MAX_VALUE;

  Deliverer(Trigger trigger) {
    this.trigger = trigger;
    this.scope = trigger.scope;
    this.queue = new TaskQueue(trigger, this::wake);
    this.checkpoints = new Checkpoints(trigger, queue);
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
  void definitionChanged() {
    failuresInARow = 0;
    nextRequestMs = Long.MIN_VALUE;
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
        && scope.nowMs() >= nextRequestMs
        && (!isOutage() || reading.isEmpty())
        && checkpoints.hasRoom()) {
      boolean retries = queue.has(true)
          && !(queue.has(false) && (isOutage() || wasRetry))
          && 2 * running.stream().filter(each -> each.isRetry).count() < spec.getConcurrency();
      if (!queue.has(retries)) {
        break;
      }
      wasRetry = retries;
      Attempt attempt =
          new Attempt(this, queue.take(retries, Math.min(keysPerRead, spec.getBatch())));
      running.add(attempt);
      reading.add(attempt);
      attempt.start();
    }
    if (queue.nextDueMs() < timerMs) {
      timerMs = queue.nextDueMs();
      scope.later(trigger.definition().getName(), timerMs - scope.nowMs(), () -> {
        timerMs = Long.MAX_VALUE;
        advance();
      });
    }
  }

  private boolean isOutage() {
    return failuresInARow >= OUTAGE_FAILURES;
  }

  /** Adapts the reads to the size of the values, so that few keys are loaded in vain. */
  void fitted(int keys, boolean wereAll) {
    keysPerRead =
        wereAll ? Math.min(KeyScan.PAGE_KEYS, Math.max(keysPerRead, 2 * keys)) : Math.max(1, keys);
  }

  void posting(Attempt attempt) {
    reading.remove(attempt);
    if (isOutage()) {
      pause(OUTAGE_PAUSE_MS);
    }
  }

  long successes() {
    return successes;
  }

  /** A request for a pause applies to all keys only if the previous request has failed too, for another key. */
  void answered(Verdict verdict, Key first) {
    if (verdict.kind() == Verdict.Kind.DELIVERED) {
      successes++;
      lastFailed = null;
      failuresInARow = 0;
    } else {
      failuresInARow = Math.min(OUTAGE_FAILURES, failuresInARow + 1);
      trigger.notices.requestFailed();
      if (lastFailed != null && !lastFailed.equals(first)) {
        pause(verdict.pauseMs());
      }
      lastFailed = first;
    }
  }

  private void pause(long pauseMs) {
    nextRequestMs = Math.max(nextRequestMs, scope.nowMs() + pauseMs);
  }

  void recorded(Ledger.Write write) {
    trigger.notices.recorded(write);
    if (!write.receipts.isEmpty()) {
      checkpoints.receiptsChanged();
    }
  }

  void ended(Attempt attempt) {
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
