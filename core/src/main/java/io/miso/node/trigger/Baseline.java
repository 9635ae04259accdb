package io.miso.node.trigger;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LogProgress;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.CrdtHandle;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Writes receipts for the data that is older than a trigger, so that no node of the site delivers it. Whatever a failure leaves without a receipt is delivered. */
final class Baseline {
  private final Trigger trigger;
  private final TriggerScope scope;
  private final boolean deliversExisting;

  /** The logs as they were before their first change since the trigger was added. Event loops add to it. */
  private final Map<Key, Published> earlierLogs = new ConcurrentHashMap<>();

  /** The last commit before the trigger. */
  final long number;

  private final long addedMs;

  private final Set<Key> page = new LinkedHashSet<>();
  private boolean hasStarted;

  Baseline(Trigger trigger) {
    this.trigger = trigger;
    this.scope = trigger.scope;
    this.deliversExisting = trigger.definition().getSpec().getExisting();
    this.number = scope.table.numbers().cut();
    this.addedMs = scope.clock.millis();
  }

  /** Thread-safe. */
  void changing(Key key, CrdtHandle replica) {
    if (replica.type() == CrdtType.LOG && earlierLogs.size() < ChangedKeys.MAX_KEYS) {
      earlierLogs.putIfAbsent(key, replica.published());
    }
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

  private void next(ChangeCursor cursor, Runnable done) {
    if (trigger.isClosed() || trigger.definition().getIsStarted()) {
      return;
    }
    if (!page.isEmpty()) {
      Snapshot.read(scope, trigger.function, page, snapshots -> {
        page.removeAll(snapshots.keySet());
        trigger.ledger.write(receipts(snapshots), refused -> {
          refused.ifPresent(why -> trigger.notices.failing(
              "cannot record which data is older than the trigger: " + why.message()));
          scope.whenNumbered(() -> next(cursor, done));
        });
      });
    } else if (cursor.isDone()) {
      done.run();
    } else if (scope.host.engine().isEvictionBehind()) {
      scope.later(this, Triggers.TICK_MS, () -> next(cursor, done));
    } else {
      cursor.next(KeyScan.PAGE_KEYS, KeyScan.PAGE_WORK).stream()
          .map(Key::of)
          .filter(trigger.selection()::contains)
          .forEach(page::add);
      scope.execute(() -> next(cursor, done));
    }
  }

  private Ledger.Write receipts(Map<Key, Snapshot> snapshots) {
    Ledger.Write write = new Ledger.Write();
    snapshots.forEach((key, snapshot) -> {
      Receipt receipt = Receipt.NONE.with(progress(key, snapshot));
      KeyState state = KeyState.of(snapshot.values(), addedMs);
      if (state != null
          && snapshot.number() <= number
          && !(deliversExisting && state.value() != null)) {
        receipt = receipt.with(state);
      }
      if (!receipt.equals(Receipt.NONE)) {
        write.receipts.add(
            new Ledger.Entry(key, Receipt.NONE, receipt.expiring(!snapshot.isLive(addedMs))));
      }
    });
    return write;
  }

  private LogProgress progress(Key key, Snapshot snapshot) {

    boolean isUnchanged = earlierLogs.size() < ChangedKeys.MAX_KEYS || snapshot.number() <= number;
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
