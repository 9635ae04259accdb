package io.miso.node.trigger;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogProgress;
import io.miso.crdt.ReplicaId;
import io.miso.node.operation.ObjectKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the undelivered entries of expired logs as trimmed when this node purges them, also while the trigger is paused or failing. Receipts keep the nodes from counting them twice. */
final class PurgedLogs {
  private static final int MAX_PURGES = 20_000;

  /** The delivering node normally purges the same entries, and the others wait this long for its receipt. */
  private static final long FOLLOWER_WAIT_MS = 10_000;

  private record Purge(
      Key key, Map<ReplicaId, LogProgress.Count> appends, boolean isGone, long atMs) {}

  private final Trigger trigger;
  private final BlockingQueue<Purge> purges = new LinkedBlockingQueue<>();
  private final Map<Key, Integer> countByKey = new ConcurrentHashMap<>();

  /** The entries of the purges that found the queue full. All of them count as undelivered. */
  private final AtomicLong overflow = new AtomicLong();

  private boolean isRunning;

  /** The last time at which no peer delivered. */
  private long aloneMs;

  PurgedLogs(Trigger trigger) {
    this.trigger = trigger;
    this.aloneMs = trigger.scope.nowMs();
  }

  /** Thread-safe. */
  void add(Key key, AppendLog before, AppendLog after) {
    if (purges.size() >= MAX_PURGES) {
      overflow.addAndGet(before.size() - after.size());
    } else {
      countByKey.merge(key, 1, Integer::sum);
      purges.add(new Purge(
          key, LogProgress.purgedAppends(before, after), !after.isLive(), trigger.scope.nowMs()));
    }
  }

  boolean contains(Key key) {
    return countByKey.containsKey(key);
  }

  /** Compares the purges that are due with their receipts. */
  void count() {
    if (trigger.election.deliveringPeer().isEmpty()) {
      aloneMs = trigger.scope.nowMs();
    }
    if (isRunning || purges.isEmpty()) {
      return;
    }
    List<Purge> page =
        purges.stream().limit(KeyScan.PAGE_KEYS).takeWhile(this::isDue).toList();
    if (!page.isEmpty()) {
      isRunning = true;
      trigger.ledger.read(
          page.stream().map(Purge::key).toList(), receipts -> record(page, receipts));
    }
  }

  private boolean isDue(Purge purge) {
    return trigger.isDelivering()
        || (trigger.scope.nowMs() - Math.max(purge.atMs(), aloneMs) >= FOLLOWER_WAIT_MS
            && trigger.hasCaughtUp(ObjectKey.TRIGGER_FUNCTION));
  }

  private void record(List<Purge> page, Map<Key, Receipt> receipts) {
    if (trigger.isClosed()) {
      return;
    }
    Ledger.Write write = compare(page, receipts);
    long estimate = overflow.get();
    write.trimmed += trigger.isDelivering() ? estimate : 0;
    trigger.ledger.write(write, refused -> {
      isRunning = false;
      if (refused.isPresent()) {
        trigger.notices.failing("cannot count expired entries: " + refused.get().message());
        return;
      }
      overflow.addAndGet(-estimate);
      for (Purge purge : page) {
        purges.remove();
        countByKey.computeIfPresent(purge.key(), (key, count) -> count == 1 ? null : count - 1);
      }
      trigger.notices.recorded(write);
      count();
    });
  }

  private static Ledger.Write compare(List<Purge> page, Map<Key, Receipt> receipts) {
    Ledger.Write write = new Ledger.Write();
    Map<Key, Ledger.Entry> changed = new LinkedHashMap<>();
    for (Purge purge : page) {
      Receipt stored = Objects.requireNonNull(receipts.get(purge.key()));
      Ledger.Entry earlier = changed.get(purge.key());
      Receipt latest = earlier == null ? stored : earlier.after();
      LogProgress.Step step = latest.log().countPurged(purge.appends());
      if (step.trimmed() > 0) {
        write.trimmed += step.trimmed();
        boolean expires = stored.equals(Receipt.NONE) ? purge.isGone() : stored.keyIsGone();
        changed.put(
            purge.key(),
            new Ledger.Entry(purge.key(), stored, latest.with(step.next()).expiring(expires)));
      }
    }
    write.receipts.addAll(changed.values());
    return write;
  }
}
