package io.miso.node.trigger;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LogProgress;
import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.replica.Changes;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Refused;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the delivering node act on its receipts once they are on its disk and with its peers: it then advances its position, and consumes entries. A successor that saw the
 * removal before the receipt would count the entries as trimmed.
 */
final class Checkpoints {
  private static final long INTERVAL_MS = 1_000;

  /** A stalled peer must not stop the consumption. */
  private static final long PEERS_TIMEOUT_MS = 5_000;

  private static final int MAX_LOGS = 10_000;

  /** The entries that one task of the event loop removes. */
  private static final int SLICE = 500;

  private record Consumption(Key key, Since since, LogProgress progress) {}

  private final Trigger trigger;
  private final TriggerScope scope;
  private final TaskQueue queue;
  private final Map<Key, Consumption> next = new LinkedHashMap<>();
  private final Deque<Consumption> current = new ArrayDeque<>();
  private boolean hasWrites;
  private boolean isRunning;
  private long nextMs = Long.MIN_VALUE;
  private String error = "";
  private long errorEndsMs;

  Checkpoints(Trigger trigger, TaskQueue queue) {
    this.trigger = trigger;
    this.scope = trigger.scope;
    this.queue = queue;
  }

  void receiptsChanged() {
    hasWrites = true;
  }

  void consume(Key key, Since since, LogProgress progress) {
    next.merge(
        key,
        new Consumption(key, since, progress),
        (before, now) -> new Consumption(key, before.since().min(since), progress));
  }

  boolean hasRoom() {
    return next.size() < MAX_LOGS;
  }

  /** Returns why entries could not be consumed recently, or the empty string. */
  String error() {
    return scope.nowMs() < errorEndsMs ? error : "";
  }

  /** Returns the oldest change that was taken from the {@link ChangedKeys}, and is not both delivered and consumed. */
  Since oldest() {
    return Stream.concat(next.values().stream(), current.stream())
        .map(Consumption::since)
        .reduce(queue.oldest(), Since::min);
  }

  void tick() {
    if (isRunning || scope.nowMs() < nextMs) {
      return;
    }
    long position = trigger.reached();
    if (!hasWrites && next.isEmpty()) {
      trigger.advanceTo(position);
      return;
    }
    isRunning = true;
    hasWrites = false;
    nextMs = scope.nowMs() + INTERVAL_MS;
    current.addAll(next.values());
    next.clear();
    Runnable safe = Countdowns.of(2, () -> {
      trigger.advanceTo(position);
      consumeNext();
    });
    scope.whenNumbered(safe);
    scope.host.flush(ObjectKey.TRIGGER_FUNCTION, scope.orAfter(PEERS_TIMEOUT_MS, safe));
  }

  private void consumeNext() {
    Consumption log = current.peek();
    if (log == null || trigger.isClosed()) {
      isRunning = false;
      return;
    }
    hasWrites = true;
    AtomicBoolean hasMore = new AtomicBoolean();
    List<Refused> refusals = new ArrayList<>();
    scope
        .host
        .engine()
        .visit(
            log.key().object(trigger.function),
            List.of(log.key().name()),
            loaded -> {
              if (!loaded.isDamaged(log.key().name())) {
                Optional.ofNullable(loaded.change(
                        log.key().name(),
                        CrdtType.LOG,
                        changes -> removeSlice(changes, log.progress(), hasMore)))
                    .ifPresent(refusals::add);
              }
              return true;
            },
            scope.inActor(() -> {
              refusals.forEach(refused -> refused(log, refused));
              if (!hasMore.get()) {
                current.remove();
              }
              consumeNext();
            }));
  }

  private static @Nullable Refused removeSlice(
      Changes changes, LogProgress progress, AtomicBoolean hasMore) {
    Refused refused = changes.editWithoutLimits(
        AppendLog.class, (log, writer) -> progress.consume(log, writer, SLICE));
    hasMore.set(refused == null && progress.canConsume((AppendLog) changes.visible()));
    return refused;
  }

  /** The position stays behind the log, so a primary that returns still finds it. */
  private void refused(Consumption log, Refused refused) {
    error = "cannot remove delivered entries: " + refused.message();
    errorEndsMs =
        scope.nowMs() + scope.settings.triggers().maxBackoff().toMillis() + PEERS_TIMEOUT_MS;
    trigger.notices.failing(error);
    queue.postpone(log.since());
  }
}
