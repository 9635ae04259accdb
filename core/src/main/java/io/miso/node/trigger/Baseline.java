package io.miso.node.trigger;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LogProgress;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.DamagedReplicaException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Writes receipts for the data that is older than a trigger, so that no node of the site delivers it. It continues after a restart. Whatever it cannot prove to be older is delivered. */
final class Baseline {
  private final Trigger trigger;
  private final TriggerScope scope;
  private final boolean deliversExisting;

  /** The logs as they were before their first change since the trigger was added. Event loops add to it. */
  private final Map<Key, Published> earlierLogs = new ConcurrentHashMap<>();

  /** The last commit before the trigger. */
  final long number;

  private final long addedMs;

  /** True if logs may have changed before this node's start. */
  private final boolean isResumed;

  /** The keys of the earlier logs that have no receipt yet. */
  private final Queue<Key> unrecorded = new ConcurrentLinkedQueue<>();

  private boolean hasStarted;

  private Baseline(Trigger trigger, long number, long addedMs, boolean isResumed) {
    this.trigger = trigger;
    this.scope = trigger.scope;
    this.deliversExisting = trigger.definition().getSpec().getExisting();
    this.number = number;
    this.addedMs = addedMs;
    this.isResumed = isResumed;
  }

  static Baseline fromNow(Trigger trigger) {
    return new Baseline(
        trigger, trigger.scope.table.numbers().cut(), trigger.scope.clock.millis(), false);
  }

  static Baseline resumed(Trigger trigger, long number) {
    return new Baseline(trigger, number, trigger.definition().getCreatedMs(), true);
  }

  /** Thread-safe. */
  void changing(Key key, CrdtHandle replica) {
    if (replica.type() == CrdtType.LOG
        && earlierLogs.size() < ChangedKeys.MAX_KEYS
        && (!isResumed || replica.number() <= number)
        && earlierLogs.putIfAbsent(key, replica.published()) == null) {
      unrecorded.add(key);
    }
  }

  /** Records the changed logs ahead of the scan, because a restart loses their earlier states. */
  void tick() {
    Set<Key> keys = new LinkedHashSet<>();
    while (keys.size() < KeyScan.PAGE_KEYS && !unrecorded.isEmpty()) {
      keys.add(unrecorded.remove());
    }
    record(keys, () -> {});
  }

  boolean hasStarted() {
    return hasStarted;
  }

  /** Starts the scan, unless it has started. */
  void start(Runnable done) {
    if (!hasStarted) {
      hasStarted = true;
      scope.whenNumbered(() -> next(
          ChangeCursor.ofAll(
              scope.table,
              trigger.function,
              trigger.selection().prefixes(),
              ChangeNumbers.NONE,
              scope.nowMs()),
          done));
    }
  }

  private boolean hasEnded() {
    return trigger.isClosed() || trigger.definition().getIsStarted();
  }

  private void next(ChangeCursor cursor, Runnable done) {
    if (hasEnded()) {
      return;
    }
    if (cursor.isDone()) {
      done.run();
    } else if (scope.host.engine().isEvictionBehind()) {
      scope.later(this, Triggers.TICK_MS, () -> next(cursor, done));
    } else {
      Set<Key> page = new LinkedHashSet<>();
      cursor.next(KeyScan.PAGE_KEYS, KeyScan.PAGE_WORK).stream()
          .map(Key::of)
          .filter(trigger.selection()::contains)
          .forEach(page::add);
      record(page, () -> scope.execute(() -> next(cursor, done)));
    }
  }

  private void record(Set<Key> keys, Runnable then) {
    if (keys.isEmpty()) {
      then.run();
      return;
    }
    Snapshot.read(scope, trigger.function, keys, snapshots -> {
      if (hasEnded()) {
        return;
      }
      keys.removeAll(snapshots.keySet());
      trigger.ledger.write(receipts(snapshots), refused -> {
        refused.ifPresent(why -> trigger.notices.failing(
            "cannot record which data is older than the trigger: " + why.message()));
        scope.whenNumbered(() -> record(keys, then));
      });
    });
  }

  private Ledger.Write receipts(Map<Key, Snapshot> snapshots) {
    Ledger.Write write = new Ledger.Write();
    snapshots.forEach((key, snapshot) -> {
      Receipt receipt = receipt(key, snapshot);
      if (!receipt.equals(Receipt.NONE)) {
        write.receipts.add(
            new Ledger.Entry(key, Receipt.NONE, receipt.expiring(!snapshot.isLive(addedMs))));
      }
    });
    return write;
  }

  private Receipt receipt(Key key, Snapshot snapshot) {
    try {
      Receipt receipt = Receipt.NONE.with(progress(key, snapshot));
      KeyState state = KeyState.of(snapshot.values(), addedMs);
      return state != null
              && snapshot.number() <= number
              && !(deliversExisting && state.value() != null)
          ? receipt.with(state, trigger.salt.shared())
          : receipt;
    } catch (DamagedReplicaException lostPage) {
      return Receipt.NONE;
    }
  }

  private LogProgress progress(Key key, Snapshot snapshot) {
    boolean isUnchanged =
        (!isResumed && earlierLogs.size() < ChangedKeys.MAX_KEYS) || snapshot.number() <= number;
    Published earlier = earlierLogs.get(key);
    if (earlier == null && !isUnchanged) {
      return LogProgress.NONE;
    }
    AppendLog log = earlier == null ? snapshot.entries() : (AppendLog) earlier.state();
    return deliversExisting && log.at(addedMs).isLive()
        ? LogProgress.atStart(log)
        : LogProgress.atEnd(log);
  }
}
